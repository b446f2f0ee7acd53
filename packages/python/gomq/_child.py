"""The program of a child process: it runs handlers, and leaves all requests about their jobs to its parent."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import ctypes
import decimal
import itertools
import marshal
import os
import pickle
import queue
import signal
import sys
import threading
import traceback
from collections.abc import Callable
from concurrent.futures import Future
from multiprocessing.connection import Connection
from typing import Any

from ._errors import InvalidValueError, JobStopped
from ._job import AsyncJob, BaseJob, Job
from ._loop import SideWork, new_loop, side_work
from ._messages import (
    Answer,
    Ask,
    Begun,
    End,
    Ready,
    Refusal,
    Report,
    Request,
    Signalled,
    Start,
    Stop,
    Tell,
    ToChild,
    ToParent,
)
from ._options import running_job
from ._outcomes import Outcome, failure_of
from ._program import Program, is_async
from ._transport import log
from ._values import encode

_PR_SET_PDEATHSIG = 1
_SIGNALS = (signal.SIGINT, signal.SIGTERM)

# Not empty once a signal has reached this process.
_signalled: list[bool] = []

# Set while this process runs `setup` and imports the handlers.
loading = threading.Event()


def serve(
    pipe: Connection, parent_pid: int, name: str, concurrency: int, setup: Callable[[], object] | None, pickled: bytes
) -> None:
    """Runs the jobs that come through the pipe, until the parent says to end.

    The program comes pickled, because its modules may need `setup` before they can be imported.
    """
    _note_signals()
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
    loading.set()
    if setup is not None:
        setup()
    program = pickle.loads(pickled)
    loading.clear()
    # A library may have set its own handlers meanwhile.
    _note_signals()
    _Child(pipe, name, program, concurrency).run()


def _note_signals() -> None:
    for number in _SIGNALS:
        # Programs that a handler starts would inherit SIG_IGN.
        signal.signal(number, lambda *_: _signalled.append(True))


def _restore_signals() -> None:
    """A handler must be able to terminate the processes that it forks."""
    for number in _SIGNALS:
        signal.signal(number, signal.SIG_DFL)


class _Child:
    def __init__(self, pipe: Connection, name: str, program: Program, concurrency: int) -> None:
        self._pid = os.getpid()
        self._concurrency = concurrency
        self._pipe = pipe
        self._name = name
        self._program = program
        # Each job gets a copy, with what `setup` and the imports have set.
        self._context = contextvars.copy_context()
        self._sending = threading.Lock()
        self._jobs: dict[str, BaseJob[Any]] = {}
        self._calls: dict[int, Future[Any]] = {}
        self._numbers = itertools.count()
        self._for_threads: queue.SimpleQueue[Job | None] = queue.SimpleQueue()
        self._tasks: dict[str, tuple[asyncio.Task[None], SideWork]] = {}
        self._loop = new_loop(concurrency)
        self._is_ending = False

    def run(self) -> None:
        """A single job at a time runs in the main thread, which some libraries need."""
        are_async = [is_async(handler) for handler in self._program.handlers.values()]
        loops: list[Callable[[], None]] = [self._run_tasks] if any(are_async) else []
        if not all(are_async):
            loops = [self._run_functions] * self._concurrency + loops
        for loop in [self._read, *loops[1:]]:
            threading.Thread(target=_run_or_crash, args=[loop], daemon=True).start()
        self._send(Ready())
        _run_or_crash(loops[0])

    def tell(self, receipt: str, report: Report) -> None:
        self._send(Tell(receipt, report))

    def ask(self, receipt: str, request: Request) -> Future[Any]:
        number = next(self._numbers)
        answer = self._calls[number] = Future()
        self._send(Ask(receipt, request, number))
        return answer

    def _send(self, message: ToParent) -> None:
        with self._sending:
            self._pipe.send(message)

    def _read(self) -> None:
        try:
            while (message := self._pipe.recv()) is not None:
                self._handle(message)
        except (EOFError, OSError):
            # The parent is gone, so other workers will get these jobs.
            os._exit(1)
        self._is_ending = True
        self._for_threads.put(None)
        self._loop.call_soon_threadsafe(self._loop.stop)

    def _handle(self, message: ToChild) -> None:
        match message:
            case Start(item):
                self._handle_job(marshal.loads(item))
            case Stop(receipt, reason, interrupts):
                self._handle_stop(receipt, reason, interrupts)
            case Answer(number, value):
                self._calls.pop(number).set_result(marshal.loads(value))
            case Refusal(number, error):
                self._calls.pop(number).set_exception(error)

    def _handle_job(self, item: dict[str, Any]) -> None:
        self.tell(item['receipt'], Begun())
        if is_async(self._program.handler_of(item.get('kind'))):
            job = self._jobs[item['receipt']] = AsyncJob(self, self._name, item)
            self._loop.call_soon_threadsafe(self._start_task, job, context=self._job_context())
        else:
            plain = self._jobs[item['receipt']] = Job(self, self._name, item)
            self._for_threads.put(plain)

    def _job_context(self) -> contextvars.Context:
        context = self._context.copy()
        # The settings of `decimal` are changed in place, so a copy of the context would still share them.
        context.run(lambda: decimal.setcontext(decimal.getcontext().copy()))
        return context

    def _handle_stop(self, receipt: str, reason: str, interrupts: bool) -> None:
        if (job := self._jobs.get(receipt)) is not None:
            job._handle_stop(reason)
            if interrupts and isinstance(job, AsyncJob):
                # A task that is cancelled before its first step would report nothing, so this takes two turns.
                self._loop.call_soon_threadsafe(self._loop.call_soon, self._cancel_task, receipt, reason)

    def _run_functions(self) -> None:
        while (job := self._for_threads.get()) is not None:
            self._job_context().run(self._run_function, job)
        self._for_threads.put(None)

    def _run_function(self, job: Job) -> None:
        running_job.set(job.id)
        try:
            result = self._program.call(job)
        except BaseException as error:
            self._fail(job, error)
        else:
            self._succeed(job, result)

    def _run_tasks(self) -> None:
        asyncio.set_event_loop(self._loop)
        while not self._is_ending:
            # These leave the loop if a handler's own task raises them. The handler gets them when it awaits that task.
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                self._loop.run_forever()

    def _start_task(self, job: AsyncJob) -> None:
        work = SideWork()
        task = self._loop.create_task(self._run_async(job, work))
        self._tasks[job._receipt] = task, work
        task.add_done_callback(lambda _: _run_or_crash(task.result))

    def _cancel_task(self, receipt: str, reason: str) -> None:
        if receipt in self._tasks:
            task, work = self._tasks[receipt]
            # The handler may kill a shell as it ends, and nothing leads to the shell's programs after that.
            work.note_descendants()
            task.cancel(reason)

    async def _run_async(self, job: AsyncJob, work: SideWork) -> None:
        running_job.set(job.id)
        side_work.set(work)
        try:
            try:
                result = await self._program.call_async(job)
            finally:
                # The next attempt must not run beside what the cancelled task has left behind.
                if job.stop.is_set():
                    await work.end()
        except BaseException as error:
            self._fail(job, error)
        else:
            self._succeed(job, result)
        finally:
            del self._tasks[job._receipt]

    def _succeed(self, job: BaseJob[Any], result: object) -> None:
        self._exit_if_forked(SystemExit())
        try:
            encoded = None if result is None else encode(result, 'the result')
        except InvalidValueError as error:
            log.error('job %s is dead, because its result cannot be stored: %s', job.id, error)
            self._end(job, {'outcome': 'dead', 'reason': error.message, 'code': error.code})
        except Exception as error:
            self._fail(job, error)
        else:
            self._end(job, {'outcome': 'done'}, encoded)

    def _fail(self, job: BaseJob[Any], error: BaseException) -> None:
        self._exit_if_forked(error)
        if not (job.stop.is_set() and isinstance(error, JobStopped | asyncio.CancelledError)):
            log.error('job %s of %s has failed in attempt %d', job.id, job.queue, job.attempt, exc_info=error)
        if _signalled:
            self.tell(job._receipt, Signalled())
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
        self._send(End(job._receipt, outcome, result))


def _run_or_crash(loop: Callable[[], None]) -> None:
    """Without one of its loops a child would keep its jobs for ever. A crash fails them."""
    try:
        loop()
    except BaseException:
        traceback.print_exc()
        os._exit(1)
