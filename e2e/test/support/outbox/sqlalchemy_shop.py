"""Orders in a plain session. `way` is `commit`, `rollback`, `savepoint` or `refused`."""

import contextlib
import os

import sqlalchemy as sa
from sqlalchemy.orm import Session

import gomq
from gomq.sqlalchemy import Outbox

# With one connection, an outbox that needs a second one would hang.
engine = sa.create_engine(os.environ['DATABASE_URL'], pool_size=1, max_overflow=0)
metadata = sa.MetaData()
orders = sa.Table('orders', metadata, sa.Column('job', sa.Text))
outbox = Outbox(engine, metadata)


@gomq.connect(os.environ['GOMQ_URL']).queue('default').task(key='shop')
def ship():
    pass


def create():
    metadata.create_all(engine)


def place(way):
    with Session(engine) as session, session.begin():
        if way == 'refused':
            return outbox.enqueue(session, ship.using(tenant='a/b'))
        session.execute(orders.insert(), {'job': outbox.enqueue(session, ship).id})
        if way == 'savepoint':
            with contextlib.suppress(KeyError), session.begin_nested():
                raise KeyError(outbox.enqueue(session, ship))
        if way == 'rollback':
            raise KeyError


def read(sql):
    with Session(engine) as session:
        return session.scalars(sa.text(sql)).all()
