"""Turns what the broker knows of a job into the fields of a `TaskResult`."""

from __future__ import annotations

import builtins
from collections.abc import Mapping
from datetime import datetime
from typing import Any

from .._results import result_in
from ._call import time_of, update
from ._framework import SUCCESSFUL, Status, base

# The broker keeps only the name of an exception's class. A line of the job's log has the path after this text.
RAISED = 'the task has raised '

_STATUSES = {'inWork': Status.RUNNING, 'done': SUCCESSFUL, 'dead': Status.FAILED, 'cancelled': Status.FAILED}


def apply_progress(result: Any, job: Mapping[str, Any]) -> None:
    """Updates a result from an answer of `GET /v1/jobs`."""
    failures = job.get('failures', [])
    workers = {each['attempt']: worker_id(each.get('host'), each.get('pid')) for each in failures}
    workers.setdefault(job['attempt'], worker_id(job.get('host'), job.get('pid')))
    starts = [each for each in (*(each.get('startedAt') for each in failures), job.get('begunAt')) if each]
    errors = [_error_of(each, job.get('logs', [])) for each in failures]
    if job['state'] == 'cancelled':
        errors.append(_error('gomq.JobCancelledError', job['error'] or 'the job was cancelled'))
    elif job['state'] == 'dead' and not errors:
        errors.append(_error('gomq.JobDeadError', job['error']))
    update(
        result,
        status=_STATUSES.get(job['state'], Status.READY),
        enqueued_at=result.enqueued_at or _time_of_ms(job.get('addedAt')),
        started_at=_time_of_ms(min(starts, default=None)),
        last_attempted_at=_time_of_ms(max(starts, default=None)),
        worker_ids=[workers.get(attempt, '') for attempt in range(1, job['attempt'] + 1)],
        errors=errors,
        _return_value=result_in(job),
    )
    if result.is_finished:
        update(result, finished_at=_time_of_ms(job.get('at')))


def worker_id(host: str | None, pid: int | None) -> str:
    """Empty if the broker does not tell."""
    return f'{host}:{pid}' if host else ''


def _error_of(failure: Mapping[str, Any], logs: list[Mapping[str, Any]]) -> Any:
    name = failure['error'].partition(':')[0]
    logged = [line['text'].removeprefix(RAISED) for line in logs if line['attempt'] == failure['attempt']]
    known = [path for path in logged if path.endswith(f'.{name}')]
    path = known[-1] if known else f'builtins.{name if hasattr(builtins, name) else "Exception"}'
    stack = failure.get('details', {}).get('stack')
    head = f'Traceback (most recent call last):\n{stack.rstrip()}\n' if stack else ''
    return _error(path, head + failure['error'])


def _error(path: str, text: str) -> Any:
    return base.TaskError(exception_class_path=path, traceback=f'{text}\n')


def _time_of_ms(ms: int | None) -> datetime | None:
    return None if ms is None else time_of(ms / 1000)
