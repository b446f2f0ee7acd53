"""A queue, as producers and operators use it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ._errors import GomqError
from ._filter import JobFilter, filter_fields
from ._found import FoundJob
from ._handle import JobHandle, deadline_in
from ._options import (
    JobOptions,
    NewJob,
    ScheduledJobOptions,
    ScheduleTimes,
    new_job,
    new_schedule,
    running_job,
    with_python_names,
)
from ._outbox import frameworks_for
from ._schedules import Schedule, schedule_of
from ._tenants import Tenant, TenantChange, change_fields, tenant_of
from ._transport import Transport, is_busy, log
from ._values import encode

if TYPE_CHECKING:
    from typing_extensions import Unpack


class Producer:
    """The methods of a `Queue` that are requests to the broker."""

    def __init__(self, transport: Transport, timeout: float, name: str, settings: Mapping[str, object]) -> None:
        self.name = name
        self._group = f'$queues/{name}'
        self._transport = transport
        self._timeout = timeout
        self._settings = settings

    def __repr__(self) -> str:
        return f'<Queue {self.name}>'

    def add(self, value: object, **options: Unpack[JobOptions]) -> JobHandle:
        """Enqueues a JSON value or bytes, and returns when the job is on disk. A lost request is sent again safely.

        It also takes a job from `prepare`. Inside a transaction of Django, a task's job exists exactly if that commits.

        Raises:
            InvalidValueError: The value or an option is not valid.
            NoRoomError: The broker is full.
            UnavailableError: No broker has answered, and the job may or may not be stored.
        """
        job = self._prepare_one(value, options)
        if handles := self._add_on_commit([job], lambda: self._request_of(job)):
            return handles[0]
        return self._add(job, deadline_in(self._timeout))

    def add_all(self, jobs: Iterable[object], **options: Unpack[JobOptions]) -> list[JobHandle]:
        """Enqueues up to 1,000 jobs, all or none. Each comes from `prepare`, or is a value for the `options`."""
        new = self._prepare_all(jobs, options)
        handles = self._add_on_commit(new, lambda: self._request_of_all(new))
        return handles or self._add_all(new, deadline_in(self._timeout))

    def prepare(self, value: object, **options: Unpack[JobOptions]) -> NewJob:
        """Describes a job for `Job.call`, `add_all` or `Job.suspend`. It stores nothing."""
        return new_job(self.name, value, options, self._settings)

    def job(self, id: str) -> JobHandle:
        """Returns the job with this id, without asking the broker."""
        return JobHandle(self._transport, self._timeout, id)

    def find(self, name: str) -> FoundJob:
        """Returns the newest job with this `unique` name, without asking the broker."""
        query = {'queue': self.name, 'name': name, 'valueLength': 1}
        return FoundJob(lambda: self.job(self._read('jobs', query)['id']))

    def jobs(self, *, states: Iterable[str] | None = None, **conditions: Unpack[JobFilter]) -> Iterator[JobHandle]:
        """Yields the matching jobs, the oldest first. It asks the broker page by page."""
        return (job for page in self._pages(filter_fields(self.name, states, conditions)) for job in page)

    def counts(self, **conditions: Unpack[JobFilter]) -> dict[str, int]:
        """The number of matching jobs in each state."""
        return dict(self._read('jobs/counts', filter_fields(self.name, None, conditions)))

    def cancel(self, *, states: Iterable[str], **conditions: Unpack[JobFilter]) -> int:
        """Cancels the matching jobs, and returns their number."""
        return self._change_all('cancel', 'cancelled', filter_fields(self.name, states, conditions))

    def remove(self, *, states: Iterable[str], **conditions: Unpack[JobFilter]) -> int:
        """Removes the matching jobs with their results, and returns their number. `inWork` is not allowed."""
        return self._change_all('remove', 'removed', filter_fields(self.name, states, conditions))

    def retry(self, **conditions: Unpack[JobFilter]) -> int:
        """Runs the matching dead jobs again, and returns their number."""
        return self._change_all('retry', 'retried', filter_fields(self.name, ['dead'], conditions))

    def pause(self) -> None:
        """No job starts until `resume`. Running jobs go on, and producers can still enqueue."""
        self._store('PUT', 'groups', {'name': self._group, 'isPaused': True})

    def resume(self) -> None:
        """Ends a pause, also that of a handler."""
        self._store('PUT', 'groups', {'name': self._group, 'isPaused': False})

    def schedule(
        self, name: str, when: ScheduleTimes, value: object = None, **options: Unpack[ScheduledJobOptions]
    ) -> None:
        """Creates or replaces a schedule, each run of which adds a job. Every process may call this at its start.

        Args:
            name: Unique in this queue.
            when: Such as `{'cron': '0 2 * * *', 'time_zone': 'Europe/Berlin'}` or `{'every_ms': 60_000}`.
        """
        self._schedule(new_schedule(self.name, name, when, value, options))

    def get_schedule(self, name: str) -> Schedule | None:
        """The schedule of this queue with this name, or None."""
        try:
            [schedule], _ = self._read_schedules({'name': name, 'message': 'true'})
        except GomqError as error:
            if error.code != 'NO_SUCH_SCHEDULE':
                raise
            return None
        return schedule

    def schedules(self, *, after: str = '') -> Iterator[Schedule]:
        """Yields the schedules of this queue, sorted by name. It reads them page by page, as you iterate.

        Args:
            after: Begins after this name.
        """
        place: str | None = f'{self.name}#{after}'
        while place:
            page, place = self._read_schedules({'after': place})
            yield from page

    def remove_schedule(self, name: str) -> bool:
        """Removes a schedule of this queue. Its jobs stay. Returns False if there is none with this name."""
        prefix = f'{self.name}#'
        try:
            self._change('DELETE', 'schedules', {'name': prefix + name.removeprefix(prefix)})
        except GomqError as error:
            if error.code != 'NO_SUCH_SCHEDULE':
                raise
            return False
        return True

    def tenants(self, *, tenant: str | None = None, limit: int = 100) -> list[Tenant]:
        """The tenants that have jobs, limits of their own or a pause. Those with the most jobs come first.

        Args:
            tenant: Only this one, even if it has none of these.
            limit: Up to 1,000.
        """
        if tenant == '':
            raise ValueError('tenant is empty; leave it out to list all tenants')
        query = {'name': self._group, 'tenant': tenant, 'limit': limit}
        try:
            answer = self._read('groups/tenants', query)
        except GomqError as error:
            if error.code != 'NO_SUCH_GROUP':
                raise
            return []
        return [tenant_of(item) for item in answer['items']]

    def set_tenant(self, tenant: str, **change: Unpack[TenantChange]) -> None:
        """Gives a tenant its own limits, or pauses it. The queue needs the setting `tenants`."""
        request = {**change_fields(change), 'name': self._group, 'tenant': tenant}
        try:
            self._store('PUT', 'groups/tenants', request)
        except GomqError as error:
            if error.code != 'NO_SUCH_GROUP':
                raise
            self._store('PUT', 'groups', {**self._settings, 'name': self._group})
            self._store('PUT', 'groups/tenants', request)

    def reset_used(self, tenant: str | None) -> float:
        """Forgets what a tenant, or with None the queue, has used of its rate. Returns that amount."""
        return float(self._store('PUT', 'groups/reset-used', {'name': self._group, 'tenant': tenant})['cleared'])

    def _prepare_one(self, value: object, options: JobOptions) -> NewJob:
        if not isinstance(value, NewJob):
            return self.prepare(value, **options)
        if options:
            raise TypeError('a prepared job has its options already; give them to prepare, or to using')
        if value.queue != self.name:
            raise ValueError(f'a job was prepared for another queue than {self.name}')
        return value

    def _prepare_all(self, jobs: Iterable[object], options: JobOptions) -> list[NewJob]:
        if isinstance(jobs, str | bytes | Mapping):
            raise TypeError('add_all takes a list of values; use add for one')
        new = [self._prepare_one(job, {} if isinstance(job, NewJob) else options) for job in jobs]
        if any(job._has_children for job in new):
            raise TypeError('add_all takes no job that has prepared jobs in after; enqueue that job by itself')
        return new

    def _add_on_commit(self, jobs: list[NewJob], request: Callable[[], Mapping[str, object]]) -> list[JobHandle] | None:
        """None unless the jobs wait for an open transaction."""
        for framework in frameworks_for(jobs):
            if handles := framework.add(self._transport, self._timeout, request()):
                return handles
        return None

    def _add(self, job: NewJob, deadline: float) -> JobHandle:
        return self._handle_of(self._enqueue('jobs', self._request_of(job), deadline))

    def _request_of(self, job: NewJob) -> dict[str, object]:
        return job._item(
            queue=self.name, settings=self._settings or None, followUpOf=running_job.get(), exactIntegers=True
        )

    def _add_all(self, jobs: list[NewJob], deadline: float) -> list[JobHandle]:
        if not jobs:
            return []
        answer = self._enqueue('jobs/add-all', self._request_of_all(jobs), deadline)
        return [self._handle_of(added) for added in answer['jobs']]

    def _request_of_all(self, jobs: list[NewJob]) -> dict[str, object]:
        items = [job._item(followUpOf=running_job.get()) for job in jobs]
        request: dict[str, object] = {'queue': self.name, 'jobs': items, 'exactIntegers': True}
        if self._settings:
            request['settings'] = self._settings
        return request

    def _pages(self, query: Mapping[str, object]) -> Iterator[list[JobHandle]]:
        page = None
        while page is None or page.get('next') is not None:
            page = self._read('jobs/list', {**query, 'after': page and page['next']})
            yield [self.job(item['id']) for item in page['items']]

    def _change_all(self, action: str, count: str, request: object) -> int:
        try:
            return int(self._store('PUT', f'jobs/{action}-all', request)[count])
        except GomqError as error:
            if error.code != 'NO_SUCH_GROUP':
                raise
            return 0

    def _read(self, path: str, query: Mapping[str, object]) -> Any:
        return self._transport.request('GET', path, query, deadline=deadline_in(self._timeout))

    def _schedule(self, schedule: Mapping[str, object]) -> None:
        request = {**schedule, 'settings': self._settings}
        if warning := self._store('PUT', 'schedules', request).get('warning'):
            log.warning('%s', with_python_names(warning))

    def _read_schedules(self, query: Mapping[str, object]) -> tuple[list[Schedule], str | None]:
        query = {**query, 'queue': self.name}
        page = self._transport.request('GET', 'schedules', query, deadline=deadline_in(self._timeout))
        return [schedule_of(item) for item in page['items']], page.get('next')

    def _enqueue(self, path: str, request: object, deadline: float) -> Any:
        return self._transport.request(
            'POST', path, encode(request), is_change=True, deadline=deadline, may_pass=is_busy
        )

    def _store(self, method: str, path: str, request: object) -> Any:
        return self._change(method, path, encode(request))

    def _change(self, method: str, path: str, content: bytes | Mapping[str, object]) -> Any:
        return self._transport.request(method, path, content, is_change=True, deadline=deadline_in(self._timeout))

    def _handle_of(self, added: Mapping[str, Any]) -> JobHandle:
        if 'warning' in added:
            log.warning('%s', added['warning'])
        return JobHandle(self._transport, self._timeout, added['id'], added['isDuplicate'])
