"""A child process, as its parent sees it."""

from __future__ import annotations

import contextlib
import functools
import math
import multiprocessing
import os
import pickle
import queue
import select
import signal
import sys
import threading
import time
from collections.abc import Callable
from multiprocessing.connection import Connection
from multiprocessing.reduction import ForkingPickler
from typing import Protocol

from ._attempt import LATE_CHARGE, Attempt
from ._child import Code, serve
from ._errors import JobStopped
from ._messages import Ask, Charge, Death, End, HookEnded, Ping, Pong, Ready, Refusal, Tell, ToChild, ToParent
from ._transport import warn_once

# A fork would copy the locks of other threads, and the connections of the user's libraries.
_SPAWN = multiprocessing.get_context('spawn')

# Time to read what a child has sent before its end.
_DRAIN_SECONDS = 5.0
# A stuck handler may hold the interpreter lock or the event loop. The other jobs of its process then cannot end.
_FROZEN_SECONDS = 30.0
# Linux calls a local socket writable while three quarters of its buffer are free, which is far more than this.
_AT_ONCE_BYTES_MAX = 8 * 1024


class Started(Protocol):
    """The part of a process of `multiprocessing` that a worker uses."""

    @property
    def pid(self) -> int | None: ...

    @property
    def exitcode(self) -> int | None: ...

    def is_alive(self) -> bool: ...

    def join(self, timeout: float | None = None) -> None: ...

    def kill(self) -> None: ...

    def close(self) -> None: ...


class Starter(Protocol):
    """Starts children. `prepare` and `start` raise ChildProcessError, which says how a process has ended."""

    def prepare(self) -> bool:
        """Whether a child can start now. It does not wait."""

    def start(self, pipe: Connection) -> Started: ...

    def close(self) -> None: ...


class Spawner:
    """Starts each child as a new Python, which imports the program."""

    def __init__(self, concurrency: int, setup: Callable[[], object] | None, code: Code) -> None:
        self._arguments = (concurrency, setup, Pickled(code))

    def prepare(self) -> bool:
        return True

    def start(self, pipe: Connection) -> Started:
        return spawn(serve, pipe, *self._arguments)

    def close(self) -> None:
        pass


def spawn(run: Callable[..., None], pipe: Connection, *arguments: object) -> Started:
    """The new process calls `run` with the pipe, the id of this process, and the arguments."""
    process = _SPAWN.Process(target=run, args=(pipe, os.getpid(), *arguments), name='gomq worker')
    process.start()
    return process


def end_of(code: int) -> str:
    """Says how a process with this exit code has ended."""
    return f'exited with code {code}' if code >= 0 else f'was ended by signal {-code} ({signal.strsignal(-code)})'


class Process:
    """Has a thread for each direction of its pipe, so that a child that is busy blocks no other part of the worker.

    Create it in a thread that outlives it, because Linux kills the child when that thread ends.

    Attributes:
        attempts: Those whose handlers have not ended, by receipt.
        stuck: The receipts of the attempts that were found overdue.
        hooks: The numbers of the deaths whose calls of `on_dead` have not ended.
        job_count: How many jobs it was given.
        is_ready: Whether it has loaded the handlers.
        has_teardown: Whether it needs time to end its `setup`.
        was_killed: Whether the worker has ended it.
    """

    def __init__(self, starter: Starter, on_free: Callable[[], None]) -> None:
        self.attempts: dict[str, Attempt] = {}
        self.job_count = 0
        self.stuck: set[str] = set()
        self.hooks: set[int] = set()
        self._pinged_at = math.inf
        self.is_ready = self.has_teardown = False
        self.was_killed = False
        self._has_hung_up = False
        self._on_free = on_free
        self._outgoing: queue.SimpleQueue[bytes | None] = queue.SimpleQueue()
        # Guards the number of messages that were left to the writing thread.
        self._sending = threading.Lock()
        self._unwritten = 0
        self._pipe, theirs = _SPAWN.Pipe()
        self._descriptor = self._pipe.fileno()
        with theirs:
            self._process = starter.start(theirs)
        self._threads = [threading.Thread(target=each, daemon=True) for each in (self._read, self._write)]
        for thread in self._threads:
            thread.start()

    @property
    def load(self) -> int:
        """How many handlers and calls of `on_dead` it runs."""
        return len(self.attempts) + len(self.hooks)

    @property
    def used_slots(self) -> int:
        """A stuck handler has no slot."""
        return self.load - sum(receipt in self.attempts for receipt in list(self.stuck))

    @property
    def takes_jobs(self) -> bool:
        """False also while a job runs alone, or a handler is stopping, because the process may be killed for that."""
        is_reserved = any(attempt.is_stopping or attempt.runs_alone for attempt in list(self.attempts.values()))
        return self.is_ready and not (self.was_killed or self._has_hung_up or is_reserved)

    @property
    def has_ended(self) -> bool:
        return self._has_hung_up or not self._process.is_alive()

    def check_others_can_end(self) -> bool:
        """Whether a kill would hurt a job that is not stuck. Call it again and again while a handler is stuck."""
        now = time.monotonic()
        if self._pinged_at == math.inf:
            self._pinged_at = now
            self.send(Ping())
        others = [each for each in list(self.attempts.values()) if each.has_begun and not each.is_overdue]
        return bool(others or self.hooks) and now - self._pinged_at < _FROZEN_SECONDS

    def run_hook(self, death: Death) -> None:
        self.hooks.add(death.number)
        self.send(death)

    def send(self, message: ToChild | None) -> None:
        """Never blocks. None asks the child to exit."""
        data = None if message is None else pickle.dumps(message)
        with self._sending:
            # Waking the other thread takes as long as a quick job.
            if data is not None and not self._unwritten and self._has_room_for(data):
                with contextlib.suppress(OSError):
                    self._pipe.send_bytes(data)
            else:
                self._unwritten += 1
                self._outgoing.put(data)

    def _has_room_for(self, data: bytes) -> bool:
        if sys.platform != 'linux' or len(data) > _AT_ONCE_BYTES_MAX:
            return False
        writable = select.poll()
        writable.register(self._descriptor, select.POLLOUT)
        return bool(writable.poll(0))

    def kill(self) -> None:
        """Also kills the programs that its handlers have started."""
        self._process.kill()
        if sys.platform != 'win32' and self._process.pid is not None:
            with contextlib.suppress(OSError):
                os.killpg(self._process.pid, signal.SIGKILL)

    def close(self, seconds: float) -> str:
        """Gives the child time to exit, kills what is left, and reads its last messages. Returns how it has ended."""
        self.send(None)
        self._process.join(seconds)
        self.kill()
        self._process.join()
        for thread in self._threads:
            thread.join(_DRAIN_SECONDS)
        self._pipe.close()
        code = self._process.exitcode or 0
        self._process.close()
        return end_of(code)

    def _write(self) -> None:
        with contextlib.suppress(OSError):
            while (data := self._outgoing.get()) is not None:
                self._pipe.send_bytes(data)
                with self._sending:
                    self._unwritten -= 1
            self._pipe.send(None)

    def _read(self) -> None:
        try:
            with contextlib.suppress(EOFError, OSError):
                while True:
                    self._handle(self._pipe.recv())
        finally:
            self._has_hung_up = True

    def _handle(self, message: ToParent) -> None:
        match message:
            case Ready(has_teardown):
                self.is_ready, self.has_teardown = True, has_teardown
                self._on_free()
            case Tell(receipt, report):
                if (attempt := self.attempts.get(receipt)) is not None:
                    attempt.handle_report(report)
                elif isinstance(report, Charge):
                    warn_once(LATE_CHARGE)
            case Ask(receipt, request, number):
                if (attempt := self.attempts.get(receipt)) is not None:
                    attempt.handle_request(request, number)
                else:
                    self.send(Refusal(number, JobStopped('the handler of this job has ended')))
            case End(receipt, outcome, result, handler_seconds):
                if (attempt := self.attempts.pop(receipt, None)) is not None:
                    self.stuck.discard(receipt)
                    attempt.handler_seconds = handler_seconds
                    attempt.end(outcome, result)
                self._on_free()
            case HookEnded(number):
                self.hooks.remove(number)
                self._on_free()
            case Pong():
                self._pinged_at = math.inf


class Pickled:
    """Reaches a child as a function that returns the value. Call it only once, because a value owns its pipes.

    The value is pickled while the child is spawned, because only then can a handler carry a pipe.
    """

    def __init__(self, value: object) -> None:
        self._value = value

    def __reduce__(self) -> tuple[object, ...]:
        return functools.partial, (pickle.loads, bytes(ForkingPickler.dumps(self._value)))
