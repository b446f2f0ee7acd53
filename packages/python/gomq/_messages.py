"""What a parent and its child send through their pipe. Bytes are JSON, unless a class says otherwise."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ._errors import GomqError
from ._outcomes import Outcome

# What a handler tells, without waiting


class Begun:
    """The job has reached the child."""


class Signalled:
    """A signal has reached the child before the handler failed."""


@dataclass
class Chunk:
    value: bytes


@dataclass
class Line:
    text: str


@dataclass
class Progress:
    value: bytes


@dataclass
class Charge:
    cost: float


@dataclass
class Decision:
    outcome: Outcome
    follows_refusal: bool = False


Report = Begun | Signalled | Chunk | Line | Progress | Charge | Decision

# What a handler waits for


class Flush:
    """Is answered when all earlier chunks are stored."""


@dataclass
class SaveCheckpoint:
    value: bytes


@dataclass
class Suspend:
    fields: Mapping[str, object]
    children: bytes | None = None
    checkpoint: bytes | None = None
    steps: bytes | None = None


@dataclass
class ReadChildren:
    index: int


class ResumeSteps:
    """Is answered with the steps of earlier runs."""


class BeginStep:
    """Is refused with JobStopped if the attempt has its outcome, as in a closing worker."""


@dataclass
class StoreStep:
    name: str
    result: bytes | GomqError
    duration_ms: int


@dataclass
class StoreError:
    """The error of a step, which the handler has caught before it went on."""

    name: str
    thrown: Mapping[str, object]


Request = Flush | SaveCheckpoint | Suspend | ReadChildren | ResumeSteps | BeginStep | StoreStep | StoreError

# From the child


@dataclass
class Ready:
    """The child has loaded the handlers. `has_teardown`: its `setup` is a context manager."""

    has_teardown: bool


@dataclass
class Tell:
    receipt: str
    report: Report


@dataclass
class Ask:
    receipt: str
    request: Request
    number: int


@dataclass
class End:
    receipt: str
    outcome: Outcome
    result: bytes | None
    handler_seconds: float


class Pong:
    """The jobs of the child are able to run."""


@dataclass
class HookEnded:
    """The call of `on_dead` for this `Death` has ended."""

    number: int


ToParent = Ready | Tell | Ask | End | Pong | HookEnded

# From the parent. Unlike pickle, marshal can nest as deeply as the broker.


@dataclass
class Start:
    """The job goes back if this arrives after `start_by`. All processes share the clock `time.monotonic`."""

    queue_index: int
    marshalled_item: bytes
    start_by: float


@dataclass
class Stop:
    receipt: str
    reason: str
    interrupts: bool


@dataclass
class Answer:
    number: int
    marshalled_value: bytes


@dataclass
class Refusal:
    number: int
    error: BaseException


class Ping:
    """Is answered with `Pong`."""


@dataclass
class Death:
    """The broker has stored the end of a job, so `on_dead` is due. `code` is empty if its error has none."""

    number: int
    queue: str
    marshalled_item: bytes
    reason: str
    code: str


ToChild = Start | Stop | Answer | Refusal | Ping | Death
