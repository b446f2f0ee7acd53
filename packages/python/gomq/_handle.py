"""A job as its producer sees it."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Literal

from ._errors import GomqError, JobCancelledError, JobDeadError, WaitTimeoutError
from ._transport import PATIENCE_SECONDS, Transport, is_crowded
from ._values import encode, request_body, value_in

_POLL_SECONDS = 20.0
# The broker may wait for a worker that has fetched the job ahead.
_RECALL_SECONDS = 10.0
_ENDS = ('done', 'dead', 'cancelled')


@dataclass(frozen=True)
class JobStatus:
    """The state of a job at one moment."""

    id: str
    state: Literal['delayed', 'blocked', 'queued', 'inWork', 'retrying', 'done', 'dead', 'cancelled']
    attempt: int
    progress: Any
    result: Any
    error: str | None
    """The last error, why the job was cancelled, or why a job that is done has no result."""
    code: str | None


@dataclass(frozen=True)
class OutputItem:
    """A chunk of a job's output, or a `reset`, after which the reader must forget all earlier chunks."""

    type: Literal['chunk', 'reset']
    value: Any
    cursor: str


class JobHandle:
    """Reads and changes one job. Get it from `Queue.add` or `Queue.job`.

    Attributes:
        id: The id of the job.
        is_duplicate: Whether `add` has found an earlier job with the same `unique` or `dedupe_id`.
    """

    def __init__(self, transport: Transport, timeout: float, id: str, is_duplicate: bool = False) -> None:
        self.id = id
        self.is_duplicate = is_duplicate
        self._transport = transport
        self._timeout = timeout

    def __repr__(self) -> str:
        return f'<JobHandle {self.id}>'

    def status(self) -> JobStatus:
        """The job's state now."""
        query = {'id': self.id, 'exactIntegers': 'true'}
        return status_of(self._transport.request('GET', 'jobs', query, deadline=deadline_in(self._timeout)))

    def result(self, timeout: float | None = None) -> Any:
        """Waits until the job has finished, also through a failover, and returns what its handler has returned.

        Raises:
            JobDeadError, JobCancelledError: The job has not succeeded.
            GomqError: The job is done, but its result could not be stored.
            WaitTimeoutError: It has not finished within `timeout` seconds.
        """
        deadline = deadline_in(timeout)
        while (job := status_of(self._poll('jobs', deadline))).state not in _ENDS:
            self._check_time(deadline, job)
        _check_success(job)
        if job.result is None and job.code is not None:
            raise GomqError(f'job {job.id} is done, but has no result: {job.error}', job.code)
        return job.result

    def output(self, after: str | None = None, timeout: float | None = None) -> Iterator[OutputItem]:
        """Yields the job's output as it is written, until the job has finished. Raises as `result` does.

        Args:
            after: The `cursor` of the last item that you have.
            timeout: Seconds for the whole loop.
        """
        deadline = deadline_in(timeout)
        while True:
            page = self._poll('jobs/chunks', deadline, after)
            for item in page['output']:
                after = item['cursor']
                yield OutputItem(item['type'], value_in(item), item['cursor'])
            if 'job' in page:
                if (job := status_of(page['job'])).state in _ENDS:
                    return _check_success(job)
                self._check_time(deadline, job)

    def cancel(self, *, children: bool = False) -> bool:
        """Cancels the job, and with `children` its descendants. Returns False if all had finished before."""
        query = {'id': self.id, 'children': 'true' if children else None}
        return bool(self._change('DELETE', 'jobs', query)['isCancelled'])

    def complete(self, result: object = None) -> None:
        """Makes a waiting job done without running it, as an approval does. Raises GomqError if it is not waiting."""
        encoded = None if result is None else encode(result, 'the result')
        self._change('PUT', 'jobs/complete', request_body({'id': self.id}, result=encoded))

    def _change(self, method: str, path: str, content: bytes | Mapping[str, object]) -> Any:
        deadline = deadline_in(self._timeout)
        return self._transport.request(
            method, path, content, is_change=True, patience=_RECALL_SECONDS, deadline=deadline
        )

    def _poll(self, path: str, deadline: float, after: str | None = None) -> Any:
        seconds = max(0, min(_POLL_SECONDS, deadline - time.monotonic()))
        query = {'id': self.id, 'after': after, 'waitMs': math.ceil(seconds * 1000), 'exactIntegers': 'true'}
        patience = seconds + PATIENCE_SECONDS
        return self._transport.request('GET', path, query, patience=patience, deadline=deadline, may_pass=is_crowded)

    def _check_time(self, deadline: float, job: JobStatus) -> None:
        if time.monotonic() >= deadline:
            raise WaitTimeoutError(f'job {self.id} has not finished in time; it is {job.state}', 'TIMEOUT')


def deadline_in(seconds: float | None) -> float:
    """The time of the monotonic clock after so many seconds; for None, never."""
    return math.inf if seconds is None else time.monotonic() + seconds


def status_of(job: Mapping[str, Any]) -> JobStatus:
    """Reads a job in an answer."""
    return JobStatus(job['id'], job['state'], job['attempt'], job['progress'], job['result'], job['error'], job['code'])


def _check_success(job: JobStatus) -> None:
    if job.state == 'dead':
        raise JobDeadError(f'job {job.id} has failed for good: {job.error}', 'JOB_DEAD')
    if job.state == 'cancelled':
        raise JobCancelledError(f'job {job.id} has not finished: {job.error or "it was cancelled"}', 'JOB_CANCELLED')
