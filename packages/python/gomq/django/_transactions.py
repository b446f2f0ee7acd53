"""Ties a new job to the open transactions of its thread."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any

from django.db import connections

from .._handle import deadline_in
from .._options import NewJob
from .._outbox import new_row, send_committed
from .._producer import Producer
from .._transport import warn_once
from ._table import Table


def add_on_commit(queue: Producer, job: NewJob, then: Callable[[], None] = lambda: None) -> str | None:
    """Returns the id of the job that the commit will add, and calls `then` after it. None if no transaction is open."""
    if not (waiting := _in_transaction()):
        return None
    row, table = new_row(queue, job), Table(waiting[0].alias)
    # No row can commit with two databases at once, and the jobs of a test must never reach a worker.
    may_have_row = len(waiting) == 1 and queue._transport.stand_in() is None
    if has_row := may_have_row and table.exists():
        table.insert(row)
    elif may_have_row:
        warn_once(
            f'the database {waiting[0].alias!r} has no outbox, so a commit can lose its jobs; '
            "add 'gomq.django' to INSTALLED_APPS, and run manage.py migrate"
        )

    def handle_commit() -> None:
        waiting.pop()
        if waiting:
            return
        if has_row:
            send_committed(table, queue, [row.id])
        else:
            queue._handle_of(queue._enqueue('jobs', json.loads(row.request), deadline_in(queue._timeout)))
        then()

    for connection in waiting:
        connection.on_commit(handle_commit)
    return row.id


def add_task_on_commit(queue: Producer, job: NewJob) -> str | None:
    """For `@queue.task`. A `TestCase` never commits, so its jobs do not wait."""
    # Django 3.2 has no such list.
    blocks = [block for each in _in_transaction() for block in getattr(each, 'atomic_blocks', ())]
    return None if any(getattr(block, '_from_testcase', False) for block in blocks) else add_on_commit(queue, job)


def _in_transaction() -> list[Any]:
    return [each for each in connections.all() if each.in_atomic_block]
