"""Runs a worker's `setup` in a child, and ends it if it is a context manager."""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
from collections.abc import Callable
from concurrent.futures import Future

from ._program import InOrder
from ._transport import log


class Setup:
    """What `setup` has entered.

    Attributes:
        is_open: Whether there is something to end.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.is_open = False
        self._loop = loop
        self._plain = contextlib.ExitStack()
        self._ending = asyncio.Event()
        self._task: asyncio.Task[None] | None = None
        self._ended: Future[None] = Future()

    @property
    def needs_loop(self) -> bool:
        return self._task is not None

    def begin(self, setup: Callable[[], object] | None) -> None:
        """Called in the main thread, before the loop runs."""
        for manager in InOrder(setup)():
            if isinstance(manager, contextlib.AbstractAsyncContextManager):
                self._enter_async(manager)
                self.is_open = True
            elif isinstance(manager, contextlib.AbstractContextManager):
                self._plain.enter_context(manager)
                self.is_open = True

    def end_async(self) -> None:
        """Called from another thread, while the loop still runs."""
        if self._task is not None:
            self._loop.call_soon_threadsafe(self._ending.set)
            self._ended.result()

    def end_plain(self) -> None:
        """Called in the main thread."""
        try:
            self._plain.close()
        except Exception:
            log.exception('the end of setup has failed')

    def _enter_async(self, manager: contextlib.AbstractAsyncContextManager[object]) -> None:
        entered: asyncio.Future[contextvars.Context] = self._loop.create_future()

        async def hold() -> None:
            """A task group, or a scope of anyio, must end in the task that has entered it."""
            try:
                async with manager:
                    entered.set_result(contextvars.copy_context())
                    await self._ending.wait()
            except Exception as error:
                if not entered.done():
                    return entered.set_exception(error)
                log.exception('the end of setup has failed')
            finally:
                self._ended.set_result(None)

        self._task = self._loop.create_task(hold())
        for variable, value in self._loop.run_until_complete(entered).items():
            variable.set(value)
