"""Shares a few threads and connections among the asyncio calls of one client, however many are gathered."""

from __future__ import annotations

import asyncio
import functools
import math
import os
import threading
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass, field
from typing import TypeVar

from ._errors import GomqError, UnavailableError
from ._handle import JobHandle, JobStatus, Wait, deadline_in
from ._options import NewJob, running_job
from ._pool import Pool
from ._producer import Producer
from ._transport import Transport, is_busy
from ._values import encode

# Calls that the broker answers at once, such as `add`.
_CALLS_MAX = 8
# So many waits for a result have a long poll each. The others take turns, with short polls.
_LONG_POLLS_MAX = 64
_TURNS_MAX = 8
# Each gets a turn within this time, unless that would make a turn shorter than its minimum.
_ROUND_SECONDS = 1.0
_TURN_SECONDS_MIN = 0.025

# The broker takes no more jobs in one request. The size is well below its default limit.
_BATCH_JOBS_MAX = 1000
_BATCH_BYTES_MAX = 256 * 1024
# A call may fail so much later than its `timeout` says.
_LATENESS_SECONDS = 1.0

_Answer = TypeVar('_Answer')


def dispatcher_of(transport: Transport) -> Dispatcher:
    """A forked process gets its own, since it has none of its parent's threads."""
    by_process: dict[int, Dispatcher] = transport.dispatchers
    return by_process.get(os.getpid()) or by_process.setdefault(os.getpid(), Dispatcher())


@dataclass
class _Add:
    job: NewJob
    size: int
    deadline: float
    answer: Future[JobHandle] = field(default_factory=Future)


class Dispatcher:
    """Waits have their own threads, so they hold up no other call. Event loops and threads may share a dispatcher."""

    def __init__(self) -> None:
        self._calls = Pool(_CALLS_MAX)
        self._long_polls = Pool(_LONG_POLLS_MAX)
        self._turns = Pool(_TURNS_MAX)
        # The adds that wait for a thread, by all that a request states once.
        self._adds: dict[object, deque[_Add]] = {}
        self._lock = threading.Lock()

    async def call(self, caller: Producer | JobHandle, call: Callable[[], _Answer]) -> _Answer:
        """Makes a call that the broker answers at once."""
        deadline = deadline_in(caller._timeout)

        def call_in_time() -> _Answer:
            _check_time(caller._transport, deadline)
            return call()

        return await asyncio.wrap_future(self._calls.submit(call_in_time))

    async def stream(self, read: Callable[[], _Answer]) -> _Answer:
        """Reads a job's output in a thread of its own, because each chunk must be passed on at once."""
        return await asyncio.wrap_future(Pool(1).submit(read))

    async def add(self, queue: Producer, job: NewJob) -> JobHandle:
        """Sends the job together with the others that wait when a thread is free."""
        add = _Add(job, len(encode(job._item())), deadline_in(queue._timeout))
        alone = object() if job._has_children else None
        key = (queue.name, repr(queue._settings), running_job.get(), queue._transport.stand_in(), alone)
        with self._lock:
            if key not in self._adds:
                self._calls.submit(functools.partial(self._send_next, queue, key))
            self._adds.setdefault(key, deque()).append(add)
        return await asyncio.wrap_future(add.answer)

    async def end_of(self, job: JobHandle, wait: Wait) -> JobStatus:
        """Waits until the job has finished. Raises as `JobHandle._poll_end` does."""
        while True:
            if self._long_polls.is_full():
                poll = self._turns.submit(lambda: job._poll_end(wait, self._turn_seconds()))
            else:
                poll = self._long_polls.submit(lambda: job._poll_end(wait))
            answer, seconds = asyncio.wrap_future(poll), wait.deadline - time.monotonic()
            try:
                await asyncio.wait([answer], timeout=None if seconds == math.inf else max(seconds, 0))
                # A wait whose time is over needs only a last look, and not its turn.
                ended = await (self._last_look(job, wait) if poll.cancel() else answer)
            finally:
                answer.cancel()
            if ended is not None:
                return ended

    def _turn_seconds(self) -> float:
        return max(_TURN_SECONDS_MIN, _ROUND_SECONDS * _TURNS_MAX / (_TURNS_MAX + self._turns.count_waiting()))

    async def _last_look(self, job: JobHandle, wait: Wait) -> JobStatus | None:
        def look() -> JobStatus | None:
            _check_time(job._transport, wait.deadline)
            return job._poll_end(wait)

        return await asyncio.wrap_future(self._calls.submit(look))

    def _send_next(self, queue: Producer, key: object) -> None:
        with self._lock:
            batch = _take_batch(self._adds[key])
            if self._adds[key]:
                self._calls.submit(functools.partial(self._send_next, queue, key))
            else:
                del self._adds[key]
        if batch := [add for add in batch if add.answer.set_running_or_notify_cancel()]:
            self._send(queue, batch)

    def _send(self, queue: Producer, batch: list[_Add]) -> None:
        """A refused batch has stored nothing. Its halves are sent again, until each refusal is that of one job."""
        deadline = batch[-1].deadline
        try:
            _check_time(queue._transport, deadline)
            jobs = [add.job for add in batch]
            handles = queue._add_all(jobs, deadline) if len(jobs) > 1 else [queue._add(jobs[0], deadline)]
        except BaseException as error:
            if len(batch) > 1 and _has_stored_nothing(error):
                for half in (batch[: len(batch) // 2], batch[len(batch) // 2 :]):
                    self._calls.submit(functools.partial(self._send, queue, half))
                return
            for add in batch:
                # One exception would collect the tracebacks of all callers.
                add.answer.set_exception(_copy_of(error) if len(batch) > 1 else error)
        else:
            for add, handle in zip(batch, handles, strict=True):
                add.answer.set_result(handle)


def _take_batch(waiting: deque[_Add]) -> list[_Add]:
    batch = [waiting.popleft()]
    size, latest = batch[0].size, batch[0].deadline + _LATENESS_SECONDS
    while waiting and len(batch) < _BATCH_JOBS_MAX and waiting[0].deadline <= latest:
        if (size := size + waiting[0].size) > _BATCH_BYTES_MAX:
            break
        batch.append(waiting.popleft())
    return batch


def _has_stored_nothing(error: BaseException) -> bool:
    """A busy broker does not look whether it has stored an earlier try."""
    return isinstance(error, GomqError) and not isinstance(error, UnavailableError) and not is_busy(error)


def _check_time(transport: Transport, deadline: float) -> None:
    """In an outage, each of thousands of waiting calls would otherwise take its time to find that out."""
    if transport.is_failing and time.monotonic() > deadline + _LATENESS_SECONDS:
        raise UnavailableError('no broker answers, and earlier calls have used up the time', 'UNAVAILABLE')


def _copy_of(error: BaseException) -> BaseException:
    if not isinstance(error, GomqError):
        return error
    other = type(error)(error.message, error.code)
    other.__cause__ = error.__cause__
    return other
