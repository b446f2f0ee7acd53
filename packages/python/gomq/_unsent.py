"""Decides which outcomes share a request."""

from __future__ import annotations

import math
import threading
import time
from collections import deque
from dataclasses import dataclass

from ._attempt import Attempt
from ._outcomes import Outcome

ITEMS_MAX = 100
_BATCH_BYTES_MAX = 64 * 1024
# A killed worker repeats the jobs whose outcomes it has not sent. So these wait only while their handlers have run for
# less than this time together, as in Node.js. It is also the shortest time between two requests.
_WORK_SECONDS = 0.001
# The outcomes of even quicker handlers wait at most until this time after the last request.
_GATHER_SECONDS = 0.012


@dataclass(frozen=True)
class Settlement:
    attempt: Attempt
    outcome: Outcome
    result: bytes | None
    is_second_try: bool = False


class Unsent:
    """The outcomes that no request has yet. One thread at a time may call `take`."""

    def __init__(self) -> None:
        self._changed = threading.Condition(threading.Lock())
        self._waiting: deque[Settlement] = deque()
        self._work_seconds = 0.0
        self._taken_at = -math.inf
        self._is_closed = False

    def __len__(self) -> int:
        return len(self._waiting)

    def close(self) -> None:
        with self._changed:
            self._is_closed = True
            self._changed.notify()

    def add(self, settlement: Settlement) -> None:
        with self._changed:
            due_at = self._due_at()
            self._waiting.append(settlement)
            self._work_seconds += settlement.attempt.handler_seconds
            if self._due_at() < due_at:
                self._changed.notify()

    def take(self) -> list[Settlement]:
        """Waits until a request is due, and returns its outcomes; none after `close`."""
        with self._changed:
            while not self._is_closed and (seconds := self._due_at() - time.monotonic()) > 0:
                self._changed.wait(seconds if self._waiting else None)
            batch: list[Settlement] = []
            size = 0
            while self._waiting and len(batch) < ITEMS_MAX and size < _BATCH_BYTES_MAX and not self._is_closed:
                batch.append(self._waiting.popleft())
                size += len(batch[-1].result or b'')
            if not self._waiting:
                self._work_seconds, self._taken_at = 0.0, time.monotonic()
            return batch

    def _due_at(self) -> float:
        if not self._waiting:
            return math.inf
        return self._taken_at + (_WORK_SECONDS if self._work_seconds >= _WORK_SECONDS else _GATHER_SECONDS)
