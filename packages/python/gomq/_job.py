"""A job as its handler sees it, in a child process."""

from __future__ import annotations

import contextlib
import math
from collections.abc import AsyncIterator, Awaitable, Callable, Generator, Iterable, Iterator, Mapping
from concurrent.futures import Future
from datetime import timedelta
from numbers import Real
from typing import TYPE_CHECKING, Any, Generic, Literal, Protocol, TypeVar

from ._answers import Parent, end_of, value_of, wait_for
from ._arrival import checked_snapshot
from ._errors import FailJob, InvalidValueError, JobStopped, RetryJob
from ._handle import JobStatus, child_of
from ._messages import (
    Charge,
    Chunk,
    Decision,
    Flush,
    Line,
    Progress,
    ReadChildren,
    Report,
    Request,
    SaveCheckpoint,
    Suspend,
)
from ._options import HasId, NewJob, RetryFor, children_in, milliseconds
from ._outcomes import Outcome, failure_of
from ._step_methods import AsyncStepMethods, PlainStepMethods
from ._step_runners import AsyncSteps, PlainSteps
from ._steps import Steps
from ._stop import Stop
from ._values import COST_MAX, encode, value_in

# A handler waits for the broker after it has written so much. A chunk counts 64 bytes more than its value.
_UNCONFIRMED_BYTES_MAX = 256 * 1024
_CHUNK_OVERHEAD_BYTES = 64
_LOG_LINE_LENGTH_MAX = 1000

_CHECKPOINT_ADVICE = 'save dicts with text keys, lists, text, numbers, booleans or None, and convert them back yourself'

_Done = TypeVar('_Done')
if TYPE_CHECKING:
    import typing_extensions

    # Before Python 3.13, only type checkers know defaults.
    _Value = typing_extensions.TypeVar('_Value', default=Any)
else:
    _Value = TypeVar('_Value')


class BaseJob(Generic[_Done, _Value]):
    """What `Job` and `AsyncJob` share.

    Attributes:
        id: The id of the job.
        queue: The name of its queue.
        value: Its payload: a JSON value, or bytes.
        kind, key, tenant, headers: The options of `add`.
        attempt: 1 for the first attempt.
        max_attempts: The `attempt` whose failure is final.
        postponements: How often the job was postponed.
        checkpoint: What this or an earlier attempt has saved last; None before that.
        stop: A `threading.Event`, set when the job is cancelled or lost, has passed its time limit, or must be handed
            over. The handler then gets JobStopped, unless it has seen the event set. Its outcome does not count.
    """

    _steps: Steps

    def __init__(self, parent: Parent, queue: str, item: Mapping[str, Any]) -> None:
        self.id: str = item['id']
        self.queue = queue
        self.value: _Value = value_in(item)
        self.kind: str | None = item.get('kind')
        self.key: str | None = item.get('key')
        self.tenant: str | None = item.get('tenant')
        self.headers: dict[str, str] = item.get('headers', {})
        self.attempt: int = item['attempt']
        self.max_attempts: int = item['maxAttempts']
        self.postponements: int = item.get('postponements', 0)
        self.checkpoint: Any = item.get('checkpoint')
        self.stop = Stop()
        self._parent = parent
        self._has_bytes: bool = item.get('hasBytes', False)
        self._receipt: str = item['receipt']
        self._unconfirmed_bytes = 0
        # Each attempt would get these errors again, after it has repeated its step.
        self._refusals: list[BaseException] = []
        # None: every exception.
        self._retry_for: RetryFor | None = None
        self._handler_seconds = 0.0
        self._enqueued_at_ms: float = item.get('timestamp', math.inf)
        # The first call of `postpone`, `nack` or `fail`.
        self._decision: Decision | None = None

    def __repr__(self) -> str:
        return f'<Job {self.id} of {self.queue}, attempt {self.attempt}>'

    def progress(self, value: object) -> _Done:
        """Reports how far the job is, as a JSON value of up to 1 KiB. It does not wait for the broker."""
        return self._tell(Progress(encode(value, 'the progress')))

    def log(self, *parts: object) -> _Done:
        """Adds a line to the job's log, formatted as by `print`. It does not wait for the broker."""
        return self._tell(Line(' '.join(map(str, parts))[:_LOG_LINE_LENGTH_MAX]))

    def charge(self, cost: float) -> _Done:
        """Adds to the cost of this attempt, such as its tokens. It does not wait for the broker.

        Under a rate with `cost_per_job`, the part of the total that exceeds this prepayment holds back later starts,
        however the attempt ends. Raises InvalidValueError unless `cost` is a finite number from 0 up.
        """
        if isinstance(cost, bool) or not isinstance(cost, Real) or not 0 <= cost < math.inf:
            raise InvalidValueError(
                f'the cost is {cost!r}; expected a finite int or float from 0 up', 'INVALID_ARGUMENT'
            )
        return self._tell(Charge(float(min(cost, COST_MAX))))

    def write(self, chunk: object) -> _Done:
        """Adds a JSON value to the job's output. None writes nothing.

        It waits only if 256 KiB are not stored yet. A checkpoint or an outcome is stored after all earlier chunks. If
        the broker refuses a chunk, the attempt fails. Raises JobStopped once `stop` is set.
        """
        if self.stop.is_requested:
            self.stop.note_told()
            raise JobStopped(self.stop.reason)
        if chunk is None:
            return self._done(None)
        with self._noting_refusal():
            encoded = encode(chunk, 'the chunk')
        done = self._tell(Chunk(encoded))
        self._unconfirmed_bytes += len(encoded) + _CHUNK_OVERHEAD_BYTES
        return done if self._unconfirmed_bytes < _UNCONFIRMED_BYTES_MAX else self._save(Flush())

    def save_checkpoint(self, checkpoint: object) -> _Done:
        """Stores a JSON value of up to 64 KiB, which later attempts get as `checkpoint`. It waits through an outage.

        A value that would come back as another, such as a set or a date, is refused, and the job is then dead.

        In a closing worker it stores the value and then raises JobStopped, and another worker goes on from there.
        """
        self.checkpoint = self._checked(checkpoint)
        return self._save(SaveCheckpoint(encode(self.checkpoint)))

    def suspend(
        self,
        *,
        children: Iterable[NewJob] = (),
        after: Iterable[HasId | str] = (),
        checkpoint: object = None,
        on_child_failure: Literal['run', 'wait', 'fail'] | None = None,
        exclusive: bool | None = None,
    ) -> _Done:
        """Ends this run until other jobs have finished. Return after this call. The next run reads their `results`.

        Args:
            children: Up to 1,000 jobs from `Queue.prepare`. They are stored in one step with the suspension.
            after: Jobs that exist already, or their ids.
            checkpoint: What the next run gets; by default the last checkpoint.
            on_child_failure: What the job does if a child is dead or cancelled; 'fail' by default.
            exclusive: Whether the job keeps its key and its `unique` name meanwhile. A job with a key must say.
        """
        if self._steps.suspends:
            raise JobStopped('the job is suspended already, at a call or a sleep')
        new = list(children)
        if not all(isinstance(job, NewJob) for job in new):
            raise TypeError('children come from queue.prepare(value); pass jobs that exist in after')
        terms = Suspend(
            {**children_in(after), 'onChildFailure': on_child_failure, 'exclusive': exclusive},
            children=encode([job._item(queue=job.queue) for job in new], 'the list of children'),
            checkpoint=None if checkpoint is None else encode(self._checked(checkpoint)),
        )
        self._steps.handle_decision()
        return self._save(terms)

    def postpone(self, *, delay_ms: float | timedelta, whole_queue: bool = False, whole_tenant: bool = False) -> _Done:
        """Lets the job run again later, without using an attempt. Return after this call.

        `whole_queue` and `whole_tenant` also pause the other jobs for that time, as after a rate limit.
        """
        pauses = {'wholeGroup': whole_queue or None, 'wholeTenant': whole_tenant or None}
        return self._tell(Decision({'outcome': 'returned', 'delayMs': round(milliseconds(delay_ms)), **pauses}))

    def nack(self, *, delay_ms: float | timedelta | None = None, reason: object = None) -> _Done:
        """Fails this attempt. If the job has another, it begins after `delay_ms`. Return after this call.

        Args:
            delay_ms: By default the queue's delay.
            reason: A text or an exception.
        """
        if delay_ms is not None and not 0 <= milliseconds(delay_ms) < math.inf:
            raise InvalidValueError(f'delay_ms is {delay_ms!r}; expected a number from 0 up', 'INVALID_ARGUMENT')
        text = 'the handler has called nack' if reason is None else str(reason)[:_LOG_LINE_LENGTH_MAX]
        failure = failure_of(reason) if isinstance(reason, BaseException) else {'outcome': 'retry', 'reason': text}
        delay = None if delay_ms is None else round(milliseconds(delay_ms))
        return self._tell(Decision({**failure, 'delayMs': delay, 'lacksRoom': None}, bool(self._refusals)))

    def fail(self, reason: object) -> _Done:
        """Makes the job dead, even if it has attempts left. Return after this call."""
        death = {'outcome': 'dead', 'reason': str(reason)[:_LOG_LINE_LENGTH_MAX]}
        return self._tell(Decision(death, bool(self._refusals)))

    def _failure_of(self, error: BaseException) -> Outcome:
        """The outcome if the handler raises this. Unlike a refusal, a death that `isChosen` overrules no decision."""
        failure = failure_of(error, self._refusals)
        if failure['outcome'] == 'dead':
            return failure
        if isinstance(error, RetryJob):
            return {
                **failure,
                'delayMs': None if error.delay_ms is None else math.ceil(error.delay_ms),
                'lacksRoom': None,
            }
        is_retried = self._retry_for is None or isinstance(error, self._retry_for) or failure['lacksRoom']
        if isinstance(error, FailJob) or not is_retried:
            return {**failure, 'outcome': 'dead', 'lacksRoom': None, 'isChosen': True}
        return failure

    def _done(self, answer: Future[Any] | None) -> _Done:
        raise NotImplementedError

    def _tell(self, report: Report) -> _Done:
        if isinstance(report, Decision):
            self._steps.handle_decision()
        # The first decision counts, and the suspension for a call is sent only when the handler has ended.
        if not (isinstance(report, Decision) and self._steps.suspends):
            self._parent.tell(self._receipt, report)
            if isinstance(report, Decision):
                self._decision = self._decision or report
        return self._done(None)

    def _save(self, request: Request) -> _Done:
        self._unconfirmed_bytes = 0
        return self._done(self._parent.ask(self._receipt, request))

    def _checked(self, checkpoint: object) -> Any:
        with self._noting_refusal():
            return checked_snapshot(checkpoint, Any, 'the checkpoint', _CHECKPOINT_ADVICE)

    @contextlib.contextmanager
    def _noting_refusal(self) -> Iterator[None]:
        """Each attempt would get the same error, so it makes the job dead."""
        try:
            yield
        except InvalidValueError as error:
            self._refusals.append(error)
            raise


class Job(PlainStepMethods, BaseJob[None, _Value]):
    """What a handler gets that is a plain function. `Job[Order]` tells a type checker the type of `value`."""

    _steps: PlainSteps

    def __init__(self, parent: Parent, queue: str, item: Mapping[str, Any]) -> None:
        super().__init__(parent, queue, item)
        self._steps = PlainSteps(parent, self._receipt, self.stop, self._refusals)

    def results(self) -> Iterator[JobStatus]:
        """Yields the children that the job has waited for: those of `after`, and then those of `children`.

        The `result` of a task's child has that task's type. If it could not be stored, reading it raises
        InvalidValueError, which makes this job dead.
        """
        index: int | None = 0
        while index is not None:
            answer = self._parent.ask(self._receipt, ReadChildren(index))
            self._done(answer)
            page = answer.result()
            yield from (child_of(child, self._refusals) for child in page['children'])
            index = page['next']

    def _done(self, answer: Future[Any] | None) -> None:
        if answer is not None:
            wait_for(answer, self.stop)
            value_of(answer, self.stop, self._refusals)
        self.stop.raise_if_due()


class AsyncJob(AsyncStepMethods, BaseJob[Awaitable[None], _Value]):
    """What an `async def` handler gets. Its task is cancelled when `stop` is set.

    Await its methods. A call that you do not await takes effect too, and its error fails the attempt.
    """

    _steps: AsyncSteps

    def __init__(self, parent: Parent, queue: str, item: Mapping[str, Any]) -> None:
        super().__init__(parent, queue, item)
        self._steps = AsyncSteps(parent, self._receipt, self.stop, self._refusals)
        self._unawaited: dict[Future[Any], None] = {}

    async def results(self) -> AsyncIterator[JobStatus]:
        """See `Job.results`."""
        index: int | None = 0
        while index is not None:
            answer = self._parent.ask(self._receipt, ReadChildren(index))
            await end_of(answer)
            for child in answer.result()['children']:
                yield child_of(child, self._refusals)
            index = answer.result()['next']

    def _done(self, answer: Future[Any] | None) -> Awaitable[None]:
        if answer is not None:
            self._unawaited[answer] = None
        return _Call(self, answer)

    async def _await(self, answer: Future[Any] | None) -> None:
        if answer is not None:
            self._unawaited.pop(answer, None)
            await end_of(answer)
            value_of(answer, self.stop, self._refusals)

    async def _await_rest(self) -> None:
        for answer in list(self._unawaited):
            await self._await(answer)


class _Call:
    """Unlike a coroutine, the call is made already, and needs no await."""

    def __init__(self, job: AsyncJob, answer: Future[Any] | None) -> None:
        self._job = job
        self._answer = answer

    def __await__(self) -> Generator[Any, None, None]:
        return self._job._await(self._answer).__await__()


Handler = Callable[[Job[Any]], object] | Callable[[AsyncJob[Any]], Awaitable[object]]


class _Function(Protocol):
    """All that mypy infers for the values of a dict with both plain and async handlers."""

    @property
    def __code__(self) -> object: ...


Handlers = Handler | Mapping[str, Handler | _Function]
