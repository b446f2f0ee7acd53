import asyncio
import importlib.util
import socket
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime, timezone
from decimal import Decimal

from offline import client

import gomq
from gomq.testing import Enqueued, capture

books = client.queue('books')


@books.task
def read(page: str) -> str:
    return page.upper()


@books.task(takes_job=True)
async def split(job: gomq.AsyncJob, text: str) -> str | None:
    if job.checkpoint is None:
        return await job.suspend(children=[read.prepare(page) for page in text.split()], checkpoint='split')
    await read.enqueue_async('index')
    return ' '.join([child.result async for child in job.results()])


@books.task(takes_job=True)
def hesitate(job: gomq.Job) -> int:
    if job.postponements == 0:
        job.postpone(delay_ms=60_000)
    elif job.attempt == 1:
        job.nack(delay_ms=5, reason='not yet')
    return job.attempt


@books.task
def price() -> Decimal:
    return Decimal('9.90')


@books.task
def again() -> None:
    again.enqueue()


class NoBrokerTest(unittest.IsolatedAsyncioTestCase):
    """The clients have the address of a socket that must get no connection."""

    def setUp(self):
        self.server = socket.create_server(('127.0.0.1', 0))
        self.addCleanup(self.server.close)
        self.server.setblocking(False)
        url = f'127.0.0.1:{self.server.getsockname()[1]}'
        self.mails = gomq.connect(url, timeout=0).queue('mails', max_attempts=2)
        self.async_mails = gomq.connect_async(url, timeout=0).queue('mails')

    def tearDown(self):
        self.assertRaises(BlockingIOError, self.server.accept)

    def test_a_run_keeps_what_its_handler_and_its_threads_enqueue(self):
        def bill(job):
            self.mails.add(1, headers={'aB': 'c'}, deliver_at=noon)
            threads.submit(self.mails.add_all, [b'2'], kind='bytes').result()
            self.mails.schedule('nightly', {'cron': '@daily'})
            self.mails.set_tenant('ann', is_paused=True)
            return [self.mails.remove_schedule('nightly'), self.mails.remove_schedule('nightly'), self.mails.tenants()]

        noon = datetime(2027, 3, 1, 12, tzinfo=timezone.utc)
        with ThreadPoolExecutor(1) as threads:
            threads.submit(print, end='').result()
            run = gomq.testing.run(bill)
        first = Enqueued('mails', None, 1, {'headers': {'aB': 'c'}, 'deliver_at': noon})
        self.assertEqual((run.enqueued, run.result), ([first, Enqueued('mails', 'bytes', b'2')], [True, False, []]))

    def test_a_run_reads_the_schedules_that_it_has_set(self):
        def subscribe(job):
            for name in 'cab':
                self.mails.schedule(name, {'cron': '@daily'}, [name])
            names = [each.name for each in self.mails.schedules(after='a')]
            return [names, self.mails.get_schedule('a').value, self.mails.get_schedule('d')]

        self.assertEqual(gomq.testing.run(subscribe).result, [['b', 'c'], ['a'], None])

    async def test_runs_at_the_same_time_keep_their_own_jobs(self):
        async def bill(job):
            await asyncio.gather(*(self.async_mails.add(job.value) for _ in range(20)))

        runs = await asyncio.gather(*(gomq.testing.run_async(bill, number) for number in range(3)))
        self.assertEqual([[job.value for job in run.enqueued] for run in runs], [[0] * 20, [1] * 20, [2] * 20])

    async def test_handles_threads_and_tasks_that_outlive_the_block_reach_no_broker(self):
        is_over = threading.Event()
        with capture() as captured:
            job = self.mails.add('handle')
            thread = threading.Thread(target=lambda: is_over.wait() and asyncio.run(self.async_mails.add('thread')))
            thread.start()
            task = asyncio.create_task(self.async_mails.add('task'))
        await task
        is_over.set()
        thread.join()
        self.assertEqual([job.cancel(), job.cancel(), job.status().state], [True, False, 'cancelled'])
        self.assertEqual([job.value for job in captured.jobs], ['handle', 'task', 'thread'])
        self.assertIsNone(self.mails._transport.stand_in())

    def test_a_call_in_an_executor_belongs_to_the_test_that_has_submitted_it(self):
        is_over = threading.Event()
        with ThreadPoolExecutor(1) as old, ThreadPoolExecutor(1) as new:
            old.submit(int).result()
            with capture() as captured:
                for executor in (old, new):
                    executor.submit(is_over.wait)
                    executor.submit(self.mails.add, 'late')
            is_over.set()
            self.assertEqual([each.submit(self.mails._transport.stand_in).result() for each in (old, new)], [None] * 2)
        self.assertEqual([job.value for job in captured.jobs], ['late'] * 2)

    @unittest.skipUnless(importlib.util.find_spec('anyio'), 'needs anyio')
    async def test_the_threads_of_fastapi_serve_later_tests(self):
        from anyio.to_thread import run_sync

        with capture() as captured:
            await run_sync(self.mails.add, 1)
        self.assertEqual((len(captured.jobs), await run_sync(self.mails._transport.stand_in)), (1, None))

    async def test_a_task_that_is_left_from_one_capture_adds_to_the_next(self):
        with capture():
            task = asyncio.create_task(self.async_mails.add(1))
        with capture() as captured:
            await task
        self.assertEqual(len(captured.jobs), 1)

    def test_a_job_of_the_real_broker_is_unknown(self):
        job = self.mails.job('real')
        with capture():
            for call in (job.status, job.cancel, job.result, job.complete, lambda: list(job.output())):
                self.assertRaisesRegex(gomq.GomqError, 'reaches no broker', call)

    def test_a_worker_does_not_start(self):
        with capture():
            self.assertRaisesRegex(RuntimeError, 'a worker cannot start', self.mails.work, print)

    def test_a_wait_for_a_job_without_a_handler_ends_at_once(self):
        with capture() as captured:
            self.assertRaisesRegex(gomq.WaitTimeoutError, 'give capture the handlers', self.mails.add(1).result)
            self.assertEqual(captured.run(), [])

    def test_other_handlers_are_given_by_queue(self):
        with capture({'mails': lambda job: [job.value, job.tenant, job.max_attempts]}):
            self.assertEqual(self.mails.add(1, tenant='ann').result(), [1, 'ann', 2])


class CaptureTest(unittest.TestCase):
    def test_it_runs_a_flow_and_what_that_enqueues(self):
        for run in (lambda: captured.run(), lambda: asyncio.run(captured.run_async())):
            with capture() as captured:
                job = split.enqueue('one two')
                self.assertEqual(job.status().state, 'queued')
                self.assertEqual([each.result for each in run()], [None, 'ONE', 'TWO', 'ONE TWO', 'INDEX'])
                self.assertEqual((job.result(), run()), ('ONE TWO', []))

    def test_a_parent_reads_the_typed_result_of_a_child(self):
        def gather(job):
            return [repr([child.result, price.job(child.id).result()]) for child in job.results()]

        with capture({'books': {'gather': gather}}):
            job = books.add(None, kind='gather', after=[price.enqueue()])
            self.assertEqual(job.result(), ["[Decimal('9.90'), Decimal('9.90')]"])

    def test_a_wait_runs_only_what_its_job_needs(self):
        with capture():
            other = read.enqueue('other')
            self.assertEqual([split.enqueue('one').result(), other.status().state], ['ONE', 'queued'])

    def test_a_job_waits_for_its_approval_and_dies_with_a_cancelled_one(self):
        with capture() as captured:
            approvals = books.add_all([1, 2], kind='approval')
            first, second = [read.using(after=[each]).enqueue('a') for each in approvals]
            self.assertEqual(captured.run(), [])
            approvals[0].complete()
            approvals[1].cancel()
            self.assertEqual(first.result(), 'A')
            self.assertRaises(gomq.JobDeadError, second.result)

    def test_a_postponed_or_failed_job_waits_for_the_next_call(self):
        with capture() as captured:
            job = hesitate.enqueue()
            outcomes = [[run.outcome for run in captured.run()] for _ in range(3)]
        self.assertEqual((outcomes, job.result()), ([['postponed'], ['failed'], ['done']], 2))

    def test_the_error_of_a_handler_reaches_the_test_and_its_job_is_dead(self):
        with capture({'books': {'torn': lambda job: 1 / 0}}) as captured:
            job = books.add(None, kind='torn')
            self.assertRaises(ZeroDivisionError, captured.run)
            self.assertRaisesRegex(gomq.JobDeadError, 'ZeroDivisionError', job.result)

    def test_duplicates_are_not_enqueued(self):
        with capture() as captured:
            unique, deduped = read.using(unique='a'), read.using(dedupe_id='a')
            self.assertEqual([each.enqueue('a').is_duplicate for each in (unique, deduped) * 2], [0, 0, 1, 1])
            captured.run()
            self.assertEqual([each.enqueue('a').is_duplicate for each in (unique, deduped)], [0, 1])
            jobs = [read.using(dedupe_id='b', replace=True, delay_ms=5).enqueue(page) for page in 'ab']
            self.assertEqual([job.status().state for job in jobs], ['cancelled', 'queued'])

    def test_a_run_within_a_capture_adds_its_jobs_to_that(self):
        with capture() as captured:
            self.assertEqual(gomq.testing.run(again).enqueued, captured.jobs)
            self.assertRaisesRegex(RuntimeError, 'still add others', captured.run)
