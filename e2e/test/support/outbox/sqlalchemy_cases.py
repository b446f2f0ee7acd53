"""The outbox in SQLAlchemy, on SQLite in the folder FOLDER. The queues have no worker."""

import asyncio
import os
import unittest

import sqlalchemy as sa
from outages import outage, settle, until, without_catching_up, without_deleting, writing_meanwhile
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session

import gomq
from gomq.sqlalchemy import Outbox

PLACE = f':///{os.environ["FOLDER"]}/shop.db'
engine, metadata = sa.create_engine(f'sqlite{PLACE}'), sa.MetaData()
outbox = Outbox(engine, metadata)
metadata.create_all(engine)
client = gomq.connect()


@client.queue('pages').task
def page():
    pass


@client.queue('books').task
def book():
    pass


def count_unsent():
    with engine.connect() as connection:
        return connection.scalar(sa.text("select count(*) from gomq_outbox where request <> ''"))


class Cases(unittest.TestCase):
    def setUp(self):
        settle()

    def test_a_commit_sends_a_chord_of_two_queues_in_its_order(self):
        earlier = page.using(unique='u').enqueue()
        with Session(engine) as session, session.begin():
            children = [outbox.enqueue(session, each) for each in (page, page.using(unique='u'))]
            parent = outbox.enqueue(session, book.using(after=[child.id for child in children]))
        self.assertEqual(children[1].id, earlier.id)
        self.assertEqual(book.job(parent.id).status().state, 'blocked')
        until(lambda: count_unsent() == 0)

    def test_a_commit_first_sends_the_left_rows_of_its_key(self):
        def commit(task):
            with Session(engine) as session, session.begin():
                return outbox.enqueue(session, task).id

        with without_catching_up():
            with outage():
                first, other, second = (commit(book.using(key=key)) for key in ('ann', 'bob', 'ann'))
            gomq._relay._resting_until.clear()
            third = commit(book.using(key='ann'))
            self.assertEqual([job.id for job in book.queue.jobs()][-3:], [first, second, third])
        commit(book.using(key='bob'))
        self.assertEqual(book.job(other).status().state, 'queued')
        until(lambda: count_unsent() == 0)

    def test_a_commit_holds_no_lock_while_it_sends_and_deletes_its_row_later(self):
        with without_catching_up(), without_deleting(), writing_meanwhile(engine.url.database):
            with Session(engine) as session, session.begin():
                job = outbox.enqueue(session, page)
            self.assertEqual((page.job(job.id).status().state, count_unsent()), ('queued', 1))

    def test_no_other_thread_deletes_from_a_database_in_memory(self):
        memory = sa.create_engine('sqlite://')
        own = Outbox(memory, metadata)
        metadata.create_all(memory)
        with without_deleting(), Session(memory) as session:
            own.enqueue(session, page)
            session.commit()
            self.assertEqual(session.scalar(sa.text('select count(*) from gomq_outbox')), 0)

    def test_a_rollback_starts_no_sweep(self):
        with without_catching_up() as catch_up, Session(engine) as session:
            job = outbox.enqueue(session, page)
        catch_up.assert_not_called()
        with self.assertRaises(gomq.GomqError) as raised:
            job.status()
        self.assertEqual(raised.exception.code, 'NO_SUCH_JOB')

    def test_an_engine_with_autocommit_loses_no_row(self):
        own = Outbox(sa.create_engine(f'sqlite{PLACE}', isolation_level='AUTOCOMMIT'), metadata)
        with outage():
            with Session(engine) as session, session.begin():
                job = own.enqueue(session, page)
            self.assertEqual(count_unsent(), 1)
        self.assertEqual(job.status().state, 'queued')

    def test_an_async_handle_follows_its_row_through_an_outage(self):
        async def place():
            own = create_async_engine(f'sqlite+aiosqlite{PLACE}')
            with outage():
                async with AsyncSession(own) as session, session.begin():
                    job = await Outbox(own, metadata).enqueue_async(session, page.using(dedupe_id='d'))
            await own.dispose()
            return await job.result(timeout=20), job.id, job.is_duplicate

        earlier = page.using(dedupe_id='d').enqueue()
        earlier.complete()
        self.assertEqual(asyncio.run(place()), (None, earlier.id, True))
        until(lambda: count_unsent() == 0)
