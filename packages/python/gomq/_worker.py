"""The parent process of a worker: it takes jobs, and keeps its children running."""

from __future__ import annotations

import contextlib
import marshal
import math
import os
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from ._attempt import STOP_SECONDS, Attempt
from ._child import loading
from ._errors import GomqError, UnavailableError
from ._handle import deadline_in
from ._leases import Leases
from ._messages import Start
from ._outcomes import HANDED_OVER, Outcome
from ._process import Process
from ._program import Program
from ._suspects import Suspects
from ._transport import PATIENCE_SECONDS, Transport, is_crowded, log
from ._values import encode, request_body

# A poll is short and is never cut off, because its answer may be on the way with a job.
_POLL_SECONDS = 1
_TAKE_MAX = 100
_CHECK_SECONDS = 0.05
# The broker ends a lease so long after the job's time limit. By then its handler is gone, and cannot meet the retry.
_GRACE_MS = round(2 * STOP_SECONDS * 1000)
# Time that a handler has to end after `close_timeout`, and a child to exit.
_EXIT_SECONDS = 1.0
_RETIRE_SECONDS = 10.0
_RESTART_SECONDS = 5.0
# Short jobs that began together end within this time, and one request then fills all their slots.
_GATHER_SECONDS = 0.001

_KILLED: Outcome = {**HANDED_OVER, 'reason': 'its process was killed, because the handler of another job did not stop'}


class Worker:
    """See `Queue.work`. The thread that calls `run` starts, watches and kills the children."""

    def __init__(
        self,
        transport: Transport,
        name: str,
        settings: Mapping[str, object],
        program: Program,
        *,
        setup: Callable[[], object] | None,
        processes: int,
        concurrency: int,
        timeout: float | None,
        max_jobs: int | None,
    ) -> None:
        counts = {'processes': processes, 'concurrency': concurrency, 'max_jobs': 1 if max_jobs is None else max_jobs}
        for option, count in counts.items():
            if not isinstance(count, int) or count < 1:
                raise ValueError(f'{option} is {count!r}; give a whole number from 1 on')
        if timeout is not None and not (isinstance(timeout, int | float) and 0 < timeout < math.inf):
            raise ValueError(f'timeout is {timeout!r}; give seconds above 0, or None')
        program.check_can_pass(setup)
        self._transport, self._name, self._settings = transport, name, settings
        self._program, self._setup = program, setup
        self._count, self._concurrency = processes, concurrency
        self._defaults = {} if timeout is None else {'attemptTimeoutMs': max(1, round(timeout * 1000))}
        self._max_jobs = max_jobs or sys.maxsize
        self._leases = Leases(transport, processes * concurrency, self._notify)
        self._suspects = Suspects()
        # Guards the children and the suspects, and is notified when there may be room for a job.
        self._changed = threading.Condition()
        self._children: list[Process] = []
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
        with self._closing_on_signals():
            try:
                loops = (self._take_all, self._leases.extend_all, self._leases.settle_all, self._watch_suspects)
                taker, *_ = map(self._start_thread, loops)
                while not self._is_closing() and not (until and until.is_set()):
                    self._start_children()
                    self._check()
                self._close_requests = self._close_requests or 1
                self._close(taker, deadline_in(close_timeout))
            finally:
                self._close_requests += 1
                self._notify()
                self._leases.close()
                for child in self._children:
                    child.send(None)
                for child in self._children:
                    child.close(_EXIT_SECONDS if child.is_ready else 0)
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

    def _start_thread(self, run: Callable[[], None]) -> threading.Thread:
        def run_or_close() -> None:
            try:
                run()
            except BaseException as error:
                self._error = self._error or error

        thread = threading.Thread(target=run_or_close, name=f'gomq {run.__name__}', daemon=True)
        thread.start()
        return thread

    def _notify(self) -> None:
        with self._changed:
            self._changed.notify_all()

    def _close(self, taker: threading.Thread, deadline: float) -> None:
        """A second signal ends the wait for running jobs. A broker that is away cannot hold up the exit for long."""
        log.info('the worker of %s is closing', self._name)
        self._notify()
        while taker.is_alive() or len(self._leases) > 0:
            now = time.monotonic()
            deadline = min(deadline, now if self._close_requests > 1 else math.inf)
            if now >= deadline + _EXIT_SECONDS + PATIENCE_SECONDS:
                log.warning('no broker has stored the outcome of %d jobs, so they will run again', len(self._leases))
                return
            if now >= deadline:
                for attempt in [each for child in self._children for each in list(child.attempts.values())]:
                    attempt.stop('the worker is closing', HANDED_OVER, _EXIT_SECONDS)
            self._check()

    # Children

    def _start_children(self) -> None:
        """A child that has had `max_jobs` is replaced before its last jobs end, if slots would be idle meanwhile."""
        fresh = [child for child in self._children if child.job_count < self._max_jobs]
        is_needed = len(self._children) < self._count or (len(fresh) < self._count and self._idle_slots() > 0)
        if is_needed and time.monotonic() >= self._start_at:
            child = Process(self._name, self._concurrency, self._setup, self._program, self._notify)
            with self._changed:
                self._children.append(child)
                self._changed.notify_all()

    def _check(self) -> None:
        for child in list(self._children):
            self._has_loaded = self._has_loaded or child.is_ready
            for attempt in list(child.attempts.values()):
                attempt.check_time_limit()
                if attempt.is_overdue and not child.was_killed:
                    log.warning('the handler of job %s does not stop, so its process is killed', attempt.id)
                    child.was_killed = True
                    child.kill()
            if child.has_ended:
                self._handle_ended(child)
            elif child.job_count >= self._max_jobs and not child.attempts:
                self._retire(child)
        time.sleep(_CHECK_SECONDS)

    def _retire(self, child: Process) -> None:
        """Lets an idle child run its exit handlers, such as those that send the last reports of errors."""
        with self._changed:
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
                    self._suspects.add(attempt.id)
                attempt.end_with_process({**(HANDED_OVER if is_spared else {'outcome': 'retry'}), 'reason': reason})

    def _watch_suspects(self) -> None:
        """Ends the wait for a suspect that another worker has taken, or that was cancelled."""
        while not self._is_closing():
            time.sleep(_POLL_SECONDS)
            for id in self._suspects.ids:
                if not self._leases.has(id) and not self._is_waiting(id):
                    with self._changed:
                        self._suspects.take(id)
                        self._changed.notify_all()

    def _is_waiting(self, id: str) -> bool:
        try:
            job = self._transport.request('GET', 'jobs', {'id': id}, gives_up=self._is_closing)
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

    def _take_all(self) -> None:
        kinds = None if None in self._program.handlers else list(self._program.handlers)
        poll = {'queue': self._name, 'kinds': kinds, 'host': socket.gethostname(), 'pid': os.getpid()}
        poll.update(waitMs=_POLL_SECONDS * 1000, graceMs=_GRACE_MS)
        try:
            if self._settings:
                self._apply_settings()
            while slots := self._wait_for_slots():
                for item in self._request('POST', 'groups/take', request_body({**poll, 'max': slots}))['items']:
                    self._start(item)
        except UnavailableError:
            pass
        except GomqError as error:
            # A worker creates a missing queue, so this one is hidden from its user.
            if error.code != 'NO_SUCH_GROUP':
                raise
            message = f'your user may not work on the queue {self._name}; allow it to publish and subscribe to it'
            raise GomqError(message, 'NOT_AUTHORIZED') from None

    def _apply_settings(self) -> None:
        try:
            self._request('PUT', 'groups', encode({**self._settings, 'name': f'$queues/{self._name}'}))
        except GomqError as error:
            if error.code != 'NOT_AUTHORIZED':
                raise
            advice = 'to work on a queue and give it settings, a user must be allowed to publish and subscribe to it'
            raise GomqError(f'{advice}; the broker has refused the settings: {error}', error.code) from None

    def _request(self, method: str, path: str, body: bytes) -> Any:
        return self._transport.request(
            method,
            path,
            body,
            # A broker that is recovering may stretch a poll to five seconds.
            patience=_POLL_SECONDS + PATIENCE_SECONDS,
            gives_up=self._is_closing,
            may_pass=lambda error: is_crowded(error) or error.code == 'DISK_FULL',
        )

    def _wait_for_slots(self) -> int:
        """Returns 0 when the worker is closing. No job is fetched ahead."""
        with self._changed:
            while not self._is_closing():
                if self._free_slots() > 0:
                    self._changed.wait_for(lambda: not any(each.attempts for each in self._children), _GATHER_SECONDS)
                    if free := self._free_slots():
                        return min(free, _TAKE_MAX)
                else:
                    # Nothing notifies when the wait for the suspects is over.
                    self._changed.wait(_POLL_SECONDS)
            return 0

    def _free_slots(self) -> int:
        return max(0, min(self._leases.room, self._idle_slots(), sum(self._slots_by_child().values())))

    def _idle_slots(self) -> int:
        return self._count * self._concurrency - sum(len(child.attempts) for child in self._children)

    def _slots_by_child(self) -> dict[Process, int]:
        """Has only the children with free slots."""
        concurrency = 1 if self._suspects.are_awaited() else self._concurrency
        slots = {
            child: min(concurrency - len(child.attempts), self._max_jobs - child.job_count)
            for child in self._children
            if child.takes_jobs
        }
        return {child: count for child, count in slots.items() if count > 0}

    def _start(self, item: dict[str, Any]) -> None:
        with self._changed:
            free = self._slots_by_child()
            child = None if self._is_closing() else min(free, key=lambda each: len(each.attempts), default=None)
            send = child.send if child else lambda _: None
            attempt = Attempt({**self._defaults, **item}, self._transport, send, self._leases.settle, self._is_closing)
            self._leases.hold(attempt)
            if item['encoding'] == 'bad':
                attempt.end({'outcome': 'dead', 'reason': 'its payload cannot be decoded', 'code': 'BAD_RECORD'})
            elif child is None:
                attempt.end_with_process(HANDED_OVER)
            else:
                attempt.runs_alone = self._suspects.take(attempt.id)
                child.attempts[attempt.receipt] = attempt
                child.job_count += 1
                child.send(Start(marshal.dumps(item)))
