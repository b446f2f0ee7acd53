"""The parent process of a worker: it takes jobs, and keeps its children running."""

from __future__ import annotations

import atexit
import contextlib
import functools
import math
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any

from ._attempt import Attempt
from ._child import Code, loading
from ._errors import GomqError, UnavailableError
from ._handle import deadline_in
from ._health import HealthFile
from ._leases import SETTLERS, Leases
from ._outcomes import HANDED_OVER, Outcome
from ._pace import Pace
from ._process import Process
from ._source import POLL_SECONDS, Source
from ._suspects import Suspects
from ._transport import PATIENCE_SECONDS, Transport, log
from ._turns import TAKE_MAX, Turns

_CHECK_SECONDS = 0.05
# Time that a handler has to end after `close_timeout`, and a child to exit.
_EXIT_SECONDS = 1.0
_RETIRE_SECONDS = 10.0
_RESTART_SECONDS = 5.0
# A child takes no jobs while a handler is stopping. After this time another child takes its free slots.
_REPLACE_SECONDS = 1.0
# A job that finds no free slot waits so long for one. Then it goes back.
_PLACE_SECONDS = 1.0
# A job whose last attempt still runs here is held so long, which is less than the grace after a time limit.
_PARK_SECONDS = 30.0
# Short jobs that began together end within this time, and one request then fills all their slots.
_GATHER_SECONDS = 0.001

_KILLED: Outcome = {**HANDED_OVER, 'reason': 'its process was killed, because the handler of another job did not stop'}


class Worker:
    """See `gomq.work`. The thread that calls `run` starts, watches and kills the children."""

    def __init__(
        self,
        sources: Sequence[Source],
        *,
        setup: Callable[[], object] | None,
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
            source.program.check_can_pass(setup)
        self._sources, self._setup = sources, setup
        self._name = ', '.join(dict.fromkeys(source.name for source in sources))
        self._code = Code([(source.name, source.program) for source in sources])
        self._count, self._concurrency = processes, concurrency
        self._defaults = {} if timeout is None else {'attemptTimeoutMs': max(1, round(timeout * 1000))}
        self._max_jobs = max_jobs or sys.maxsize
        self._leases = {
            source.transport: Leases(source.transport, processes * concurrency, self._notify) for source in sources
        }
        self._pace = Pace(processes * concurrency)
        self._suspects = Suspects()
        self._health = HealthFile(health_file)
        # Guards the children and the suspects, and is notified when there may be room for a job.
        self._changed = threading.Condition()
        self._children: list[Process] = []
        self._turns = Turns(self._changed, self._free_slots)
        # How many jobs wait for a slot. They go before those that are not taken yet.
        self._unplaced = 0
        # The jobs that wait for the end of their last attempt, and when they go back.
        self._parked: dict[Attempt, float] = {}
        self._retiring: list[threading.Thread] = []
        self._has_loaded = False
        self._start_at = 0.0
        self._close_requests = 0
        self._error: BaseException | None = None

    def run(self, close_timeout: float | None, until: threading.Event | None) -> None:
        if loading.is_set():
            raise RuntimeError('work was called while a child loaded the handler, so each child would start another')
        if close_timeout is not None and not close_timeout >= 0:
            raise ValueError(f'close_timeout is {close_timeout!r}; give seconds, or None')
        log.info(
            'the worker of %s starts, with processes=%d and concurrency=%d', self._name, self._count, self._concurrency
        )
        with self._closing_on_signals(), self._closing_at_exit():
            try:
                takers = [self._start_thread(self._take_all, index) for index in range(len(self._sources))]
                for leases in self._leases.values():
                    self._start_thread(leases.extend_all)
                    self._start_thread(leases.settle_waiting)
                    for _ in range(SETTLERS):
                        self._start_thread(leases.settle_all)
                self._start_thread(self._watch_suspects)
                while not self._is_closing() and not (until and until.is_set()):
                    self._start_children()
                    self._check()
                self._close_requests = self._close_requests or 1
                self._close(takers, deadline_in(close_timeout))
            finally:
                self._close_requests += 1
                self._health.remove()
                self._notify()
                for leases in self._leases.values():
                    leases.close()
                for child in self._children:
                    child.send(None)
                for child in self._children:
                    seconds = _RETIRE_SECONDS if child.has_teardown and not child.load else _EXIT_SECONDS
                    child.close(seconds if child.is_ready else 0)
                for thread in self._retiring:
                    thread.join()
        if self._error is not None:
            raise self._error

    def _is_closing(self) -> bool:
        return self._close_requests > 0 or self._error is not None

    @contextlib.contextmanager
    def _closing_on_signals(self) -> Iterator[None]:
        """The program's own signal handlers are called too."""

        def close(number: int, frame: Any) -> None:
            self._close_requests += 1
            if callable(own := before[number]) and own is not signal.default_int_handler:
                own(number, frame)

        is_main = threading.current_thread() is threading.main_thread()
        numbers = (signal.SIGINT, signal.SIGTERM) if is_main else ()
        before: dict[int, Any] = {number: signal.getsignal(number) for number in numbers}
        try:
            for number in before:
                signal.signal(number, close)
            yield
        finally:
            for number, handler in before.items():
                signal.signal(number, signal.SIG_DFL if handler is None else handler)

    @contextlib.contextmanager
    def _closing_at_exit(self) -> Iterator[None]:
        """For a worker in a daemon thread, as under an autoreloader. At exit, Python waits for the children."""
        closed, pid = threading.Event(), os.getpid()

        def close() -> None:
            if os.getpid() == pid:
                self._close_requests += 1
                closed.wait()

        atexit.register(close)
        try:
            yield
        finally:
            atexit.unregister(close)
            closed.set()

    def _start_thread(self, run: Callable[..., None], *arguments: object) -> threading.Thread:
        def run_or_close() -> None:
            try:
                run(*arguments)
            except BaseException as error:
                self._error = self._error or error

        thread = threading.Thread(target=run_or_close, name=f'gomq {run.__name__}', daemon=True)
        thread.start()
        return thread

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
        while any(taker.is_alive() for taker in takers) or self._held():
            now = time.monotonic()
            deadline = min(deadline, now if self._close_requests > 1 else math.inf)
            if now >= deadline + _EXIT_SECONDS + PATIENCE_SECONDS:
                if held := self._held():
                    log.warning('no broker has stored the outcome of %d jobs, so they will run again', len(held))
                return
            if now >= deadline:
                for attempt in [each for child in self._children for each in list(child.attempts.values())]:
                    attempt.stop('the worker is closing', HANDED_OVER, _EXIT_SECONDS)
            self._check()

    def _held(self) -> list[Attempt]:
        """The attempts whose outcomes are not stored."""
        return [attempt for leases in self._leases.values() for attempt in leases.attempts]

    # Children

    def _start_children(self) -> None:
        """A child that takes no more jobs is replaced before its last jobs end, if slots would be idle meanwhile."""
        fresh = self._fresh_children()
        lacks_slots = self._idle_slots() > sum(max(0, self._concurrency - child.load) for child in fresh)
        is_needed = len(self._children) < self._count or (len(fresh) < self._count and lacks_slots)
        if is_needed and time.monotonic() >= self._start_at:
            child = Process(self._concurrency, self._setup, self._code, self._handle_free)
            with self._changed:
                self._children.append(child)
                self._changed.notify_all()

    def _fresh_children(self) -> list[Process]:
        return [
            child
            for child in self._children
            if child.job_count < self._max_jobs
            and all(attempt.stopping_seconds < _REPLACE_SECONDS for attempt in list(child.attempts.values()))
        ]

    def _check(self) -> None:
        for child in list(self._children):
            if child.is_ready:
                self._has_loaded = True
                self._health.touch()
            for attempt in list(child.attempts.values()):
                attempt.check_time_limit()
            self._check_stuck(child)
            if child.has_ended:
                self._handle_ended(child)
            else:
                self._retire_if_spare(child)
        self._return_parked()
        time.sleep(_CHECK_SECONDS)

    def _check_stuck(self, child: Process) -> None:
        if child.was_killed or not (stuck := [each for each in list(child.attempts.values()) if each.is_overdue]):
            return
        for attempt in stuck:
            if attempt.receipt not in child.stuck:
                child.stuck.add(attempt.receipt)
                message = 'the handler of job %s does not stop, so its process is killed once no other job runs there'
                log.warning(message, attempt.id)
                self._notify()
        if not child.check_others_can_end():
            child.was_killed = True
            child.kill()

    def _retire_if_spare(self, child: Process) -> None:
        """Lets an idle child run its exit handlers, such as those that send the last reports of errors."""
        with self._changed:
            # A child is left over when its handler has ended after all.
            has_more = len(self._children) > self._count
            is_surplus = has_more and sum(each.is_ready for each in self._fresh_children()) > self._count
            is_spare = child.job_count >= self._max_jobs or is_surplus
            if not is_spare or child.load:
                return
            self._children.remove(child)
        self._retiring = [thread for thread in self._retiring if thread.is_alive()]
        self._retiring.append(threading.Thread(target=child.close, args=[_RETIRE_SECONDS], name='gomq retire'))
        self._retiring[-1].start()

    def _remove(self, child: Process) -> str:
        """Returns how the child has ended."""
        with self._changed:
            self._children.remove(child)
        return child.close(_EXIT_SECONDS)

    def _handle_ended(self, child: Process) -> None:
        how = self._remove(child)
        if child.was_killed:
            for attempt in child.attempts.values():
                attempt.end_with_process(_KILLED)
        elif child.is_ready:
            self._handle_crash(list(child.attempts.values()), how)
        elif not self._is_closing():
            self._handle_failed_start(how)

    def _handle_crash(self, attempts: list[Attempt], how: str) -> None:
        """Any of several jobs may be the cause, so only the crash of a lone job uses an attempt."""
        ids = [attempt.id for attempt in attempts if attempt.has_begun]
        if ids or not self._is_closing():
            jobs = f'the jobs {", ".join(ids)}' if len(ids) > 1 else f'job {ids[0]}' if ids else 'no job'
            log.error('a process of the worker of %s %s while it ran %s', self._name, how, jobs)
        reason = f"the handler's process {how}"
        with self._changed:
            for attempt in attempts:
                is_spared = len(ids) > 1 and not attempt.runs_once
                if is_spared and attempt.has_begun and not attempt.is_decided:
                    self._suspects.add(attempt.id, attempt.transport)
                attempt.end_with_process({**(HANDED_OVER if is_spared else {'outcome': 'retry'}), 'reason': reason})

    def _watch_suspects(self) -> None:
        """Ends the wait for a suspect that another worker has taken, or that was cancelled."""
        while not self._is_closing():
            time.sleep(POLL_SECONDS)
            for id, transport in self._suspects.jobs:
                if all(each.id != id for each in self._held()) and not self._is_waiting(id, transport):
                    with self._changed:
                        self._suspects.take(id)
                        self._changed.notify_all()

    def _is_waiting(self, id: str, transport: Transport) -> bool:
        try:
            job = transport.request('GET', 'jobs', {'id': id}, gives_up=self._is_closing)
        except GomqError as error:
            return error.code != 'NO_SUCH_JOB'
        return job['state'] not in ('done', 'dead', 'cancelled') and not self._runs_elsewhere(job)

    def _runs_elsewhere(self, job: Mapping[str, Any]) -> bool:
        """The answer to this worker's own `take` may be on its way, so a job must be seen running twice."""
        return job['state'] == 'inWork' and self._suspects.note_running(job['id'])

    def _handle_failed_start(self, how: str) -> None:
        advice = (
            "Define the handler in a file other than __main__.py, and call work below if __name__ == '__main__':. "
            'If its imports need preparation, pass setup, such as django.setup'
        )
        message = f'a process {how} before it had loaded the handler; see its error above. {advice}'
        if not self._has_loaded:
            self._error = GomqError(message, 'INVALID_ARGUMENT')
        else:
            log.error('%s', message)
            self._start_at = time.monotonic() + _RESTART_SECONDS

    # Taking

    def _take_all(self, index: int) -> None:
        """One of several queues waits for a job without slots, which the others may need."""
        source, is_alone = self._sources[index], len(self._sources) == 1
        take = functools.partial(source.take, gives_up=self._is_closing)
        with contextlib.suppress(UnavailableError):
            source.prepare(self._is_closing)
            while slots := self._reserve(source):
                items = take(slots, self._prefetch_count(), waits=is_alone)
                self._start_all(index, items)
                if not (items or source.prefetched or is_alone or self._is_closing()):
                    self._start_all(index, take(1, 0, waits=True))
                self._start_prefetched(index)
                source.return_prefetched(self._is_closing)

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
        return self._is_closing() or time.monotonic() >= source.start_by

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
            return self._turns.reserve(source, gather, self._is_closing, math.inf)

    def _free_slots(self) -> int:
        room = min(leases.room for leases in self._leases.values())
        return min(room, self._idle_slots(), sum(self._slots_by_child().values())) - self._unplaced

    def _idle_slots(self) -> int:
        return self._count * self._concurrency - sum(child.used_slots for child in self._children)

    def _slots_by_child(self) -> dict[Process, int]:
        """Has only the children with free slots."""
        concurrency = 1 if self._suspects.are_awaited() else self._concurrency
        slots = {
            child: min(concurrency - child.load, self._max_jobs - child.job_count)
            for child in self._children
            if child.takes_jobs
        }
        return {child: count for child, count in slots.items() if count > 0}

    def _start_all(self, index: int, items: list[dict[str, Any]], start_by: float = math.inf) -> None:
        source, deadline = self._sources[index], min(start_by, time.monotonic() + _PLACE_SECONDS)
        leases, settle = self._leases[source.transport], functools.partial(self._handle_end, source)
        attempts = [
            Attempt({**self._defaults, **item}, source.name, source.transport, settle, self._is_closing)
            for item in items
        ]
        for attempt in attempts:
            leases.hold(attempt)
        with self._changed:
            self._unplaced += len(attempts)
            self._turns.release(source)
            running = self._running_ids()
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
            if self._idle_slots() > 0:
                self._changed.notify_all()

    def _wait_for_child(self, deadline: float) -> Process | None:
        while not self._is_closing():
            if self._idle_slots() > 0 and (free := self._slots_by_child()):
                return min(free, key=lambda child: child.load)
            if not self._changed.wait(deadline - time.monotonic()):
                break
        return None

    def _running_ids(self) -> set[str]:
        """A suspended job may run again before its handler has returned."""
        return {each.id for child in self._children for each in list(child.attempts.values()) if not each.is_suspended}

    def _return_parked(self) -> None:
        """The broker has handed these jobs out again while they run here. A new lease has the whole time limit."""
        if not self._parked:
            return
        with self._changed:
            running, now = self._running_ids(), time.monotonic()
            for attempt, until in list(self._parked.items()):
                if attempt.id not in running or now >= until or self._is_closing():
                    del self._parked[attempt]
                    attempt.end_with_process(HANDED_OVER)
