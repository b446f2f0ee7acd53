"""Runs handlers in the caller's process, so patches, test databases and `breakpoint()` work. It reaches no broker."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Mapping
from typing import TYPE_CHECKING, Any

from ._annotations import restored
from ._capture import Capture, FakeBroker
from ._errors import GomqError
from ._handle import JobStatus
from ._job import Handlers
from ._memory import Enqueued, Memory, failure_of_call, stored_error, stored_step
from ._program import Around, Program
from ._recorder import Child, JobFields, Recorder, Run
from ._results import NoResult
from ._stand_in import current_stand_in, standing_in
from ._step_errors import thrown_of
from ._task import Task
from ._values import encode

if TYPE_CHECKING:
    from typing_extensions import Unpack

__all__ = ['Capture', 'Child', 'Enqueued', 'JobFields', 'Run', 'capture', 'run', 'run_async']


@contextlib.contextmanager
def capture(handlers: Mapping[str, Handlers] | None = None, *, around: Around | None = None) -> Iterator[Capture]:
    """Keeps in memory what this process enqueues within the block, from any client and thread.

    No job runs until the test calls `Capture.run`, or until its code waits for the job's result or output. The handles,
    threads and asyncio tasks that come from the block reach no broker afterwards either. In a `ThreadPoolExecutor`
    that holds for the calls that the block has submitted, and not for later ones.

    Args:
        handlers: For jobs that are not tasks: what `Queue.work` would get, by the name of the queue.
        around: As for `work`.
    """
    broker = FakeBroker(Memory(), handlers or {}, around)
    with standing_in(broker):
        yield Capture(broker)


def run(
    handler: Task[..., Any] | Handlers,
    value: object = None,
    *,
    steps: Mapping[str, object] | None = None,
    results: Iterable[object] = (),
    around: Around | None = None,
    **fields: Unpack[JobFields],
) -> Run:
    """Runs one attempt of a job. Raises what the handler raises.

    An async handler gets a new event loop. The broker's limits, such as the size of a checkpoint, are not checked. What
    the handler enqueues is kept as by `capture`.

    Args:
        handler: A task, or what `Queue.work` takes.
        value: The job's payload. For a task, a dict of its arguments.
        steps: By name, the results of the steps, calls and sleeps that earlier runs have stored. For a call that has
            failed, give a `JobDeadError`. For a step whose error the handler has caught, give that exception.
        results: For `job.results()`: the result of each child, or a `JobStatus` for one that has failed.
        around: As for `work`.
    """
    return _typed(handler, _broker().call(*_attempt_of(handler, value, steps or {}, results, around, fields)))


async def run_async(
    handler: Task[..., Any] | Handlers,
    value: object = None,
    *,
    steps: Mapping[str, object] | None = None,
    results: Iterable[object] = (),
    around: Around | None = None,
    **fields: Unpack[JobFields],
) -> Run:
    """Like `run`, for a test that has an event loop already."""
    return _typed(
        handler, await _broker().call_async(*_attempt_of(handler, value, steps or {}, results, around, fields))
    )


def _broker() -> FakeBroker:
    outer = current_stand_in()
    return outer if isinstance(outer, FakeBroker) else FakeBroker(Memory(), {}, None)


def _attempt_of(
    handler: object,
    value: object,
    steps: Mapping[str, object],
    results: Iterable[object],
    around: Around | None,
    fields: JobFields,
) -> tuple[Program, Recorder]:
    if isinstance(handler, Task):
        fields = {'queue': handler.queue.name, 'kind': handler.kind, **fields}
        value = handler._arguments.test_payload_of(value)
        handler = handler._handler()
    children = [_child_of(*each) for each in enumerate(results)]
    return Program(handler, around), Recorder(value, children, [_step_of(*each) for each in steps.items()], fields)


def _step_of(name: str, result: object) -> dict[str, Any]:
    if isinstance(result, GomqError):
        return {**stored_step(name, b'null'), 'failure': failure_of_call(name, result.code, result.message)}
    if isinstance(result, Exception):
        return stored_error(name, thrown_of(result, 1))
    return stored_step(name, encode(result, f'the result of the step {name!r}', takes_bytes=True))


def _child_of(index: int, result: object) -> dict[str, Any]:
    """The result stays as it is, because the task of a real child would restore it."""
    is_status = isinstance(result, JobStatus)
    return vars(result if is_status else JobStatus(f'child-{index}', 'done', 1, None, result, None, None))


def _typed(handler: object, run: Run) -> Run:
    if isinstance(handler, Task) and run.outcome == 'done' and not isinstance(vars(run)['result'], NoResult):
        run.result = restored(run.result, handler._arguments.result_hint, 'the result')
    return run
