"""Ties new jobs to the open transactions of their thread."""

from __future__ import annotations

import contextlib
import json
from collections import deque
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

from asgiref.sync import AsyncToSync, sync_to_async
from django.db import connections, transaction

from .._handle import JobHandle, deadline_in
from .._outbox import follow_duplicates, jobs_in, path_of
from .._pending import Pending
from .._relay import send_committed
from .._row_order import first_unsent, names_of
from .._transport import Transport, is_busy, warn_once
from .._values import encode
from ._table import Table, tables_in_use
from ._test_case import is_in_test_case, on_release

# The latest jobs without a row that were duplicates, each with the id of the earlier job. A parent may name them.
_duplicates: deque[tuple[str, str]] = deque(maxlen=10_000)


def add_on_commit(
    transport: Transport, timeout: float, request: Mapping[str, Any], then: Callable[[], None] = lambda: None
) -> list[JobHandle] | None:
    """Returns the jobs that the commit will add, and calls `then` after it. None if no transaction is open."""
    if not (waiting := _in_transaction()):
        return None
    pending = Pending(transport, timeout, request)
    table: Table | None = None

    def insert(connection: Any) -> None:
        nonlocal table
        # The jobs of a test must never reach a worker.
        if transport.stand_in() is not None:
            return
        if Table(connection.alias).exists():
            table = Table(connection.alias)
            table.insert(pending.row)
        else:
            warn_once(
                f'the database {connection.alias!r} has no outbox, so a commit can lose its jobs; '
                "add 'gomq.django' to INSTALLED_APPS, and run manage.py migrate"
            )

    def send() -> None:
        if table is None:
            _send_without_row(pending, timeout)
        else:
            send_committed(table, pending)
        then()

    _with_last_commit(waiting, insert, send)
    return pending.handles


def add_behind_rows(transport: Transport, timeout: float, request: Mapping[str, Any]) -> list[JobHandle] | None:
    """Outside a transaction: uses the outbox if that has a row which the jobs must not pass. None if it has not."""
    if not (names := names_of(request)) or transport.stand_in() is not None:
        return None
    table = None
    # Such a job needs no database, so it is added even if that is down.
    with contextlib.suppress(Exception):
        table = next((each for each in tables_in_use() if first_unsent(each, names)), None)
    if table is None:
        return None
    with transaction.atomic(table.alias):
        return add_on_commit(transport, timeout, request)


class Transactions:
    """The `gomq._outbox.Framework` for `@queue.task` and prepared tasks."""

    def add(self, transport: Transport, timeout: float, request: Mapping[str, Any], /) -> list[JobHandle] | None:
        if not (waiting := _in_transaction()):
            return add_behind_rows(transport, timeout, request)
        if not any(map(is_in_test_case, waiting)):
            return add_on_commit(transport, timeout, request)
        pending = Pending(transport, timeout, request)
        _after_all_released(waiting, lambda: _send_without_row(pending, timeout))
        return pending.handles

    async def add_async(
        self, transport: Transport, timeout: float, request: Mapping[str, Any], /
    ) -> list[JobHandle] | None:
        """A coroutine is inside a transaction only while the thread of that waits for it, in `async_to_sync`."""
        caller = getattr(AsyncToSync.executors, 'current', None)
        if caller is not None and not caller._broken:
            handles: list[JobHandle] | None = await sync_to_async(self.add)(transport, timeout, request)
        elif names_of(request):
            add = sync_to_async(add_behind_rows, thread_sensitive=caller is None)
            handles = await add(transport, timeout, request)
        else:
            handles = None
        return handles


def _with_last_commit(waiting: list[Any], inside: Callable[[Any], None], after: Callable[[], None]) -> None:
    """Calls `inside` in the last open transaction once all others have committed, and `after` when that has too."""
    callbacks: dict[Any, Callable[[], None]] = {}

    def handle_commit(connection: Any) -> None:
        del callbacks[connection]
        if not callbacks:
            after()
        elif len(callbacks) == 1:
            [(last, callback)] = callbacks.items()
            # A rollback, even to a savepoint, has dropped the callback.
            if not last.needs_rollback and any(each[1] is callback for each in last.run_on_commit):
                inside(last)

    if len(waiting) == 1:
        inside(waiting[0])
    for connection in waiting:
        callbacks[connection] = partial(handle_commit, connection)
        connection.on_commit(callbacks[connection])


def _after_all_released(waiting: list[Any], then: Callable[[], None]) -> None:
    left = list(waiting)

    def handle_end() -> None:
        left.pop()
        if not left:
            then()

    for connection in waiting:
        on_release(connection, handle_end)


def _send_without_row(pending: Pending, timeout: float) -> None:
    request = json.loads(pending.row.request)
    follow_duplicates(request, dict(_duplicates.copy()))
    answer = pending.transport.request(
        'POST', path_of(request), encode(request), is_change=True, deadline=deadline_in(timeout), may_pass=is_busy
    )
    pending.handle_stored(added := jobs_in(answer))
    warn_once(added[0].get('warning'))
    pairs = zip(jobs_in(request), added, strict=True)
    _duplicates.extend([(job['id'], each['id']) for job, each in pairs if each['isDuplicate']])


def _in_transaction() -> list[Any]:
    return [each for each in connections.all() if each.in_atomic_block]
