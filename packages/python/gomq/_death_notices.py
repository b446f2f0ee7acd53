"""The deaths of a queue that the broker keeps until a worker has heard of them."""

from __future__ import annotations

import threading
from collections.abc import Callable, Mapping
from typing import Any

from ._errors import GomqError, UnavailableError
from ._source import POLL_SECONDS
from ._transport import Transport, is_crowded, log
from ._values import encode

_IDS_MAX = 100


class DeathNotices:
    """Asks for deaths that no worker has seen, and confirms those of which `on_dead` has heard."""

    def __init__(self, transport: Transport, queue: str) -> None:
        self._transport, self.queue = transport, queue
        # The ids of this worker's deaths that are not confirmed, and of those among them whose calls have ended.
        self._open: list[str] = []
        self._heard: list[str] = []
        self._due = threading.Event()
        self._has_ended = False

    @property
    def owes_confirmation(self) -> bool:
        return bool(self._heard) and not self._has_ended

    def handle_known(self, id: str) -> None:
        self._open.append(id)

    def handle_heard(self, id: str) -> None:
        self._heard.append(id)
        self._due.set()

    def close(self) -> None:
        self._has_ended = True
        self._due.set()

    def run(self, room: Callable[[], int], on_death: Callable[[DeathNotices, Mapping[str, Any]], None]) -> None:
        """Runs until `close`. Raises the broker's refusal.

        Args:
            room: How many more deaths the worker takes.
            on_death: Gets the dead job, as `GET /v1/jobs` shows it.
        """
        try:
            while not self._has_ended:
                self._due.clear()
                for id in self._exchange(min(room(), _IDS_MAX)):
                    # A slow call outlasts its lease.
                    if id not in self._open and (job := self._dead_job(id)) is not None:
                        on_death(self, job)
                self._due.wait(POLL_SECONDS)
        except UnavailableError:
            pass
        finally:
            self._has_ended = True

    def _exchange(self, count: int) -> list[str]:
        ids, heard = [], self._heard[:_IDS_MAX]
        try:
            if heard or count:
                body = encode({'queue': self.queue, 'heard': heard, 'max': count})
                ids = self._request('POST', 'jobs/deaths', body)['ids']
        except GomqError as error:
            # The worker's first `take` creates the queue, or says why it cannot.
            if error.code != 'NO_SUCH_GROUP':
                raise
        for id in heard:
            self._open.remove(id)
        del self._heard[: len(heard)]
        if self._heard:
            self._due.set()
        return ids

    def _dead_job(self, id: str) -> Mapping[str, Any] | None:
        """None if the job has been retried or removed meanwhile, or cannot be read. The broker may notify again."""
        try:
            job = self._request('GET', 'jobs', {'id': id, 'exactIntegers': 'true'})
            if job.get('encoding') == 'text':
                # Only the raw form tells text from bytes.
                job = self._request('GET', 'jobs', {'id': id, 'exactIntegers': 'true', 'raw': 'true'})
        except GomqError as error:
            if error.code != 'NO_SUCH_JOB' and not self._has_ended:
                log.warning('on_dead is not called yet for job %s of %s: %s', id, self.queue, error)
            return None
        return job if job['state'] == 'dead' else None

    def _request(self, method: str, path: str, content: bytes | Mapping[str, object]) -> Any:
        return self._transport.request(method, path, content, gives_up=lambda: self._has_ended, may_pass=is_crowded)
