"""Deletes the rows of an outbox whose jobs the broker has stored.

In SQLite, a write fails each other transaction that has read and now wants to write, and a job that has just been sent
may be in one. So there the rows are deleted later, and together. If the process dies first, a sweep sends them again.
"""

from __future__ import annotations

import atexit
import contextlib
import threading
from collections import defaultdict
from functools import partial

from ._outbox import SWEEP_SECONDS, Row, Sent, Table, sent_rows, start_timer

# Before the rows are due, or a sweep would send them again.
_LATER_SECONDS = SWEEP_SECONDS / 2

_timer: threading.Timer | None = None


def delete_sent(table: Table, row: Row, notes: list[Row]) -> None:
    """Replaces the row with the notes on its duplicates, now or soon."""
    global _timer
    if not table.has_one_lock:
        _delete([Sent(table, row, notes)], table)
        return
    sent_rows[row.id] = Sent(table, row, notes)
    # A fork has ended the thread.
    if not ((timer := _timer) and timer.is_alive()):
        _timer = start_timer(_LATER_SECONDS, _handle_timer)


@atexit.register
def delete_waiting() -> None:
    """Deletes all sent rows now. It raises nothing, because a sweep finds what is left."""
    by_table: defaultdict[Table, list[Sent]] = defaultdict(list)
    for each in sent_rows.copy().values():
        by_table[each.table].append(each)
    for table, sent in by_table.items():
        with contextlib.suppress(Exception):
            table.apart(partial(_delete, sent))
        for each in sent:
            sent_rows.pop(each.row.id, None)


def _handle_timer() -> None:
    global _timer
    # First, so that a row that is sent meanwhile starts a new timer.
    _timer = None
    delete_waiting()


def _delete(sent: list[Sent], table: Table) -> None:
    if ids := [each.row.id for each in sent if not each.notes]:
        table.delete(ids)
    for each in sent:
        if each.notes:
            table.replace(each.row, each.notes)
