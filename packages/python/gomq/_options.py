"""The options of jobs and queues. Each is a field of the broker's routes, in snake_case."""

from __future__ import annotations

import base64
import difflib
import re
from collections.abc import Collection, Iterable, Mapping
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from typing import Any, Generic, Literal, Protocol, TypedDict, cast

from ._arrival import payload_snapshot
from ._errors import InvalidValueError
from ._hooks import hooks
from ._results import Result_co, restored_if_fit, result_hints

# The id of the job whose handler is running. A full broker keeps room for the jobs that handlers add.
running_job: ContextVar[str | None] = ContextVar('gomq.running_job', default=None)

# The options inside `retry` and `rate`.
_NESTED = ('first_ms', 'max_ms', 'delays_ms', 'per_ms', 'cost_per_job')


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
    delay_ms: int | timedelta
    deliver_at: datetime
    ttl_ms: int | timedelta
    keep_ms: int | timedelta
    max_attempts: int
    max_interruptions: int
    attempt_timeout_ms: int | timedelta
    retry: Mapping[str, Any]
    unique: str
    unique_while: Literal['open', 'waiting']
    dedupe_id: str
    dedupe_ms: int | timedelta
    replace: bool
    max_wait_ms: int | timedelta
    after: Iterable[NewJob[Any] | HasId | str]
    on_child_failure: Literal['run', 'wait', 'fail']


class ScheduleTimes(TypedDict, total=False):
    """When a schedule runs. It needs `cron` or `every_ms`."""

    cron: str
    time_zone: str
    every_ms: int | timedelta
    spread_ms: int | timedelta
    missed: Literal['last', 'skip', 'all']
    skip_while_open: bool
    start_at: datetime
    end_at: datetime
    max_runs: int
    version: int


RetryFor = type[BaseException] | tuple[type[BaseException], ...]


class TaskOptions(JobOptions, total=False):
    """The options of `Queue.task`: those of its jobs, and those that its workers apply.

    Attributes:
        retry_for: Only these exceptions are retried, and any other makes the job dead. By default all are retried.
        schedule: The workers keep a schedule that calls the task without arguments.
    """

    retry_for: RetryFor
    schedule: ScheduleTimes


class ScheduledJobOptions(TypedDict, total=False):
    """The options of the jobs that `Queue.schedule` adds."""

    kind: str
    priority: int
    tenant: str
    key: str
    headers: Mapping[str, str]
    ttl_ms: int | timedelta
    max_attempts: int
    max_interruptions: int
    attempt_timeout_ms: int | timedelta
    retry: Mapping[str, Any]


class QueueSettings(TypedDict, total=False):
    """The settings that a program gives its queue. False removes a setting."""

    max_attempts: int
    max_interruptions: int | Literal[False]
    retry: Mapping[str, Any]
    ack_timeout_ms: int | timedelta
    in_work_max: int | Literal[False]
    rate: Mapping[str, Any] | Literal[False]
    tenants: Mapping[str, Any] | Literal[False]
    keep: Mapping[str, Any] | Literal[False]
    dead_letter_topic: str
    events: bool


@dataclass(frozen=True)
class NewJob(Generic[Result_co]):
    """A job that is not stored yet, from `Queue.prepare`. Pass it to `Job.call` or `Queue.add_all`."""

    queue: str
    _fields: Mapping[str, object]
    _value: object = field(repr=False)
    _settings: Mapping[str, object] | None = field(default=None, repr=False)
    # Whether it is a task's job, or waits for one.
    _has_task: bool = field(default=False, repr=False, compare=False)

    def _of_task(self) -> NewJob[Any]:
        return replace(self, _has_task=True)

    @property
    def _has_children(self) -> bool:
        """Whether its request adds other jobs too. Only `POST /v1/jobs` takes such a job."""
        return 'children' in self._fields

    def _typed(self, result: object) -> Result_co:
        typed: Result_co = restored_if_fit(result, result_hints.get((self.queue, str(self._fields.get('kind')))))
        return typed

    def _item(self, **more: object) -> dict[str, object]:
        """The job in a request."""
        given = {name: value for name, value in {**self._fields, **more}.items() if value is not None}
        return {**given, 'body': self._value}


def new_job(
    queue: str, value: object, options: Mapping[str, Any], settings: Mapping[str, object] | None = None
) -> NewJob:
    """Checks the options, copies the value, and calls the hooks. Raises TypeError or InvalidValueError."""
    job = _checked_job(queue, value, options, settings)
    if not hooks:
        return job
    headers = dict(options.get('headers') or {})
    for hook in hooks:
        hook.on_new_job(queue, headers)
    return replace(job, _fields={**job._fields, 'headers': headers or None})


def _checked_job(
    queue: str, value: object, options: Mapping[str, Any], settings: Mapping[str, object] | None
) -> NewJob:
    fields = fields_of({**options, 'after': None, 'headers': None}, JobOptions.__annotations__)
    fields['headers'] = options.get('headers') and dict(options['headers'])
    if (after := options.get('after')) is not None:
        fields.update(_flow_of(after := after if isinstance(after, str) else list(after)))
    has_task = any(getattr(child, '_has_task', False) for child in after or ())
    if isinstance(value, bytes | bytearray | memoryview):
        fields['encoding'] = 'base64'
        value = base64.b64encode(value).decode()
    return NewJob(queue, fields, payload_snapshot(value), settings, has_task)


def new_schedule(
    queue: str, name: str, when: ScheduleTimes, value: object, options: Mapping[str, Any]
) -> Mapping[str, object]:
    """The request for a schedule. Raises TypeError or InvalidValueError."""
    if not isinstance(when, Mapping):
        raise TypeError(f"the times are {when!r}; give a dict, such as {{'cron': '0 2 * * *'}}")
    times = fields_of(when, ScheduleTimes.__annotations__)
    if not isinstance(skips := times.get('skipWhileOpen', False), bool):
        raise TypeError(f'skip_while_open is {skips!r}; give True or False')
    times['skipWhileOpen'] = queue if skips else None
    _check_names(options, JobOptions.__annotations__)
    for option in options.keys() - ScheduledJobOptions.__annotations__.keys():
        raise TypeError(
            f'a schedule cannot give its jobs {option}; it takes {", ".join(ScheduledJobOptions.__annotations__)}'
        )
    return _checked_job(queue, value, options, None)._item(queue=queue, name=name, **times)


def job_options_in(options: TaskOptions) -> JobOptions:
    """Checks the options of a task, and returns those that its jobs carry. Raises TypeError."""
    _check_names(options, TaskOptions.__annotations__)
    classes = given if isinstance(given := options.get('retry_for', ()), tuple) else (given,)
    if not all(isinstance(each, type) and issubclass(each, BaseException) for each in classes):
        raise TypeError(f'retry_for is {given!r}; give an exception class, or a tuple of them')
    return cast(JobOptions, {name: value for name, value in options.items() if name in JobOptions.__annotations__})


def _flow_of(after: Iterable[NewJob[Any] | HasId | str]) -> Mapping[str, object]:
    """The children that exist, and those that the same request adds."""
    if isinstance(after, str):
        return children_in(after)
    jobs = list(after)
    new = [job for job in jobs if isinstance(job, NewJob)]
    if any(job._has_children for job in new):
        raise TypeError('a prepared job in after has prepared jobs in its own after; for more levels, use job.call')
    items = [job._item(queue=job.queue, settings=job._settings or None) for job in new]
    existing = [job for job in jobs if not isinstance(job, NewJob)]
    return {**(children_in(existing) if existing or not new else {}), **({'children': items} if new else {})}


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
    _check_names(options, known)
    return _renamed(options)


def milliseconds(duration: Any) -> Any:
    """Converts a `timedelta`, and rounds it up. Any other value is returned itself."""
    return -(-duration // timedelta(milliseconds=1)) if isinstance(duration, timedelta) else duration


def python_fields(fields: Mapping[str, Any]) -> dict[str, Any]:
    """The way back from `fields_of`."""
    return {
        re.sub('[A-Z]', r'_\g<0>', name).lower(): python_fields(value) if isinstance(value, Mapping) else value
        for name, value in fields.items()
    }


def with_python_names(message: str) -> str:
    """A message of the broker, with the options spelled as in Python. A quoted value stays as it is."""
    known = (*JobOptions.__annotations__, *QueueSettings.__annotations__, *ScheduleTimes.__annotations__, *_NESTED)
    names = {form % _field_name(name): form % name for name in known for form in ('%s', '"%s":')}
    return re.sub(r'"\w+":|"(?:\\.|[^"\\])*"|\w+', lambda word: names.get(word[0], word[0]), message)


def _check_names(options: Iterable[str], known: Collection[str]) -> None:
    for name in options:
        if name not in known:
            meant = difflib.get_close_matches(name.lower(), known, 1)
            advice = f'did you mean {meant[0]}?' if meant else f'the options are {", ".join(known)}'
            raise TypeError(f'the option {name!r} is unknown; {advice}')


def _renamed(options: Mapping[str, Any]) -> dict[str, Any]:
    return {_field_name(name): _field_value(name, value) for name, value in options.items() if value is not None}


def _field_name(name: str) -> str:
    first, *others = name.split('_')
    return first + ''.join(map(str.title, others))


def _field_value(name: str, value: object) -> object:
    if isinstance(value, datetime):
        if value.tzinfo is None:
            raise InvalidValueError(f'{name} has no time zone; give it a tzinfo', 'INVALID_ARGUMENT')
        return round(value.timestamp() * 1000)
    if name == 'ms' or name.endswith('_ms'):
        return [milliseconds(each) for each in value] if isinstance(value, list | tuple) else milliseconds(value)
    if isinstance(value, timedelta):
        raise InvalidValueError(f'{name} is a timedelta; only options that end in _ms take one', 'INVALID_ARGUMENT')
    return _renamed(value) if isinstance(value, Mapping) else value
