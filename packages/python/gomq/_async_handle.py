"""A job as a producer in asyncio sees it, and the way from a coroutine to the threads of a dispatcher."""

from __future__ import annotations

import contextlib
from collections.abc import AsyncIterator, Callable, Mapping
from typing import TYPE_CHECKING, Generic, TypeVar

from ._found import FoundJob
from ._handle import JobHandle, JobStatus, OutputItem, Step, Wait
from ._options import NewJob
from ._outbox import frameworks_for
from ._producer import Producer
from ._results import Result_co
from ._values import snapshot

if TYPE_CHECKING:
    from ._dispatcher import Dispatcher

_Answer = TypeVar('_Answer')


class AsyncJobHandle(Generic[Result_co]):
    """Like `JobHandle`. Cancelling the task that waits for a job does not cancel the job."""

    def __init__(self, job: JobHandle[Result_co]) -> None:
        self._job = job

    @property
    def id(self) -> str:
        """See `JobHandle`."""
        return self._job.id

    @property
    def is_duplicate(self) -> bool:
        """See `JobHandle`."""
        return self._job.is_duplicate

    @property
    def _has_task(self) -> bool:
        return getattr(self._job, '_has_task', False)

    def __repr__(self) -> str:
        return f'<AsyncJobHandle {self.id}>'

    async def status(self) -> JobStatus:
        """See `JobHandle.status`."""
        return await in_thread(self._job, self._job.status)

    async def result(self, timeout: float | None = None) -> Result_co:
        """See `JobHandle.result`."""
        await self._finish_in_test()
        with contextlib.closing(Wait(timeout)) as wait:
            return self._job._result_of(await _dispatcher_of(self._job).end_of(self._job, wait))

    async def output(self, after: str | None = None, timeout: float | None = None) -> AsyncIterator[OutputItem]:
        """See `JobHandle.output`."""
        await self._finish_in_test()
        with contextlib.closing(Wait(timeout)) as wait:
            pages = self._job._pages(after, wait)
            while page := await _dispatcher_of(self._job).stream(lambda: next(pages, None)):
                for item in page:
                    yield item

    async def cancel(self, *, children: bool = False) -> bool:
        """See `JobHandle.cancel`."""
        return await in_thread(self._job, lambda: self._job.cancel(children=children))

    async def complete(self, result: object = None) -> None:
        """See `JobHandle.complete`."""
        copy = self._job._snapshot(result)
        await in_thread(self._job, lambda: self._job._complete(copy))

    async def retry(self, *, from_step: str | None = None, clear_checkpoint: bool = False) -> None:
        """See `JobHandle.retry`."""
        await in_thread(self._job, lambda: self._job.retry(from_step=from_step, clear_checkpoint=clear_checkpoint))

    async def steps(self) -> list[Step]:
        """See `JobHandle.steps`."""
        return await in_thread(self._job, self._job.steps)

    def _typed(self, result: object) -> Result_co:
        return self._job._typed(result)

    async def _finish_in_test(self) -> None:
        if stand_in := self._job._transport.stand_in():
            await stand_in.finish(self.id)


class AsyncFoundJob:
    """Like `FoundJob`. Get it from `AsyncQueue.find`."""

    def __init__(self, queue: Producer, job: FoundJob) -> None:
        self._queue, self._job = queue, job

    async def status(self) -> JobStatus:
        """See `FoundJob.status`."""
        return await in_thread(self._queue, self._job.status)

    async def cancel(self, *, children: bool = False) -> bool:
        """See `JobHandle.cancel`."""
        return await in_thread(self._queue, lambda: self._job.cancel(children=children))

    async def complete(self, result: object = None) -> None:
        """See `JobHandle.complete`."""
        copy = snapshot(result, 'the result')
        await in_thread(self._queue, lambda: self._job.complete(copy))


async def in_thread(caller: Producer | JobHandle, call: Callable[[], _Answer]) -> _Answer:
    return await _dispatcher_of(caller).call(caller, call)


async def add_async(queue: Producer, job: NewJob) -> JobHandle:
    if handles := await add_on_commit_async(queue, [job], lambda: queue._request_of(job)):
        return handles[0]
    return await _dispatcher_of(queue).add(queue, job)


async def add_on_commit_async(
    queue: Producer, jobs: list[NewJob], request: Callable[[], Mapping[str, object]]
) -> list[JobHandle] | None:
    """Like `Producer._add_on_commit`."""
    for framework in frameworks_for(jobs):
        if handles := await framework.add_async(queue._transport, queue._timeout, request()):
            return handles
    return None


def _dispatcher_of(caller: Producer | JobHandle) -> Dispatcher:
    # Blocking producers need not load asyncio.
    from ._dispatcher import dispatcher_of

    return dispatcher_of(caller._transport)
