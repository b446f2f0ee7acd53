"""Keeps the leases of a worker's jobs, and ends them with their outcomes."""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable
from dataclasses import replace

from ._attempt import Attempt
from ._errors import GomqError, InvalidValueError, NoRoomError, UnavailableError
from ._outcomes import Outcome
from ._transport import PATIENCE_SECONDS, Transport, is_crowded, log, warn_once
from ._unsent import ITEMS_MAX, Settlement, Unsent
from ._values import encode, json_list, json_object, request_body

# A worker hears of a cancellation only when it extends a lease, so it does that this often.
_EXTEND_SECONDS = 1.0
_CHECK_SECONDS = 0.05
# A prefetched job that ends sooner needs no report of its start.
_REPORT_SECONDS = 0.01
# An outcome must not wait for the answer to an earlier one, so several requests may be under way.
SETTLERS = 8
# A broker with a full disk holds back jobs only when it has seen their results.
_UNSETTLED_BYTES_MAX = 1024 * 1024
_LARGE_RESULT_BYTES = 1024
# The pause between two tries to store a result for which the broker's disk has no space.
_NO_ROOM_SECONDS = 0.5


class Leases:
    """Holds each lease until the broker has stored its outcome. Extending and settling have their own threads.

    Args:
        on_stored: Given by a worker that confirms deaths.
    """

    def __init__(
        self,
        transport: Transport,
        slots: int,
        on_free: Callable[[], None],
        on_stored: Callable[[Attempt, Outcome], None] | None = None,
    ) -> None:
        self._transport, self._slots, self._on_free, self._on_stored = transport, slots, on_free, on_stored
        self._held: dict[str, Attempt] = {}
        self._unsent = Unsent()
        # Held by the settler that sends the next request.
        self._next_settler = threading.Lock()
        # The requests that are under way.
        self._settling: list[None] = []
        # By receipt, for the large results that are not stored yet.
        self._result_bytes: dict[str, int] = {}
        # The outcomes for whose results the broker has had no space. They keep their leases, and no settler.
        self._waiting: deque[Settlement] = deque()
        self._closed = threading.Event()
        self._slowness = 1
        # By queue, the first job that was done without its result.
        self._reported_jobs: dict[str, str] = {}

    def __len__(self) -> int:
        return len(self._held)

    @property
    def room(self) -> int:
        """How many more jobs the worker may start. While large results wait, that is one more for each slot."""
        if len(self._settling) == SETTLERS and len(self._unsent) >= self._slots:
            return 0
        is_limited = sum(list(self._result_bytes.values())) >= _UNSETTLED_BYTES_MAX
        return 2 * self._slots - len(self._held) if is_limited else self._slots

    @property
    def attempts(self) -> list[Attempt]:
        return list(self._held.values())

    def close(self) -> None:
        self._closed.set()
        self._unsent.close()
        for attempt in list(self._held.values()):
            attempt.is_lost = True

    def hold(self, attempt: Attempt) -> None:
        self._held[attempt.receipt] = attempt

    def settle(self, attempt: Attempt, outcome: Outcome | None, result: bytes | None) -> None:
        """Without an outcome, the lease has ended already."""
        if outcome is None:
            del self._held[attempt.receipt]
            self._on_free()
        else:
            if result is not None and len(result) >= _LARGE_RESULT_BYTES:
                self._result_bytes[attempt.receipt] = len(result)
            self._unsent.add(Settlement(attempt, outcome, result))

    def extend_all(self) -> None:
        """Runs until `close`."""
        while not self._closed.wait(_CHECK_SECONDS):
            held = [attempt for attempt in list(self._held.values()) if not attempt.is_lost]
            now = time.monotonic()
            if all(now - each.extended_at < min(_EXTEND_SECONDS, each.lease_seconds / 3) for each in held):
                held = [each for each in held if each.owes_start and now - each.extended_at >= _REPORT_SECONDS]
            for start in range(0, len(held), ITEMS_MAX):
                self._extend(held[start : start + ITEMS_MAX])

    def settle_all(self) -> None:
        """Runs until `close`, in each of `SETTLERS` threads."""
        while batch := self._next_batch():
            self._settle(batch)
            self._settling.pop()
            self._on_free()

    def settle_waiting(self) -> None:
        """Runs until `close`. Sends one result after another, and pauses whenever the broker still has no space."""
        while not self._closed.wait(_NO_ROOM_SECONDS):
            while self._waiting and self._settle([self._waiting.popleft()]):
                self._on_free()

    def _next_batch(self) -> list[Settlement]:
        with self._next_settler:
            was_full = len(self._unsent) >= self._slots
            batch = self._unsent.take()
            self._settling.append(None)
        if was_full:
            self._on_free()
        return batch

    def _extend(self, attempts: list[Attempt]) -> None:
        # A broker that hangs must leave time to ask the next one.
        patience = min(PATIENCE_SECONDS, max(0.5, min(each.lease_seconds for each in attempts) / 4) * self._slowness)
        body, now = encode({'receipts': [each.receipt for each in attempts]}), time.monotonic()
        try:
            answers = self._transport.request('POST', 'groups/extend', body, patience=patience, gives_up=lambda: True)[
                'items'
            ]
        except GomqError as error:
            if isinstance(error, UnavailableError) or _may_pass(error):
                # All brokers may be slow.
                self._slowness = min(2 * self._slowness, 16)
                return
            answers = [{'ok': False, 'code': error.code, 'detail': error.message}] * len(attempts)
        self._slowness = 1
        for attempt, answer in zip(attempts, answers, strict=True):
            attempt.extended_at, attempt.is_prefetched = now, False
            if not answer['ok']:
                attempt.handle_refusal(answer['code'], answer['detail'])

    def _settle(self, batch: list[Settlement]) -> bool:
        """Returns False if a result waits for space."""
        body = request_body({}, items=json_list(map(self._item_of, batch)))
        try:
            reply = self._transport.request(
                'POST', 'groups/settle', body, gives_up=self._closed.is_set, may_pass=is_crowded
            )
            warn_once(reply.get('warning'))
            answers = reply['items']
        except GomqError as error:
            if isinstance(error, (InvalidValueError, NoRoomError)) and len(batch) > 1:
                # One result must not keep the others from counting.
                stored = [self._settle([settlement]) for settlement in batch]
                return all(stored)
            if isinstance(error, NoRoomError):
                self._waiting.extend(batch)
                return False
            answers = [{'ok': False, 'code': error.code, 'detail': error.message}] * len(batch)
        for settlement, answer in zip(batch, answers, strict=True):
            if answer['ok']:
                self._report_missing_result(settlement)
                if self._on_stored:
                    self._on_stored(settlement.attempt, settlement.outcome)
            if answer['ok'] or not self._handle_refusal(settlement, answer['code'], answer['detail']):
                del self._held[settlement.attempt.receipt]
                self._result_bytes.pop(settlement.attempt.receipt, None)
        return True

    def _item_of(self, settlement: Settlement) -> bytes:
        fields = {'receipt': settlement.attempt.receipt, **settlement.outcome}
        if self._on_stored and fields['outcome'] != 'done':
            fields['confirmsDeath'] = True
        return json_object(fields, result=settlement.result)

    def _report_missing_result(self, settlement: Settlement) -> None:
        attempt, reason = settlement.attempt, settlement.outcome.get('resultError')
        if reason and self._reported_jobs.setdefault(attempt.queue, attempt.id) == attempt.id:
            text = 'job %s of %s is done, but has no result: %s. This is logged once for each queue'
            log.warning(text, attempt.id, attempt.queue, reason)

    def _handle_refusal(self, settlement: Settlement, code: str, detail: str) -> bool:
        """Returns whether another outcome takes the place of this one."""
        id = settlement.attempt.id
        if settlement.is_second_try or code not in ('INVALID_ARGUMENT', 'MESSAGE_TOO_LARGE'):
            if code != 'JOB_CANCELLED':
                log.warning('the outcome of job %s is not stored: %s', id, detail)
            return False
        if settlement.result is not None:
            # Finished work must not run again because its result is refused.
            outcome = {**settlement.outcome, 'resultError': detail, 'code': code}
        else:
            outcome = {'outcome': 'retry', 'reason': detail, 'code': code, 'cost': settlement.outcome.get('cost')}
        self._unsent.add(replace(settlement, outcome=outcome, result=None, is_second_try=True))
        return True


def _may_pass(error: GomqError) -> bool:
    return is_crowded(error) or isinstance(error, NoRoomError)
