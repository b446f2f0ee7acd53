"""The jobs of a test, in memory. It answers the requests of producers, and knows nothing of time, order or limits."""

from __future__ import annotations

import json
import threading
import uuid
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any

from ._errors import GomqError
from ._handle import ENDS
from ._options import python_fields
from ._values import value_in

_NO_OPTIONS = (
    'queue',
    'kind',
    'body',
    'encoding',
    'settings',
    'followUpOf',
    'exactIntegers',
    'duplicates',
    'children',
    'name',
    'id',
)


@dataclass(frozen=True)
class Enqueued:
    """A job or a schedule that a test's code has added.

    Attributes:
        value: The payload, which has been through JSON. That of a task has its arguments by name.
        options: The other options, such as `delay_ms`; for a schedule also its times.
        id: The id of the job, or the name of the schedule.
    """

    queue: str
    kind: str | None
    value: Any
    options: dict[str, Any] = field(default_factory=dict)
    id: str = field(default='', compare=False)


@dataclass
class Stored:
    """A job and its state. `item` is as the request has given it."""

    job: Enqueued
    item: Mapping[str, Any]
    max_attempts: int
    children: list[str]
    on_child_failure: str
    state: str = 'queued'
    attempt: int = 1
    postponements: int = 0
    checkpoint: Any = None
    result: Any = None
    error: str | None = None
    code: str | None = None
    output: list[Any] = field(default_factory=list)
    steps: list[Mapping[str, Any]] = field(default_factory=list)

    def status(self) -> dict[str, Any]:
        """The job in an answer."""
        return {
            **{'id': self.job.id, 'state': self.state, 'attempt': self.attempt - (self.state == 'queued')},
            **{'queue': self.job.queue, 'kind': self.job.kind},
            **{'progress': None, 'result': self.result, 'error': self.error, 'code': self.code},
            **{'value': self.item['body'], 'encoding': self.item.get('encoding'), 'tenant': self.item.get('tenant')},
        }


class Memory:
    """Threads may share it."""

    def __init__(self) -> None:
        self.jobs: dict[str, Stored] = {}
        self._schedules: dict[str, Mapping[str, Any]] = {}
        self._named: dict[tuple[object, ...], Stored] = {}
        self._lock = threading.RLock()

    @property
    def schedules(self) -> list[Enqueued]:
        with self._lock:
            return [_enqueued(item, item['name']) for item in self._schedules.values()]

    def answer(self, method: str, path: str, content: bytes | Mapping[str, object]) -> Any:
        """Raises GomqError as a broker would, and RuntimeError for a request that only a broker can answer."""
        given: Any = json.loads(content) if isinstance(content, bytes) else content
        with self._lock:
            match f'{method} {path}':
                case 'POST jobs':
                    return self.add(given)
                case 'POST jobs/add-all':
                    shared = {'queue': given['queue'], 'settings': given.get('settings', {})}
                    return {'jobs': [self.add({**item, **shared}) for item in given['jobs']]}
                case 'GET jobs' if 'name' in given:
                    named = self._named.get((given['queue'], 'unique', given['name']))
                    return self.find(named.job.id if named else given['name']).status()
                case 'GET jobs':
                    return self.find(given['id']).status()
                case 'GET jobs/chunks':
                    return _page_of(self.find(given['id']), int(given['after'] or 0))
                case 'DELETE jobs':
                    return {'isCancelled': self._cancel(self.find(given['id']), bool(given['children']))}
                case 'PUT jobs/complete':
                    return _complete(self.find(given['id']), given.get('result'))
                case 'PUT schedules':
                    self._schedules[f'{given["queue"]}#{given["name"]}'] = given
                    return {}
                case 'GET schedules':
                    return {'items': self._find_schedules(given)}
                case 'DELETE schedules':
                    if self._schedules.pop(given['name'], None) is None:
                        raise GomqError(f'the test has no schedule {given["name"]}', 'NO_SUCH_SCHEDULE')
                    return {}
                case 'GET groups/tenants' | 'PUT groups/tenants' | 'PUT groups/reset-used':
                    return {'items': [], 'cleared': 0}
                case _:
                    raise RuntimeError('gomq.testing reaches no broker, so a worker cannot start; call captured.run()')

    def _find_schedules(self, query: Mapping[str, Any]) -> list[dict[str, Any]]:
        items = [
            {**item, 'name': name, 'isPaused': False}
            for name, item in sorted(self._schedules.items())
            if item['queue'] == query['queue']
        ]
        if 'name' not in query:
            return [item for item in items if item['name'] > query['after']]
        for item in items:
            if item['name'] == f'{query["queue"]}#{query["name"]}':
                return [{**item, 'message': {**item, 'value': item['body']}}]
        raise GomqError(f'the test has no schedule {query["name"]}', 'NO_SUCH_SCHEDULE')

    def add(self, item: Mapping[str, Any]) -> dict[str, Any]:
        with self._lock:
            names = [(item['queue'], name, item[name]) for name in ('unique', 'dedupeId') if name in item]
            for name in names:
                if (earlier := self._named.get(name)) is None:
                    continue
                if item.get('replace') and name[1] == 'dedupeId':
                    self._cancel(earlier, False)
                elif item.get('replace'):
                    if earlier.state == 'queued':
                        earlier.job, earlier.item = _enqueued(item, earlier.job.id), item
                        return {'id': earlier.job.id, 'isDuplicate': True}
                elif name[1] == 'dedupeId' or _holds_its_name(earlier):
                    return {'id': earlier.job.id, 'isDuplicate': True}
            if 'children' in item:
                added = [self.add(child)['id'] for child in item['children']]
                item = {**item, 'after': [*item.get('after', []), *added]}
            job = _enqueued(item, item.get('id') or uuid.uuid4().hex[:24])
            max_attempts = item.get('maxAttempts') or item.get('settings', {}).get('maxAttempts', 10)
            stored = Stored(job, item, max_attempts, item.get('after', []), item.get('onChildFailure', 'fail'))
            self.jobs[job.id] = stored
            self._named.update(dict.fromkeys(names, stored))
            return {'id': job.id, 'isDuplicate': False}

    def add_waits(self, stored: Stored, waits: list[Mapping[str, Any]]) -> list[str]:
        """Stores the calls and sleeps of a suspension. Returns the ids of the jobs to wait for."""
        after = []
        for wait in waits:
            ids = [each if isinstance(each, str) else self.add(each)['id'] for each in wait.get('children', [])]
            step = {'name': wait['name'], 'kind': 'call' if ids else 'sleep', 'children': ids}
            stored.steps.append({**step, 'results': [], 'failure': None, 'thrown': None})
            after += [*([self.add(wait['notify'])['id']] if 'notify' in wait else []), *ids]
        return after

    def steps_of(self, stored: Stored) -> list[Mapping[str, Any]]:
        """As `POST /v1/jobs/steps/resume` answers."""
        steps = []
        for step in stored.steps:
            ends = [self.find(id).status() for id in step['children']]
            failed = next((end for end in ends if end['state'] != 'done'), None)
            code = 'JOB_CANCELLED' if failed and failed['state'] == 'cancelled' else 'JOB_DEAD'
            failure = failed and failure_of_call(step['name'], code, failed['error'])
            steps.append({**step, 'results': ends, 'failure': failure} if ends else step)
        return steps

    def find(self, id: str) -> Stored:
        if id not in self.jobs:
            raise GomqError(f'the test has enqueued no job {id}, and gomq.testing reaches no broker', 'NO_SUCH_JOB')
        return self.jobs[id]

    def begin(self, stored: Stored) -> bool:
        """Whether the job can run now; it is in work then. A job whose child has failed may become dead instead."""
        with self._lock:
            children = [self.jobs.get(id) for id in stored.children]
            if stored.state in (*ENDS, 'inWork') or not all(child and child.state in ENDS for child in children):
                return False
            if stored.on_child_failure == 'run' or all(child and child.state == 'done' for child in children):
                stored.state = 'inWork'
            elif stored.on_child_failure == 'fail':
                stored.state, stored.error = 'dead', 'a child has failed'
            return stored.state == 'inWork'

    def _cancel(self, stored: Stored, with_children: bool) -> bool:
        children = [self.jobs[id] for id in stored.children if with_children and id in self.jobs]
        was_open = [stored.state not in ENDS, *(self._cancel(child, True) for child in children)]
        if was_open[0]:
            stored.state = 'cancelled'
        return any(was_open)


def stored_step(name: str, result: bytes | GomqError) -> dict[str, Any]:
    """A step with its JSON, or with the reason why it has none."""
    stored = (
        {'result': json.loads(result), 'code': None}
        if isinstance(result, bytes)
        else {'result': None, 'code': result.code, 'error': result.message}
    )
    return {'name': name, 'kind': 'step', 'results': [stored], 'children': [], 'failure': None, 'thrown': None}


def stored_error(name: str, thrown: Mapping[str, object]) -> dict[str, Any]:
    return {'name': name, 'kind': 'step', 'results': [], 'children': [], 'failure': None, 'thrown': thrown}


def failure_of_call(name: str, code: str, reason: str | None) -> dict[str, Any]:
    return {'code': code, 'error': f'the call "{name}" has failed: {reason or "it was cancelled"}', 'childCode': None}


def _enqueued(item: Mapping[str, Any], id: str) -> Enqueued:
    given = {name: value for name, value in item.items() if name not in _NO_OPTIONS}
    options = python_fields(given) | {name: given[name] for name in given.keys() & {'headers'}}
    for name in options.keys() & {'deliver_at', 'start_at', 'end_at'}:
        if isinstance(options[name], int):
            options[name] = datetime.fromtimestamp(options[name] / 1000, timezone.utc)
    return Enqueued(item['queue'], item.get('kind'), value_in({**item, 'value': item['body']}), options, id)


def _holds_its_name(stored: Stored) -> bool:
    return stored.state == 'queued' if stored.item.get('uniqueWhile') == 'waiting' else stored.state not in ENDS


def _page_of(stored: Stored, after: int) -> dict[str, Any]:
    chunks = [{'type': 'chunk', 'value': each, 'cursor': str(at + 1)} for at, each in enumerate(stored.output)]
    return {'output': chunks[after:], 'job': stored.status()}


def _complete(stored: Stored, result: object) -> dict[str, Any]:
    if stored.state in (*ENDS, 'inWork'):
        raise GomqError(f'job {stored.job.id} is {stored.state}, and not waiting', 'INVALID_ARGUMENT')
    stored.state, stored.result = 'done', result
    return {}
