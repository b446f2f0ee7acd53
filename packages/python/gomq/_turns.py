"""Shares the free slots of a worker among its queues."""

from __future__ import annotations

import threading
import time
from collections import deque
from collections.abc import Callable

TAKE_MAX = 100
# A broker that does not answer holds up the other queues no longer.
_RESERVE_SECONDS = 1.0


class Turns:
    """The queues get the free slots in the order in which they have asked. Hold `changed` to call a method."""

    def __init__(self, changed: threading.Condition, free_slots: Callable[[], int]) -> None:
        self._changed, self._free_slots = changed, free_slots
        self._line: deque[object] = deque()
        self._reserved: dict[object, tuple[int, float]] = {}

    @property
    def waiting_count(self) -> int:
        return len(self._line)

    def reserve(
        self, queue: object, gather: Callable[[], object] | None, gives_up: Callable[[], bool], deadline: float
    ) -> int:
        """Waits for the queue's turn, and returns its number of slots; 0 after the deadline, or once `gives_up()`.

        Args:
            gather: Waits a moment for more slots.
        """
        self._line.append(queue)
        try:
            while not gives_up() and (seconds := deadline - time.monotonic()) > 0:
                if self._line[0] is queue and self._unreserved() > 0:
                    if gather is not None:
                        gather()
                    if (count := min(self._unreserved(), TAKE_MAX)) > 0:
                        self._reserved[queue] = count, time.monotonic() + _RESERVE_SECONDS
                        return count
                else:
                    # Nothing notifies when a reservation, or the wait for the suspects, is over.
                    self._changed.wait(min(seconds, _RESERVE_SECONDS))
            return 0
        finally:
            self._line.remove(queue)
            self._changed.notify_all()

    def release(self, queue: object) -> None:
        if self._reserved.pop(queue, None):
            self._changed.notify_all()

    def is_only(self, queue: object) -> bool:
        """Whether a slot is free, and no other queue waits for it."""
        return len(self._line) == 1 and self._line[0] is queue and self._unreserved() > 0

    def _unreserved(self) -> int:
        now = time.monotonic()
        return self._free_slots() - sum(count for count, until in self._reserved.values() if now < until)
