"""The jobs that have shared a crash."""

from __future__ import annotations

import time

# Another worker may get a suspect, so the wait for it must end.
_WAIT_SECONDS = 600


class Suspects:
    """While a suspect has not had its turn, each child runs one job, because any `take` may return that suspect."""

    def __init__(self) -> None:
        self._awaited_until: dict[str, float] = {}

    def add(self, id: str) -> None:
        self._awaited_until[id] = time.monotonic() + _WAIT_SECONDS

    def take(self, id: str) -> bool:
        """Gives a job its turn. Returns whether it is a suspect."""
        return self._awaited_until.pop(id, None) is not None

    def are_awaited(self) -> bool:
        now = time.monotonic()
        self._awaited_until = {id: until for id, until in self._awaited_until.items() if now < until}
        return bool(self._awaited_until)
