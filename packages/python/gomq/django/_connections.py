"""Does for each job what Django does for each request, so that no job inherits a broken database connection."""

from __future__ import annotations

import asyncio
import contextlib
import functools
from collections.abc import AsyncIterator, Callable, Iterator
from concurrent.futures import Executor
from contextvars import ContextVar
from typing import Any

from asgiref.sync import ThreadSensitiveContext, sync_to_async
from django.db import close_old_connections, connections

from .._job import AsyncJob
from .._program import Around, is_async

_is_in_hook = ContextVar('is_in_hook', default=False)


def guarded_around(around: Around | None) -> Around:
    """An `around` for plain and async handlers. The project's own runs inside it."""
    return functools.partial(_around, around or contextlib.nullcontext)


def guarded_hook(hook: Callable[..., Any]) -> Callable[..., Any]:
    """For `on_dead`, which runs outside `around`. Its threads may end with the call, so it keeps no connection."""
    return functools.partial(_call_hook_async if is_async(hook) else _call_and_close, hook)


def _around(inner: Any, job: Any) -> Any:
    return (_around_async if isinstance(job, AsyncJob) else _around_plain)(inner, job)


@contextlib.contextmanager
def _around_plain(inner: Any, job: Any) -> Iterator[None]:
    with _closing_old_connections(), inner(job):
        yield


@contextlib.asynccontextmanager
async def _around_async(inner: Any, job: Any) -> AsyncIterator[None]:
    async with _own_thread(), contextlib.AsyncExitStack() as stack:
        if isinstance(manager := inner(job), contextlib.AbstractAsyncContextManager):
            await stack.enter_async_context(manager)
        else:
            stack.enter_context(manager)
        yield


def _call(function: Callable[..., Any], *args: Any) -> Any:
    with _closing_old_connections():
        return function(*args)


def _call_and_close(function: Callable[..., Any], *args: Any) -> Any:
    try:
        return _call(function, *args)
    finally:
        connections.close_all()


async def _call_hook_async(function: Callable[..., Any], *args: Any) -> Any:
    _is_in_hook.set(True)
    async with _own_thread():
        return await function(*args)


@contextlib.asynccontextmanager
async def _own_thread() -> AsyncIterator[None]:
    """A connection belongs to a thread. As under ASGI, the ORM calls of each job get a thread of their own."""
    _guard_default_executor(asyncio.get_running_loop())
    async with ThreadSensitiveContext():
        try:
            yield
        finally:
            await sync_to_async(connections.close_all)()


@contextlib.contextmanager
def _closing_old_connections() -> Iterator[None]:
    close_old_connections()
    try:
        yield
    finally:
        close_old_connections()


def _guard_default_executor(loop: asyncio.AbstractEventLoop) -> None:
    """The threads of `asyncio.to_thread` outlive jobs, so each call in them is treated as a job."""
    run = loop.run_in_executor

    def run_guarded(executor: Executor | None, function: Callable[..., Any], *args: Any) -> asyncio.Future[Any]:
        call = _call_and_close if _is_in_hook.get() else _call
        return run(None, call, function, *args) if executor is None else run(executor, function, *args)

    vars(loop).setdefault('run_in_executor', run_guarded)
