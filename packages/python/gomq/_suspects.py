"""The jobs that have shared a crash."""

from __future__ import annotations

import time

# A suspect may stay queued, as behind a pause, so the wait for it must end.
_WAIT_SECONDS = 600


class Suspects:
    """While a suspect has not had its turn, each child runs one job, because any `take` may return that suspect."""

    def __init__(self) -> None:
        self._awaited_until: dict[str, float] = {}
        self._seen_running: set[str] = set()

    @property
    def ids(self) -> list[str]:
        return list(self._awaited_until)

    def add(self, id: str) -> None:
        self._awaited_until[id] = time.monotonic() + _WAIT_SECONDS

    def take(self, id: str) -> bool:
        """Ends the wait for a job. Returns whether it is a suspect."""
        self._seen_running.discard(id)
        return self._awaited_until.pop(id, None) is not None

    def note_running(self, id: str) -> bool:
        """Notes that the broker shows a suspect as running. Returns whether it did so before."""
        was_seen = id in self._seen_running
        self._seen_running.add(id)
        return was_seen

    def are_awaited(self) -> bool:
        now = time.monotonic()
        self._awaited_until = {id: until for id, until in self._awaited_until.items() if now < until}
        return bool(self._awaited_until)
