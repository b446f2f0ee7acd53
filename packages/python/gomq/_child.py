"""The program of a child process: it runs handlers, and leaves all requests about their jobs to its parent."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import ctypes
import decimal
import inspect
import itertools
import logging
import marshal
import os
import pickle
import queue
import signal
import sys
import threading
import time
import traceback
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from multiprocessing.connection import Connection
from typing import Any

from ._descendants import Descendants
from ._errors import GomqError, JobDeadError, JobStopped
from ._job import AsyncJob, BaseJob, Job
from ._loop import SideWork, new_loop, side_work
from ._messages import (
    Answer,
    Ask,
    Begun,
    Death,
    End,
    HookEnded,
    Ping,
    Pong,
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
from ._outcomes import RETURNED, Outcome
from ._program import OnDead, Program, is_async
from ._results import NoResult, encoded_result
from ._setup import Setup
from ._stop import listen_for_stops
from ._transport import log

_PR_SET_PDEATHSIG = 1
_SIGNALS = (signal.SIGINT, signal.SIGTERM)
# A task that could not be cancelled for so long blocks its loop.
_BLOCKED_SECONDS = 1.0
# The death of a job may never be stored, as when it is cancelled.
_LAST_ERRORS_MAX = 1000
_CHECK_SECONDS = 0.02

# Not empty once a signal has reached this process.
_signalled: list[bool] = []

# Set while this process runs `setup` and imports the handlers.
loading = threading.Event()


@dataclass(frozen=True)
class Code:
    """The user's code that a child runs.

    Attributes:
        programs: Each with the name of its queue.
    """

    programs: list[tuple[str, Program]]
    on_dead: OnDead | None


def serve(
    pipe: Connection, parent_pid: int, concurrency: int, setup: Callable[[], object] | None, load: Callable[[], Code]
) -> None:
    """Runs the jobs that come through the pipe, until the parent says to end.

    The `Code` is loaded late, because its modules may need `setup` before they can be imported.
    """
    if not detach_from(parent_pid):
        return
    if sys.platform != 'win32':
        os.register_at_fork(after_in_child=_restore_signals)
    loading.set()
    loop = new_loop(concurrency)
    entered = Setup(loop)
    entered.begin(setup)
    code = load()
    loading.clear()
    # A library may have set its own handlers meanwhile.
    note_signals()
    listen_for_stops()
    _Child(pipe, code, concurrency, loop, entered).run()
    entered.end_plain()


def detach_from(parent_pid: int) -> bool:
    """Makes this process outlive signals, but not its parent. Returns False if that has ended already."""
    # A fork inherits what its server has noted.
    _signalled.clear()
    note_signals()
    if sys.platform != 'win32':
        # Lets the parent kill a handler's programs together with this process, and keeps them off its terminal.
        os.setsid()
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    if sys.platform == 'linux':
        # Works even while a library keeps all threads of Python from running.
        ctypes.CDLL(None).prctl(_PR_SET_PDEATHSIG, signal.SIGKILL)
        return os.getppid() == parent_pid
    return True


def note_signals() -> None:
    for number in _SIGNALS:
        # Programs that a handler starts would inherit SIG_IGN.
        signal.signal(number, lambda *_: _signalled.append(True))


def _restore_signals() -> None:
    """A handler must be able to terminate the processes that it forks."""
    for number in _SIGNALS:
        signal.signal(number, signal.SIG_DFL)


class _Child:
    def __init__(
        self, pipe: Connection, code: Code, concurrency: int, loop: asyncio.AbstractEventLoop, setup: Setup
    ) -> None:
        self._pid = os.getpid()
        self._concurrency = concurrency
        self._pipe = pipe
        self._code = code
        # Each job gets a copy, with what `setup` and the imports have set.
        self._context = contextvars.copy_context()
        self._sending = threading.Lock()
        self._jobs: dict[str, BaseJob[Any]] = {}
        self._calls: dict[int, Future[Any]] = {}
        self._numbers = itertools.count()
        self._for_threads: queue.SimpleQueue[tuple[Program, Job] | None] = queue.SimpleQueue()
        self._tasks: dict[str, tuple[asyncio.Task[None], SideWork]] = {}
        self._functions: dict[str, _FunctionRun] = {}
        self._loop, self._setup = loop, setup
        self._is_ending = False
        # For `on_dead`, by receipt.
        self._last_errors: dict[str, BaseException] = {}
        self._are_async = [is_async(each) for _, program in code.programs for each in program.handlers.values()]
        self._has_loop = any(self._are_async) or setup.needs_loop

    def run(self) -> None:
        """A single job at a time runs in the main thread, which some libraries need."""
        loops: list[Callable[[], None]] = [self._run_tasks] if self._has_loop else []
        if not all(self._are_async):
            loops = [self._run_functions] * self._concurrency + loops
        for loop in [self._read, *loops[1:]]:
            threading.Thread(target=_run_or_crash, args=[loop], daemon=True).start()
        self._send(Ready(has_teardown=self._setup.is_open))
        _run_or_crash(loops[0])
        if self._run_tasks not in loops:
            # Otherwise Python may complain at its exit.
            self._loop.close()

    def tell(self, receipt: str, report: Report) -> None:
        self._send(Tell(receipt, report))

    def ask(self, receipt: str, request: Request) -> Future[Any]:
        number = next(self._numbers)
        answer = self._calls[number] = Future()
        self._send(Ask(receipt, request, number))
        return answer

    def _send(self, message: ToParent) -> None:
        data = pickle.dumps(message)
        with self._sending:
            self._pipe.send_bytes(data)

    def _read(self) -> None:
        try:
            while (message := self._pipe.recv()) is not None:
                self._handle(message)
        except (EOFError, OSError):
            # The parent is gone, so other workers will get these jobs.
            os._exit(1)
        self._setup.end_async()
        self._is_ending = True
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._for_threads.put(None)

    def _handle(self, message: ToChild) -> None:
        match message:
            case Start(_, item, start_by) if time.monotonic() >= start_by:
                self._send(End(marshal.loads(item)['receipt'], RETURNED, None, 0))
            case Start(index, item):
                self._handle_job(*self._code.programs[index], marshal.loads(item))
            case Stop(receipt, reason, interrupts):
                self._handle_stop(receipt, reason, interrupts)
            case Answer(number, value):
                self._calls.pop(number).set_result(marshal.loads(value))
            case Refusal(number, error):
                self._calls.pop(number).set_exception(error)
            case Ping():
                self._handle_ping()
            case Death():
                threading.Thread(target=self._job_context().run, args=[self._run_hook, message], daemon=True).start()

    def _handle_job(self, queue: str, program: Program, item: dict[str, Any]) -> None:
        self.tell(item['receipt'], Begun())
        if is_async(program.handler_of(item.get('kind'))):
            job = self._jobs[item['receipt']] = AsyncJob(self, queue, item)
            self._loop.call_soon_threadsafe(self._start_task, program, job, context=self._job_context())
        else:
            plain = self._jobs[item['receipt']] = Job(self, queue, item)
            self._for_threads.put((program, plain))

    def _handle_ping(self) -> None:
        """A plain function can run if this thread can. An async handler also needs the loop."""
        others = [job for job in list(self._jobs.values()) if not job.stop.is_requested]
        if others and all(isinstance(job, AsyncJob) for job in others):
            self._loop.call_soon_threadsafe(self._send, Pong())
        else:
            self._send(Pong())

    def _job_context(self) -> contextvars.Context:
        context = self._context.copy()
        # The settings of `decimal` are changed in place, so a copy of the context would still share them.
        context.run(lambda: decimal.setcontext(decimal.getcontext().copy()))
        return context

    def _handle_stop(self, receipt: str, reason: str, interrupts: bool) -> None:
        if (job := self._jobs.get(receipt)) is None:
            return
        job.stop.reason = reason
        job.stop.set()
        if interrupts and isinstance(job, AsyncJob):
            # A task that is cancelled before its first step would report nothing, so this takes two turns.
            self._loop.call_soon_threadsafe(self._loop.call_soon, self._cancel_task, job)
            job.stop.interrupt_coroutine(_BLOCKED_SECONDS)
        elif interrupts:
            if (run := self._functions.get(receipt)) is not None:
                run.note_programs()
            job.stop.interrupt_function()

    def _run_functions(self) -> None:
        while (work := self._for_threads.get()) is not None:
            self._job_context().run(self._run_function, *work)
        self._for_threads.put(None)

    def _run_function(self, program: Program, job: Job) -> None:
        running_job.set(job.id)
        watch = _Watch(job, self._pid)
        run = self._functions[job._receipt] = _FunctionRun()
        try:
            result = program.call(job, watch)
        except BaseException as error:
            if job.stop.is_requested and os.getpid() == self._pid:
                run.wait_for_programs()
            self._fail(job, error, is_logged=error is watch.error)
        else:
            self._succeed(job, result)
        del self._functions[job._receipt]

    def _run_tasks(self) -> None:
        asyncio.set_event_loop(self._loop)
        while not self._is_ending:
            # These leave the loop if a handler's own task raises them. The handler gets them when it awaits that task.
            with contextlib.suppress(SystemExit, KeyboardInterrupt):
                self._loop.run_forever()

    def _start_task(self, program: Program, job: AsyncJob) -> None:
        work = SideWork()
        task = self._loop.create_task(self._run_async(program, job, work))
        self._tasks[job._receipt] = task, work
        task.add_done_callback(lambda _: _run_or_crash(task.result))

    def _cancel_task(self, job: AsyncJob) -> None:
        if job._receipt in self._tasks:
            task, work = self._tasks[job._receipt]
            # The handler may kill a shell as it ends, and nothing leads to the shell's programs after that.
            work.note_descendants()
            job.stop.claim()
            if not job.stop.is_closed:
                task.cancel(job.stop.reason)

    async def _run_async(self, program: Program, job: AsyncJob, work: SideWork) -> None:
        watch = _Watch(job, self._pid)
        running_job.set(job.id)
        side_work.set(work)
        try:
            try:
                result = await program.call_async(job, watch)
            finally:
                # The next attempt must not run beside what the cancelled task has left behind.
                if job.stop.is_requested:
                    await work.end()
        except BaseException as error:
            self._fail(job, error, is_logged=error is watch.error)
        else:
            self._succeed(job, result)
        finally:
            del self._tasks[job._receipt]

    def _run_hook(self, death: Death) -> None:
        """Each call has a new thread, so that it gets no stale connection to a database."""
        job: Job = Job(self, death.queue, marshal.loads(death.marshalled_item))
        if (error := self._last_errors.pop(job._receipt, None)) is None:
            error = JobDeadError(death.reason, 'JOB_DEAD')
            error.__cause__ = GomqError(death.reason, death.code) if death.code else None
        running_job.set(job.id)
        try:
            call = self._code.on_dead and self._code.on_dead(job, error)
            if inspect.iscoroutine(call) and self._has_loop:
                asyncio.run_coroutine_threadsafe(call, self._loop).result()
            elif inspect.iscoroutine(call):
                asyncio.run(call)
        except BaseException:
            log.exception('on_dead has failed for job %s of %s', job.id, job.queue)
        self._send(HookEnded(death.number))

    def _succeed(self, job: BaseJob[Any], result: object) -> None:
        self._exit_if_forked(SystemExit())
        encoded = None if result is None else encoded_result(result)
        if isinstance(encoded, NoResult):
            self._end(job, {'outcome': 'done', 'resultError': encoded.error.message, 'code': encoded.error.code})
        else:
            self._end(job, {'outcome': 'done'}, encoded)

    def _fail(self, job: BaseJob[Any], error: BaseException, is_logged: bool = False) -> None:
        self._exit_if_forked(error)
        if not is_logged:
            _log_failure(job, error)
        if _signalled:
            self.tell(job._receipt, Signalled())
        if self._code.on_dead is not None and _is_fatal(job, error) and not job.stop.is_requested:
            self._last_errors[job._receipt] = error
            for receipt in list(self._last_errors)[:-_LAST_ERRORS_MAX]:
                self._last_errors.pop(receipt, None)
        self._end(job, job._failure_of(error))

    def _exit_if_forked(self, end: BaseException) -> None:
        """A copy that the handler has forked has no say in the outcome."""
        if os.getpid() != self._pid:
            code = (end.code or 0) if isinstance(end, SystemExit) else 1
            os._exit(code if isinstance(code, int) else 1)

    def _end(self, job: BaseJob[Any], outcome: Outcome, result: bytes | None = None) -> None:
        # This process may be killed later.
        with contextlib.suppress(Exception):
            sys.stdout.flush()
        job.stop.close()
        del self._jobs[job._receipt]
        self._send(End(job._receipt, outcome, result, job._handler_seconds))


class _FunctionRun:
    """The programs of an interrupted function must not run beside the next attempt.

    Other jobs may use them, as they would a browser. So they are not terminated, but killed with the process.
    """

    def __init__(self) -> None:
        # After a fork, older versions of Python keep the parent's id in `Thread.native_id`.
        self._thread, self._begun_at = threading.get_native_id(), time.monotonic()
        self._programs = Descendants()

    def note_programs(self) -> None:
        self._programs.note_started_by(self._thread, self._begun_at)

    def wait_for_programs(self) -> None:
        self.note_programs()
        while self._programs.running():
            time.sleep(_CHECK_SECONDS)


class _Watch:
    """The part of `around` in which the handler runs. Only here can JobStopped be raised from outside.

    It logs the handler's error, because tools such as Sentry read the scope that `around` has opened.
    """

    def __init__(self, job: BaseJob[Any], pid: int) -> None:
        self.error: BaseException | None = None
        self._job, self._pid = job, pid
        self._begun_at = 0.0

    def __enter__(self) -> None:
        self._begun_at = time.monotonic()
        self._job.stop.open(sys._getframe(1))
        self._job.stop.raise_if_due()

    def __exit__(self, _: object, error: BaseException | None, __: object) -> None:
        self._job.stop.close()
        self._job._handler_seconds = time.monotonic() - self._begun_at
        if error is not None and os.getpid() == self._pid:
            self.error = error
            _log_failure(self._job, error)


def _log_failure(job: BaseJob[Any], error: BaseException) -> None:
    """Tools such as Sentry report each ERROR, so only the job's last attempt is one."""
    if job.stop.is_requested and isinstance(error, JobStopped | asyncio.CancelledError):
        return
    log.log(
        logging.ERROR if _is_fatal(job, error) else logging.WARNING,
        'job %s of %s has failed in attempt %d of %d, after %.3f s',
        *(job.id, f'{job.kind} in {job.queue}' if job.kind else job.queue),
        *(job.attempt, job.max_attempts, job._handler_seconds),
        exc_info=error,
    )


def _is_fatal(job: BaseJob[Any], error: BaseException) -> bool:
    outcome = job._failure_of(error)
    is_last = job.attempt >= job.max_attempts and (job.max_attempts == 1 or not outcome.get('lacksRoom'))
    return is_last or outcome['outcome'] == 'dead' or job._steps.would_raise_again(error)


def _run_or_crash(loop: Callable[[], None]) -> None:
    """Without one of its loops a child would keep its jobs for ever. A crash fails them."""
    try:
        loop()
    except BaseException:
        traceback.print_exc()
        os._exit(1)
