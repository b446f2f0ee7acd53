"""Faults of the broker, as this process sees them. Sweeps come sooner, so that the tests are short."""

import time
from unittest import mock

import gomq._pending
import gomq._relay
from gomq._transport import Transport

gomq._pending.SWEEP_SECONDS = gomq._relay.SWEEP_SECONDS = 0.2
# On a busy machine, a commit must still get its answer.
gomq._relay._COMMIT_PATIENCE_SECONDS = 30
_exchange = Transport._exchange


def outage():
    return mock.patch.object(Transport, '_exchange', side_effect=ConnectionRefusedError)


def lost_answers():
    def exchange(*args):
        _exchange(*args)
        raise TimeoutError

    return mock.patch.object(Transport, '_exchange', exchange)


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
    gomq._relay._resting_until.clear()
    gomq._relay._next_looks.clear()
    gomq._relay._failing.clear()
