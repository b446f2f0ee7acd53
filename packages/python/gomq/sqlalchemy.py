"""Jobs that commit with the rows of a SQLAlchemy session. It needs SQLAlchemy 2."""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Callable, Collection
from typing import TYPE_CHECKING, Any, ParamSpec, TypeVar

import sqlalchemy as sa
from sqlalchemy.orm import Session, scoped_session
from sqlalchemy.util import await_only, greenlet_spawn

from ._async_handle import AsyncJobHandle
from ._handle import JobHandle
from ._outbox import BATCH_ROWS_MAX, TABLE_NAME, Row, Table, tables
from ._pending import Pending
from ._relay import send_committed
from ._task import Task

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
            # SQLite counts only in a column of the type INTEGER.
            sa.Column(
                'position', sa.BigInteger().with_variant(sa.Integer(), 'sqlite'), sa.Identity(), primary_key=True
            ),
            sa.Column('id', sa.String(24), nullable=False, unique=True),
            sa.Column('queue', sa.String(255), nullable=False),
            # MySQL's TEXT ends at 64 KiB.
            sa.Column('request', sa.Text().with_variant(sa.Text(2**30), 'mysql', 'mariadb'), nullable=False),
            sa.Column('due_at', sa.Double(), nullable=False),
            sa.Column('refusal', sa.Text(), nullable=False),
            sa.Column('duplicate_of', sa.String(24), nullable=False),
            sa.Column('names', sa.Text(), nullable=False),
            sa.Index(f'{TABLE_NAME}_due', 'due_at'),
            keep_existing=True,
        )
        self._rows = _Rows(self._engine, self._table)
        tables.append(self._rows)

    def enqueue(
        self, session: Session | scoped_session[Any], task: Task[_P, _Result], /, *args: _P.args, **kwargs: _P.kwargs
    ) -> JobHandle[_Result]:
        """Like `task.enqueue`, but the job exists exactly if the session's transaction commits."""
        session = session() if isinstance(session, scoped_session) else session
        queue = task.queue
        pending = Pending(queue._transport, queue._timeout, queue._request_of(task.prepare(*args, **kwargs)))
        session.execute(self._table.insert(), pending.row.columns, bind_arguments={'bind': self._bind_of(session)})
        if self not in session.info:
            session.info[self] = deque()
            # Unlike `after_commit`, this comes when the session has given its connection back to the pool.
            sa.event.listen(session, 'after_transaction_end', self._handle_end)
        session.info[self].append(pending)
        return pending.handles[0]._returning(task._arguments.result_hint)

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
        pending: deque[Pending] = session.info[self]
        while transaction.parent is None and pending:
            send_committed(self._rows, pending.popleft())


class _Rows:
    """The `Table` of an engine. With an async engine, call it from one of SQLAlchemy's greenlets, or use `apart`."""

    def __init__(self, engine: sa.Engine, table: sa.Table) -> None:
        self._engine, self._table = engine, table
        # These are the pools of a database in memory.
        is_private = isinstance(engine.pool, sa.StaticPool | sa.SingletonThreadPool)
        self.has_one_lock = engine.dialect.name == 'sqlite' and not is_private

    def find(self, ids: Collection[str]) -> list[Row]:
        return self._read(self._table.select().where(self._table.c.id.in_(ids)))

    def due(self, time: float, queues: Collection[str] | None) -> list[Row]:
        column = self._table.c
        query = self._table.select().where(column.due_at <= time).order_by(column.due_at).limit(BATCH_ROWS_MAX)
        return self._read(query if queues is None else query.where(column.queue.in_(queues)))

    def first_with(self, names: Collection[str], before: int | None, without: Collection[str]) -> Row | None:
        column = self._table.c
        named = sa.or_(*(column.names.like(f'%{name}%') for name in names))
        query = self._table.select().where(named, column.id.not_in(without)).order_by(column.position).limit(1)
        return next(iter(self._read(query if before is None else query.where(column.position < before))), None)

    def delete(self, ids: Collection[str]) -> None:
        with self._engine.begin() as connection:
            connection.execute(self._table.delete().where(self._table.c.id.in_(ids)))

    def replace(self, row: Row, others: Collection[Row]) -> bool:
        table, dialect = self._table, self._engine.dialect
        same = sa.and_(table.c.id == row.id, table.c.due_at == row.due_at)
        with self._engine.connect() as connection:
            if connection._is_autocommit_isolation():
                level: Any = 'SERIALIZABLE' if dialect.name == 'sqlite' else 'READ COMMITTED'
                connection.execution_options(isolation_level=level)
            if is_same := bool(connection.execute(table.delete().where(same)).rowcount):
                connection.execute(table.insert(), [each.columns for each in others])
                connection.commit()
        return is_same

    def wait_for(self, call: Callable[[], _Result]) -> _Result:
        return await_only(asyncio.to_thread(call)) if self._engine.dialect.is_async else call()

    def apart(self, work: Callable[[Table], _Result]) -> _Result:
        """An async connection belongs to the event loop that opened it, so this call gets a pool of its own."""
        if not (engine := self._engine).dialect.is_async:
            return work(self)
        options = engine.get_execution_options()
        own = sa.Engine(engine.pool.recreate(), engine.dialect, engine.url, execution_options=options)

        def work_and_close() -> _Result:
            try:
                return work(_Rows(own, self._table))
            finally:
                own.dispose()

        result: _Result = asyncio.run(greenlet_spawn(work_and_close))
        return result

    def _read(self, query: sa.Select[Any]) -> list[Row]:
        with self._engine.connect() as connection:
            return [Row(**each) for each in connection.execute(query).mappings()]
