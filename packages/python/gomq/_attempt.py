"""One attempt of a job, in the parent process."""

from __future__ import annotations

import json
import logging
import marshal
import math
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping
from typing import Any, Protocol

from ._errors import GomqError, InvalidValueError, JobStopped, NoRoomError
from ._messages import (
    Answer,
    BeginStep,
    Begun,
    Charge,
    Chunk,
    Decision,
    Flush,
    Line,
    Progress,
    ReadChildren,
    Refusal,
    Report,
    Request,
    ResumeSteps,
    SaveCheckpoint,
    Signalled,
    Start,
    Stop,
    StoreError,
    StoreStep,
    Suspend,
    ToChild,
)
from ._outcomes import HANDED_OVER, RETURNED, Outcome, failure_of
from ._transport import Transport, is_crowded, log, warn_once
from ._values import json_list, request_body

# Time that a handler has to end after `stop`. Then it is stuck, and its process is killed when no other job runs there.
STOP_SECONDS = 5.0

# Chunks, log lines, progress and charges that come within this time share a request.
_GATHER_SECONDS = 0.05
_WRITE_CHUNKS_MAX = 1000
_WRITE_BYTES_MAX = 64 * 1024
_LOG_LINES_MAX = 200
_ERROR_LENGTH_MAX = 500
_LOSSES = ('MESSAGE_REASSIGNED', 'JOB_CANCELLED')
_RUNS_ONCE = 'the worker has closed, and the job runs once'

LATE_CHARGE = 'charge() was called after its attempt had ended, so that cost is not counted; charge earlier'


class Child(Protocol):
    def send(self, message: ToChild) -> None: ...


class Attempt:
    """Sends what a handler does to the broker, in order, and decides the outcome.

    The first decision counts: a time limit, a hand-over, a refused chunk, `postpone` or `fail`. Without one, the
    handler's own end counts. Only a refusal that each run would get again overrules it. The outcome is reported
    only when the handler has ended, so that no other attempt runs beside it. A thread of its own sends the requests,
    from the first one on.

    Attributes:
        is_lost: Whether the lease has ended without this worker.
        has_begun: Whether the job has reached its child.
        is_prefetched: Whether the broker does not know yet that the job has started.
        handler_seconds: How long the handler has run, once it has ended.
        child: The process that has got the job.
        is_suspended: Whether the broker has stored its suspension.
        runs_once: Whether a hand-over would make the job dead.
        runs_alone: Whether its child takes no other job meanwhile.
    """

    def __init__(
        self,
        item: dict[str, Any],
        queue: str,
        transport: Transport,
        settle: Callable[[Attempt, Outcome | None, bytes | None], None],
        is_closing: Callable[[], bool],
    ) -> None:
        self._item, self.queue = item, queue
        self.id: str = item['id']
        self.receipt: str = item['receipt']
        self.lease_seconds: float = item['leaseMs'] / 1000
        self.extended_at = self.held_at = time.monotonic()
        self.is_prefetched = 'startWithinMs' in item
        self.handler_seconds = 0.0
        self.is_lost = self.has_begun = self.runs_alone = False
        self.runs_once: bool = item.get('runsOnce', False)
        self._limit_ms: float = item.get('attemptTimeoutMs', math.inf)
        self._limit_at = self._stop_by = self._stopped_at = math.inf
        self.transport, self._settle, self._is_closing = transport, settle, is_closing
        self.child: Child | None = None
        self._checkpoint: bytes | None = None

        self._changed = threading.Condition()
        self._outbox: deque[bytes | Callable[[], None]] = deque()
        self._call_count = 0
        self._progress: bytes | None = None
        self._cost = 0.0
        self._is_cost_new = False
        self._lines: deque[str] = deque(maxlen=_LOG_LINES_MAX)
        self._sender: threading.Thread | None = None

        self._decision: Outcome | None = None
        self._stop_reason: str | None = None
        self._sequence = self._result_bytes = 0
        self._write_error: GomqError | None = None
        self._is_suspending = self.is_suspended = self._is_reported = False

    # What the worker does

    def start(self, queue_index: int, child: Child) -> None:
        with self._changed:
            self.child = child
            child.send(Start(queue_index, marshal.dumps(self._item), self._item.get('permitEnd', math.inf)))
            if self._stop_reason is not None:
                child.send(Stop(self.receipt, self._stop_reason, interrupts=True))

    def dead_item_of(self, outcome: Outcome) -> dict[str, Any] | None:
        """The job as `on_dead` gets it. None unless it is dead once the broker has stored this outcome."""
        if outcome['outcome'] != 'dead' and not self._uses_last_attempt(outcome):
            return None
        return {**self._item, 'checkpoint': json.loads(self._checkpoint)} if self._checkpoint else self._item

    @staticmethod
    def reason_of(death: Outcome) -> str:
        return str(death.get('reason') or _RUNS_ONCE)

    def _uses_last_attempt(self, outcome: Outcome) -> bool:
        last = self._item['maxAttempts']
        has_failed = outcome['outcome'] == 'retry' and (last == 1 or not outcome.get('lacksRoom'))
        return (has_failed and self._item['attempt'] >= last) or (self.runs_once and bool(outcome.get('handOver')))

    def _within_limit(self, outcome: Outcome) -> Outcome:
        """The broker does not know the `max_attempts` of a task, unless the job has brought it."""
        if not (self._item.get('isLimitedByTask') and self._uses_last_attempt(outcome)):
            return outcome
        details = {name: outcome.get(name) for name in ('code', 'stack', 'causes')}
        return {**details, 'outcome': 'dead', 'reason': self.reason_of(outcome)}

    @property
    def stopping_seconds(self) -> float:
        """For how long the handler has been told to stop; below 0 if it has not."""
        return time.monotonic() - self._stopped_at

    @property
    def owes_start(self) -> bool:
        """Whether the handler runs, and the broker must be told so."""
        return self.is_prefetched and self.has_begun and not self._is_reported

    @property
    def is_stopping(self) -> bool:
        return self._stop_reason is not None

    @property
    def is_overdue(self) -> bool:
        """Whether the handler was told to stop, and has had its time for that."""
        return self.has_begun and time.monotonic() >= self._stop_by

    @property
    def is_decided(self) -> bool:
        """Whether the way in which the handler ends no longer counts."""
        return self._decision is not None or self.is_suspended

    def decide(self, outcome: Outcome) -> None:
        with self._changed:
            self._decision = self._decision or outcome

    def _overrule(self, failure: Outcome) -> None:
        """Called after a refusal that each run would get again. A postponed job would repeat its step for ever."""
        with self._changed:
            if self._decision is not None and self._decision['outcome'] != 'dead':
                self._decision = failure

    def stop(self, reason: str, outcome: Outcome, seconds: float = STOP_SECONDS, interrupts: bool = True) -> None:
        """Tells the handler to stop within so many seconds."""
        with self._changed:
            self.decide(outcome)
            self._stop_by = min(self._stop_by, time.monotonic() + seconds)
            if self._stop_reason is None:
                self._stop_reason, self._stopped_at = reason, time.monotonic()
                self._send(Stop(self.receipt, reason, interrupts))

    def check_time_limit(self) -> None:
        if time.monotonic() >= self._limit_at:
            self._limit_at = math.inf
            reason = f'the handler did not end within {self._limit_ms} ms'
            failure = {'outcome': 'retry', 'reason': reason, 'code': 'TIMEOUT'}
            if not self.is_decided:
                level = logging.ERROR if self._uses_last_attempt(failure) else logging.WARNING
                owner = f'{kind} in {self.queue}' if (kind := self._item.get('kind')) else self.queue
                log.log(level, 'job %s of %s has failed: %s', self.id, owner, reason)
            self.stop(reason, failure)

    def handle_refusal(self, code: str, detail: str) -> None:
        """Called when the broker has refused the receipt. A cancelled job keeps its lease until it is settled."""
        # The lease ends with the suspension, whose own answer tells what has happened.
        if not self._is_suspending:
            self.is_lost = code != 'JOB_CANCELLED'
            self.stop(detail, RETURNED)

    def end(self, outcome: Outcome, result: bytes | None = None) -> None:
        """Called once, when the handler has ended."""
        if outcome['outcome'] == 'dead' and not outcome.get('isChosen'):
            self._overrule(outcome)
        outcome = {name: value for name, value in outcome.items() if name != 'isChosen'}
        with self._changed:
            cost = self._take_cost()

        def report() -> None:
            self._is_reported = True
            if self.is_suspended:
                if cost is not None:
                    warn_once(LATE_CHARGE)
                self._settle(self, None, None)
            elif self._decision is not None:
                self._settle(self, {**self._within_limit(self._decision), 'cost': cost}, None)
            else:
                fields = {'sequence': self._sequence or None, 'cost': cost}
                self._settle(self, {**self._within_limit(outcome), **fields}, result)

        if self._sender is None:
            report()
        else:
            self._add_call(report)

    def end_with_process(self, outcome: Outcome) -> None:
        """Like `end`. A job that has not reached its handler goes back, without using an attempt."""
        if not self.has_begun:
            self._decision = RETURNED if self.runs_once else HANDED_OVER
        self.end(outcome)

    def _send(self, message: ToChild) -> None:
        if self.child is not None:
            self.child.send(message)

    # What the handler tells

    def handle_report(self, report: Report) -> None:
        with self._changed:
            match report:
                case Begun():
                    self._begin()
                case Signalled():
                    # A supervisor that signals all processes also ends the handler's programs.
                    if self._is_closing() and not self.runs_once:
                        self.decide(HANDED_OVER)
                case Decision(outcome, follows_refusal):
                    if follows_refusal:
                        self._overrule(outcome)
                    self.decide(outcome)
                case Chunk(chunk):
                    self._outbox.append(chunk)
                    self._wake()
                case Line(line):
                    self._lines.append(line)
                    self._wake()
                case Progress(progress):
                    self._progress = progress
                    self._wake()
                case Charge(cost):
                    if cost > 0:
                        self._cost += cost
                        self._is_cost_new = True
                        self._wake()

    def _begin(self) -> None:
        """Another job may have blocked the child, and that time does not count."""
        now = time.monotonic()
        self._limit_at = now + self._limit_ms / 1000
        if self.is_stopping:
            self._stop_by = max(self._stop_by, now + STOP_SECONDS)
        self.has_begun = True

    # What the handler waits for. These run in the sender's thread, after all earlier chunks.

    def handle_request(self, request: Request, number: int) -> None:
        def answer() -> None:
            try:
                self._send(Answer(number, marshal.dumps(self._answer_to(request))))
            except (GomqError, JobStopped) as error:
                self._send(Refusal(number, error))

        self._add_call(answer)

    def _answer_to(self, request: Request) -> Any:
        match request:
            case Flush():
                self._flush()
            case SaveCheckpoint(checkpoint):
                self._save_checkpoint(checkpoint)
            case Suspend():
                self._suspend(request)
            case ReadChildren(index):
                query = {'id': self.id, 'from': index, 'partial': 'true', 'exactIntegers': 'true'}
                return self._request('GET', 'jobs/children', query)
            case ResumeSteps():
                return self._request_steps('jobs/steps/resume', {})
            case BeginStep():
                self._begin_step()
            case StoreStep():
                return self._store_step(request)
            case StoreError(name, thrown):
                self._check_undecided()
                self._request_steps('jobs/steps', {**self._step_counters(), 'name': name, 'thrown': thrown})
        return None

    def _flush(self) -> None:
        if self._write_error is not None:
            raise self._write_error

    def _save_checkpoint(self, checkpoint: bytes) -> None:
        self._flush()
        body = request_body({'id': self.id, **self._holder()}, checkpoint=checkpoint)
        # Without a key, a request that a frozen broker passes on later could replace a newer checkpoint.
        self._request('PUT', 'jobs/update', body, _is_disk_full, is_change=True)
        self._checkpoint = checkpoint
        if self._is_closing() and not self.runs_once:
            reason = 'the worker is closing; another worker goes on from the checkpoint'
            self.stop(reason, HANDED_OVER, interrupts=False)
        if self._stop_reason is not None:
            raise JobStopped(self._stop_reason)

    def _begin_step(self) -> None:
        if self._is_closing() and not self.runs_once and not self.is_decided:
            # Without `stop`, which would cut short the steps that still run.
            self.decide(HANDED_OVER)
            raise JobStopped('the worker is closing; another worker goes on from this step')
        self._check_undecided()

    def _store_step(self, step: StoreStep) -> Any:
        self._flush()
        own = {**self._step_counters(), 'name': step.name, 'durationMs': step.duration_ms}
        if isinstance(result := step.result, bytes):
            try:
                return self._request_steps('jobs/steps', own, result)
            except InvalidValueError as error:
                # The request is too large or too deep for the broker to read. The step counts all the same.
                result = error
        return self._request_steps(
            'jobs/steps', {**own, 'resultError': result.message[:_ERROR_LENGTH_MAX], 'code': result.code}
        )

    def _step_counters(self) -> dict[str, object]:
        return {'sequence': self._sequence, 'resultBytes': self._result_bytes}

    def _request_steps(self, path: str, fields: Mapping[str, object], result: bytes | None = None) -> Any:
        body = request_body({'id': self.id, 'receipt': self.receipt, **fields}, result=result)
        answer = self._request('POST', path, body, _is_disk_full)
        self._sequence, self._result_bytes = answer.get('sequence', self._sequence), answer['resultBytes']
        return answer

    def _check_undecided(self) -> None:
        self._flush()
        if self.is_decided:
            raise JobStopped(self._stop_reason or 'the attempt has an outcome already')

    def _suspend(self, terms: Suspend) -> None:
        self._check_undecided()
        fields = {**self._holder(), **terms.fields}
        body = request_body(fields, children=terms.children, checkpoint=terms.checkpoint, steps=terms.steps)
        self._is_suspending = True
        try:
            answer = self._request('POST', 'jobs/suspend', body)
            self.is_suspended = True
        finally:
            self._is_suspending = self.is_suspended
        if 'warning' in answer:
            log.warning('%s', answer['warning'])

    # The sender

    def _add_call(self, call: Callable[[], None]) -> None:
        with self._changed:
            self._outbox.append(call)
            self._call_count += 1
            self._wake()

    def _wake(self) -> None:
        if self._sender is None:
            sender = threading.Thread(target=self._send_all, name=f'gomq job {self.id}', daemon=True)
            try:
                sender.start()
            except RuntimeError:
                # Python 3.12 starts no thread while the program exits.
                if not self._is_closing():
                    raise
                return self.stop('the program is exiting', HANDED_OVER)
            self._sender = sender
        self._changed.notify()

    def _send_all(self) -> None:
        while not self._is_reported:
            with self._changed:
                self._changed.wait_for(lambda: self._outbox or self._progress or self._lines or self._is_cost_new)
                cost = self._take_cost()
                progress, lines, chunks = self._progress, list(self._lines), self._take_chunks()
                self._progress = None
                self._lines.clear()
                call = self._outbox.popleft() if self._outbox and callable(self._outbox[0]) else None
                self._call_count -= call is not None
            if chunks:
                self._write(chunks)
            if cost is not None and self.is_suspended:
                warn_once(LATE_CHARGE)
            elif lines or progress or cost is not None:
                self._report(lines, progress, cost)
            if callable(call):
                call()
            else:
                with self._changed:
                    self._changed.wait_for(lambda: self._call_count, _GATHER_SECONDS)

    def _take_cost(self) -> float | None:
        """The attempt's total, if it has risen since the last call."""
        is_new, self._is_cost_new = self._is_cost_new, False
        return self._cost if is_new else None

    def _take_chunks(self) -> list[bytes]:
        chunks: list[bytes] = []
        size = 0
        while self._outbox and isinstance(chunk := self._outbox[0], bytes) and len(chunks) < _WRITE_CHUNKS_MAX:
            size += len(chunk)
            if chunks and size > _WRITE_BYTES_MAX:
                break
            chunks.append(chunk)
            self._outbox.popleft()
        return chunks

    def _write(self, chunks: list[bytes]) -> None:
        if self._write_error is not None:
            return
        fields = {'id': self.id, 'receipt': self.receipt, 'sequence': self._sequence}
        try:
            self._request('POST', 'jobs/output', request_body(fields, chunks=json_list(chunks)), is_awaited=False)
            self._sequence += len(chunks)
        except JobStopped as stop:
            self._write_error = GomqError(str(stop), 'MESSAGE_REASSIGNED')
        except GomqError as error:
            self._write_error = error
            is_too_long = error.code == 'LIMIT_EXCEEDED' and not isinstance(error, NoRoomError)
            log.warning('job %s cannot store its output: %s', self.id, error)
            failure = failure_of(error, [error] if is_too_long else [])
            if is_too_long or isinstance(error, InvalidValueError):
                self._overrule(failure)
            self.stop(error.message, failure)

    def _report(self, lines: list[str], progress: bytes | None, cost: float | None) -> None:
        body = request_body({'receipts': [self.receipt], 'log': lines or None, 'cost': cost}, progress=progress)
        try:
            warn_once(self._request('POST', 'groups/extend', body, is_awaited=False).get('warning'))
        except JobStopped:
            return
        except GomqError as error:
            log.warning('job %s: %s', self.id, error.message)

    def _holder(self) -> dict[str, object]:
        return {'receipt': self.receipt, 'sequence': self._sequence or None}

    def _request(
        self,
        method: str,
        path: str,
        content: bytes | Mapping[str, object],
        may_pass: Callable[[GomqError], bool] = lambda _: False,
        is_change: bool = False,
        is_awaited: bool = True,
    ) -> Any:
        """Outlasts the broker's troubles while the job is this worker's. Raises JobStopped once it is not."""

        def is_passing(error: GomqError) -> bool:
            # The limits of a job's output have the same code as those of requests.
            is_busy = is_crowded(error) and error.subcode != 'OUTPUT_LIMIT'
            return is_busy or may_pass(error)

        try:
            return self.transport.request(
                method, path, content, is_change=is_change, gives_up=lambda: self.is_lost, may_pass=is_passing
            )
        except GomqError as error:
            if self.is_suspended or not (self.is_lost or error.code in _LOSSES):
                raise
            self.stop(error.message, RETURNED, interrupts=not is_awaited)
            raise JobStopped(error.message) from None


def _is_disk_full(error: GomqError) -> bool:
    return error.code == 'DISK_FULL'
