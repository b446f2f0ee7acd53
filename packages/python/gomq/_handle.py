"""A job as its producer sees it."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Generic, Literal

from ._annotations import restored
from ._arrival import result_snapshot
from ._errors import JobCancelledError, JobDeadError, WaitTimeoutError
from ._results import GuardsResult, NoResult, Result_co, missing_result, restored_if_fit, result_in
from ._transport import PATIENCE_SECONDS, Line, Transport, is_crowded
from ._values import encode, request_body, snapshot, value_in

_POLL_SECONDS = 20.0
# The broker may wait for a worker that has fetched the job ahead.
_RECALL_SECONDS = 10.0
_STATUS_FIELDS = ('id', 'state', 'attempt', 'progress', 'result', 'error', 'code')
ENDS = ('done', 'dead', 'cancelled')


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

    # These are no fields, because programs unpack, compare and log the fields.

    @property
    def value(self) -> Any:
        """The payload. None if it is no longer stored. The children in `Job.results` have no `value` or `tenant`."""
        return vars(self).get('_value')

    @property
    def tenant(self) -> str | None:
        """None if the job has no tenant."""
        return vars(self).get('_tenant')


class _ChildWithoutResult(GuardsResult, JobStatus):
    pass


@dataclass(frozen=True)
class OutputItem:
    """A chunk of a job's output, or a `reset`, after which the reader must forget all earlier chunks."""

    type: Literal['chunk', 'reset']
    value: Any
    cursor: str


@dataclass(frozen=True)
class Step:
    """A step, a call or a sleep that a job has stored.

    Attributes:
        duration_ms: For how long its function ran, or how long the sleep is; 0 for a call.
        result: As JSON; None for a call or a sleep.
        error, code: Why the result could not be stored, or why the call has failed.
        children: The ids of a call's children.
    """

    name: str
    kind: Literal['step', 'call', 'sleep']
    started_at: datetime
    duration_ms: int
    result: Any
    error: str | None
    code: str | None
    children: list[str]


class Wait:
    """The time that a caller waits for a job. Another thread may end it early."""

    def __init__(self, timeout: float | None) -> None:
        self.deadline = deadline_in(timeout)
        self.line = Line()

    def is_over(self) -> bool:
        return time.monotonic() >= self.deadline

    def close(self) -> None:
        """Cuts off the request that is under way, and no other follows."""
        self.deadline = -math.inf
        self.line.cut()


class JobHandle(Generic[Result_co]):
    """Reads and changes one job. Get it from `Task.enqueue`, `Queue.add` or `Queue.job`.

    Attributes:
        id: The id of the job.
        is_duplicate: Whether `add` has found an earlier job with the same `unique` or `dedupe_id`.
    """

    def __init__(self, transport: Transport, timeout: float, id: str, is_duplicate: bool = False) -> None:
        self.id = id
        self.is_duplicate = is_duplicate
        self._transport = transport.for_handle()
        self._timeout = timeout
        self._result_hint: object = Any
        self._is_of_task = False

    def __repr__(self) -> str:
        return f'<JobHandle {self.id}>'

    def status(self) -> JobStatus:
        """The job's state now."""
        query, deadline = {'id': self._stored_id(), 'exactIntegers': 'true'}, deadline_in(self._timeout)
        job = self._transport.request('GET', 'jobs', query, deadline=deadline)
        if job.get('encoding') == 'text':
            # Only `raw` tells text from bytes that are valid UTF-8.
            job = self._transport.request('GET', 'jobs', {**query, 'raw': 'true'}, deadline=deadline)
        return status_of(job)

    def result(self, timeout: float | None = None) -> Result_co:
        """Waits until the job has finished, also through a failover, and returns what its handler has returned.

        Raises:
            JobDeadError, JobCancelledError: The job has not succeeded.
            InvalidValueError: The job is done, but its result could not be stored, or does not fit its annotation.
            WaitTimeoutError: It has not finished within `timeout` seconds.
        """
        wait = Wait(timeout)
        while (job := self._poll_end(wait)) is None:
            pass
        return self._result_of(job)

    def output(self, after: str | None = None, timeout: float | None = None) -> Iterator[OutputItem]:
        """Yields the job's output as it is written, until the job has finished. Raises as `result` does.

        Args:
            after: The `cursor` of the last item that you have.
            timeout: Seconds for the whole loop.
        """
        for page in self._pages(after, Wait(timeout)):
            yield from page

    def cancel(self, *, children: bool = False) -> bool:
        """Cancels the job, and with `children` its descendants. Returns False if all had finished before."""
        query = {'id': self._stored_id(), 'children': 'true' if children else None}
        return bool(self._change('DELETE', 'jobs', query)['isCancelled'])

    def complete(self, result: object = None) -> None:
        """Makes a waiting job done without running it, as an approval does.

        Raises:
            GomqError: The job is not waiting.
            InvalidValueError: The handle is a task's, and the result would not arrive equal.
        """
        self._complete(self._snapshot(result))

    def retry(self, *, from_step: str | None = None, clear_checkpoint: bool = False) -> None:
        """Runs a dead job again, with its dead children and with all its attempts.

        Args:
            from_step: Discards the step of this name and all later ones, so that they run again.
            clear_checkpoint: Discards the checkpoint and all steps.

        Raises:
            GomqError: The job is not dead, or has no such step.
        """
        step = {} if from_step is None else {'fromStep': from_step}
        self._change(
            'PUT', 'jobs/retry', encode({'id': self._stored_id(), 'clearCheckpoint': clear_checkpoint, **step})
        )

    def steps(self) -> list[Step]:
        """The steps that the job has stored, in that order."""
        query, deadline = {'id': self._stored_id(), 'exactIntegers': 'true'}, deadline_in(self._timeout)
        return [
            _step_of(each) for each in self._transport.request('GET', 'jobs/steps', query, deadline=deadline)['steps']
        ]

    def _stored_id(self, wait: Wait | None = None) -> str:
        """The id under which the broker has the job. The handle of an outbox's job waits here for its row."""
        return self.id

    def _returning(self, hint: object) -> JobHandle[Any]:
        self._result_hint, self._is_of_task = hint, True
        return self

    def _typed(self, result: object) -> Result_co:
        typed: Result_co = restored_if_fit(result, lambda: self._result_hint)
        return typed

    def _snapshot(self, result: object) -> object:
        return result_snapshot(result, self._result_hint) if self._is_of_task else snapshot(result, 'the result')

    def _complete(self, result: object) -> None:
        self._change('PUT', 'jobs/complete', request_body({'id': self._stored_id(), 'result': result}))

    def _poll_end(self, wait: Wait, seconds: float = _POLL_SECONDS) -> JobStatus | None:
        """None if the job has not finished within `seconds`. Raises WaitTimeoutError if the wait is over then."""
        if (job := status_of(self._poll('jobs', wait, seconds))).state in ENDS:
            return job
        self._check_time(wait, job)
        return None

    def _result_of(self, job: JobStatus) -> Result_co:
        _check_success(job)
        if job.code is not None:
            raise missing_result(job.id, job.error, job.code).error
        result: Result_co = restored(job.result, self._result_hint, 'the result')
        return result

    def _pages(self, after: str | None, wait: Wait) -> Iterator[list[OutputItem]]:
        while True:
            page = self._poll('jobs/chunks', wait, _POLL_SECONDS, after)
            if items := [OutputItem(item['type'], value_in(item), item['cursor']) for item in page['output']]:
                after = items[-1].cursor
                yield items
            if 'job' in page:
                if (job := status_of(page['job'])).state in ENDS:
                    return _check_success(job)
                self._check_time(wait, job)

    def _change(self, method: str, path: str, content: bytes | Mapping[str, object]) -> Any:
        deadline = deadline_in(self._timeout)
        return self._transport.request(
            method, path, content, is_change=True, patience=_RECALL_SECONDS, deadline=deadline
        )

    def _poll(self, path: str, wait: Wait, seconds_max: float, after: str | None = None) -> Any:
        id = self._stored_id(wait)
        seconds = max(0, min(seconds_max, wait.deadline - time.monotonic()))
        return self._transport.request(
            'GET',
            path,
            {'id': id, 'after': after, 'waitMs': math.ceil(seconds * 1000), 'exactIntegers': 'true'},
            patience=seconds + PATIENCE_SECONDS,
            deadline=wait.deadline,
            gives_up=wait.is_over,
            line=wait.line,
            may_pass=is_crowded,
        )

    def _check_time(self, wait: Wait, job: JobStatus) -> None:
        if wait.is_over():
            raise WaitTimeoutError(f'job {self.id} has not finished in time; it is {job.state}', 'TIMEOUT')


def deadline_in(seconds: float | None) -> float:
    """The time of the monotonic clock after so many seconds; for None, never."""
    return math.inf if seconds is None else time.monotonic() + seconds


def status_of(job: Mapping[str, Any]) -> JobStatus:
    """Reads a job in an answer."""
    status = JobStatus(**{name: job[name] for name in _STATUS_FIELDS})
    vars(status).update(_value=value_in(job), _tenant=job.get('tenant'))
    return status


def child_of(job: Mapping[str, Any] | None, refusals: list[BaseException]) -> JobStatus:
    """Reads a child in an answer. If reading its `result` raises, that error is added to the parent's `refusals`."""
    if job is None:
        # An erased child counts as cancelled.
        return JobStatus('', 'cancelled', 0, None, None, 'the job is no longer kept', 'NO_SUCH_JOB')
    fields = {name: job[name] for name in _STATUS_FIELDS} | {'result': result_in(job)}
    if not isinstance(fields['result'], NoResult):
        return JobStatus(**fields)
    refusals.append(fields['result'].error)
    return _ChildWithoutResult(**fields)


def _step_of(step: Mapping[str, Any]) -> Step:
    same = {name: step[name] for name in ('name', 'kind', 'result', 'error', 'code', 'children')}
    started_at = datetime.fromtimestamp(step['startedAt'] / 1000, timezone.utc)
    return Step(started_at=started_at, duration_ms=step['durationMs'], **same)


def _check_success(job: JobStatus) -> None:
    if job.state == 'dead':
        raise JobDeadError(f'job {job.id} has failed for good: {job.error}', 'JOB_DEAD')
    if job.state == 'cancelled':
        raise JobCancelledError(f'job {job.id} has not finished: {job.error or "it was cancelled"}', 'JOB_CANCELLED')
