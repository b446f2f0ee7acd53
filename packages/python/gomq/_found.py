"""A job that is known by its `unique` name."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ._handle import JobHandle, JobStatus


class FoundJob:
    """Get it from `Queue.find`. Each call looks for the newest job of the name, or raises GomqError."""

    def __init__(self, newest: Callable[[], JobHandle[Any]]) -> None:
        self._newest = newest

    def status(self) -> JobStatus:
        """See `JobHandle.status`. Its `id` gives the job's handle."""
        return self._newest().status()

    def cancel(self, *, children: bool = False) -> bool:
        """See `JobHandle.cancel`."""
        return self._newest().cancel(children=children)

    def complete(self, result: object = None) -> None:
        """See `JobHandle.complete`."""
        self._newest().complete(result)
