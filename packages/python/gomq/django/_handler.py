"""Runs a Django task as the handler of its jobs."""

from __future__ import annotations

import os
import socket
import traceback
from dataclasses import dataclass
from typing import Any

from asgiref.sync import sync_to_async
from django.utils import timezone

from .._errors import InvalidValueError, JobDeadError, JobStopped
from .._job import AsyncJob, BaseJob, Job
from .._program import is_async
from .._results import NoResult
from ._call import Call, update
from ._declared import declared_task, declared_tasks
from ._framework import SUCCESSFUL, Status, base, normalize_json, signals, task_backends
from ._progress import RAISED, worker_id


def handlers_of(backend: Any, queue: str) -> dict[str, Any]:
    """A handler for each declared task. `using` can send any task to any queue of any backend."""
    return {
        path: (_AsyncHandler if is_async(task.func) else _Handler)(path, backend.alias, queue, type(backend))
        for path, task in declared_tasks().items()
    }


@dataclass(frozen=True)
class _Target:
    path: str
    backend: str
    queue: str
    sender: type

    @property
    def task_options(self) -> dict[str, Any]:
        """What the worker applies. Only the task's own queue has its schedule."""
        task = declared_task(self.path)
        options: dict[str, Any] = task_backends[self.backend]._options_of(task)
        if 'schedule' in options and (task.backend, task.queue_name) == (self.backend, self.queue):
            return options
        return {'retry_for': options.get('retry_for')}


class _Handler(_Target):
    def __call__(self, job: Job) -> object:
        attempt = _Attempt(self, job)
        attempt.start()
        try:
            value = _normalized(attempt.call())
        except BaseException as error:
            attempt.fail(error)
            raise
        attempt.succeed(value)
        return value


class _AsyncHandler(_Target):
    """Sends the signals in a thread, because their receivers may use the ORM."""

    async def __call__(self, job: AsyncJob) -> object:
        attempt = _Attempt(self, job)
        await sync_to_async(attempt.start)()
        try:
            value = _normalized(await attempt.call())
        except BaseException as error:
            await sync_to_async(attempt.fail)(error)
            raise
        await sync_to_async(attempt.succeed)(value)
        return value


class _Attempt:
    """Keeps the `TaskResult` of a running job up to date, and sends the signals. A receiver cannot fail the job."""

    def __init__(self, target: _Target, job: BaseJob[Any, Any]) -> None:
        if (call := Call.of(job.value)) is None:
            message = 'the payload of a Django task is an object with a list "args" and an object "kwargs"'
            job.fail(message)
            raise TypeError(message)
        self._job = job
        self._sender = target.sender
        self._result = call.result(declared_task(target.path), target.backend, job.queue, job.id)

    def start(self) -> None:
        now = timezone.now()
        # Django counts the attempts by this list.
        workers = [''] * (self._job.attempt - 1) + [worker_id(socket.gethostname(), os.getppid())]
        update(self._result, status=Status.RUNNING, started_at=now, last_attempted_at=now, worker_ids=workers)
        signals.task_started.send_robust(self._sender, task_result=self._result)

    def call(self) -> Any:
        task = self._result.task
        context = [base.TaskContext(task_result=self._result)] if task.takes_context else []
        return task.func(*context, *self._result.args, **self._result.kwargs)

    def succeed(self, value: object) -> None:
        if self._job._decision is not None:
            self.fail(JobDeadError(str(self._job._decision.outcome.get('reason')), 'JOB_DEAD'))
        elif not self._job.stop.is_requested:
            self._finish(status=SUCCESSFUL, _return_value=value)

    def fail(self, error: BaseException) -> None:
        # The job of a stopped attempt may go on elsewhere.
        if self._job.stop.is_requested or isinstance(error, JobStopped):
            return
        path = f'{type(error).__module__}.{type(error).__qualname__}'
        if self._job._decision is None:
            self._job.log(RAISED + path)
        outcome = self._job._decision.outcome if self._job._decision else self._job._failure_of(error)
        if outcome['outcome'] == 'dead' or (
            outcome['outcome'] == 'retry' and self._job.attempt >= self._job.max_attempts
        ):
            text = ''.join(traceback.format_exception(error))
            self._finish(status=Status.FAILED, errors=[base.TaskError(exception_class_path=path, traceback=text)])

    def _finish(self, **fields: object) -> None:
        update(self._result, finished_at=timezone.now(), **fields)
        signals.task_finished.send_robust(self._sender, task_result=self._result)


def _normalized(value: object) -> object:
    try:
        return normalize_json(value)
    except (TypeError, ValueError, RecursionError) as error:
        return NoResult(InvalidValueError(f'the result is not JSON: {error}', 'INVALID_ARGUMENT'))
