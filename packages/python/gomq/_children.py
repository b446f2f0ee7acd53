"""The children of a job, as its handler reads them."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from ._errors import GomqError
from ._handle import JobStatus, status_of


class _WithoutResult(JobStatus):
    """A child that is done, but whose result was not stored. It notes which of its fields are read."""

    def __getattribute__(self, name: str) -> Any:
        fields = super().__getattribute__('__dict__')
        if name in ('result', 'error', 'code'):
            fields.setdefault('_read', set()).add(name)
        return super().__getattribute__(name)


def children_of(items: Iterable[Mapping[str, Any] | None]) -> Iterator[JobStatus]:
    """Yields a page of children.

    A parent that reads only the `result` of a child would take a result that an earlier release has dropped for
    none. So it gets an error.
    """
    for item in items:
        if item is None:
            # An erased child counts as cancelled.
            yield JobStatus('', 'cancelled', 0, None, None, 'the job is no longer kept', 'NO_SUCH_JOB')
            continue
        status = status_of(item)
        if status.state != 'done' or status.code is None:
            yield status
            continue
        message = f'job {status.id} is done, but has no result: {status.error}'
        child = _WithoutResult(*(getattr(status, field.name) for field in dataclasses.fields(status)))
        yield child
        if vars(child).get('_read') == {'result'}:
            raise GomqError(message, status.code)
