"""Producers for asyncio. They run the code of the blocking producers, in the threads of a dispatcher."""

from __future__ import annotations

import functools
import os
import ssl
from collections.abc import AsyncIterator, Iterable
from typing import TYPE_CHECKING

from ._async_handle import AsyncFoundJob, AsyncJobHandle, add_async, add_on_commit_async, in_thread
from ._client import Client, connect
from ._filter import JobFilter, filter_fields
from ._handle import deadline_in
from ._options import JobOptions, NewJob, QueueSettings, ScheduledJobOptions, ScheduleTimes, new_schedule
from ._schedules import Schedule
from ._task import Queue
from ._tenants import Tenant, TenantChange

if TYPE_CHECKING:
    from typing_extensions import Unpack


def connect_async(
    urls: str | Iterable[str] | None = None,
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
        return AsyncJobHandle(await add_async(self._queue, self._queue._prepare_one(value, options)))

    async def add_all(self, jobs: Iterable[object], **options: Unpack[JobOptions]) -> list[AsyncJobHandle]:
        """See `Queue.add_all`."""
        new, deadline = self._queue._prepare_all(jobs, options), deadline_in(self._queue._timeout)
        handles = await add_on_commit_async(self._queue, new, lambda: self._queue._request_of_all(new))
        if handles is None:
            handles = await in_thread(self._queue, lambda: self._queue._add_all(new, deadline))
        return [AsyncJobHandle(job) for job in handles]

    def prepare(self, value: object, **options: Unpack[JobOptions]) -> NewJob:
        """See `Queue.prepare`."""
        return self._queue.prepare(value, **options)

    def job(self, id: str) -> AsyncJobHandle:
        """See `Queue.job`."""
        return AsyncJobHandle(self._queue.job(id))

    def find(self, name: str) -> AsyncFoundJob:
        """See `Queue.find`."""
        return AsyncFoundJob(self._queue, self._queue.find(name))

    async def jobs(
        self, *, states: Iterable[str] | None = None, **conditions: Unpack[JobFilter]
    ) -> AsyncIterator[AsyncJobHandle]:
        """See `Queue.jobs`."""
        pages = self._queue._pages(filter_fields(self.name, states, conditions))
        while (page := await in_thread(self._queue, lambda: next(pages, None))) is not None:
            for job in page:
                yield AsyncJobHandle(job)

    async def counts(self, **conditions: Unpack[JobFilter]) -> dict[str, int]:
        """See `Queue.counts`."""
        return await in_thread(self._queue, lambda: self._queue.counts(**conditions))

    async def cancel(self, *, states: Iterable[str], **conditions: Unpack[JobFilter]) -> int:
        """See `Queue.cancel`."""
        return await in_thread(self._queue, lambda: self._queue.cancel(states=states, **conditions))

    async def remove(self, *, states: Iterable[str], **conditions: Unpack[JobFilter]) -> int:
        """See `Queue.remove`."""
        return await in_thread(self._queue, lambda: self._queue.remove(states=states, **conditions))

    async def retry(self, **conditions: Unpack[JobFilter]) -> int:
        """See `Queue.retry`."""
        return await in_thread(self._queue, lambda: self._queue.retry(**conditions))

    async def pause(self) -> None:
        """See `Queue.pause`."""
        await in_thread(self._queue, self._queue.pause)

    async def resume(self) -> None:
        """See `Queue.resume`."""
        await in_thread(self._queue, self._queue.resume)

    async def schedule(
        self, name: str, when: ScheduleTimes, value: object = None, **options: Unpack[ScheduledJobOptions]
    ) -> None:
        """See `Queue.schedule`."""
        request = new_schedule(self.name, name, when, value, options)
        await in_thread(self._queue, lambda: self._queue._schedule(request))

    async def get_schedule(self, name: str) -> Schedule | None:
        """See `Queue.get_schedule`."""
        return await in_thread(self._queue, lambda: self._queue.get_schedule(name))

    async def schedules(self, *, after: str = '') -> AsyncIterator[Schedule]:
        """See `Queue.schedules`."""
        place: str | None = f'{self.name}#{after}'
        while place:
            page, place = await in_thread(self._queue, functools.partial(self._queue._read_schedules, {'after': place}))
            for schedule in page:
                yield schedule

    async def remove_schedule(self, name: str) -> bool:
        """See `Queue.remove_schedule`."""
        return await in_thread(self._queue, lambda: self._queue.remove_schedule(name))

    async def tenants(self, *, tenant: str | None = None, limit: int = 100) -> list[Tenant]:
        """See `Queue.tenants`."""
        return await in_thread(self._queue, lambda: self._queue.tenants(tenant=tenant, limit=limit))

    async def set_tenant(self, tenant: str, **change: Unpack[TenantChange]) -> None:
        """See `Queue.set_tenant`."""
        await in_thread(self._queue, lambda: self._queue.set_tenant(tenant, **change))

    async def reset_used(self, tenant: str | None) -> float:
        """See `Queue.reset_used`."""
        return await in_thread(self._queue, lambda: self._queue.reset_used(tenant))
