"""The event loop of a child. It knows the threads and programs of each job, which outlive a cancelled task."""

from __future__ import annotations

import asyncio
import contextlib
import glob
import os
import signal
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextvars import ContextVar
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

_CHECK_SECONDS = 0.02
_THREADS_MIN = 32

_Result = TypeVar('_Result')


class SideWork:
    """What one async handler runs with `asyncio.to_thread` and `asyncio.create_subprocess_*`."""

    def __init__(self) -> None:
        self.calls: set[Future[Any]] = set()
        self.programs: list[asyncio.SubprocessTransport] = []
        self._descendants: list[_Process] = []

    def note_descendants(self) -> None:
        """Notes what the programs have started, such as the pipeline of a shell. Only Linux tells that."""
        parents = [program.get_pid() for program in self.running_programs()]
        parents += [each.pid for each in self._running_descendants()]
        if not parents:
            return
        processes = [each for path in glob.glob('/proc/[0-9]*') if (each := _process_of(int(Path(path).name)))]
        for parent in parents:
            children = [each for each in processes if each.parent == parent and each.pid not in parents]
            self._descendants += children
            parents += [each.pid for each in children]

    async def end(self) -> None:
        """Terminates the programs and their descendants, and waits for them and for the threads."""
        self.note_descendants()
        for program in self.running_programs():
            with contextlib.suppress(ProcessLookupError):
                program.terminate()
        for descendant in self._running_descendants():
            with contextlib.suppress(OSError):
                os.kill(descendant.pid, signal.SIGTERM)
        while self.calls or self.running_programs() or self._running_descendants():
            with contextlib.suppress(asyncio.CancelledError):
                await asyncio.sleep(_CHECK_SECONDS)

    def running_programs(self) -> list[asyncio.SubprocessTransport]:
        return [program for program in self.programs if program.get_returncode() is None]

    def _running_descendants(self) -> list[_Process]:
        return [each for each in self._descendants if (now := _process_of(each.pid)) and now.start == each.start]


side_work: ContextVar[SideWork] = ContextVar('gomq.side_work')


def new_loop(concurrency: int) -> asyncio.AbstractEventLoop:
    """A loop that notes in `side_work` what its tasks start."""
    loop = asyncio.new_event_loop()
    loop.set_default_executor(_Executor(max(_THREADS_MIN, concurrency)))
    for name in ('subprocess_exec', 'subprocess_shell'):
        setattr(loop, name, _noting_program(getattr(loop, name)))
    return loop


class _Process(NamedTuple):
    pid: int
    parent: int
    # Tells it from a later process with the same id.
    start: int


def _process_of(pid: int) -> _Process | None:
    """None if it has ended. See proc_pid_stat(5)."""
    try:
        state, parent, *others = Path(f'/proc/{pid}/stat').read_bytes().rpartition(b')')[2].split()
    except (OSError, ValueError):
        return None
    return None if state == b'Z' else _Process(pid, int(parent), int(others[17]))


class _Executor(ThreadPoolExecutor):
    def submit(self, function: Callable[..., _Result], /, *args: Any, **kwargs: Any) -> Future[_Result]:
        call = super().submit(function, *args, **kwargs)
        if (work := side_work.get(None)) is not None:
            work.calls.add(call)
            call.add_done_callback(work.calls.discard)
        return call


def _noting_program(start: Callable[..., Awaitable[Any]]) -> Callable[..., Awaitable[Any]]:
    async def start_and_note(*args: Any, **kwargs: Any) -> Any:
        program, protocol = await start(*args, **kwargs)
        if (work := side_work.get(None)) is not None:
            work.programs = [*work.running_programs(), program]
        return program, protocol

    return start_and_note
