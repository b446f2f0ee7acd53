"""The calls and sleeps for which a job suspends, as `POST /v1/jobs/suspend` takes them."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any, Literal, Protocol

from ._messages import Suspend
from ._options import NewJob, children_in, fields_of
from ._results import Result_co
from ._values import encode

_ID_BYTES = 12

Notify = Callable[[str], NewJob[Any]]


class Called(Protocol[Result_co]):
    """A job from `prepare`, or the handle of a job that exists."""

    def _typed(self, result: object) -> Result_co: ...


@dataclass(frozen=True)
class StepWait:
    """A call or a sleep. `duplicates` are those of its children that belong to other flows."""

    fields: Mapping[str, object]
    exclusive: bool | None
    duplicates: Sequence[str] = ()


def called_in(given: Any) -> list[Any]:
    """The children of a call. Raises TypeError."""
    children = list(given) if isinstance(given, Iterable) else [given]
    for child in children:
        if not hasattr(type(child), '_typed'):
            raise TypeError(f'the child {child!r} is not a job; pass task.prepare(...) or queue.prepare(value)')
    return children


def call_of(name: str, children: Sequence[Any], notify: Notify | None, exclusive: bool | None) -> StepWait:
    """Raises TypeError."""
    duplicates = children_in(child for child in children if not isinstance(child, NewJob))['duplicates']
    if notify is None:
        items = [_item_of(child) if isinstance(child, NewJob) else child.id for child in children]
        return StepWait({'name': name, 'children': items}, exclusive, duplicates)
    if len(children) != 1 or not isinstance(children[0], NewJob):
        raise TypeError('notify needs a call of one job from prepare')
    id = os.urandom(_ID_BYTES).hex()
    if not isinstance(notice := notify(id), NewJob):
        raise TypeError(f'notify has returned {notice!r}; return task.prepare(...) or queue.prepare(value)')
    return StepWait({'name': name, 'children': [_item_of(children[0], id)], 'notify': _item_of(notice)}, exclusive)


def sleep_of(name: str, time: object, exclusive: bool | None) -> StepWait:
    """A number is refused, because it could mean seconds or milliseconds. Raises TypeError or InvalidValueError."""
    if not isinstance(time, timedelta | datetime):
        raise TypeError(f'the time of a sleep is {time!r}; give a timedelta, or a datetime with a time zone')
    option = 'delay_ms' if isinstance(time, timedelta) else 'deliver_at'
    return StepWait({'name': name, **fields_of({option: time}, [option])}, exclusive)


def suspension_for(waits: Sequence[StepWait], on_child_failure: Literal['run', 'fail']) -> Suspend:
    """Raises InvalidValueError."""
    stated = [wait.exclusive for wait in waits if wait.exclusive is not None]
    fields = {
        'onChildFailure': on_child_failure,
        'exclusive': any(stated) if stated else None,
        'duplicates': [id for wait in waits for id in wait.duplicates],
    }
    return Suspend(fields, steps=encode([wait.fields for wait in waits], 'the list of calls'))


def _item_of(job: NewJob, id: str | None = None) -> dict[str, object]:
    return job._item(queue=job.queue, settings=job._settings or None, id=id)
