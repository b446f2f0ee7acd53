"""How many jobs a worker prefetches."""

from __future__ import annotations

# A worker prefetches the jobs that it can start in this time. More would only wait while another worker may be idle.
_PREFETCH_SECONDS = 0.05
# The weight of the latest job in the mean.
_WEIGHT = 1 / 8


class Pace:
    """Follows the mean time between two starts of a worker whose slots are all busy."""

    def __init__(self, slots: int) -> None:
        self._slots = slots
        self._gap_seconds: float | None = None

    @property
    def prefetch_count(self) -> int:
        """0 until a job has ended, and while jobs are slow."""
        return int(_PREFETCH_SECONDS / self._gap_seconds) if self._gap_seconds else 0

    def handle_ended(self, slot_seconds: float) -> None:
        # One job of an hour must not end prefetching for hundreds of quick ones.
        gap = min(slot_seconds / self._slots, 2 * _PREFETCH_SECONDS)
        self._gap_seconds = (
            gap if self._gap_seconds is None else self._gap_seconds + _WEIGHT * (gap - self._gap_seconds)
        )

    def reset(self) -> None:
        self._gap_seconds = None
