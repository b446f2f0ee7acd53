"""Faults of the broker, as this process sees them. Sweeps come sooner, so that the tests are short."""

import contextlib
import sqlite3
import time
from unittest import mock

import gomq._pending
import gomq._relay
import gomq._sent_rows
from gomq._transport import Transport

gomq._pending.SWEEP_SECONDS = gomq._relay.SWEEP_SECONDS = 0.2
gomq._sent_rows._LATER_SECONDS = 0.1
# On a busy machine, a commit and a sweep must still get their answers.
gomq._relay._COMMIT_PATIENCE_SECONDS = gomq._relay._SWEEP_PATIENCE_SECONDS = 30
_exchange = Transport._exchange


def outage():
    return mock.patch.object(Transport, '_exchange', side_effect=ConnectionRefusedError)


def lost_answers():
    def exchange(*args):
        _exchange(*args)
        raise TimeoutError

    return mock.patch.object(Transport, '_exchange', exchange)


def writing_meanwhile(path):
    """Each request fails unless the file of SQLite has no lock, not even that of a reader."""

    def exchange(*args):
        with contextlib.closing(sqlite3.connect(path, timeout=0)) as other:
            other.execute('begin exclusive')
        return _exchange(*args)

    return mock.patch.object(Transport, '_exchange', exchange)


def without_deleting():
    """The time to delete sent rows does not come."""
    return mock.patch('gomq._sent_rows._timer', mock.Mock())


def without_catching_up():
    """As if the producer ended after its commit."""
    return mock.patch('gomq._relay._catch_up_later')


def until(condition):
    deadline = time.monotonic() + 20
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.05)


def settle():
    """Waits until no sweep of an earlier test is left."""
    until(lambda: not any(timer.is_alive() for timer in list(gomq._relay._timers.values())))
    gomq._sent_rows.delete_waiting()
    until(lambda: not gomq._sent_rows._timer)
    gomq._relay._resting_until.clear()
    gomq._relay._next_looks.clear()
    gomq._relay._failing.clear()
