"""The outbox in Django, on SQLite in the folder FOLDER. The queues have no worker."""

import asyncio
import contextlib
import contextvars
import json
import os
import shutil
import subprocess
import sys
import time
import unittest
from unittest import mock

import django
import django.test
from asgiref.sync import async_to_sync
from django.conf import settings
from django.core.management import call_command
from django.db import connections, transaction
from django.tasks import task
from django.tasks.exceptions import TaskResultDoesNotExist
from django.test.utils import CaptureQueriesContext
from outages import lost_answers, outage, settle, until, without_catching_up, without_deleting, writing_meanwhile

import gomq
from gomq._relay import _sweep, sweeping
from gomq._sent_rows import delete_waiting
from gomq._transport import Transport
from gomq.django._table import Table

MAIN, COPY = (os.path.join(os.environ['FOLDER'], name) for name in ('main.db', 'copy.db'))
SQLITE = {'ENGINE': 'django.db.backends.sqlite3'}
settings.configure(
    INSTALLED_APPS=['gomq.django'],
    DATABASES={
        'default': {**SQLITE, 'NAME': MAIN},
        'read_only': {**SQLITE, 'NAME': f'file:{COPY}?mode=ro'},
        'mirror': {**SQLITE, 'NAME': COPY, 'TEST': {'MIRROR': 'default'}},
        'down': {**SQLITE, 'NAME': os.path.join(os.environ['FOLDER'], 'missing', 'down.db')},
    },
    TASKS={'default': {'BACKEND': 'gomq.django.backend.TaskBackend'}},
)
django.setup()
call_command('migrate', verbosity=0)
rows = django.apps.apps.get_model('gomq', 'OutboxRow').objects
unsent = rows.exclude(request='')
client = gomq.connect()
queue = client.queue('default')


@task
def bill(order=0):
    return order


@queue.task
def mail(text: str = '') -> str:
    return text


@queue.task(takes_job=True)
def last(job):
    return [child.result for child in job.results()]


def ids():
    return [job.id for job in queue.jobs()]


def sweep(alias='default'):
    time.sleep(0.2)
    _sweep(Table(alias), None, lambda _: queue._transport)
    delete_waiting()


class Case(unittest.TestCase):
    def setUp(self):
        delete_waiting()
        rows.all().delete()
        settle()
        queue.remove(states=['queued', 'blocked', 'done', 'cancelled', 'dead'])


class LeftRows(Case):
    def test_a_worker_sends_the_rows_of_a_queue_that_it_does_not_know(self):
        with without_catching_up(), outage(), transaction.atomic():
            job = mail.enqueue()
        del gomq._outbox.transports['default']
        with sweeping({'another': gomq.connect()._transport}):
            until(lambda: not rows.exists())
        self.assertEqual(ids(), [job.id])

    def test_a_producer_sends_its_rows_after_an_outage(self):
        with outage():
            with transaction.atomic():
                job = mail.enqueue()
            time.sleep(0.7)
        until(lambda: ids() == [job.id] and not rows.exists())

    def test_a_producer_sends_the_rows_that_another_has_left(self):
        with transaction.atomic():
            left = mail.enqueue()
            transaction.get_connection().run_on_commit.clear()
        time.sleep(0.2)
        with transaction.atomic():
            job = mail.enqueue()
        until(lambda: ids() == [job.id, left.id])

    def test_a_copy_of_the_database_sends_nothing(self):
        with without_catching_up(), outage(), transaction.atomic():
            mail.enqueue()
        shutil.copy(MAIN, COPY)
        with self.assertLogs('gomq') as logs:
            sweep('read_only')
        self.assertIn('readonly', logs.output[0])
        sweep('mirror')
        self.assertEqual(ids(), [])

    def test_a_job_that_is_gone_is_not_added_again(self):
        with without_catching_up(), lost_answers(), transaction.atomic():
            mail.enqueue()
        self.assertEqual((queue.remove(states=['queued']), rows.count()), (1, 1))
        sweep()
        self.assertEqual((ids(), rows.count()), ([], 0))

    def test_a_row_that_is_gone_is_not_sent(self):
        with transaction.atomic():
            rows.filter(id=mail.enqueue().id).delete()
        self.assertEqual(ids(), [])

    def test_a_damaged_row_holds_up_no_other(self):
        rows.create(id='0' * 24, queue='default', request='{', due_at=0)
        with without_catching_up(), outage(), transaction.atomic():
            job = mail.enqueue()
        sweep()
        self.assertEqual(ids(), [job.id])
        self.assertNotEqual(rows.get().refusal, '')


def left(add):
    """Commits a row as a producer does that then dies."""
    with transaction.atomic():
        job = add()
        transaction.get_connection().run_on_commit.clear()
    return job


def committed(add):
    with transaction.atomic():
        return add()


def refused_once(code):
    """The broker refuses the first request, as often as it is sent."""
    request, keys = Transport.request, []

    def refuse(*args, key=None, **more):
        keys.append(key)
        if key == keys[0]:
            raise gomq.GomqError('refused', code)
        return request(*args, key=key, **more)

    return mock.patch.object(Transport, 'request', refuse)


class Order(Case):
    def setUp(self):
        super().setUp()
        self.enterContext(without_catching_up())

    def test_no_job_passes_the_left_rows_of_its_key(self):
        ann = mail.using(key='ann')
        for name, add in [
            ('commit', lambda: committed(ann.enqueue)),
            ('add_all', lambda: committed(lambda: queue.add_all([ann.prepare()])[0])),
            ('no transaction', ann.enqueue),
            ("Django's task", bill.using(key='ann').enqueue),
            ('coroutine', lambda: asyncio.run(ann.enqueue_async())),
        ]:
            with self.subTest(name):
                Case.setUp(self)
                first = left(ann.enqueue)
                left(mail.using(key='bob').enqueue)
                second = left(ann.enqueue)
                later = add()
                self.assertEqual(ids(), [first.id, second.id, later.id])

    def test_an_older_payload_does_not_replace_a_newer_one(self):
        newest = mail.using(unique='u', replace=True)
        left(lambda: newest.enqueue('old'))
        committed(lambda: newest.enqueue('new'))
        sweep()
        jobs = [queue._transport.request('GET', 'jobs', {'id': id}) for id in ids()]
        self.assertEqual([job['value']['text'] for job in jobs], ['new'])

    def test_the_clocks_of_the_producers_do_not_decide(self):
        jobs = [left(mail.using(key='ann').enqueue).id for _ in range(3)]
        for due_at, id in enumerate(reversed(jobs)):
            rows.filter(id=id).update(due_at=due_at)
        sweep()
        self.assertEqual(ids(), jobs)

    def test_a_row_with_many_keys_waits_for_each(self):
        earlier = [left(mail.using(key=f'{key}').enqueue).id for key in range(0, 1000, 100)]
        committed(lambda: queue.add_all([mail.using(key=f'{key}').prepare() for key in range(1000)]))
        self.assertEqual(ids()[:10], earlier)

    def test_a_row_that_follows_a_waiting_row_waits_too(self):
        first = left(mail.using(key='ann').enqueue)
        second = left(mail.using(key='ann', unique='u').enqueue)
        committed(mail.using(unique='u').enqueue)
        self.assertEqual(ids(), [])
        sweep()
        self.assertEqual((ids(), unsent.count()), ([first.id, second.id], 0))

    def test_a_full_broker_keeps_the_order(self):
        with refused_once('DISK_FULL'):
            jobs = [committed(mail.using(key='ann').enqueue) for _ in range(2)]
        self.assertEqual(ids(), [])
        self.assertRaisesRegex(gomq.GomqError, f'waits for the job {jobs[0].id}', jobs[1].status)
        jobs.append(committed(mail.using(key='ann').enqueue))
        self.assertEqual(ids(), [job.id for job in jobs])

    def test_an_invalid_row_does_not_hold_up_its_key(self):
        left(mail.using(key='ann', tenant='a/b').enqueue)
        self.assertEqual([committed(mail.using(key='ann').enqueue).id], ids())

    def test_a_parent_does_not_take_another_job_with_the_id_of_its_child(self):
        child = left(mail.enqueue)
        body = {'queue': 'another', 'body': 1, 'id': child.id}
        queue._transport.request('POST', 'jobs', json.dumps(body).encode())
        left(last.using(after=[child]).enqueue)
        sweep()
        self.assertEqual((ids(), rows.exclude(refusal='').count()), ([], 2))


class Locks(Case):
    def test_no_lock_is_held_while_a_commit_or_a_sweep_waits_for_the_broker(self):
        with without_catching_up(), without_deleting(), writing_meanwhile(MAIN):
            with transaction.atomic():
                jobs = [mail.enqueue(), mail.enqueue()]
                transaction.get_connection().run_on_commit.pop()
            self.assertEqual(ids(), [jobs[0].id])
            sweep()
        self.assertEqual((ids(), rows.count()), ([job.id for job in jobs], 0))

    def test_a_commit_writes_nothing_more_and_its_rows_are_deleted_together(self):
        with without_catching_up(), without_deleting(), CaptureQueriesContext(connections['default']) as queries:
            with transaction.atomic():
                first, _, duplicate = (mail.using(unique=name).enqueue() for name in 'aba')
                parent = last.using(after=[first, duplicate]).enqueue()
            self.assertEqual((len(ids()), ids()[-1], unsent.count()), (3, parent.id, 4))
            delete_waiting()
        # The second one makes room for the duplicate's note.
        self.assertEqual(sum(each['sql'].startswith('DELETE') for each in queries), 2)
        self.assertEqual(rows.get().duplicate_of, first.id)

    def test_sent_rows_are_deleted_without_a_sweep(self):
        for _ in range(2):
            with without_catching_up(), transaction.atomic():
                mail.enqueue()
            until(lambda: not rows.exists())

    def test_a_program_deletes_its_rows_when_it_exits(self):
        program = 'from django_cases import *\nwithout_deleting().start()\nwith transaction.atomic(): mail.enqueue()'
        subprocess.run([sys.executable, '-B', '-c', program], check=True)
        self.assertEqual((len(ids()), rows.count()), (1, 0))

    def test_each_batch_of_a_backlog_has_new_rows(self):
        with without_catching_up(), outage(), transaction.atomic():
            jobs = [mail.enqueue().id for _ in range(5)]
        rows.update(due_at=django.db.models.F('due_at') - 1)
        with (
            without_deleting(),
            mock.patch('gomq._relay.BATCH_ROWS_MAX', 2),
            mock.patch('gomq.django._table.BATCH_ROWS_MAX', 2),
        ):
            has_more = [_sweep(Table('default'), None, lambda _: queue._transport) for _ in range(3)]
        self.assertEqual((has_more, ids()), ([True, True, False], jobs))


class Duplicates(Case):
    def chord(self):
        child = mail.using(unique='u').enqueue('first')
        return child, last.using(after=[child]).enqueue()

    def test_a_handle_and_a_parent_follow_the_earlier_job(self):
        for fault in (contextlib.nullcontext, outage):
            self.setUp()
            earlier = mail.using(unique='u').enqueue()
            with fault(), transaction.atomic():
                child, parent = self.chord()
            self.assertEqual(parent.status().state, 'blocked')
            self.assertEqual((child.status().id, child.id, child.is_duplicate), (earlier.id, earlier.id, True))
            # The parent has only borrowed its child.
            parent.cancel(children=True)
            delete_waiting()
            self.assertEqual((earlier.status().state, unsent.count()), ('queued', 0))

    def test_a_parent_waits_for_the_row_of_its_child(self):
        with without_catching_up(), outage(), transaction.atomic():
            child, parent = self.chord()
        rows.filter(id=parent.id).update(due_at=0)
        sweep()
        self.assertEqual(rows.get().refusal, '')
        sweep()
        self.assertEqual(ids(), [child.id, parent.id])

    def test_the_id_of_a_duplicate_gives_the_earlier_result_until_its_note_is_due(self):
        with transaction.atomic():
            first, second = (bill.using(unique='b').enqueue(order) for order in (1, 2))
            id = second.id
        self.assertEqual((second.id, bill.get_result(id).args), (first.id, [1]))
        until(lambda: not unsent.exists())
        self.assertEqual(bill.get_result(id).args, [1])
        rows.update(due_at=0)
        sweep()
        self.assertFalse(rows.exists())

    def test_a_capture_follows_them_too(self):
        with gomq.testing.capture():
            with transaction.atomic():
                self.chord()
                child, parent = self.chord()
            self.assertEqual((child.is_duplicate, parent.result()), (True, ['first']))


class Reading(Case):
    def test_an_unknown_id_asks_no_unrelated_database(self):
        self.assertRaises(TaskResultDoesNotExist, bill.get_result, '0' * 24)

    def test_a_result_is_ready_and_a_handle_waits_while_the_row_is_unsent(self):
        with without_catching_up(), outage():
            with transaction.atomic():
                result, job = bill.enqueue(), mail.enqueue()
                group = queue.add_all([bill.prepare(1), bill.prepare(2)])
            result.refresh()
            self.assertEqual((result.status, bill.get_result(group[1].id).args), ('READY', [2]))
        self.assertRaisesRegex(gomq.WaitTimeoutError, 'gomq_outbox', job.result, 0.1)
        group[1]._timeout = 0.1
        self.assertRaisesRegex(gomq.UnavailableError, 'gomq_outbox', group[1].cancel)
        with sweeping({'default': queue._transport}):
            job.complete('sent')
            until(lambda: not rows.exists())
        self.assertEqual(job.result(), 'sent')

    def test_the_handle_of_a_refused_row_has_the_reason(self):
        with without_catching_up(), transaction.atomic():
            job = mail.using(tenant='a/b').enqueue()
        self.assertRaisesRegex(gomq.GomqError, 'set aside.*tenant', job.result)


class Paths(Case):
    def test_the_jobs_of_tasks_commit_with_the_rows_on_every_path(self):
        other = gomq.connect_async().queue('default')
        for name, count, add in [
            ('add', 1, lambda: [queue.add(mail.prepare())]),
            ('add_all', 3, lambda: queue.add_all([mail.prepare(), bill.prepare(), 'value'])),
            ('prepared child', 2, lambda: [queue.add('value', after=iter([mail.prepare()]))]),
            ('enqueued child', 2, lambda: [queue.add('value', after=[mail.enqueue()])]),
            ("Django's chord", 2, lambda: [bill.using(after=[bill.prepare(1)]).enqueue()]),
            ('enqueue_async', 1, lambda: [async_to_sync(mail.enqueue_async)()]),
            ('async add', 1, lambda: [async_to_sync(other.add)(mail.prepare())]),
            ('async add_all', 2, lambda: async_to_sync(other.add_all)([mail.prepare()] * 2)),
        ]:
            with self.subTest(name):
                self.setUp()
                with contextlib.suppress(KeyError), transaction.atomic():
                    raise KeyError(add())
                with transaction.atomic():
                    jobs = add()
                    self.assertEqual(ids(), [])
                self.assertEqual((len(ids()), ids()[-len(jobs) :]), (count, [job.id for job in jobs]))

    def test_a_plain_value_is_added_at_once(self):
        with transaction.atomic():
            self.assertEqual([queue.add('value').id], ids())

    def test_a_prepared_job_keeps_its_queue_and_options(self):
        self.assertRaises(TypeError, queue.add, mail.prepare(), tenant='ann')
        self.assertRaises(ValueError, client.queue('another').add, mail.prepare())

    def test_a_coroutine_may_outlive_the_thread_that_has_waited_for_it(self):
        async def view():
            return contextvars.copy_context()

        self.assertEqual([async_to_sync(view)().run(asyncio.run, mail.enqueue_async()).id], ids())


class InTestCase(django.test.TestCase):
    def test_a_job_is_added_when_the_outermost_block_of_the_code_ends_well(self):
        with gomq.testing.capture() as captured, self.captureOnCommitCallbacks() as callbacks:
            mail.enqueue('at once')
            with contextlib.suppress(KeyError), transaction.atomic():
                with transaction.atomic():
                    mail.enqueue('rolled back')
                raise KeyError
            with transaction.atomic():
                mail.enqueue('first')
                with contextlib.suppress(KeyError), transaction.atomic():
                    raise KeyError(mail.enqueue('savepoint'))
                mail.enqueue('second')
                self.assertEqual(len(captured.jobs), 1)
        self.assertEqual([job.value['text'] for job in captured.jobs], ['at once', 'first', 'second'])
        self.assertEqual((callbacks, connections['default'].execute_wrappers), ([], []))
