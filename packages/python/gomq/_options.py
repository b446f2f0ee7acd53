"""The options of jobs and queues. Each is a field of the broker's routes, in snake_case."""

from __future__ import annotations

import base64
import difflib
from collections.abc import Collection, Iterable, Mapping
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, Literal, Protocol, TypedDict

from ._errors import InvalidValueError
from ._values import encode, json_object

# The id of the job whose handler is running. A full broker keeps room for the jobs that handlers add.
running_job: ContextVar[str | None] = ContextVar('gomq.running_job', default=None)


class HasId(Protocol):
    """A job that the broker has, such as a `JobHandle`."""

    @property
    def id(self) -> str: ...


class JobOptions(TypedDict, total=False):
    """The options of `Queue.add`."""

    kind: str
    priority: int
    tenant: str
    key: str
    headers: Mapping[str, str]
    delay_ms: int
    deliver_at: datetime
    ttl_ms: int
    keep_ms: int
    max_attempts: int
    attempt_timeout_ms: int
    retry: Mapping[str, Any]
    unique: str
    unique_while: Literal['open', 'waiting']
    dedupe_id: str
    dedupe_ms: int
    replace: bool
    max_wait_ms: int
    after: Iterable[HasId | str]
    on_child_failure: Literal['run', 'wait', 'fail']


class QueueSettings(TypedDict, total=False):
    """The settings that a worker gives its queue. False removes a setting."""

    max_attempts: int
    max_interruptions: int | Literal[False]
    retry: Mapping[str, Any]
    ack_timeout_ms: int
    in_work_max: int
    rate: Mapping[str, Any] | Literal[False]
    tenants: Mapping[str, Any] | Literal[False]
    keep: Mapping[str, Any] | Literal[False]
    dead_letter_topic: str
    events: bool


@dataclass(frozen=True)
class NewJob:
    """A job that is not stored yet, from `Queue.prepare`. Pass it to `Queue.add_all` or to `Job.suspend`."""

    queue: str
    _fields: Mapping[str, object]
    _body: bytes = field(repr=False)

    def _json(self, **more: object) -> bytes:
        return json_object({**self._fields, **more}, body=self._body)


def new_job(queue: str, value: object, options: Mapping[str, Any]) -> NewJob:
    """Checks the options, and encodes the value. Raises TypeError or InvalidValueError."""
    fields = fields_of({**options, 'after': None, 'headers': None}, JobOptions.__annotations__)
    fields['headers'] = options.get('headers') and dict(options['headers'])
    if options.get('after') is not None:
        fields.update(children_in(options['after']))
    if isinstance(time := fields.get('deliverAt'), datetime):
        if time.tzinfo is None:
            raise InvalidValueError('deliver_at has no time zone; give it a tzinfo', 'INVALID_ARGUMENT')
        fields['deliverAt'] = round(time.timestamp() * 1000)
    if isinstance(value, bytes | bytearray | memoryview):
        fields['encoding'] = 'base64'
        value = base64.b64encode(value).decode()
    return NewJob(queue, fields, encode(value, 'the value'))


def children_in(after: Iterable[HasId | str]) -> dict[str, list[str]]:
    """The fields that name the children of a job."""
    if isinstance(after, str):
        raise TypeError('after is a list of jobs or of their ids; put the id into a list')
    jobs = list(after)
    if any(isinstance(job, NewJob) for job in jobs):
        raise TypeError('after has a job that is not stored yet; add it first, or pass it to suspend in children')
    return {
        'after': [job if isinstance(job, str) else job.id for job in jobs],
        'duplicates': [job.id for job in jobs if not isinstance(job, str) and getattr(job, 'is_duplicate', False)],
    }


def fields_of(options: Mapping[str, Any], known: Collection[str]) -> dict[str, Any]:
    """The options with the broker's names, also in nested dicts. Raises TypeError for an unknown name."""
    for name in options:
        if name not in known:
            meant = difflib.get_close_matches(name.lower(), known, 1)
            advice = f'did you mean {meant[0]}?' if meant else f'the options are {", ".join(known)}'
            raise TypeError(f'the option {name!r} is unknown; {advice}')
    return _renamed(options)


def _renamed(options: Mapping[str, Any]) -> dict[str, Any]:
    fields = {}
    for name, value in options.items():
        first, *others = name.split('_')
        if value is not None:
            fields[first + ''.join(map(str.title, others))] = _renamed(value) if isinstance(value, Mapping) else value
    return fields
