"""The child processes of a worker: it starts, watches, replaces and kills them."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Iterator

from ._attempt import Attempt
from ._closing import Closing
from ._errors import GomqError
from ._health import HealthFile
from ._outcomes import HANDED_OVER, Outcome
from ._process import Process, Starter
from ._suspects import Suspects
from ._transport import log

# Time that a child has to exit.
_EXIT_SECONDS = 1.0
_RETIRE_SECONDS = 10.0
_RESTART_SECONDS = 5.0
# A child takes no jobs while a handler is stopping. After this time another child takes its free slots.
_REPLACE_SECONDS = 1.0

_KILLED: Outcome = {**HANDED_OVER, 'reason': 'its process was killed, because the handler of another job did not stop'}


class Children:
    """One thread starts and checks them. Others read their slots, under the lock `changed`."""

    def __init__(
        self,
        name: str,
        starter: Starter,
        *,
        count: int,
        concurrency: int,
        max_jobs: int,
        changed: threading.Condition,
        suspects: Suspects,
        closing: Closing,
        health: HealthFile,
        on_free: Callable[[], None],
        must_stay: Callable[[Process], bool],
    ) -> None:
        self._name, self._starter = name, starter
        self._count, self._concurrency, self._max_jobs = count, concurrency, max_jobs
        self._changed, self._suspects, self._closing = changed, suspects, closing
        self._health, self._on_free, self._must_stay = health, on_free, must_stay
        self._all: list[Process] = []
        self._retiring: list[threading.Thread] = []
        self._has_loaded = False
        self._start_at = 0.0

    def __iter__(self) -> Iterator[Process]:
        return iter(self._all)

    def start_missing(self) -> None:
        """A child that takes no more jobs is replaced before its last jobs end, if slots would be idle meanwhile."""
        fresh = self._fresh()
        lacks_slots = self.idle_slots() > sum(max(0, self._concurrency - child.load) for child in fresh)
        is_needed = len(self._all) < self._count or (len(fresh) < self._count and lacks_slots)
        if is_needed and time.monotonic() >= self._start_at:
            try:
                if not self._starter.prepare():
                    return
                child = Process(self._starter, self._on_free)
            except ChildProcessError as how:
                return self._handle_failed_start(str(how))
            with self._changed:
                self._all.append(child)
                self._changed.notify_all()

    def _fresh(self) -> list[Process]:
        return [
            child
            for child in self._all
            if child.job_count < self._max_jobs
            and all(attempt.stopping_seconds < _REPLACE_SECONDS for attempt in list(child.attempts.values()))
        ]

    def check(self) -> None:
        """Stops handlers that are over their time, and deals with children that are stuck, spare or gone."""
        for child in list(self._all):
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

    def _check_stuck(self, child: Process) -> None:
        if child.was_killed or not (stuck := [each for each in list(child.attempts.values()) if each.is_overdue]):
            return
        for attempt in stuck:
            if attempt.receipt not in child.stuck:
                child.stuck.add(attempt.receipt)
                message = 'the handler of job %s does not stop, so its process is killed once no other job runs there'
                log.warning(message, attempt.id)
                with self._changed:
                    self._changed.notify_all()
        if not child.check_others_can_end():
            child.was_killed = True
            child.kill()

    def _retire_if_spare(self, child: Process) -> None:
        """Lets an idle child run its exit handlers, such as those that send the last reports of errors."""
        with self._changed:
            # A child is left over when its handler has ended after all.
            has_more = len(self._all) > self._count
            is_surplus = has_more and sum(each.is_ready for each in self._fresh()) > self._count
            is_spare = child.job_count >= self._max_jobs or is_surplus
            if not is_spare or child.load or self._must_stay(child):
                return
            self._all.remove(child)
        self._retiring = [thread for thread in self._retiring if thread.is_alive()]
        self._retiring.append(threading.Thread(target=child.close, args=[_RETIRE_SECONDS], name='gomq retire'))
        self._retiring[-1].start()

    def _remove(self, child: Process) -> str:
        """Returns how the child has ended."""
        with self._changed:
            self._all.remove(child)
        return child.close(_EXIT_SECONDS)

    def _handle_ended(self, child: Process) -> None:
        how = self._remove(child)
        if child.was_killed:
            for attempt in child.attempts.values():
                attempt.end_with_process(_KILLED)
        elif child.is_ready:
            self._handle_crash(list(child.attempts.values()), how)
        elif not self._closing.has_begun():
            self._handle_failed_start(how)

    def _handle_crash(self, attempts: list[Attempt], how: str) -> None:
        """Any of several jobs may be the cause, so only the crash of a lone job uses an attempt."""
        ids = [attempt.id for attempt in attempts if attempt.has_begun]
        if ids or not self._closing.has_begun():
            jobs = f'the jobs {", ".join(ids)}' if len(ids) > 1 else f'job {ids[0]}' if ids else 'no job'
            log.error('a process of the worker of %s %s while it ran %s', self._name, how, jobs)
        reason = f"the handler's process {how}"
        with self._changed:
            for attempt in attempts:
                is_spared = len(ids) > 1 and not attempt.runs_once
                if is_spared and attempt.has_begun and not attempt.is_decided:
                    self._suspects.add(attempt.id, attempt.transport)
                attempt.end_with_process({**(HANDED_OVER if is_spared else {'outcome': 'retry'}), 'reason': reason})

    def _handle_failed_start(self, how: str) -> None:
        advice = (
            "Define the handler in a file other than __main__.py, and call work below if __name__ == '__main__':. "
            'If its imports need preparation, pass setup, such as django.setup. With preload, pass it there instead'
        )
        message = f'a process {how} before it had loaded the handler; see its error above. {advice}'
        if not self._has_loaded:
            self._closing.error = GomqError(message, 'INVALID_ARGUMENT')
        else:
            log.error('%s', message)
            self._start_at = time.monotonic() + _RESTART_SECONDS

    def close(self) -> None:
        self._health.remove()
        for child in self._all:
            child.send(None)
        for child in self._all:
            seconds = _RETIRE_SECONDS if child.has_teardown and not child.load else _EXIT_SECONDS
            child.close(seconds if child.is_ready else 0)
        for thread in self._retiring:
            thread.join()
        self._starter.close()

    def idle_slots(self) -> int:
        return self._count * self._concurrency - sum(child.used_slots for child in self._all)

    def slots_by_child(self) -> dict[Process, int]:
        """Has only the children with free slots."""
        concurrency = 1 if self._suspects.are_awaited() else self._concurrency
        slots = {
            child: min(concurrency - child.load, self._max_jobs - child.job_count)
            for child in self._all
            if child.takes_jobs
        }
        return {child: count for child, count in slots.items() if count > 0}

    def running_ids(self) -> set[str]:
        """A suspended job may run again before its handler has returned."""
        return {each.id for child in self._all for each in list(child.attempts.values()) if not each.is_suspended}
