"""Keeps the schedules in the broker equal to those that the tasks of the running workers declare.

Workers of two deployments run side by side for a while, and neither knows which of them will stay. So the workers that
declare a schedule _confirm_ it once a round, by raising its `version`. A schedule is _abandoned_ when a worker has seen
one version for several rounds, and only then does the worker remove it. No clocks are compared.

A schedule has its _lineage_: the digests of its declarations, in the order of their first workers. A later
declaration replaces the stored one at once. A worker with an earlier one is of an old deployment or of a rollback, and
waits until the schedule is abandoned.
"""

from __future__ import annotations

import hashlib
import json
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ._errors import GomqError
from ._options import JobOptions, new_schedule
from ._transport import Transport, is_crowded, log
from ._values import encode

_PREFIX = 'declared:'
# Has the digest of the declaration, and then the lineage.
_HEADER = 'gomq-declared'
# Each job has that header. A worker that starts with a declaration from before these counts as a new deployment.
_LINEAGE_MAX = 30

_ROUND_SECONDS = 60.0
_ABANDONED_ROUNDS = 3
_CHECK_SECONDS = 1.0
# The broker then ignores the confirmations of the old declaration that are on their way.
_REPLACEMENT_VERSIONS = 100


def declared_schedule(queue: str, kind: str, options: Mapping[str, Any], value: object) -> Mapping[str, object]:
    """The request for the `schedule` among a task's options. Raises as `new_schedule` does."""
    if 'version' in (when := options['schedule']):
        raise TypeError('the workers keep the version of a declared schedule; leave it out')
    of_jobs = {name: options[name] for name in options if name in JobOptions.__annotations__}
    return new_schedule(queue, _PREFIX + kind, when, value, {**of_jobs, 'kind': kind})


class DeclaredSchedules:
    """Those of one queue.

    Args:
        handlers: By kind. One with `schedule` in its `task_options` declares a schedule, whose payload is `{}`.
    """

    def __init__(
        self, transport: Transport, queue: str, settings: Mapping[str, object], handlers: Mapping[Any, object]
    ) -> None:
        self._transport, self._queue = transport, queue
        self._prefix = f'{queue}#{_PREFIX}'
        self._declared: dict[str, Mapping[str, Any]] = {
            self._prefix + kind: {**declared_schedule(queue, kind, options, {}), 'settings': settings}
            for kind, handler in handlers.items()
            if (options := getattr(handler, 'task_options', {})).get('schedule') is not None
        }
        # By name: the last version, and for how many rounds in a row it has not changed.
        self._seen: dict[str, tuple[int, int]] = {}
        # By name: the last lineage that had this worker's declaration.
        self._lineages: dict[str, list[str]] = {}
        self._gives_up: Callable[[], bool] = bool

    def start(self, gives_up: Callable[[], bool]) -> None:
        """Stores the declared schedules, and goes on in a thread until `gives_up()`. Raises the broker's refusal."""
        self._gives_up = gives_up
        if self._declared:
            self.run_round()
        threading.Thread(target=self._run_rounds, name='gomq schedules', daemon=True).start()

    def run_round(self) -> None:
        stored = {item['name']: item for item in self._stored()}
        seen = {name: self._seen.get(name, (-1, 0)) for name in stored}
        self._seen = {
            name: (version, rounds + 1) if version == stored[name]['version'] else (stored[name]['version'], 0)
            for name, (version, rounds) in seen.items()
        }
        for name, request in self._declared.items():
            self._store(name, request)
        for name in stored.keys() - self._declared.keys():
            if self._seen[name][1] >= _ABANDONED_ROUNDS and 'pin' not in stored[name]:
                self._request('DELETE', {'name': name})
                log.info('the schedule %s is removed, because no worker declares it any more', name)

    def _run_rounds(self) -> None:
        due = time.monotonic() + _ROUND_SECONDS
        while not self._gives_up():
            time.sleep(_CHECK_SECONDS)
            if time.monotonic() >= due:
                try:
                    self.run_round()
                except GomqError as error:
                    if not self._gives_up():
                        log.warning('the declared schedules of %s are not up to date: %s', self._queue, error)
                due = time.monotonic() + _ROUND_SECONDS

    def _store(self, name: str, request: Mapping[str, Any]) -> None:
        own = hashlib.sha256(json.dumps(request, sort_keys=True).encode()).hexdigest()[:12]
        version, rounds = self._seen.get(name, (0, 0))
        header = ''
        if name in self._seen:
            [item] = self._request('GET', {'name': name, 'message': 'true'})['items']
            header = (item.get('message', {}).get('headers') or {}).get(_HEADER, '')
        current, *stored = header.split(' ')
        if own in stored:
            self._lineages[name] = stored
        lineage = self._lineages.setdefault(name, [*stored, own][-_LINEAGE_MAX:])
        if own == current:
            version += 1
        elif not current or current in lineage[: lineage.index(own)] or rounds >= _ABANDONED_ROUNDS:
            version += _REPLACEMENT_VERSIONS
        else:
            return
        headers = {**request.get('headers', {}), _HEADER: ' '.join([own, *lineage])}
        self._request('PUT', encode({**request, 'headers': headers, 'version': version}))

    def _stored(self) -> Iterator[Mapping[str, Any]]:
        """The list is sorted by name, and may have a hundred thousand other schedules."""
        place = self._prefix
        while place and place.startswith(self._prefix):
            page = self._request('GET', {'queue': self._queue, 'after': place})
            yield from (item for item in page['items'] if item['name'].startswith(self._prefix))
            place = page.get('next')

    def _request(self, method: str, content: bytes | Mapping[str, object]) -> Any:
        return self._transport.request(
            method,
            'schedules',
            content,
            is_change=method != 'GET',
            gives_up=self._gives_up,
            may_pass=lambda error: is_crowded(error) or error.code == 'DISK_FULL',
        )
