"""The backend for Django's Tasks framework."""

from __future__ import annotations

import bisect
import contextlib
import dataclasses
import json
import re
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from django.core import checks

from .._client import Client, connect
from .._errors import GomqError, UnavailableError
from .._handle import deadline_in
from .._options import NewJob, ScheduleTimes, job_options_in
from .._outbox import jobs_in, rows_of
from .._task import Queue, other_tasks
from .._values import value_in
from ._call import Call, new_result, time_of, update
from ._declared import declared_task
from ._framework import BaseTaskBackend, TaskResultDoesNotExist, normalize_json, signals, task_backends
from ._handler import handlers_of
from ._progress import apply_progress
from ._table import tables_in_use
from ._task import Task, check_options, job_options
from ._transactions import add_behind_rows, add_on_commit

__all__ = ['TaskBackend', 'job_options']

# The lowest of Django's priorities for each of the broker's ten. Small numbers are the most used.
_PRIORITIES = (-100, -10, 0, 1, 2, 5, 10, 20, 30, 50)

# As with Django's own backends, a task that raises has failed. A lost worker is no failure of the task.
_ONE_ATTEMPT = {'max_attempts': 1, 'max_interruptions': 3}

# The keys of OPTIONS that are no arguments of `connect`.
_OWN_OPTIONS = ('queue_settings', 'task_options', 'priorities')

_JOB_ID = re.compile('[0-9a-f]{24}')

# By their arguments. Django makes a backend for each thread, and under ASGI for each request.
_clients: dict[str, Client] = {}


class TaskBackend(BaseTaskBackend):
    """Stores each task as a job, whose kind is the path of the task's function.

    `OPTIONS` has the arguments of `gomq.connect`, and also:

    - `queue_settings`: the settings of each queue, by its name;
    - `task_options`: the job options of each task, by its path;
    - `priorities`: up to ten of Django's priorities that must keep their order.
    """

    task_class = Task
    supports_async_task = True
    supports_defer = True
    supports_get_result = True
    supports_priority = True

    def enqueue(self, task: Any, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        """Inside a transaction, the job exists exactly if that commits. Until then `enqueued_at` is None."""
        call, job = self._prepare(task, args, kwargs)
        queue, result = (
            self._queue(job.queue),
            new_result(task, self.alias, dataclasses.replace(call, enqueued_at=None)),
        )

        def announce() -> None:
            update(result, id=handles[0].id, enqueued_at=time_of(call.enqueued_at))
            signals.task_enqueued.send_robust(type(self), task_result=result)

        transport, timeout, request = queue._transport, queue._timeout, queue._request_of(job)
        if handles := add_on_commit(transport, timeout, request, announce) or []:
            update(result, id=handles[0].id)
        else:
            handles = add_behind_rows(transport, timeout, request) or [queue._add(job, deadline_in(timeout))]
            announce()
        return result

    def prepare(self, task: Any, args: Sequence[Any], kwargs: Mapping[str, Any]) -> NewJob:
        """See `Task.prepare`."""
        return self._prepare(task, args, kwargs)[1]

    def schedule(
        self, task: Any, name: str, when: ScheduleTimes, args: Sequence[Any], kwargs: Mapping[str, Any]
    ) -> None:
        """See `Task.schedule`."""
        payload = _payload_of(self._call_of(task, args, kwargs))
        options: Any = job_options_in(self._options_of(task))
        self._queue(task.queue_name).schedule(name, when, payload, **options)

    def get_result(self, result_id: str) -> Any:
        """Finds a result while it is in the outbox, and then for as long as its queue keeps the job."""
        if _JOB_ID.fullmatch(id := str(result_id)) and (job := self._find(id)):
            call, task = Call.of(value_in(job)), declared_task(job['kind'] or '')
            if job['queue'] in self.queues and call and task:
                result = dataclasses.replace(call, id=None).result(task, self.alias, job['queue'], id)
                apply_progress(result, job)
                return result
        raise TaskResultDoesNotExist(result_id)

    def save_metadata(self, result_id: str, metadata: Mapping[str, Any]) -> None:
        """Only the backport 0.11 has metadata."""
        raise NotImplementedError('GoMQ stores no metadata of a task; return it, or save it in a model')

    def check(self, **kwargs: Any) -> Iterator[Any]:
        """Checks the settings, without asking the broker."""
        setting = f'TASKS[{self.alias!r}]'
        if not self.queues:
            hint = 'List all queues in QUEUES, because workers and get_result look only there.'
            yield checks.Error(f'{setting} has no queues.', hint=hint, id='gomq.E001')
        try:
            for name in self._queue_settings():
                if name not in self.queues:
                    raise ValueError(f'queue_settings has {name!r}, which is not in QUEUES')
            for name in self.queues:
                self._queue(name)
            for options in self.options.get('task_options', {}).values():
                check_options(options)
            self._priorities()
        except (TypeError, ValueError, OSError) as error:
            yield checks.Error(f'The OPTIONS of {setting} are not valid: {error}.', id='gomq.E002')

    def _prepare(self, task: Any, args: Sequence[Any], kwargs: Mapping[str, Any]) -> tuple[Call, NewJob]:
        call, options = self._call_of(task, args, kwargs), job_options_in(self._options_of(task))
        call = dataclasses.replace(call, enqueued_at=time.time_ns() // 1_000_000 / 1000)
        if task.run_after is not None:
            call = dataclasses.replace(call, run_after=task.run_after.timestamp())
            options['deliver_at'] = task.run_after.astimezone()
        return call, self._queue(task.queue_name).prepare(_payload_of(call), **options)._of_task()

    def _call_of(self, task: Any, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Call:
        self.validate_task(task)
        return Call(normalize_json(list(args)), normalize_json(dict(kwargs)), priority=int(task.priority))

    def _options_of(self, task: Any) -> Any:
        """The `TaskOptions` from the settings and from the task, with the defaults."""
        options = {**self.options.get('task_options', {}).get(task.module_path, {}), **getattr(task, 'job_options', {})}
        given = {**self._queue_settings().get(task.queue_name, {}), **options}
        if 'max_attempts' not in given:
            options.update({name: value for name, value in _ONE_ATTEMPT.items() if name not in given})
        level = max(0, bisect.bisect_right(self._priorities(), task.priority) - 1)
        return {**options, 'kind': task.module_path, 'priority': level}

    def _priorities(self) -> list[int]:
        priorities = sorted(set(self.options.get('priorities', _PRIORITIES)))
        if len(priorities) > len(_PRIORITIES):
            raise ValueError(f'priorities has {len(priorities)} numbers, and the broker has {len(_PRIORITIES)} levels')
        return priorities

    def _queue(self, name: str) -> Queue:
        return self._client().queue(name, **self._queue_settings().get(name, {}))

    def _queue_settings(self) -> Any:
        return dict(self.options.get('queue_settings', {}))

    def _client(self) -> Client:
        arguments = {name: value for name, value in self.options.items() if name not in _OWN_OPTIONS}
        if (key := repr(arguments)) not in _clients:
            _clients[key] = connect(**arguments)
        return _clients[key]

    def _find(self, id: str) -> Any:
        """The job in the form of an answer of `GET /v1/jobs`, or None."""
        # One try, so that an outage does not hold up the look at the outbox.
        with contextlib.suppress(UnavailableError):
            if job := self._job(id, 0):
                return job
        # The jobs of a test have no rows.
        tables = [] if self._client()._transport.stand_in() else tables_in_use()
        row = next((rows[id] for table in tables if (rows := rows_of(table, [id]))), None)
        if row and row.request:
            request = json.loads(row.request)
            unsent = {'queue': row.queue, 'kind': None, 'state': 'queued', 'attempt': 0, 'result': None, 'code': None}
            return next(({**unsent, **job, 'value': job['body']} for job in jobs_in(request) if job['id'] == id), None)
        # A row may have reached the broker, and be deleted, between the first two looks.
        return self._job((row and row.duplicate_of) or id)

    def _job(self, id: str, seconds: float | None = None) -> Any:
        client, query = self._client(), {'id': id, 'exactIntegers': 'true'}
        deadline = deadline_in(client._timeout if seconds is None else seconds)
        try:
            return client._transport.request('GET', 'jobs', query, deadline=deadline)
        except GomqError as error:
            if error.code != 'NO_SUCH_JOB':
                raise
            return None


def served_queues() -> Iterator[tuple[Queue, dict[str, Any]]]:
    """The queues of all backends of this class, each with its handlers."""
    for backend in task_backends.all():
        for name in sorted(backend.queues) if isinstance(backend, TaskBackend) else ():
            if handlers := handlers_of(backend, name):
                yield backend._queue(name), handlers


other_tasks.append(served_queues)


def _payload_of(call: Call) -> dict[str, Any]:
    return {name: value for name, value in vars(call).items() if value is not None}
