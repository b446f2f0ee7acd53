"""Runs a handler in the caller's process, without a broker. So patches, test databases and `breakpoint()` work."""

from __future__ import annotations

import contextvars
import json
from collections.abc import Iterable, Mapping
from concurrent.futures import Future
from dataclasses import asdict, dataclass, field
from typing import TYPE_CHECKING, Any, Literal, TypedDict

from ._errors import JobStopped
from ._handle import JobStatus
from ._job import AsyncJob, Handlers, Job
from ._messages import Charge, Chunk, Decision, Line, Progress, ReadChildren, Report, Request, SaveCheckpoint, Suspend
from ._options import fields_of
from ._program import Around, Program, is_async
from ._values import encode, value_in

if TYPE_CHECKING:
    from typing_extensions import Unpack

__all__ = ['Child', 'JobFields', 'Run', 'run', 'run_async']


class JobFields(TypedDict, total=False):
    """What the job has besides its value. By default it is in the first of ten attempts."""

    id: str
    queue: str
    kind: str
    key: str
    tenant: str
    headers: Mapping[str, str]
    attempt: int
    max_attempts: int
    postponements: int
    checkpoint: object


@dataclass(frozen=True)
class Child:
    """A job that the handler has passed to `suspend` in `children`."""

    queue: str
    kind: str | None
    value: Any


@dataclass
class Run:
    """What a handler has done. All values have been through JSON.

    Attributes:
        outcome: 'done', unless it has called `postpone`, `fail` or `suspend`.
        result: What it has returned, if it is done.
        output, logs: Its chunks, and the lines of its log.
        checkpoint, progress: The last of each.
        cost: The sum of its charges.
        delay_ms, reason: The arguments of `postpone` and of `fail`.
        children, after: The new jobs of `suspend`, and the ids of those that exist.
    """

    outcome: Literal['done', 'postponed', 'dead', 'suspended'] = 'done'
    result: Any = None
    output: list[Any] = field(default_factory=list)
    logs: list[str] = field(default_factory=list)
    checkpoint: Any = None
    progress: Any = None
    cost: float = 0
    delay_ms: int | None = None
    reason: str | None = None
    children: list[Child] = field(default_factory=list)
    after: list[str] = field(default_factory=list)


def run(
    handler: Handlers,
    value: object = None,
    *,
    results: Iterable[object] = (),
    around: Around | None = None,
    **fields: Unpack[JobFields],
) -> Run:
    """Runs one attempt of a job. Raises what the handler raises, and InvalidValueError if its result is not JSON.

    An async handler gets a new event loop. The broker's limits, such as the size of a checkpoint, are not checked.

    Args:
        handler, around: As for `Queue.work`.
        value: The job's payload.
        results: For `job.results()`: the result of each child, or a `JobStatus` for one that has failed.
    """
    program = Program(handler, around)
    if is_async(program.handler_of(fields.get('kind'))):
        import asyncio

        return asyncio.run(run_async(handler, value, results=results, around=around, **fields))
    recorder = _Recorder(value, results, fields)
    return recorder.end(contextvars.copy_context().run(program.call, Job(recorder, recorder.queue, recorder.item)))


async def run_async(
    handler: Handlers,
    value: object = None,
    *,
    results: Iterable[object] = (),
    around: Around | None = None,
    **fields: Unpack[JobFields],
) -> Run:
    """Like `run`, for an async handler in a test that has an event loop already."""
    import asyncio

    recorder = _Recorder(value, results, fields)
    job: AsyncJob = AsyncJob(recorder, recorder.queue, recorder.item)
    return recorder.end(await asyncio.create_task(Program(handler, around).call_async(job)))


class _Recorder:
    """Stands in for the parent process. As there, the first decision counts."""

    def __init__(self, value: object, results: Iterable[object], fields: JobFields) -> None:
        # Only the names of the fields are the broker's, and not the keys within them.
        given = fields_of(dict.fromkeys(fields, True), JobFields.__annotations__)
        self.item: dict[str, Any] = {'id': 'test', 'receipt': '', 'attempt': 1, 'maxAttempts': 10}
        self.item.update(_sent(dict(zip(given, fields.values(), strict=True)), 'a field of the job'))
        self.item['value'] = (
            bytes(value) if isinstance(value, bytes | bytearray | memoryview) else _sent(value, 'the value')
        )
        self.queue = fields.get('queue', 'test')
        self._children = _sent([asdict(_status_of(*each)) for each in enumerate(results)], 'the result of a child')
        self._run = Run(checkpoint=_sent(fields.get('checkpoint'), 'the checkpoint'))

    def end(self, result: object) -> Run:
        if self._run.outcome == 'done':
            self._run.result = _sent(result, 'the result')
        return self._run

    def tell(self, receipt: str, report: Report) -> None:
        match report:
            case Chunk(chunk):
                self._run.output.append(json.loads(chunk))
            case Line(line):
                self._run.logs.append(line)
            case Progress(progress):
                self._run.progress = json.loads(progress)
            case Charge(cost):
                self._run.cost += cost
            case Decision({'delayMs': int(delay_ms)}) if self._run.outcome == 'done':
                self._run.outcome, self._run.delay_ms = 'postponed', delay_ms
            case Decision({'reason': str(reason)}) if self._run.outcome == 'done':
                self._run.outcome, self._run.reason = 'dead', reason
            case _:
                pass

    def ask(self, receipt: str, request: Request) -> Future[Any]:
        answer: Future[Any] = Future()
        match request:
            case SaveCheckpoint(checkpoint):
                self._run.checkpoint = json.loads(checkpoint)
            case Suspend() if self._run.outcome != 'done':
                answer.set_exception(JobStopped('the attempt has an outcome already'))
            case Suspend():
                self._suspend(request)
            case ReadChildren():
                answer.set_result({'children': self._children, 'next': None})
            case _:
                pass
        if not answer.done():
            answer.set_result(None)
        return answer

    def _suspend(self, terms: Suspend) -> None:
        self._run.outcome = 'suspended'
        self._run.after = _sent(terms.fields['after'], 'after')
        for child in json.loads(terms.children):
            value = value_in({**child, 'value': child.get('body')})
            self._run.children.append(Child(child['queue'], child.get('kind'), value))
        if terms.checkpoint is not None:
            self._run.checkpoint = json.loads(terms.checkpoint)


def _status_of(index: int, result: object) -> JobStatus:
    return result if isinstance(result, JobStatus) else JobStatus(f'child-{index}', 'done', 1, None, result, None, None)


def _sent(value: object, what: str) -> Any:
    return json.loads(encode(value, what))
