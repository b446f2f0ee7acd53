"""The calls of `on_dead` that a worker owes."""

from __future__ import annotations

import itertools
import marshal
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ._attempt import Attempt
from ._death_notices import DeathNotices
from ._messages import Death
from ._outcomes import Outcome
from ._process import Process
from ._source import Source
from ._transport import log

# A hook that ends its process must not do so for ever.
_TRIES_MAX = 3


@dataclass
class _Call:
    """`origin` is the child that may have the handler's exception, and `child` the one that runs the hook."""

    id: str
    death: Death
    notices: DeathNotices
    origin: object
    child: Process | None = None
    tries: int = 0


class Deaths:
    """Each waits here from the broker's answer until its call has ended. Only then is it confirmed to the broker.

    Args:
        sources: Empty for a worker without `on_dead`.
        slots: The worker takes deaths that it has not seen only while it owes fewer calls.
    """

    def __init__(self, sources: Sequence[Source], slots: int) -> None:
        self.notices = {(each.transport, each.name): DeathNotices(each.transport, each.name) for each in sources}
        self._slots = slots
        self._calls: dict[int, _Call] = {}
        self._numbers = itertools.count()

    @property
    def has_calls(self) -> bool:
        return bool(self._calls)

    @property
    def are_confirmed(self) -> bool:
        return not (self._calls or any(each.owes_confirmation for each in self.notices.values()))

    def room(self) -> int:
        return max(0, self._slots - len(self._calls))

    def stop_taking(self) -> None:
        self._slots = 0

    def close(self) -> None:
        if self._calls:
            log.warning('the worker closes before on_dead has ended, so another worker will call it')
        for each in self.notices.values():
            each.close()

    def handle_stored(self, attempt: Attempt, outcome: Outcome) -> None:
        if (item := attempt.dead_item_of(outcome)) is not None:
            notices = self.notices[attempt.transport, attempt.queue]
            self._add(notices, item, attempt.reason_of(outcome), outcome.get('code'), attempt.child)

    def handle_notice(self, notices: DeathNotices, job: Mapping[str, Any]) -> None:
        item = {**job, 'receipt': '', 'maxAttempts': job.get('maxAttempts') or job['attempt']}
        self._add(notices, item, job['error'] or '', job['code'], None)

    def _add(self, notices: DeathNotices, item: dict[str, Any], reason: str, code: object, origin: object) -> None:
        death = Death(next(self._numbers), notices.queue, marshal.dumps(item), reason, str(code or ''))
        notices.handle_known(item['id'])
        self._calls[death.number] = _Call(item['id'], death, notices, origin)

    def need(self, child: Process, unsettled: Iterable[Attempt]) -> bool:
        """Whether the child may have the exception of a job whose call is still to come."""
        origins = [*(attempt.child for attempt in unsettled), *(call.origin for call in list(self._calls.values()))]
        return bool(self.notices) and child in origins

    def check(self, children: Sequence[Process]) -> None:
        """Confirms the calls that have ended, and passes the others to children."""
        ready = [child for child in children if child.is_ready and not child.was_killed]
        for call in list(self._calls.values()):
            if call.child is not None and call.death.number not in call.child.hooks:
                self._end(call)
            elif call.child in children:
                continue
            elif call.tries == _TRIES_MAX:
                log.error('on_dead has failed for job %s of %s: its process has ended', call.id, call.death.queue)
                self._end(call)
            elif ready:
                call.child = min(ready, key=lambda child: (child is not call.origin, not child.takes_jobs, child.load))
                call.tries += 1
                call.child.run_hook(call.death)

    def _end(self, call: _Call) -> None:
        call.notices.handle_heard(call.id)
        del self._calls[call.death.number]
