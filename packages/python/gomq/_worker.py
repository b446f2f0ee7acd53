"""The parent process of a worker: it takes jobs, and gives them to its children."""

from __future__ import annotations

import contextlib
import functools
import math
import os
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from ._attempt import Attempt
from ._child import Code, loading
from ._children import Children
from ._closing import Closing
from ._deaths import Deaths
from ._errors import GomqError, UnavailableError
from ._fork_server import ForkServer
from ._handle import deadline_in
from ._health import HealthFile
from ._leases import SETTLERS, Leases
from ._outcomes import HANDED_OVER, Outcome
from ._pace import Pace
from ._process import Process, Spawner, Starter
from ._program import InOrder, OnDead, check_on_dead
from ._source import POLL_SECONDS, Source
from ._suspects import Suspects
from ._transport import PATIENCE_SECONDS, Transport, log
from ._turns import TAKE_MAX, Turns

_CHECK_SECONDS = 0.05
# Time that a handler has to end after `close_timeout`.
_EXIT_SECONDS = 1.0
# A job that finds no free slot waits so long for one. Then it goes back.
_PLACE_SECONDS = 1.0
# A job whose last attempt still runs here is held so long, which is less than the grace after a time limit.
_PARK_SECONDS = 30.0
# Short jobs that began together end within this time, and one request then fills all their slots.
_GATHER_SECONDS = 0.001


class Worker:
    """See `gomq.work`. The thread that calls `run` starts, watches and kills the children."""

    def __init__(
        self,
        sources: Sequence[Source],
        *,
        setup: Callable[[], object] | None,
        preload: bool | Callable[[], object],
        on_dead: OnDead | None,
        processes: int,
        concurrency: int,
        timeout: float | None,
        max_jobs: int | None,
        health_file: str | os.PathLike[str] | None,
    ) -> None:
        counts = {'processes': processes, 'concurrency': concurrency, 'max_jobs': 1 if max_jobs is None else max_jobs}
        for option, count in counts.items():
            if not isinstance(count, int) or count < 1:
                raise ValueError(f'{option} is {count!r}; give a whole number from 1 on')
        if timeout is not None and not (isinstance(timeout, int | float) and 0 < timeout < math.inf):
            raise ValueError(f'timeout is {timeout!r}; give seconds above 0, or None')
        for source in sources:
            source.program.check_can_pass(setup=setup, preload=None if isinstance(preload, bool) else preload)
        check_on_dead(on_dead)
        self._sources = sources
        self._name = ', '.join(dict.fromkeys(source.name for source in sources))
        code = Code([(source.name, source.program) for source in sources], on_dead)
        self._count, self._concurrency = processes, concurrency
        self._defaults = {} if timeout is None else {'attemptTimeoutMs': max(1, round(timeout * 1000))}
        self._deaths = Deaths(sources if on_dead else [], processes * concurrency)
        on_stored = self._deaths.handle_stored if on_dead else None
        self._leases = {
            source.transport: Leases(source.transport, processes * concurrency, self._notify, on_stored)
            for source in sources
        }
        self._pace = Pace(processes * concurrency)
        self._suspects = Suspects()
        self._closing = Closing()
        # Guards the children and the suspects, and is notified when there may be room for a job.
        self._changed = threading.Condition()
        self._children = Children(
            self._name,
            _starter_of(preload, concurrency, setup, code),
            count=processes,
            concurrency=concurrency,
            max_jobs=max_jobs or sys.maxsize,
            changed=self._changed,
            suspects=self._suspects,
            closing=self._closing,
            health=HealthFile(health_file),
            on_free=self._handle_free,
            must_stay=lambda child: self._deaths.need(child, self._held()),
        )
        self._turns = Turns(self._changed, self._free_slots)
        # How many jobs wait for a slot. They go before those that are not taken yet.
        self._unplaced = 0
        # The jobs that wait for the end of their last attempt, and when they go back.
        self._parked: dict[Attempt, float] = {}

    def run(self, close_timeout: float | None, until: threading.Event | None) -> None:
        if loading.is_set():
            raise RuntimeError('work was called while a child loaded the handler, so each child would start another')
        if close_timeout is not None and not close_timeout >= 0:
            raise ValueError(f'close_timeout is {close_timeout!r}; give seconds, or None')
        log.info(
            'the worker of %s starts, with processes=%d and concurrency=%d', self._name, self._count, self._concurrency
        )
        with self._closing.on_signals(), self._closing.at_exit():
            try:
                takers = [self._closing.start_thread(self._take_all, index) for index in range(len(self._sources))]
                for leases in self._leases.values():
                    self._closing.start_thread(leases.extend_all)
                    self._closing.start_thread(leases.settle_waiting)
                    for _ in range(SETTLERS):
                        self._closing.start_thread(leases.settle_all)
                for notices in self._deaths.notices.values():
                    self._closing.start_thread(notices.run, self._deaths.room, self._deaths.handle_notice)
                self._closing.start_thread(self._watch_suspects)
                while not self._closing.has_begun() and not (until and until.is_set()):
                    self._children.start_missing()
                    self._check()
                self._closing.requests = self._closing.requests or 1
                self._close(takers, deadline_in(close_timeout))
            finally:
                self._closing.requests += 1
                self._notify()
                for leases in self._leases.values():
                    leases.close()
                self._deaths.close()
                self._children.close()
        if self._closing.error is not None:
            raise self._closing.error

    def _notify(self) -> None:
        with self._changed:
            self._changed.notify_all()

    def _handle_free(self) -> None:
        """Starts the next prefetched job in this thread, which saves a switch. The last one wakes its taker."""
        with self._changed:
            for index, source in enumerate(self._sources):
                if len(source.prefetched) > 1 and self._turns.is_only(source) and not self._must_return(source):
                    return self._start_next(index, 1)
            self._changed.notify_all()

    def _close(self, takers: list[threading.Thread], deadline: float) -> None:
        """A second signal ends the wait for running jobs. A broker that is away cannot hold up the exit for long."""
        log.info('the worker of %s is closing', self._name)
        self._notify()
        self._deaths.stop_taking()
        while any(taker.is_alive() for taker in takers) or self._held() or not self._deaths.are_confirmed:
            now = time.monotonic()
            deadline = min(deadline, now if self._closing.requests > 1 else math.inf)
            if now >= deadline + _EXIT_SECONDS + PATIENCE_SECONDS:
                if held := self._held():
                    log.warning('no broker has stored the outcome of %d jobs, so they will run again', len(held))
                return
            if now >= deadline:
                for attempt in [each for child in self._children for each in list(child.attempts.values())]:
                    attempt.stop('the worker is closing', HANDED_OVER, _EXIT_SECONDS)
            if self._deaths.has_calls and not list(self._children):
                self._children.start_missing()
            self._check()

    def _check(self) -> None:
        self._children.check()
        self._return_parked()
        self._deaths.check(list(self._children))
        time.sleep(_CHECK_SECONDS)

    def _held(self) -> list[Attempt]:
        """The attempts whose outcomes are not stored."""
        return [attempt for leases in self._leases.values() for attempt in leases.attempts]

    # Suspects

    def _watch_suspects(self) -> None:
        """Ends the wait for a suspect that another worker has taken, or that was cancelled."""
        while not self._closing.has_begun():
            time.sleep(POLL_SECONDS)
            for id, transport in self._suspects.jobs:
                if all(each.id != id for each in self._held()) and not self._is_waiting(id, transport):
                    with self._changed:
                        self._suspects.take(id)
                        self._changed.notify_all()

    def _is_waiting(self, id: str, transport: Transport) -> bool:
        try:
            job = transport.request('GET', 'jobs', {'id': id}, gives_up=self._closing.has_begun)
        except GomqError as error:
            return error.code != 'NO_SUCH_JOB'
        return job['state'] not in ('done', 'dead', 'cancelled') and not self._runs_elsewhere(job)

    def _runs_elsewhere(self, job: Mapping[str, Any]) -> bool:
        """The answer to this worker's own `take` may be on its way, so a job must be seen running twice."""
        return job['state'] == 'inWork' and self._suspects.note_running(job['id'])

    # Taking

    def _take_all(self, index: int) -> None:
        """One of several queues waits for a job without slots, which the others may need."""
        source, is_alone = self._sources[index], len(self._sources) == 1
        take = functools.partial(source.take, gives_up=self._closing.has_begun)
        with contextlib.suppress(UnavailableError):
            source.prepare(self._closing.has_begun)
            while slots := self._reserve(source):
                items = take(slots, self._prefetch_count(), waits=is_alone)
                self._start_all(index, items)
                if not (items or source.prefetched or is_alone or self._closing.has_begun()):
                    self._start_all(index, take(1, 0, waits=True))
                self._start_prefetched(index)
                source.return_prefetched(self._closing.has_begun)

    def _prefetch_count(self) -> int:
        """Each queue that waits for a slot takes turns with this one, and its turn may need a request and a job."""
        return min(TAKE_MAX, self._pace.prefetch_count // (1 + 2 * self._turns.waiting_count))

    def _start_prefetched(self, index: int) -> None:
        """Returns when all have started, or the rest must go back."""
        source = self._sources[index]
        gives_up = functools.partial(self._must_return, source)
        with self._changed:
            while source.prefetched and (slots := self._turns.reserve(source, None, gives_up, source.start_by)):
                self._start_next(index, slots)

    def _must_return(self, source: Source) -> bool:
        return self._closing.has_begun() or time.monotonic() >= source.start_by

    def _start_next(self, index: int, slots: int) -> None:
        source = self._sources[index]
        start_by, count = source.start_by, min(slots, len(source.prefetched))
        self._start_all(index, [source.prefetched.popleft() for _ in range(count)], start_by)

    def _handle_end(self, source: Source, attempt: Attempt, outcome: Outcome | None, result: bytes | None) -> None:
        if outcome is not None and outcome.get('wholeGroup'):
            source.stop_prefetched()
            self._pace.reset()
        else:
            self._pace.handle_ended(time.monotonic() - attempt.held_at)
        self._leases[source.transport].settle(attempt, outcome, result)

    def _reserve(self, source: Source) -> int:
        """Returns 0 when the worker is closing."""

        def gather() -> None:
            self._changed.wait_for(lambda: not any(each.attempts for each in self._children), _GATHER_SECONDS)

        with self._changed:
            return self._turns.reserve(source, gather, self._closing.has_begun, math.inf)

    def _free_slots(self) -> int:
        room = min(leases.room for leases in self._leases.values())
        return min(room, self._children.idle_slots(), sum(self._children.slots_by_child().values())) - self._unplaced

    def _start_all(self, index: int, items: list[dict[str, Any]], start_by: float = math.inf) -> None:
        source, deadline = self._sources[index], min(start_by, time.monotonic() + _PLACE_SECONDS)
        leases, settle = self._leases[source.transport], functools.partial(self._handle_end, source)
        attempts = [
            Attempt({**self._defaults, **item}, source.name, source.transport, settle, self._closing.has_begun)
            for item in items
        ]
        for attempt in attempts:
            leases.hold(attempt)
        with self._changed:
            self._unplaced += len(attempts)
            self._turns.release(source)
            running = self._children.running_ids()
            for attempt, item in zip(attempts, items, strict=True):
                if item['encoding'] == 'bad':
                    attempt.end({'outcome': 'dead', 'reason': 'its payload cannot be decoded', 'code': 'BAD_RECORD'})
                elif attempt.id in running:
                    self._parked[attempt] = time.monotonic() + _PARK_SECONDS
                elif (child := self._wait_for_child(deadline)) is None:
                    attempt.end_with_process(HANDED_OVER)
                else:
                    attempt.runs_alone = self._suspects.take(attempt.id)
                    child.attempts[attempt.receipt] = attempt
                    child.job_count += 1
                    attempt.start(index, child)
                self._unplaced -= 1
            if self._children.idle_slots() > 0:
                self._changed.notify_all()

    def _wait_for_child(self, deadline: float) -> Process | None:
        while not self._closing.has_begun():
            if self._children.idle_slots() > 0 and (free := self._children.slots_by_child()):
                return min(free, key=lambda child: child.load)
            if not self._changed.wait(deadline - time.monotonic()):
                break
        return None

    def _return_parked(self) -> None:
        """The broker has handed these jobs out again while they run here. A new lease has the whole time limit."""
        if not self._parked:
            return
        with self._changed:
            running, now = self._children.running_ids(), time.monotonic()
            for attempt, until in list(self._parked.items()):
                if attempt.id not in running or now >= until or self._closing.has_begun():
                    del self._parked[attempt]
                    attempt.end_with_process(HANDED_OVER)


def _starter_of(
    preload: bool | Callable[[], object], concurrency: int, setup: Callable[[], object] | None, code: Code
) -> Starter:
    """The system libraries of macOS do not survive a fork, and Windows has none."""
    prepare = preload if callable(preload) else None
    if preload and sys.platform == 'linux':
        return ForkServer(prepare, concurrency, setup, code)
    return Spawner(concurrency, setup if prepare is None else InOrder(prepare, setup), code)
