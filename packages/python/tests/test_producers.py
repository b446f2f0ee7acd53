"""These tests need a broker without users, whose HTTP address is in GOMQ_URL."""

import asyncio
import dataclasses
import inspect
import json
import os
import socket
import threading
import unittest
import uuid
from datetime import date, datetime, timezone
from urllib.parse import quote
from urllib.request import Request, urlopen

import gomq

URL = os.environ.get('GOMQ_URL', '')

needs_broker = unittest.skipUnless(URL, 'needs a broker in GOMQ_URL')


def call(method, path, body=None):
    data = body and json.dumps(body).encode()
    with urlopen(Request(f'{URL}/v1/{path}', data, {'Content-Type': 'application/json'}, method=method)) as response:
        return json.load(response)


def new_queue(connect=gomq.connect, **settings):
    return connect(URL).queue(uuid.uuid4().hex, **settings)


@needs_broker
class ProducerTest(unittest.TestCase):
    def test_the_newest_payload_replaces_the_waiting_one(self):
        queue = new_queue()
        first = queue.add(1, unique='doc', replace=True)
        later = queue.add_all([2, 3], unique='doc', replace=True)
        self.assertEqual([(job.id, job.is_duplicate) for job in later], [(first.id, True)] * 2)
        self.assertEqual(first.status().value, 3)

    def test_jobs_are_found_cancelled_and_removed_by_their_key(self):
        queue = new_queue()
        self.assertEqual(queue.remove(states=['queued'], key='a'), 0)
        added = queue.add_all(range(150), key='a')
        queue.add_all([queue.prepare(0, key='ab'), queue.prepare(0)])
        found = queue.jobs(key='a', states=['queued', 'delayed'])
        self.assertEqual([job.id for job in found], [job.id for job in added])
        for wrong in [{'key': None}, {'key': ''}, {'states': []}, {'states': 'queued'}]:
            with self.assertRaises(ValueError):
                queue.remove(**{'states': ['queued'], **wrong})
        with self.assertRaises(gomq.GomqError):
            queue.remove(states=None, key='a')
        self.assertEqual(queue.cancel(states=['queued'], key='a'), 150)
        self.assertEqual(queue.counts(key='a')['cancelled'], 150)
        self.assertEqual(queue.remove(states=['queued', 'cancelled'], key='a'), 150)
        self.assertEqual(queue.counts()['queued'], 2)

    def test_an_async_queue_replaces_and_finds_jobs(self):
        async def run():
            queue = new_queue(gomq.connect_async)
            await asyncio.gather(*(queue.add(value, unique='a', replace=True) for value in range(5)), queue.add(9))
            self.assertEqual([(await job.status()).value async for job in queue.jobs(key='a')], [4])
            self.assertEqual(await queue.cancel(states=['queued'], key='a'), 1)
            self.assertEqual(await queue.remove(states=['cancelled'], key='a'), 1)
            self.assertEqual(sum((await queue.counts()).values()), 1)

        asyncio.run(run())

    def test_the_status_has_the_value_and_the_tenant(self):
        queue = new_queue()
        for value in [{'id': 2**63}, 'text', b'text', b'\xff', None]:
            status = queue.add(value, tenant='ann').status()
            self.assertEqual((status.value, status.tenant), (value, 'ann'))
            self.assertIn(status, {status})
            self.assertEqual(len(dataclasses.astuple(status)), 7)

    def test_a_prepared_job_keeps_the_value_that_it_was_given(self):
        queue, value = new_queue(), [1]
        prepared = queue.prepare(value)
        value.append(2)
        self.assertEqual(queue.add_all([prepared])[0].status().value, [1])

    def test_a_refusal_has_the_names_of_python(self):
        for name, value in [('ttl_ms', -1), ('max_attempts', 0), ('retry', {'first_ms': -1})]:
            with self.subTest(name), self.assertRaises(gomq.InvalidValueError) as raised:
                new_queue().add(1, **{name: value})
            self.assertIn(name, str(raised.exception))
            self.assertNotRegex(str(raised.exception), '[a-z][A-Z]')
        with self.assertRaisesRegex(gomq.InvalidValueError, '"ttlMs"'):
            new_queue().schedule('nightly', {'cron': '@daily', 'time_zone': 'ttlMs'})

    def test_a_producer_warns_once_of_the_settings_that_an_operator_has_stated(self):
        name = uuid.uuid4().hex
        gomq.connect(URL).queue(name).add(1)
        with self.assertNoLogs('gomq'):
            gomq.connect(URL).queue(name, max_attempts=1, tenants={'in_work_max': 2}).add(1)
            gomq.connect(URL).queue(name, in_work_max=3).add_all([1])
        call('PUT', 'groups', {'name': f'$queues/{name}', 'maxAttempts': 5, 'inWorkMax': 5})
        with self.assertLogs('gomq') as logs:
            for _ in range(3):
                gomq.connect(URL).queue(name, max_attempts=2, in_work_max=4).add(1)
        self.assertEqual(len(logs.output), 1)
        self.assertIn('keeps its maxAttempts, inWorkMax', logs.output[0])

    def test_settings_that_the_queue_has_cause_no_warning(self):
        queue = new_queue(max_attempts=1, retry={'delays_ms': (5,)}, rate=False)
        call('PUT', 'groups', {'name': f'$queues/{queue.name}', 'maxAttempts': 1, 'retry': {'delaysMs': [5]}})
        with self.assertNoLogs('gomq'):
            queue.add(1)

    def test_a_schedule_adds_jobs_until_it_is_removed(self):
        queue, end = new_queue(), datetime(2100, 1, 1, tzinfo=timezone.utc)
        traits = {'priority': 3, 'tenant': 'ann', 'max_attempts': 2, 'retry': {'delays_ms': [5]}}
        when = {'cron': '0 2 * * *', 'time_zone': 'Europe/Berlin', 'skip_while_open': True, 'end_at': end}
        queue.schedule('nightly', when, {'since': date(2027, 3, 1)}, kind='report', headers={'a_b': 'c'}, **traits)
        name = f'{queue.name}#nightly'
        call('POST', 'schedules/run', {'name': name})
        [stored] = call('GET', f'schedules?name={quote(name)}')['items']
        self.assertEqual(
            [stored['timeZone'], stored['skipWhileOpen'], stored['endAt']],
            ['Europe/Berlin', f'$queues/{queue.name}', end.timestamp() * 1000],
        )
        job = call('GET', f'jobs?id={stored["lastRuns"][0]["jobId"]}')
        self.assertEqual([job['value'], job['kind'], job['headers']['a_b']], [{'since': '2027-03-01'}, 'report', 'c'])
        self.assertEqual([job['priority'], job['tenant'], job['maxAttempts']], [3, 'ann', 2])
        self.assertRaisesRegex(TypeError, 'cannot give its jobs unique', queue.schedule, 'other', when, unique='a')
        self.assertEqual([queue.remove_schedule('nightly'), queue.remove_schedule('nightly')], [True, False])

    def test_schedules_are_read_by_name_and_in_pages(self):
        queue, names = new_queue(), [f'customer#{1000 + i}' for i in range(102)]
        end = datetime(2100, 1, 1, tzinfo=timezone.utc)
        when = {'every_ms': 3_600_000, 'spread_ms': 60_000, 'skip_while_open': True, 'end_at': end}
        for name in names:
            queue.schedule(name, when, {'name': name})
        found = queue.get_schedule(names[7])
        self.assertEqual([found.when, found.value], [{**when, 'missed': 'last', 'version': 0}, {'name': names[7]}])
        self.assertEqual([found.next_run_at.minute, found.last_run_at, found.is_paused], [0, None, False])
        self.assertIsNone(queue.get_schedule('other'))
        self.assertEqual([each.name for each in queue.schedules()], names)
        self.assertEqual([each.name for each in queue.schedules(after=names[99])], names[100:])
        self.assertEqual(list(new_queue().schedules()), [])

    def test_the_jobs_of_a_schedule_get_the_settings_of_its_producer(self):
        queue = new_queue(max_attempts=1, in_work_max=3)
        queue.schedule('nightly', {'cron': '0 2 * * *'})
        call('POST', 'schedules/run', {'name': f'{queue.name}#nightly'})
        [job] = call('GET', f'jobs/list?queue={queue.name}')['items']
        [stored] = call('GET', f'groups?name=$queues/{queue.name}')['items']
        self.assertEqual([job['maxAttempts'], stored['maxAttempts'], stored['inWorkMax']], [1, 10, 3])

    def test_an_outdated_schedule_causes_a_warning(self):
        queue = new_queue()
        queue.schedule('hourly', {'every_ms': 3_600_000, 'version': 2})
        with self.assertLogs('gomq') as logs:
            queue.schedule('hourly', {'every_ms': 60_000, 'version': 1})
        self.assertIn('version', logs.output[0])

    def test_a_tenant_gets_a_plan_and_returns_to_that_of_the_queue(self):
        queue = new_queue(tenants={'in_work_max': 2})
        self.assertEqual(queue.tenants(), [])
        rate = {'count': 1000, 'per_ms': 86_400_000, 'burst': 1000, 'cost_per_job': 250}
        queue.set_tenant('acme', in_work_max=20, rate=rate)
        queue.add_all([1, 2], tenant='acme')
        queue.add(3, tenant='globex')
        queue.set_tenant('globex', is_paused=True)
        call('POST', 'groups/take', {'name': f'$queues/{queue.name}', 'max': 1})
        acme, globex = queue.tenants()
        self.assertEqual((acme.name, acme.in_work, acme.queued, acme.in_work_max), ('acme', 1, 1, 20))
        self.assertEqual((acme.rate, acme.used, acme.oldest_at.tzinfo), (rate, 250, timezone.utc))
        self.assertEqual((globex.in_work_max, globex.waits_for, globex.used), (2, 'pause', None))
        self.assertEqual([queue.reset_used('acme'), queue.reset_used('acme')], [250, 0])
        queue.set_tenant('acme', in_work_max=None, rate=False)
        [acme] = queue.tenants(tenant='acme')
        self.assertEqual((acme.in_work_max, acme.rate, len(queue.tenants(limit=1))), (2, None, 1))
        self.assertRaisesRegex(TypeError, 'did you mean is_paused', queue.set_tenant, 'acme', paused=True)
        self.assertRaisesRegex(gomq.InvalidValueError, 'in_work_max', queue.set_tenant, 'acme', in_work_max=-1)
        self.assertRaises(ValueError, queue.tenants, tenant='')


class AsyncProducerTest(unittest.IsolatedAsyncioTestCase):
    def test_it_has_the_calls_of_the_blocking_producer(self):
        def calls_of(kind):
            names = [name for name in dir(kind) if name[0] != '_' and name not in ('task', 'work')]
            calls = {name: each for name in names if callable(each := getattr(kind, name))}
            return {name: inspect.signature(each).parameters for name, each in calls.items()}

        self.assertEqual(inspect.signature(gomq.connect_async).parameters, inspect.signature(gomq.connect).parameters)
        for kind in (gomq.Client, gomq.Queue, gomq.JobHandle, gomq.FoundJob):
            self.assertEqual(calls_of(getattr(gomq, f'Async{kind.__name__}')), calls_of(kind))

    @needs_broker
    async def test_it_adds_awaits_completes_cancels_and_schedules(self):
        queue = new_queue(gomq.connect_async)
        approval, other = await queue.add_all([1, queue.prepare(2, unique='u')])
        self.assertTrue((await queue.add(3, unique='u')).is_duplicate)
        with self.assertRaises(gomq.WaitTimeoutError):
            await approval.result(timeout=0.01)
        await queue.job(approval.id).complete(date(2027, 3, 1))
        self.assertEqual([await approval.result(), (await approval.status()).value], ['2027-03-01', 1])
        self.assertTrue(await other.cancel())
        with self.assertRaises(gomq.JobCancelledError):
            await anext(other.output())
        await queue.schedule('nightly', {'cron': '@daily'})
        self.assertEqual([each async for each in queue.schedules()], [await queue.get_schedule('nightly')])
        self.assertTrue(await queue.remove_schedule('nightly'))
        names = [str(1000 + i) for i in range(102)]
        await asyncio.gather(*(queue.schedule(name, {'cron': '@yearly'}) for name in names))
        self.assertEqual([each.name async for each in queue.schedules(after=names[0])], names[1:])

    async def test_a_cancelled_wait_hangs_up(self):
        with socket.create_server(('127.0.0.1', 0)) as server, self.assertNoLogs('gomq'):
            job = gomq.connect_async(f'127.0.0.1:{server.getsockname()[1]}').queue('scans').job('a')
            wait = asyncio.ensure_future(job.result())
            connection, _ = await asyncio.to_thread(server.accept)
            with connection:
                self.assertIn(b'waitMs=20000', await asyncio.to_thread(connection.recv, 9999))
                wait.cancel()
                # Shorter than the poll, after which the thread would hang up anyway.
                connection.settimeout(15)
                self.assertEqual(await asyncio.to_thread(connection.recv, 9999), b'')

    async def test_a_cancelled_wait_ends_its_thread_although_no_broker_answers(self):
        with socket.socket() as closed:
            closed.bind(('127.0.0.1', 0))
            job = gomq.connect_async(f'127.0.0.1:{closed.getsockname()[1]}').queue('scans').job('a')
            before = set(threading.enumerate())
            with self.assertLogs('gomq') as logs:
                waits = asyncio.gather(job.result(), anext(job.output()))
                while not logs.output:
                    await asyncio.sleep(0.01)
                threads = set(threading.enumerate()) - before
                waits.cancel()
                await asyncio.gather(waits, return_exceptions=True)
                for thread in threads:
                    await asyncio.to_thread(thread.join, 20)
            self.assertEqual([thread.is_alive() for thread in threads], [False, False])
