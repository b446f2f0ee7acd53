"""Selects some jobs of a queue."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, TypedDict


class JobFilter(TypedDict, total=False):
    """A job must meet all conditions. None and empty values are refused: they must not select every job."""

    key: str
    kind: str
    tenant: str


def filter_fields(queue: str, states: Iterable[str] | None, conditions: Mapping[str, Any]) -> dict[str, Any]:
    """The fields of a request for these jobs. Without `states` it selects all states."""
    for name, value in conditions.items():
        if name not in JobFilter.__annotations__:
            raise TypeError(f'there is no filter {name}; there are states, {", ".join(JobFilter.__annotations__)}')
        if not isinstance(value, str) or not value:
            raise ValueError(f'the filter {name} is {value!r}; give it a text, or leave it out to select any {name}')
    if states is None:
        return {**conditions, 'queue': queue}
    if isinstance(states, str) or not (named := list(states)):
        raise ValueError("states must be a list of at least one state, such as ['queued', 'delayed']")
    return {**conditions, 'queue': queue, 'states': named}
