"""A queue, as a worker takes jobs from it."""

from __future__ import annotations

import math
import os
import socket
import time
from collections import deque
from collections.abc import Callable, Mapping
from typing import Any

from ._errors import GomqError
from ._options import milliseconds
from ._outcomes import RETURNED
from ._program import Program
from ._transport import PATIENCE_SECONDS, Transport, is_crowded
from ._values import encode, request_body

# A poll is short and is never cut off, because its answer may be on the way with a job.
POLL_SECONDS = 1
# The broker ends a lease so long after the job's time limit, and allows no more. Until then a stuck handler cannot
# meet the retry.
_GRACE_MS = 60_000
# A prefetched job that has not started by then goes back, because another worker may be idle.
_WAIT_SECONDS = 0.1
# A broker that is recovering may stretch a poll to five seconds.
_ANSWER_SECONDS = POLL_SECONDS + PATIENCE_SECONDS


class Source:
    """Its requests outlast the broker's troubles, and raise UnavailableError once `gives_up()`.

    Attributes:
        prefetched: The jobs that wait for a slot, in their order.
        preparations: They run after the queue has its settings, and before the first job is taken.
    """

    def __init__(self, transport: Transport, name: str, settings: Mapping[str, object], program: Program) -> None:
        self.transport, self.name, self.program = transport, name, program
        self.settings = settings
        kinds = None if None in program.handlers else list(program.handlers)
        self._poll = {
            'queue': name,
            'kinds': kinds,
            'host': socket.gethostname(),
            'pid': os.getpid(),
        }
        self.prefetched: deque[dict[str, Any]] = deque()
        self.preparations: list[Callable[[Callable[[], bool]], None]] = []
        self._start_by = 0.0
        self._may_prefetch = self._has_taken = False

    @property
    def start_by(self) -> float:
        """Until when the prefetched jobs may start; infinity if there are none."""
        return self._start_by if self.prefetched else math.inf

    def stop_prefetched(self) -> None:
        """Lets none of them start."""
        self._start_by = 0.0

    def prepare(self, gives_up: Callable[[], bool]) -> None:
        if self.settings:
            self._apply_settings(gives_up)
        for prepare in self.preparations:
            prepare(gives_up)

    def _apply_settings(self, gives_up: Callable[[], bool]) -> None:
        try:
            self._request('PUT', 'groups', encode({**self.settings, 'name': f'$queues/{self.name}'}), gives_up)
        except GomqError as error:
            if error.code != 'NOT_AUTHORIZED':
                raise
            advice = 'to work on a queue and give it settings, a user must be allowed to publish and subscribe to it'
            raise GomqError(f'{advice}; the broker has refused the settings: {error}', error.code) from None

    def take(self, count: int, prefetch: int, waits: bool, gives_up: Callable[[], bool]) -> list[dict[str, Any]]:
        """Returns the jobs that start at once. Call it only while none is prefetched.

        A lost answer may have had jobs, which only a repeat of the request gets. So a worker that has reached a broker
        before gives up only when the request has had its time.
        """
        fields = {**self._poll, 'max': count, 'waitMs': POLL_SECONDS * 1000 if waits else 0, 'graceMs': _GRACE_MS}
        body = request_body({**fields, 'prefetch': prefetch if self._may_prefetch else 0})
        sent_at = time.monotonic()
        due = sent_at + _ANSWER_SECONDS if self._has_taken else sent_at
        answer = self._request(
            'POST', 'groups/take', body, lambda: gives_up() and time.monotonic() >= due, is_change=True
        )
        self._has_taken = True
        if items := [self._completed(item) for item in answer['items']]:
            self._may_prefetch = answer.get('mayPrefetch', False)
        if later := [item for item in items if 'startWithinMs' in item]:
            # A pause waits for these jobs only so long. The child checks that too, since either process may freeze.
            permit_end = sent_at + later[0]['startWithinMs'] / 1000
            self._start_by = min(permit_end, time.monotonic() + _WAIT_SECONDS)
            self.prefetched.extend({**item, 'permitEnd': permit_end} for item in later)
        return items[: len(items) - len(later)]

    def return_prefetched(self, gives_up: Callable[[], bool]) -> None:
        """Waits for the answer, so that the next `take` gets no later job before these."""
        if items := [{'receipt': item['receipt'], **RETURNED} for item in self.prefetched]:
            self.prefetched.clear()
            self._request('POST', 'groups/settle', encode({'items': items}), gives_up)

    def _completed(self, item: dict[str, Any]) -> dict[str, Any]:
        """A job that `add` or another language has enqueued lacks the options of its task."""
        options = getattr(self.program.handler_of(item.get('kind')), 'task_options', {})
        if limit_ms := options.get('attempt_timeout_ms'):
            item.setdefault('attemptTimeoutMs', milliseconds(limit_ms))
        if (most := options.get('max_attempts')) and (last := most + item.get('interruptions', 0)) < item[
            'maxAttempts'
        ]:
            interruptions_max = options.get('max_interruptions', item.get('maxInterruptions'))
            runs_once = item.get('runsOnce', False) or (most == 1 and not interruptions_max)
            item.update(maxAttempts=last, runsOnce=runs_once, isLimitedByTask=True)
        return item

    def _request(
        self, method: str, path: str, body: bytes, gives_up: Callable[[], bool], is_change: bool = False
    ) -> Any:
        try:
            return self.transport.request(
                method,
                path,
                body,
                is_change=is_change,
                patience=_ANSWER_SECONDS,
                gives_up=gives_up,
                may_pass=lambda error: is_crowded(error) or error.code == 'DISK_FULL',
            )
        except GomqError as error:
            # A worker creates a missing queue, so this one is hidden from its user.
            if error.code != 'NO_SUCH_GROUP':
                raise
            message = f'your user may not work on the queue {self.name}; allow it to publish and subscribe to it'
            raise GomqError(message, 'NOT_AUTHORIZED') from None
