"""Serves `on_dead` from a queue's dead letters, so that it hears of every death, whatever has caused it."""

from __future__ import annotations

import asyncio
import inspect
import threading
from collections.abc import Callable, Mapping
from typing import Any

from ._errors import GomqError, JobDeadError
from ._job import BaseJob, Job
from ._program import OnDead, Program, is_async, is_generator
from ._source import POLL_SECONDS, Source
from ._transport import Transport, is_crowded
from ._values import encode

# The headers that the broker adds to those of the job begin with this.
_PREFIX = 'dead-'
_LEASE_FIELDS = ('receipt', 'attempt', 'maxAttempts', 'leaseMs', 'startWithinMs')


class DeadLetters(Source):
    """A consumer group on the dead-letter topic of a queue. A worker treats each letter as a job of `on_dead`.

    Args:
        has_loop: Whether the children run an event loop for their handlers. The hook adds none, and no thread.
    """

    def __init__(self, transport: Transport, queue: str, on_dead: OnDead, has_loop: bool) -> None:
        if not callable(on_dead) or is_generator(on_dead):
            raise TypeError(f'on_dead is {on_dead!r}; give a function of the job and its error')
        super().__init__(transport, queue, {}, Program((_AsyncHook if has_loop else _Hook)(on_dead), None))
        self._group = f'on_dead.{queue}'
        self._poll = {**self._poll, 'queue': None, 'name': self._group}
        self._exists = threading.Event()

    def create(self, gives_up: Callable[[], bool]) -> None:
        """Call this after the queue has its settings, and before a job of it is taken."""

        def change(name: str, **settings: object) -> Any:
            return self._request('PUT', 'groups', encode({**settings, 'name': name}), gives_up)

        queue = f'$queues/{self.name}'
        try:
            topic = change(queue)['deadLetterTopic']
            # No client can read the topic that a queue has by default.
            readable = f'dead/queues/{self.name}' if topic.startswith(f'{queue}/') else topic
            change(self._group, filters=[readable])
            if readable != topic:
                change(queue, deadLetterTopic=readable)
        except GomqError as error:
            if error.code != 'NOT_AUTHORIZED':
                raise
            advice = f'allow its user to publish, subscribe and administer dead/queues/{self.name}'
            raise GomqError(f'on_dead needs a dead-letter topic; {advice}, or your own: {error}', error.code) from None
        self._exists.set()

    def prepare(self, gives_up: Callable[[], bool]) -> None:
        while not (self._exists.wait(POLL_SECONDS) or gives_up()):
            pass

    def _completed(self, item: dict[str, Any], gives_up: Callable[[], bool]) -> dict[str, Any]:
        """Other queues and groups may share the topic. Their letters get no value, and so no call."""
        is_own = item.get('headers', {}).get(f'{_PREFIX}group') == f'$queues/{self.name}' and 'id' in item
        lease = {name: item[name] for name in _LEASE_FIELDS if name in item}
        value = self._dead_job(item, gives_up) if is_own else None
        id = item['id' if is_own else 'receipt']
        return {**lease, 'id': id, 'kind': 'on_dead', 'encoding': 'json', 'value': value}

    def _dead_job(self, letter: Mapping[str, Any], gives_up: Callable[[], bool]) -> dict[str, Any]:
        """A letter lacks the kind, the tenant and the checkpoint. They are unknown if the job has been removed."""
        job = {}
        try:
            query = {'id': letter['id'], 'exactIntegers': 'true'}
            job = self.transport.request('GET', 'jobs', query, gives_up=gives_up, may_pass=is_crowded)
        except GomqError as error:
            if error.code != 'NO_SUCH_JOB':
                raise
        attempt = int(letter['headers'][f'{_PREFIX}attempts'])
        kept = {name: job.get(name) for name in ('kind', 'tenant', 'checkpoint')}
        return {**letter, **kept, 'attempt': attempt, 'maxAttempts': job.get('maxAttempts') or attempt}


class _Hook:
    def __init__(self, on_dead: OnDead) -> None:
        self._on_dead = on_dead

    def __repr__(self) -> str:
        return f'on_dead={self._on_dead!r}'

    def __call__(self, letter: BaseJob[Any]) -> Any:
        if inspect.iscoroutine(call := self._call(letter)):
            asyncio.run(call)

    def _call(self, letter: BaseJob[Any]) -> object:
        if letter.value is None:
            return None
        headers = letter.value['headers']
        own = {name: value for name, value in headers.items() if not name.startswith(_PREFIX)}
        job: Job = Job(letter._parent, letter.queue, {**letter.value, 'headers': own})
        error = JobDeadError(headers.get(f'{_PREFIX}cause', ''), 'JOB_DEAD')
        if code := headers.get(f'{_PREFIX}code'):
            error.__cause__ = GomqError(error.message, code)
        return self._on_dead(job, error)


class _AsyncHook(_Hook):
    async def __call__(self, letter: BaseJob[Any]) -> None:
        call = self._call(letter) if is_async(self._on_dead) else await asyncio.to_thread(self._call, letter)
        if inspect.iscoroutine(call):
            await call
