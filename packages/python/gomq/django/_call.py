"""A call of a Django task, as the payload of a job."""

from __future__ import annotations

import copy
import dataclasses
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime, timezone
from typing import Any

from django.conf import settings

from .._results import NoResult
from ._framework import HAS_METADATA, Status, base

_TIME = int | float | None
_TYPES: Mapping[str, Any] = {
    'args': list,
    'kwargs': dict,
    'id': str | None,
    'priority': int,
    'run_after': _TIME,
    'enqueued_at': _TIME,
}


@dataclass(frozen=True)
class Call:
    """A schedule or another language gives only `args` and `kwargs`. Times are in seconds since 1970.

    Attributes:
        id: The id of the task's result in a job that gomq 0.3 has stored. Other results have their job's id.
        priority: Django's, which is finer than the job's.
    """

    args: list[Any] = field(default_factory=list)
    kwargs: dict[str, Any] = field(default_factory=dict)
    id: str | None = None
    priority: int = 0
    run_after: float | None = None
    enqueued_at: float | None = None

    @staticmethod
    def of(payload: object) -> Call | None:
        """None if the payload is not a call."""
        try:
            call = Call() if payload is None else Call(**payload)  # type: ignore[arg-type]
        except TypeError:
            return None
        return call if all(isinstance(value, _TYPES[name]) for name, value in vars(call).items()) else None

    def result(self, task: Any, backend: str, queue: str, job_id: str) -> Any:
        """The `TaskResult` before the first attempt, for the declared task."""
        # `using` would check the task against today's settings.
        task = copy.copy(task)
        update(task, backend=backend, queue_name=queue, priority=self.priority, run_after=time_of(self.run_after))
        return new_result(task, backend, dataclasses.replace(self, id=self.id or job_id))


class _TaskResult(base.TaskResult):  # type: ignore[name-defined]
    """A task whose result could not be stored is successful, and its `return_value` raises the reason."""

    __slots__ = ()

    @property
    def return_value(self) -> Any:
        if isinstance(value := super().return_value, NoResult):
            raise value.error
        return value


def new_result(task: Any, backend: str, call: Call) -> Any:
    """A `TaskResult` with copies of the arguments. Raises TypeError or ValueError unless they are JSON."""
    metadata: Mapping[str, object] = {'metadata': {}} if HAS_METADATA else {}
    return _TaskResult(
        task=task,
        id=call.id,
        status=Status.READY,
        enqueued_at=time_of(call.enqueued_at),
        started_at=None,
        last_attempted_at=None,
        finished_at=None,
        args=call.args,
        kwargs=call.kwargs,
        backend=backend,
        errors=[],
        worker_ids=[],
        **metadata,
    )


def update(frozen: object, **fields: object) -> None:
    """Changes a `TaskResult` or a `Task`, which are frozen for all but backends."""
    for name, value in fields.items():
        object.__setattr__(frozen, name, value)


def time_of(seconds: float | None) -> datetime | None:
    """A time of the kind that `django.utils.timezone.now` gives."""
    return None if seconds is None else datetime.fromtimestamp(seconds, timezone.utc if settings.USE_TZ else None)
