"""The job whose handler is running, for code that has no parameter for it."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from contextvars import ContextVar
from typing import Any, overload

from ._job import AsyncJob, BaseJob, Job

_current: ContextVar[BaseJob[Any]] = ContextVar('gomq.current_job')


@overload
def current_job() -> Job[Any]: ...


@overload
def current_job(job_class: type[AsyncJob[Any]], /) -> AsyncJob[Any]: ...


def current_job(job_class: type[BaseJob[Any]] = BaseJob, /) -> BaseJob[Any]:
    """The job of the task or handler that has called this. In an `async def` task, that is an `AsyncJob`.

    Args:
        job_class: `gomq.AsyncJob` tells a type checker so.

    Raises:
        LookupError: No job is running here, as when a task is called directly, or in a thread without its context.
        TypeError: The job is not a `job_class`.
    """
    if (job := _current.get(None)) is None:
        raise LookupError('no job is running here; enqueue the task, or run it with gomq.testing.run')
    if not isinstance(job, job_class):
        raise TypeError(f'the task of this job is not an async def, so its job is no {job_class.__name__}')
    return job


@contextlib.contextmanager
def as_current(job: BaseJob[Any]) -> Iterator[None]:
    token = _current.set(job)
    try:
        yield
    finally:
        _current.reset(token)
