"""The program of a child process: it runs handlers, and leaves all requests about their jobs to its parent."""

from __future__ import annotations

import asyncio
import contextlib
import ctypes
import inspect
import itertools
import marshal
import os
import queue
import signal
import sys
import threading
import traceback
from collections.abc import Callable, Mapping
from concurrent.futures import Future
from multiprocessing.connection import Connection
from typing import Any

from ._errors import InvalidValueError, JobStopped
from ._job import AsyncJob, BaseJob, Job
from ._loop import SideWork, new_loop, side_work
from ._options import running_job
from ._outcomes import Outcome, failure_of
from ._transport import log
from ._values import encode

# By kind; under None, the handler of all jobs.
Handlers = Mapping[str | None, Callable[[Any], Any]]

_PR_SET_PDEATHSIG = 1
_SIGNALS = (signal.SIGINT, signal.SIGTERM)

# Not empty once a signal has reached this process.
_signalled: list[bool] = []


def serve(pipe: Connection, parent_pid: int, name: str, handlers: Handlers, concurrency: int) -> None:
    """Runs the jobs that come through the pipe, until the parent says to end."""
    for number in _SIGNALS:
        # Programs that a handler starts would inherit SIG_IGN.
        signal.signal(number, lambda *_: _signalled.append(True))
    if sys.platform != 'win32':
        # Lets the parent kill those programs together with this process, and keeps them off its terminal.
        os.setsid()
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.register_at_fork(after_in_child=_restore_signals)
    if sys.platform == 'linux':
        # Works even while a library keeps all threads of Python from running.
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        if os.getppid() != parent_pid:
            return
    _Child(pipe, name, handlers, concurrency).run()


def _restore_signals() -> None:
    """A handler must be able to terminate the processes that it forks."""
    for number in _SIGNALS:
        signal.signal(number, signal.SIG_DFL)


def is_async(handler: object) -> bool:
    """Whether a call returns a coroutine, also that of an object with `__call__`."""
    return inspect.iscoroutinefunction(handler) or inspect.iscoroutinefunction(type(handler).__call__)


class _Child:
    def __init__(self, pipe: Connection, name: str, handlers: Handlers, concurrency: int) -> None:
        self._pid = os.getpid()
        self._concurrency = concurrency
        self._pipe = pipe
        self._name = name
        self._handlers = handlers
        self._sending = threading.Lock()
        self._jobs: dict[str, BaseJob[Any]] = {}
        self._calls: dict[int, Future[Any]] = {}
        self._numbers = itertools.count()
        self._for_threads: queue.SimpleQueue[Job | None] = queue.SimpleQueue()
        self._tasks: dict[str, asyncio.Task[None]] = {}
        self._loop = new_loop(concurrency)
        self._is_ending = False

    def run(self) -> None:
        """A single job at a time runs in the main thread, which some libraries need."""
        are_async = [is_async(handler) for handler in self._handlers.values()]
        loops: list[Callable[[], None]] = [self._run_tasks] if any(are_async) else []
        if not all(are_async):
            loops = [self._run_functions] * self._concurrency + loops
        for loop in [self._read, *loops[1:]]:
            threading.Thread(target=_run_or_crash, args=[loop], daemon=True).start()
        self._send('ready')
        _run_or_crash(loops[0])

    def tell(self, receipt: str, name: str, *arguments: object) -> None:
        self._send('tell', receipt, name, arguments)

    def call(self, receipt: str, name: str, *arguments: object) -> Future[Any]:
        number = next(self._numbers)
        answer = self._calls[number] = Future()
        self._send('call', receipt, name, arguments, number)
        return answer

    def _send(self, *message: object) -> None:
        with self._sending:
            self._pipe.send(message)

    def _read(self) -> None:
        try:
            while (message := self._pipe.recv()) is not None:
                getattr(self, f'_handle_{message[0]}')(*message[1:])
        except (EOFError, OSError):
            # The parent is gone, so other workers will get these jobs.
            os._exit(1)
        self._is_ending = True
        self._for_threads.put(None)
        self._loop.call_soon_threadsafe(self._loop.stop)

    def _handle_job(self, packed: bytes) -> None:
        item = marshal.loads(packed)
        self.tell(item['receipt'], 'handle_begun')
        if is_async(self._handler_of(item.get('kind'))):
            job = self._jobs[item['receipt']] = AsyncJob(self, self._name, item)
            self._loop.call_soon_threadsafe(self._start_task, job)
        else:
            plain = self._jobs[item['receipt']] = Job(self, self._name, item)
            self._for_threads.put(plain)

    def _handle_stop(self, receipt: str, reason: str, interrupts: bool) -> None:
        if (job := self._jobs.get(receipt)) is not None:
            job._handle_stop(reason)
            if interrupts and isinstance(job, AsyncJob):
                # A task that is cancelled before its first step would report nothing, so this takes two turns.
                self._loop.call_soon_threadsafe(self._loop.call_soon, self._cancel_task, receipt, reason)

    def _handle_answer(self, number: int, value: bytes, error: BaseException | None) -> None:
        answer = self._calls.pop(number)
        if error is None:
            answer.set_result(marshal.loads(value))
        else:
            answer.set_exception(error)

    def _run_functions(self) -> None:
        while (job := self._for_threads.get()) is not None:
            running_job.set(job.id)
            try:
                result = self._handler_of(job.kind)(job)
                _check_has_run(result)
            except BaseException as error:
                self._fail(job, error)
            else:
                self._succeed(job, result)
        self._for_threads.put(None)

    def _run_tasks(self) -> None:
        asyncio.set_event_loop(self._loop)
        while not self._is_ending:
            # These leave the loop if a handler's own task raises them. The handler gets them when it awaits that task.
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                self._loop.run_forever()

    def _start_task(self, job: AsyncJob) -> None:
        task = self._tasks[job._receipt] = self._loop.create_task(self._run_async(job))
        task.add_done_callback(lambda _: _run_or_crash(task.result))

    def _cancel_task(self, receipt: str, reason: str) -> None:
        if (task := self._tasks.get(receipt)) is not None:
            task.cancel(reason)

    async def _run_async(self, job: AsyncJob) -> None:
        running_job.set(job.id)
        side_work.set(work := SideWork())
        try:
            try:
                result = await self._handler_of(job.kind)(job)
                await job._await_rest()
            finally:
                # The next attempt must not run beside what the cancelled task has left behind.
                if job.stop.is_set():
                    await work.end()
            _check_has_run(result)
        except BaseException as error:
            self._fail(job, error)
        else:
            self._succeed(job, result)
        finally:
            del self._tasks[job._receipt]

    def _handler_of(self, kind: str | None) -> Callable[[Any], Any]:
        return self._handlers[None if None in self._handlers else kind]

    def _succeed(self, job: BaseJob[Any], result: object) -> None:
        self._exit_if_forked(SystemExit())
        try:
            encoded = None if result is None else encode(result, 'the result')
        except InvalidValueError as error:
            log.error('job %s is done, but keeps no result: %s', job.id, error)
            self._end(job, {'outcome': 'done', 'resultError': error.message, 'code': error.code})
        except Exception as error:
            self._fail(job, error)
        else:
            self._end(job, {'outcome': 'done'}, encoded)

    def _fail(self, job: BaseJob[Any], error: BaseException) -> None:
        self._exit_if_forked(error)
        if not (job.stop.is_set() and isinstance(error, JobStopped | asyncio.CancelledError)):
            log.error('job %s of %s has failed in attempt %d', job.id, job.queue, job.attempt, exc_info=error)
        if _signalled:
            self.tell(job._receipt, 'handle_signalled')
        self._end(job, failure_of(error, job._refusals))

    def _exit_if_forked(self, end: BaseException) -> None:
        """A copy that the handler has forked has no say in the outcome."""
        if os.getpid() != self._pid:
            code = (end.code or 0) if isinstance(end, SystemExit) else 1
            os._exit(code if isinstance(code, int) else 1)

    def _end(self, job: BaseJob[Any], outcome: Outcome, result: bytes | None = None) -> None:
        # This process may be killed later.
        with contextlib.suppress(Exception):
            sys.stdout.flush()
        del self._jobs[job._receipt]
        self._send('end', job._receipt, outcome, result)


def _run_or_crash(loop: Callable[[], None]) -> None:
    """Without one of its loops a child would keep its jobs for ever. A crash fails them."""
    try:
        loop()
    except BaseException:
        traceback.print_exc()
        os._exit(1)


def _check_has_run(result: Any) -> None:
    """A job must not be done if its code has never run."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError('the handler has returned a coroutine; make it and its decorators async def, and await that')
    if inspect.isgenerator(result) or inspect.isasyncgen(result):
        raise TypeError('the handler has returned a generator; call job.write for each chunk')
