"""One attempt of a job in a test."""

from __future__ import annotations

import json
import math
from collections.abc import Iterable, Mapping
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import Any, Literal, TypedDict

from ._errors import JobStopped
from ._memory import Enqueued, stored_error, stored_step
from ._messages import (
    BeginStep,
    Charge,
    Chunk,
    Decision,
    Line,
    Progress,
    ReadChildren,
    Report,
    Request,
    ResumeSteps,
    SaveCheckpoint,
    StoreError,
    StoreStep,
    Suspend,
)
from ._options import fields_of
from ._results import GuardsResult, NoResult, encoded_result
from ._values import encode, value_in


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
    """A job that the handler has passed to `call`, or to `suspend` in `children`."""

    queue: str
    kind: str | None
    value: Any


@dataclass(repr=False)
class Run(GuardsResult):
    """What a handler has done. All values have been through JSON, and `run` gives the result of a task its type.

    Attributes:
        outcome: 'done', unless it has called `postpone`, `nack`, `fail` or `suspend`, or waits at a call or sleep.
        result: What it has returned, if it is done. If that cannot be stored, reading this raises InvalidValueError.
        output, logs: Its chunks, and the lines of its log.
        checkpoint, progress: The last of each.
        cost: The sum of its charges.
        delay_ms, reason: The arguments of `postpone`, `nack` and `fail`.
        children, after: The new jobs of its calls or of `suspend`, and the ids of those that exist.
        steps: The names of the steps, calls and sleeps that it has stored.
        enqueued: The other jobs that it has added.
    """

    outcome: Literal['done', 'postponed', 'failed', 'dead', 'suspended'] = 'done'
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
    enqueued: list[Enqueued] = field(default_factory=list)
    steps: list[str] = field(default_factory=list)


class Recorder:
    """Stands in for the parent process. As there, the first decision counts."""

    def __init__(
        self,
        value: object,
        children: Iterable[Mapping[str, Any]],
        steps: Iterable[Mapping[str, Any]],
        fields: JobFields,
    ) -> None:
        # Only the names of the fields are the broker's, and not the keys within them.
        given = fields_of(dict.fromkeys(fields, True), JobFields.__annotations__)
        self.item: dict[str, Any] = {'id': 'test', 'receipt': '', 'attempt': 1, 'maxAttempts': 10}
        self.item.update(_sent(dict(zip(given, fields.values(), strict=True)), 'a field of the job'))
        self.item['value'] = (
            bytes(value) if isinstance(value, bytes | bytearray | memoryview) else _sent(value, 'the value')
        )
        self.queue = fields.get('queue', 'test')
        self._children = list(children)
        self._resumed = list(steps)
        self.new_steps: list[Mapping[str, Any]] = []
        self.suspension: Suspend | None = None
        self.run = Run(checkpoint=_sent(fields.get('checkpoint'), 'the checkpoint'))

    def end(self, result: object) -> Run:
        if self.run.outcome == 'done':
            encoded = encoded_result(result)
            self.run.result = encoded if isinstance(encoded, NoResult) else json.loads(encoded)
        return self.run

    def tell(self, receipt: str, report: Report) -> None:
        match report:
            case Chunk(chunk):
                self.run.output.append(json.loads(chunk))
            case Line(line):
                self.run.logs.append(line)
            case Progress(progress):
                self.run.progress = json.loads(progress)
            case Charge(cost):
                self.run.cost += cost
            case Decision({'outcome': 'retry'} as failure) if self.run.outcome == 'done':
                self.run.outcome, self.run.reason = 'failed', str(failure['reason'])
                self.run.delay_ms = _sent(failure.get('delayMs'), 'delay_ms')
            case Decision({'delayMs': int(delay_ms)}) if self.run.outcome == 'done':
                self.run.outcome, self.run.delay_ms = 'postponed', delay_ms
            case Decision({'reason': str(reason)}) if self.run.outcome == 'done':
                self.run.outcome, self.run.reason = 'dead', reason
            case _:
                pass

    def ask(self, receipt: str, request: Request) -> Future[Any]:
        answer: Future[Any] = Future()
        match request:
            case SaveCheckpoint(checkpoint):
                self.run.checkpoint = json.loads(checkpoint)
            case Suspend() | BeginStep() | StoreError() if self.run.outcome != 'done':
                answer.set_exception(JobStopped('the attempt has an outcome already'))
            case Suspend({'onChildFailure': 'fail'}, steps=bytes()):
                # The error of the call reaches the test.
                pass
            case ResumeSteps():
                answer.set_result({'steps': json.loads(encode(self._resumed)), 'stepsLeft': math.inf})
            case StoreStep(name, result):
                self.run.steps.append(name)
                self.new_steps.append(stored_step(name, result))
                answer.set_result(stored_step(name, result)['results'][0])
            case StoreError(name, thrown):
                self.run.steps.append(name)
                self.new_steps.append(stored_error(name, thrown))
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
        self.run.outcome, self.suspension = 'suspended', terms
        waits = json.loads(terms.steps or b'[]')
        self.run.steps += [wait['name'] for wait in waits]
        called = [child for wait in waits for child in [*wait.get('children', []), wait.get('notify')]]
        self.run.after = _sent(terms.fields.get('after', [each for each in called if isinstance(each, str)]), 'after')
        for child in (
            json.loads(terms.children) if terms.children else [each for each in called if isinstance(each, dict)]
        ):
            value = value_in({**child, 'value': child.get('body')})
            self.run.children.append(Child(child['queue'], child.get('kind'), value))
        if terms.checkpoint is not None:
            self.run.checkpoint = json.loads(terms.checkpoint)


def _sent(value: object, what: str) -> Any:
    return json.loads(encode(value, what))
