"""Sends the rows of an outbox: after their commit, and in sweeps.

A row is gone only after the broker has stored its jobs. Its id is the idempotency key of its request, so sending it
twice adds them once. That is why no row is locked while it is sent, and several processes may send it at once.
"""

from __future__ import annotations

import contextlib
import json
import random
import threading
import time
import weakref
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ._errors import GomqError, UnavailableError
from ._outbox import (
    BATCH_ROWS_MAX,
    SWEEP_SECONDS,
    TABLE_NAME,
    Row,
    Table,
    children_of,
    follow_duplicates,
    job_id,
    jobs_in,
    path_of,
    rows_of,
    start_timer,
    tables,
    transports,
)
from ._pending import Pending
from ._row_order import first_unsent
from ._sent_rows import delete_sent, delete_waiting
from ._transport import Transport, is_busy, log
from ._values import encode

# How long a commit and a sweep wait for the broker.
_COMMIT_PATIENCE_SECONDS = 1
_SWEEP_PATIENCE_SECONDS = 3
# Between two batches, so that a backlog leaves the database some time for the application.
_PAUSE_SECONDS = 0.15
# The cause of these refusals may pass: a full broker, or a sender without the permission.
_PASSING_CODES = ('DISK_FULL', 'LIMIT_EXCEEDED', 'AUTH_FAILED', 'NOT_AUTHORIZED', 'UNSUPPORTED_FEATURE')
_SET_ASIDE_SECONDS_MAX = 60
# As long as the broker remembers an idempotency key.
_NOTE_SECONDS = 24 * 60 * 60

# After a broker has not answered, commits do not wait for it until then.
_resting_until: weakref.WeakKeyDictionary[Transport, float] = weakref.WeakKeyDictionary()
_next_looks: dict[Table, float] = {}
_timers: dict[Table, threading.Timer] = {}
_failing: set[Table] = set()


def send_committed(table: Table, pending: Pending) -> None:
    """Tries once to send a row whose transaction has ended. It raises nothing, because a sweep sends what is left."""
    added, has_rows_left = None, True
    try:
        if time.monotonic() >= _resting_until.get(pending.transport, 0):
            added = _relay(table, pending.transport, pending.row, _COMMIT_PATIENCE_SECONDS)
            has_rows_left = bool(not added and table.find([pending.row.id])) or _has_old_rows(table)
    except UnavailableError:
        _resting_until[pending.transport] = time.monotonic() + SWEEP_SECONDS
    except Exception as error:
        log.warning('the job %s is left in %s for now: %s', pending.row.id, TABLE_NAME, error)
    if added:
        pending.handle_stored(added)
    else:
        pending.handle_left(table)
    if has_rows_left and pending.transport.stand_in() is None:
        _catch_up_later(table)


@contextlib.contextmanager
def sweeping(served: Mapping[str, Transport]) -> Iterator[None]:
    """Within the block, sends all due rows. Those of a queue that this process does not know go to the first cluster.

    A database that hangs holds up only its own thread.
    """
    ended, first = threading.Event(), next(iter(served.values()))

    def sweep_until_ended(table: Table) -> None:
        while not ended.is_set():
            has_more = _sweep(table, None, lambda queue: served.get(queue) or transports.get(queue, first))
            ended.wait(_PAUSE_SECONDS if has_more else SWEEP_SECONDS)

    for table in tables:
        threading.Thread(target=sweep_until_ended, args=(table,), name='gomq outbox', daemon=True).start()
    try:
        yield
    finally:
        ended.set()


def _has_old_rows(table: Table) -> bool:
    """A process that has died may have left rows, and no worker may have this table. Few commits look for them."""
    if time.monotonic() < _next_looks.get(table, 0):
        return False
    _next_looks[table] = time.monotonic() + SWEEP_SECONDS
    return bool(table.due(time.time(), _known_queues()))


def _catch_up_later(table: Table) -> None:
    """A producer sweeps too, but only while the table has rows of its queues."""
    # A fork has ended the thread.
    if not ((timer := _timers.get(table)) and timer.is_alive()):
        _timers[table] = start_timer(SWEEP_SECONDS, _catch_up, table)


def _catch_up(table: Table) -> None:
    while _sweep(table, _known_queues(), transports.__getitem__):
        time.sleep(_PAUSE_SECONDS)
    # Before the last look, so that a row that comes after it starts a new timer.
    _timers.pop(table, None)
    with contextlib.suppress(Exception):
        if not table.apart(lambda own: own.due(time.time() + _SET_ASIDE_SECONDS_MAX, _known_queues())):
            return
    _catch_up_later(table)


def _known_queues() -> list[str]:
    """Without those of a test, whose stand-in must not get the rows of others."""
    return [queue for queue, transport in transports.copy().items() if transport.stand_in() is None]


def _sweep(table: Table, queues: Collection[str] | None, transport_of: Callable[[str], Transport]) -> bool:
    """Sends a batch of due rows. Returns whether the next batch should follow soon."""

    def send_batch(own: Table) -> bool:
        rows = own.due(time.time(), queues)
        if rows:
            # No row has the empty id. A read-only copy refuses even that, and so sends no row that it could not delete.
            own.delete(['', *(row.id for row in rows if not row.request)])
        away: set[Transport] = set()
        for row in rows:
            if row.request and (transport := transport_of(row.queue)) not in away:
                try:
                    _relay(own, transport, row, _SWEEP_PATIENCE_SECONDS)
                except UnavailableError:
                    away.add(transport)
        return len(rows) == BATCH_ROWS_MAX and not away

    try:
        has_more = table.apart(send_batch)
    except Exception as error:
        if table not in _failing:
            log.warning('the table %s cannot be swept: %s; trying again', TABLE_NAME, error)
        _failing.add(table)
        return False
    _failing.discard(table)
    if has_more:
        delete_waiting()
    return has_more


def _relay(
    table: Table, transport: Transport, row: Row, patience: float, *, sends_earlier: bool = True
) -> Sequence[Mapping[str, Any]]:
    """Returns the broker's answer for each job; none unless this call has sent them. Raises UnavailableError."""
    try:
        request = json.loads(row.request)
    except ValueError as error:
        _set_aside(table, replace(row, names=''), error)
        return []
    children = rows_of(table, {row.id, *children_of(request)})
    # The row has been rolled back, or sent.
    if not ((stored := children.pop(row.id, None)) and stored.request):
        return []
    row = stored
    if earlier := first_unsent(table, row.names, row.position):
        earlier = _send_earlier(table, transport, row, earlier, patience) if sends_earlier else earlier
    if awaited := earlier or next((child for child in children.values() if child.request), None):
        _put_off(table, row, awaited)
        return []
    follow_duplicates(request, {id: child.duplicate_of for id, child in children.items()})

    def send() -> Any:
        path, body = path_of(request), encode(request)
        return transport.request('POST', path, body, key=row.id, patience=patience, gives_up=lambda: True)

    try:
        added = jobs_in(table.wait_for(send))
    except GomqError as error:
        if isinstance(error, UnavailableError) or is_busy(error):
            raise UnavailableError(error.message, 'UNAVAILABLE') from error
        # A row that will never be taken must not hold up its keys.
        _set_aside(table, row if error.code in _PASSING_CODES else replace(row, names=''), error)
        return []
    if 'warning' in added[0]:
        log.warning('%s', added[0]['warning'])
    notes = [
        Row(id, row.queue, '', time.time() + _NOTE_SECONDS, duplicate_of=each['id'])
        for index, each in enumerate(added)
        if each['id'] != (id := job_id(row.id, index))
    ]
    delete_sent(table, row, notes)
    return added


def _send_earlier(table: Table, transport: Transport, row: Row, first: Row, patience: float) -> Row | None:
    """Sends the rows that must precede `row`, for about `patience` seconds. Returns the first that is left.

    If they were left to a sweep, the rows of a busy key would wait for sweeps from then on.
    """
    deadline = time.monotonic() + patience
    while True:
        _relay(table, transport, first, patience, sends_earlier=False)
        left = first_unsent(table, row.names, row.position)
        if left is None or left.id == first.id or time.monotonic() >= deadline:
            return left
        first = left


def _put_off(table: Table, row: Row, awaited: Row) -> None:
    if awaited.refusal:
        _set_aside(table, row, f'it waits for the job {awaited.id}, which is set aside')
    else:
        table.replace(row, [replace(row, due_at=time.time() + SWEEP_SECONDS)])


def _set_aside(table: Table, row: Row, error: object) -> None:
    # After a fixed time, the same process would always be the first to try.
    due_at = time.time() + _SET_ASIDE_SECONDS_MAX * random.uniform(0.6, 1)
    if table.replace(row, [replace(row, due_at=due_at, refusal=str(error))]) and not row.refusal:
        log.error('the job %s of the queue %s is set aside in %s: %s', row.id, row.queue, TABLE_NAME, error)
