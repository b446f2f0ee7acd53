"""Starts children as copies of a process that has imported the handlers.

The forkserver of `multiprocessing` would not do: a program has only one, a signal ends it, and its children skip their
exit handlers.
"""

from __future__ import annotations

import contextlib
import gc
import multiprocessing
import os
import signal
import sys
from collections.abc import Callable
from multiprocessing.connection import Connection
from multiprocessing.reduction import recv_handle, send_handle

from ._child import Code, detach_from, loading, note_signals, serve
from ._fork_hazards import check_imports, reseed
from ._process import Pickled, Started, end_of, spawn

_CHECK_SECONDS = 0.05
_EXIT_SECONDS = 1.0


class ForkServer:
    """The server, as the worker sees it. If it dies, its children die with it, and another one starts."""

    def __init__(
        self, preload: Callable[[], object] | None, concurrency: int, setup: Callable[[], object] | None, code: Code
    ) -> None:
        self._arguments = (preload, concurrency, setup, Pickled(code))
        self._server: Started | None = None
        self._is_ready = False

    def prepare(self) -> bool:
        if self._server is None:
            self._control, theirs = multiprocessing.Pipe()
            with theirs:
                self._server = spawn(_serve_forks, theirs, *self._arguments)
        elif (code := self._server.exitcode) is not None:
            was_ready = self._is_ready
            self.close()
            if not was_ready:
                raise ChildProcessError(end_of(code))
        elif not self._is_ready and self._control.poll():
            with contextlib.suppress(EOFError, OSError):
                self._is_ready = self._control.recv()
        return self._is_ready

    def start(self, pipe: Connection) -> Started:
        status, theirs = multiprocessing.Pipe(duplex=False)
        try:
            with theirs:
                for each in (pipe, theirs):
                    send_handle(self._control, each.fileno(), None)
            return _Fork(status.recv(), status)
        except (EOFError, OSError):
            raise ChildProcessError('has ended') from None

    def close(self) -> None:
        if (server := self._server) is not None:
            if self._is_ready:
                self._control.close()
                server.join(_EXIT_SECONDS)
            server.kill()
            server.join()
            server.close()
            self._control.close()
        self._server, self._is_ready = None, False


class _Fork:
    """A child of the server, which sends its exit code."""

    def __init__(self, pid: int, status: Connection) -> None:
        self.pid, self._status = pid, status
        self.exitcode: int | None = None

    def is_alive(self) -> bool:
        self.join(0)
        return self.exitcode is None

    def join(self, timeout: float | None = None) -> None:
        if self.exitcode is None and self._status.poll(timeout):
            try:
                self.exitcode = self._status.recv()
            except EOFError:
                # The server has died, and Linux kills its children.
                self.exitcode = -signal.SIGKILL

    def kill(self) -> None:
        if self.is_alive():
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, signal.SIGKILL)

    def close(self) -> None:
        self._status.close()


def _serve_forks(
    control: Connection,
    parent_pid: int,
    preload: Callable[[], object] | None,
    concurrency: int,
    setup: Callable[[], object] | None,
    load: Callable[[], Code],
) -> None:
    """Each child returns from here too, so that it exits as a spawned one does."""
    if not detach_from(parent_pid):
        return
    loading.set()
    if preload is not None:
        preload()
    code = load()
    # A library may have set its own handlers meanwhile.
    note_signals()
    check_imports()
    # A collection in a child would write to each object, and so copy the shared memory.
    gc.freeze()
    own_pid = os.getpid()
    control.send(True)
    if (pipe := _fork_all(control)) is not None:
        reseed()
        serve(pipe, own_pid, concurrency, setup, lambda: code)


def _fork_all(control: Connection) -> Connection | None:
    """Returns in each child, with its pipe to the worker. In the server it returns None, when the worker has left."""
    statuses: dict[int, Connection] = {}
    while True:
        if control.poll(_CHECK_SECONDS):
            try:
                pipe, status = Connection(recv_handle(control)), Connection(recv_handle(control))
            except EOFError:
                return None
            # Each child would write what is left in the buffers.
            for stream in filter(None, (sys.stdout, sys.stderr)):
                stream.flush()
            if (pid := os.fork()) == 0:
                for each in (control, status, *statuses.values()):
                    each.close()
                return pipe
            pipe.close()
            status.send(pid)
            statuses[pid] = status
        for pid in list(statuses):
            ended, state = os.waitpid(pid, os.WNOHANG)
            if ended:
                with statuses.pop(pid) as status:
                    status.send(os.waitstatus_to_exitcode(state))
