"""Orders in an async session. `way` is `commit`, `rollback`, `savepoint` or `refused`."""

import asyncio
import contextlib
import os
import threading

import sqlalchemy as sa
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

import gomq
from gomq.sqlalchemy import Outbox

engine = create_async_engine(os.environ['DATABASE_URL'], pool_size=1, max_overflow=0)
metadata = sa.MetaData()
orders = sa.Table('orders', metadata, sa.Column('job', sa.Text))
outbox = Outbox(engine, metadata)
loop = asyncio.new_event_loop()
threading.Thread(target=loop.run_forever, daemon=True).start()


@gomq.connect(os.environ['GOMQ_URL']).queue('default').task(key='shop')
async def ship():
    pass


def in_transaction(function):
    async def run(*args):
        async with AsyncSession(engine) as session, session.begin():
            return await function(session, *args)

    return lambda *args: asyncio.run_coroutine_threadsafe(run(*args), loop).result()


@in_transaction
async def create(session):
    await (await session.connection()).run_sync(metadata.create_all)


@in_transaction
async def place(session, way):
    if way == 'refused':
        return await outbox.enqueue_async(session, ship.using(tenant='a/b'))
    await session.execute(orders.insert(), {'job': (await outbox.enqueue_async(session, ship)).id})
    if way == 'savepoint':
        with contextlib.suppress(KeyError):
            async with session.begin_nested():
                raise KeyError(await outbox.enqueue_async(session, ship))
    if way == 'rollback':
        raise KeyError


@in_transaction
async def read(session, sql):
    return (await session.scalars(sa.text(sql))).all()
