"""Producers for asyncio. They run the code of the blocking producers, in the threads of a dispatcher."""

from __future__ import annotations

import contextlib
import functools
import os
import ssl
from collections.abc import AsyncIterator, Callable, Iterable
from typing import TYPE_CHECKING, Generic, TypeVar

from ._client import Client, Queue, connect
from ._filter import JobFilter, filter_fields
from ._handle import JobHandle, JobStatus, OutputItem, Wait, deadline_in
from ._options import JobOptions, NewJob, QueueSettings, ScheduledJobOptions, ScheduleTimes, new_schedule
from ._results import Result_co
from ._schedules import Schedule
from ._tenants import Tenant, TenantChange

if TYPE_CHECKING:
    from typing_extensions import Unpack

    from ._dispatcher import Dispatcher

_Answer = TypeVar('_Answer')


def connect_async(
    urls: str | Iterable[str] = 'http://127.0.0.1:8000',
    *,
    token: str | None = None,
    user: str | None = None,
    password: str | None = None,
    ca_file: str | os.PathLike[str] | None = None,
    ssl_context: ssl.SSLContext | None = None,
    timeout: float = 30,
) -> AsyncClient:
    """Like `connect`, for a producer that awaits its calls. It sends nothing, and belongs to no event loop."""
    return AsyncClient(
        connect(
            urls, token=token, user=user, password=password, ca_file=ca_file, ssl_context=ssl_context, timeout=timeout
        )
    )


class AsyncClient:
    """Like `Client`. Get it from `connect_async`."""

    def __init__(self, client: Client) -> None:
        self._client = client

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def queue(self, name: str, **settings: Unpack[QueueSettings]) -> AsyncQueue:
        """See `Client.queue`."""
        return AsyncQueue(self._client.queue(name, **settings))

    async def close(self) -> None:
        """See `Client.close`."""
        self._client.close()


class AsyncQueue:
    """Like `Queue`, without `task` and `work`. A change whose task is cancelled may be stored all the same."""

    def __init__(self, queue: Queue) -> None:
        self.name = queue.name
        self._queue = queue

    def __repr__(self) -> str:
        return f'<AsyncQueue {self.name}>'

    async def add(self, value: object, **options: Unpack[JobOptions]) -> AsyncJobHandle:
        """See `Queue.add`. Adds that wait at the same time share a request, and each has its own answer or error."""
        return AsyncJobHandle(await _dispatcher_of(self._queue).add(self._queue, self.prepare(value, **options)))

    async def add_all(self, jobs: Iterable[object], **options: Unpack[JobOptions]) -> list[AsyncJobHandle]:
        """See `Queue.add_all`."""
        new, deadline = self._queue._prepare_all(jobs, options), deadline_in(self._queue._timeout)
        return [AsyncJobHandle(job) for job in await _call(self._queue, lambda: self._queue._add_all(new, deadline))]

    def prepare(self, value: object, **options: Unpack[JobOptions]) -> NewJob:
        """See `Queue.prepare`."""
        return self._queue.prepare(value, **options)

    def job(self, id: str) -> AsyncJobHandle:
        """See `Queue.job`."""
        return AsyncJobHandle(self._queue.job(id))

    async def jobs(
        self, *, states: Iterable[str] | None = None, **conditions: Unpack[JobFilter]
    ) -> AsyncIterator[AsyncJobHandle]:
        """See `Queue.jobs`."""
        pages = self._queue._pages(filter_fields(self.name, states, conditions))
        while (page := await _call(self._queue, lambda: next(pages, None))) is not None:
            for job in page:
                yield AsyncJobHandle(job)

    async def counts(self, **conditions: Unpack[JobFilter]) -> dict[str, int]:
        """See `Queue.counts`."""
        return await _call(self._queue, lambda: self._queue.counts(**conditions))

    async def cancel(self, *, states: Iterable[str], **conditions: Unpack[JobFilter]) -> int:
        """See `Queue.cancel`."""
        return await _call(self._queue, lambda: self._queue.cancel(states=states, **conditions))

    async def remove(self, *, states: Iterable[str], **conditions: Unpack[JobFilter]) -> int:
        """See `Queue.remove`."""
        return await _call(self._queue, lambda: self._queue.remove(states=states, **conditions))

    async def schedule(
        self, name: str, when: ScheduleTimes, value: object = None, **options: Unpack[ScheduledJobOptions]
    ) -> None:
        """See `Queue.schedule`."""
        request = new_schedule(self.name, name, when, value, options)
        await _call(self._queue, lambda: self._queue._schedule(request))

    async def get_schedule(self, name: str) -> Schedule | None:
        """See `Queue.get_schedule`."""
        return await _call(self._queue, lambda: self._queue.get_schedule(name))

    async def schedules(self, *, after: str = '') -> AsyncIterator[Schedule]:
        """See `Queue.schedules`."""
        place: str | None = f'{self.name}#{after}'
        while place:
            page, place = await _call(self._queue, functools.partial(self._queue._read_schedules, {'after': place}))
            for schedule in page:
                yield schedule

    async def remove_schedule(self, name: str) -> bool:
        """See `Queue.remove_schedule`."""
        return await _call(self._queue, lambda: self._queue.remove_schedule(name))

    async def tenants(self, *, tenant: str | None = None, limit: int = 100) -> list[Tenant]:
        """See `Queue.tenants`."""
        return await _call(self._queue, lambda: self._queue.tenants(tenant=tenant, limit=limit))

    async def set_tenant(self, tenant: str, **change: Unpack[TenantChange]) -> None:
        """See `Queue.set_tenant`."""
        await _call(self._queue, lambda: self._queue.set_tenant(tenant, **change))

    async def reset_used(self, tenant: str | None) -> float:
        """See `Queue.reset_used`."""
        return await _call(self._queue, lambda: self._queue.reset_used(tenant))


class AsyncJobHandle(Generic[Result_co]):
    """Like `JobHandle`. Cancelling the task that waits for a job does not cancel the job."""

    def __init__(self, job: JobHandle[Result_co]) -> None:
        self.id = job.id
        self.is_duplicate = job.is_duplicate
        self._job = job

    def __repr__(self) -> str:
        return f'<AsyncJobHandle {self.id}>'

    async def status(self) -> JobStatus:
        """See `JobHandle.status`."""
        return await _call(self._job, self._job.status)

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
        return await _call(self._job, lambda: self._job.cancel(children=children))

    async def complete(self, result: object = None) -> None:
        """See `JobHandle.complete`."""
        copy = self._job._snapshot(result)
        await _call(self._job, lambda: self._job._complete(copy))

    def _typed(self, result: object) -> Result_co:
        return self._job._typed(result)

    async def _finish_in_test(self) -> None:
        if stand_in := self._job._transport.stand_in():
            await stand_in.finish(self.id)


async def _call(caller: Queue | JobHandle, call: Callable[[], _Answer]) -> _Answer:
    return await _dispatcher_of(caller).call(caller, call)


def _dispatcher_of(caller: Queue | JobHandle) -> Dispatcher:
    # Blocking producers need not load asyncio.
    from ._dispatcher import dispatcher_of

    return dispatcher_of(caller._transport)
