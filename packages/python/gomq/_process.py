"""A child process, as its parent sees it."""

from __future__ import annotations

import contextlib
import multiprocessing
import os
import queue
import signal
import sys
import threading
from collections.abc import Callable
from typing import Any

from ._attempt import LATE_CHARGE, Attempt
from ._child import Handlers, serve
from ._errors import JobStopped
from ._transport import warn_once

# A fork would copy the locks of other threads, and the connections of the user's libraries.
_SPAWN = multiprocessing.get_context('spawn')

# Time to read what a child has sent before its end.
_DRAIN_SECONDS = 5.0


class Process:
    """Has a thread for each direction of its pipe, so that a child that is busy blocks no other part of the worker.

    Create it in a thread that outlives it, because Linux kills the child when that thread ends.

    Attributes:
        attempts: Those whose handlers have not ended, by receipt.
        is_ready: Whether it has loaded the handlers.
        was_killed: Whether the worker has ended it.
    """

    def __init__(self, name: str, handlers: Handlers, concurrency: int, on_free: Callable[[], None]) -> None:
        self.attempts: dict[str, Attempt] = {}
        self.is_ready = False
        self.was_killed = False
        self._has_hung_up = False
        self._on_free = on_free
        self._outgoing: queue.SimpleQueue[tuple[object, ...] | None] = queue.SimpleQueue()
        self._pipe, theirs = _SPAWN.Pipe()
        with theirs:
            arguments = (theirs, os.getpid(), name, handlers, concurrency)
            self._process = _SPAWN.Process(target=serve, args=arguments, name=f'gomq {name}')
            self._process.start()
        self._threads = [threading.Thread(target=each, daemon=True) for each in (self._read, self._write)]
        for thread in self._threads:
            thread.start()

    @property
    def takes_jobs(self) -> bool:
        """False also while one of its handlers is stopping, because the process may be killed for that."""
        is_stopping = any(attempt.is_stopping for attempt in list(self.attempts.values()))
        return self.is_ready and not (self.was_killed or self._has_hung_up or is_stopping)

    @property
    def has_ended(self) -> bool:
        return self._has_hung_up or not self._process.is_alive()

    def send(self, message: tuple[object, ...] | None) -> None:
        """Never blocks. None asks the child to exit."""
        self._outgoing.put(message)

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
        if code >= 0:
            return f'exited with code {code}'
        return f'was ended by signal {-code} ({signal.strsignal(-code)})'

    def _write(self) -> None:
        with contextlib.suppress(OSError):
            while (message := self._outgoing.get()) is not None:
                self._pipe.send(message)
            self._pipe.send(None)

    def _read(self) -> None:
        try:
            with contextlib.suppress(EOFError, OSError):
                while True:
                    kind, *arguments = self._pipe.recv()
                    getattr(self, f'_handle_{kind}')(*arguments)
        finally:
            self._has_hung_up = True

    def _handle_ready(self) -> None:
        self.is_ready = True
        self._on_free()

    def _handle_tell(self, receipt: str, name: str, arguments: tuple[object, ...]) -> None:
        if (attempt := self.attempts.get(receipt)) is not None:
            getattr(attempt, name)(*arguments)
        elif name == 'add_cost':
            warn_once(LATE_CHARGE)

    def _handle_call(self, receipt: str, name: str, arguments: tuple[object, ...], number: int) -> None:
        if (attempt := self.attempts.get(receipt)) is not None:
            attempt.handle_call(name, arguments, number)
        else:
            self.send(('answer', number, None, JobStopped('the handler of this job has ended')))

    def _handle_end(self, receipt: str, *end: Any) -> None:
        if (attempt := self.attempts.pop(receipt, None)) is not None:
            attempt.end(*end)
        self._on_free()
