"""The backend for Django's Tasks framework."""

from __future__ import annotations

import bisect
import dataclasses
import re
import time
import uuid
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from django.core import checks
from django.db import connections

from .._client import Client, connect
from .._errors import GomqError
from .._handle import deadline_in
from .._options import JobOptions
from .._task import Queue, other_tasks
from .._values import snapshot, value_in
from ._call import Call, new_result, time_of, update
from ._declared import declared_task
from ._framework import BaseTaskBackend, TaskResultDoesNotExist, signals, task_backends
from ._handler import handlers_of
from ._progress import apply_progress

__all__ = ['TaskBackend']

# The lowest of Django's priorities for each of the broker's, from 1 to 9. Small numbers are the most used.
_PRIORITY_FLOORS = (-49, -9, -1, 0, 1, 2, 5, 10, 50)

_RESULT_ID = re.compile('[0-9a-f]{32}')

# By their arguments. Django makes a backend for each thread, and under ASGI for each request.
_clients: dict[str, Client] = {}


class TaskBackend(BaseTaskBackend):
    """Stores each task as a job, whose kind is the path of the task's function.

    `OPTIONS` has the arguments of `gomq.connect`, and in `queue_settings` the settings of each queue by its name.
    """

    supports_async_task = True
    supports_defer = True
    supports_get_result = True
    supports_priority = True

    def enqueue(self, task: Any, args: Sequence[Any], kwargs: Mapping[str, Any]) -> Any:
        """Inside a transaction, the job is stored after the commit. Until then `enqueued_at` is None."""
        self.validate_task(task)
        result = new_result(task, self.alias, Call(list(args), dict(kwargs), uuid.uuid4().hex))
        # Invalid arguments must raise before the commit.
        arguments = snapshot([result.args, result.kwargs], 'an argument')
        queue = self._queue(task.queue_name)
        call = Call(arguments[0], arguments[1], result.id, int(task.priority))
        options: JobOptions = {'kind': task.module_path, 'unique': result.id}
        options['priority'] = bisect.bisect_right(_PRIORITY_FLOORS, task.priority)
        if task.run_after is not None:
            call = dataclasses.replace(call, run_after=task.run_after.timestamp())
            options['deliver_at'] = task.run_after.astimezone()

        def store() -> None:
            now = time.time_ns() // 1_000_000 / 1000
            queue.add(vars(dataclasses.replace(call, enqueued_at=now)), **options)
            update(result, enqueued_at=time_of(now))
            signals.task_enqueued.send_robust(type(self), task_result=result)

        _after_commit(store)
        return result

    def get_result(self, result_id: str) -> Any:
        """Finds a result for as long as its queue keeps the job."""
        for job in self._jobs(str(result_id)):
            call, task = Call.of(value_in(job)), declared_task(job['kind'] or '')
            if job['queue'] in self.queues and call and task and (call.id or job['id']) == result_id:
                result = call.result(task, self.alias, job['queue'], job['id'])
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
        except (TypeError, ValueError, OSError) as error:
            yield checks.Error(f'The OPTIONS of {setting} are not valid: {error}.', id='gomq.E002')

    def _queue(self, name: str) -> Queue:
        return self._client().queue(name, **self._queue_settings().get(name, {}))

    def _queue_settings(self) -> Any:
        return dict(self.options.get('queue_settings', {}))

    def _client(self) -> Client:
        arguments = {name: value for name, value in self.options.items() if name != 'queue_settings'}
        if (key := repr(arguments)) not in _clients:
            _clients[key] = connect(**arguments)
        return _clients[key]

    def _jobs(self, result_id: str) -> Iterator[Mapping[str, Any]]:
        """The jobs that may have this result. That of a schedule or of another language has the job's own id."""
        client = self._client()
        by_name = [{'queue': queue, 'name': result_id} for queue in sorted(self.queues)]
        for query in by_name if _RESULT_ID.fullmatch(result_id) else [{'id': result_id}]:
            try:
                yield client._transport.request(
                    'GET', 'jobs', {**query, 'exactIntegers': 'true'}, deadline=deadline_in(client._timeout)
                )
            except GomqError as error:
                if error.code not in ('NO_SUCH_JOB', 'NO_SUCH_GROUP', 'INVALID_ARGUMENT'):
                    raise


def served_queues() -> Iterator[tuple[Queue, dict[str, Any]]]:
    """The queues of all backends of this class, each with its handlers."""
    for backend in task_backends.all():
        if isinstance(backend, TaskBackend) and (handlers := handlers_of(backend)):
            yield from ((backend._queue(name), handlers) for name in sorted(backend.queues))


other_tasks.append(served_queues)


def _after_commit(action: Callable[[], None]) -> None:
    """Calls `action` when the open transactions of all databases have committed, or now if none is open."""
    waiting = [each for each in connections.all(initialized_only=True) if each.in_atomic_block]

    def handle_commit() -> None:
        waiting.pop()
        if not waiting:
            action()

    if not waiting:
        action()
    for connection in waiting:
        connection.on_commit(handle_commit)
