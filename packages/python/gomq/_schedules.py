"""The schedules of a queue, as the broker reports them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, cast

from ._options import ScheduleTimes, python_fields
from ._values import value_in


@dataclass(frozen=True)
class Schedule:
    """A schedule of a queue at one moment.

    Attributes:
        when: Its times with their defaults, in the form that `Queue.schedule` takes.
        next_run_at: None while it is paused, and after its end.
        last_run_at: When its last run was due; None before the first.
        value: The payload of its jobs. Only `get_schedule` has it, and only if the user may subscribe to the queue.
    """

    name: str
    when: ScheduleTimes
    is_paused: bool
    next_run_at: datetime | None
    last_run_at: datetime | None
    value: Any


def schedule_of(item: Mapping[str, Any]) -> Schedule:
    """Reads a schedule in an answer."""
    given = {name: value for name, value in python_fields(item).items() if value is not None}
    for name in given.keys() & {'start_at', 'end_at', 'next_run_at', 'last_run_at'}:
        given[name] = datetime.fromtimestamp(given[name] / 1000, timezone.utc)
    given['skip_while_open'] = 'skip_while_open' in given
    return Schedule(
        name=item['name'].partition('#')[2],
        when=cast(ScheduleTimes, {name: given[name] for name in ScheduleTimes.__annotations__ if name in given}),
        is_paused=item['isPaused'],
        next_run_at=given.get('next_run_at'),
        last_run_at=given.get('last_run_at'),
        value=value_in(item.get('message', {})),
    )
