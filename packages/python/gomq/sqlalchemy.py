"""Jobs that commit with the rows of a SQLAlchemy session. It needs SQLAlchemy 2."""

from __future__ import annotations

import asyncio
import functools
import threading
import time
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, ParamSpec, TypeVar

import sqlalchemy as sa
from sqlalchemy.orm import Session, scoped_session
from sqlalchemy.util import await_only, greenlet_spawn

from ._async_handle import AsyncJobHandle
from ._handle import JobHandle
from ._outbox import BATCH_ROWS_MAX, TABLE_NAME, Row, Send, Sent, new_row, send_committed, tables
from ._task import Queue, Task

if TYPE_CHECKING:
    from sqlalchemy.ext.asyncio import AsyncEngine, AsyncSession

__all__ = ['Outbox']

_P = ParamSpec('_P')
_Result = TypeVar('_Result')


class Outbox:
    """Enqueues tasks in a session's transaction. Create it in a module that your workers import too.

    Args:
        engine: The engine of your sessions, plain or async.
        metadata: Gets the table `gomq_outbox`, so that `create_all` or Alembic creates it.
    """

    def __init__(self, engine: sa.Engine | AsyncEngine, metadata: sa.MetaData) -> None:
        self._engine = engine if isinstance(engine, sa.Engine) else engine.sync_engine
        self._table = sa.Table(
            TABLE_NAME,
            metadata,
            sa.Column('id', sa.String(24), primary_key=True),
            sa.Column('queue', sa.String(255), nullable=False),
            # MySQL's TEXT ends at 64 KiB.
            sa.Column('request', sa.Text().with_variant(sa.Text(2**30), 'mysql', 'mariadb'), nullable=False),
            sa.Column('due_at', sa.Double(), nullable=False),
            sa.Column('refusal', sa.Text(), nullable=False),
            sa.Index(f'{TABLE_NAME}_due', 'queue', 'due_at'),
            keep_existing=True,
        )
        self._rows = _Rows(self._engine, self._table)
        tables.append(_AsyncSweep(self._engine, self._table) if self._engine.dialect.is_async else self._rows)

    def enqueue(
        self, session: Session | scoped_session[Any], task: Task[_P, _Result], /, *args: _P.args, **kwargs: _P.kwargs
    ) -> JobHandle[_Result]:
        """Like `task.enqueue`, but the job exists exactly if the session's transaction commits."""
        session = session() if isinstance(session, scoped_session) else session
        row = new_row(task.queue, task.prepare(*args, **kwargs))
        session.execute(self._table.insert(), vars(row), bind_arguments={'bind': self._bind_of(session)})
        if self not in session.info:
            session.info[self] = {}
            # Unlike `after_commit`, this comes when the session has given its connection back to the pool.
            sa.event.listen(session, 'after_transaction_end', self._handle_end)
        session.info[self].setdefault(task.queue, []).append(row.id)
        return task.job(row.id)

    async def enqueue_async(
        self, session: AsyncSession, task: Task[_P, _Result], /, *args: _P.args, **kwargs: _P.kwargs
    ) -> AsyncJobHandle[_Result]:
        """Like `enqueue`, for an `AsyncSession`."""
        return AsyncJobHandle(await session.run_sync(lambda plain: self.enqueue(plain, task, *args, **kwargs)))

    def _bind_of(self, session: Session) -> sa.Engine | sa.Connection:
        """A session with several engines has none for this table."""
        return session.bind or self._engine

    def _handle_end(self, session: Session, transaction: Any) -> None:
        """The table tells which rows have committed, whatever savepoints were rolled back."""
        pending: dict[Queue, list[str]] = session.info[self]
        while transaction.parent is None and pending:
            send_committed(self._rows, *pending.popitem())


class _Rows:
    """The `Table` of an engine. With an async engine, call it from one of SQLAlchemy's greenlets."""

    def __init__(self, engine: sa.Engine, table: sa.Table) -> None:
        self._engine, self._table = engine, table

    def relay(self, queue: str, ids: Sequence[str] | None, send: Send) -> Sent:
        table, column = self._table, self._table.c
        chosen = column.due_at <= time.time() if ids is None else column.id.in_(ids)
        query = table.select().where(column.queue == queue, chosen).order_by(column.due_at).limit(BATCH_ROWS_MAX)
        with self._engine.begin() as connection:
            rows = [Row(*each) for each in connection.execute(query.with_for_update(skip_locked=True))]
            sent = await_only(asyncio.to_thread(send, rows)) if self._engine.dialect.is_async else send(rows)
            if sent.stored:
                connection.execute(table.delete().where(column.id.in_(sent.stored)))
            for row in sent.refused:
                connection.execute(
                    table.update().where(column.id == row.id), {'due_at': row.due_at, 'refusal': row.refusal}
                )
        return sent


class _AsyncSweep:
    """The `Table` of an async engine for a worker's thread. A connection belongs to the event loop that opened it."""

    def __init__(self, engine: sa.Engine, table: sa.Table) -> None:
        self._engine, self._table = engine, table
        self._lock = threading.Lock()

    def relay(self, queue: str, ids: Sequence[str] | None, send: Send) -> Sent:
        with self._lock:
            return asyncio.run(self._relay(queue, ids, send))

    async def _relay(self, queue: str, ids: Sequence[str] | None, send: Send) -> Sent:
        try:
            sent: Sent = await greenlet_spawn(_Rows(self._own, self._table).relay, queue, ids, send)
            return sent
        finally:
            await greenlet_spawn(self._own.dispose)

    @functools.cached_property
    def _own(self) -> sa.Engine:
        """The application's engine with a pool of its own."""
        options = self._engine.get_execution_options()
        return sa.Engine(
            self._engine.pool.recreate(), self._engine.dialect, self._engine.url, execution_options=options
        )
