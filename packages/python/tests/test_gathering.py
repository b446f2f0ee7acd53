"""Thousands of gathered calls. Most tests need a broker in GOMQ_URL, which they reach through a proxy of their own."""

import asyncio
import contextlib
import socket
import threading
import unittest
import uuid
from unittest import mock
from urllib.parse import urlsplit

from test_producers import URL, call, needs_broker

import gomq


class Proxy:
    """Counts connections and requests. It can lose the broker's answer to a batch, and then refuse the next batch."""

    def __init__(self):
        self.open = self.open_max = self.threads_max = self.requests = 0
        self.faults = []

    async def serve(self, reader, writer):
        self.open += 1
        self.open_max = max(self.open_max, self.open)
        from_broker, to_broker = await asyncio.open_connection(urlsplit(URL).hostname, urlsplit(URL).port)
        with contextlib.closing(writer), contextlib.closing(to_broker), contextlib.suppress(EOFError, OSError):
            while True:
                request = await message_of(reader)
                self.requests += 1
                self.threads_max = max(self.threads_max, threading.active_count())
                key = header_of(request, b'idempotency-key')
                if self.faults == [key]:
                    self.faults.clear()
                    body = b'{"code": "LIMIT_EXCEEDED", "subcode": "BUSY", "detail": "later"}'
                    writer.write(b'HTTP/1.1 429 Busy\r\nContent-Length: %d\r\n\r\n%s' % (len(body), body))
                    continue
                to_broker.write(request)
                answer = await message_of(from_broker)
                if self.faults == ['lose'] and b'add-all' in request:
                    self.faults = [key]
                    break
                writer.write(answer)
        self.open -= 1


async def message_of(reader):
    head = await reader.readuntil(b'\r\n\r\n')
    if header_of(head, b'transfer-encoding'):
        return head + await reader.readuntil(b'\r\n0\r\n\r\n')
    return head + await reader.readexactly(int(header_of(head, b'content-length') or 0))


def header_of(message, name):
    return message.lower().partition(b'\r\n%s: ' % name)[2].partition(b'\r\n')[0]


@needs_broker
class GatheringTest(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().set_debug(False)
        self.proxy = Proxy()
        server = await asyncio.start_server(self.proxy.serve, '127.0.0.1', limit=2**24)
        self.addCleanup(server.close)
        client = gomq.connect_async(f'127.0.0.1:{server.sockets[0].getsockname()[1]}', timeout=300)
        self.addAsyncCleanup(client.close)
        self.queue, self.other = client.queue(uuid.uuid4().hex), client.queue(uuid.uuid4().hex)

    def queued(self):
        return call('GET', f'jobs/counts?queue={self.queue.name}')['queued']

    async def test_adds_share_requests_and_each_gets_its_own_job(self):
        jobs = await asyncio.gather(*(self.queue.add(number) for number in range(5000)))
        self.assertLess(self.proxy.requests, 1000)
        statuses = await asyncio.gather(*(job.status() for job in jobs[::10]))
        self.assertEqual(([each.value for each in statuses], self.queued()), (list(range(0, 5000, 10)), 5000))
        self.assertLessEqual(self.proxy.open_max, 8)
        self.assertLess(self.proxy.threads_max, 30)

    async def test_adds_stay_in_their_own_queues(self):
        await asyncio.gather(*((self.other if number % 3 else self.queue).add(1) for number in range(300)))
        self.assertEqual(self.queued(), 100)

    async def test_a_refused_add_fails_alone(self):
        options = {50: {'priority': 99}, 51: {'after': ['0' * 24]}, 52: {'unique': 'a'}, 53: {'unique': 'a'}}
        adds = [self.queue.add('x' * 2**25 if at == 70 else at, **options.get(at, {})) for at in range(100)]
        answers = await asyncio.gather(*adds, return_exceptions=True)
        codes = {at: each.code for at, each in enumerate(answers) if isinstance(each, Exception)}
        self.assertEqual(codes, {50: 'INVALID_ARGUMENT', 51: 'NO_SUCH_JOB', 70: 'MESSAGE_TOO_LARGE'})
        self.assertNotIn('jobs[', str(answers[50]))
        self.assertEqual((answers[52].id, self.queued()), (answers[53].id, 96))

    async def test_a_batch_whose_answer_is_lost_is_stored_once(self):
        self.proxy.faults = ['lose']
        with self.assertLogs('gomq'):
            jobs = await asyncio.gather(*(self.queue.add(number) for number in range(500)))
        self.assertEqual((self.proxy.faults, len({job.id for job in jobs}), self.queued()), ([], 500, 500))

    async def test_an_add_that_is_cancelled_while_it_waits_is_not_sent_and_spares_the_others(self):
        # The proxy runs in this loop, so no request is answered before the cancellation.
        first = [asyncio.ensure_future(self.queue.add_all([1])) for _ in range(8)]
        cancelled, other = (asyncio.ensure_future(self.queue.add(2)) for _ in range(2))
        await asyncio.sleep(0)
        cancelled.cancel()
        await asyncio.gather(*first, other)
        self.assertEqual(self.queued(), 9)

    async def test_waits_take_turns_and_hold_up_neither_each_other_nor_other_calls(self):
        jobs = await self.queue.add_all(range(300))
        waits = [asyncio.ensure_future(job.result()) for job in jobs]
        await asyncio.sleep(0)
        with self.assertRaises(gomq.WaitTimeoutError):
            await jobs[0].result(timeout=0.01)
        await jobs[-1].complete('last')
        self.assertEqual([await waits[-1], await jobs[-1].result(timeout=0)], ['last', 'last'])
        await asyncio.gather(*(job.complete(at) for at, job in enumerate(jobs[:-1])))
        self.assertEqual(await asyncio.gather(*waits[:-1]), list(range(299)))
        self.assertLess(self.proxy.threads_max, 100)


class OutageTest(unittest.IsolatedAsyncioTestCase):
    async def test_calls_whose_time_is_over_do_not_each_wait_for_a_silent_broker(self):
        are_overdue, create_connection = threading.Event(), socket.create_connection

        def connect_late(*args):
            are_overdue.wait()
            return create_connection(*args)

        # A busy machine takes seconds to begin all calls, and a call that still has time may ask the broker.
        self.addCleanup(are_overdue.set)
        with (
            socket.create_server(('127.0.0.1', 0), backlog=1000) as server,
            mock.patch('socket.create_connection', connect_late),
            self.assertLogs('gomq'),
        ):
            queue = gomq.connect_async(f'127.0.0.1:{server.getsockname()[1]}', timeout=0.1).queue('mails')
            job = queue.job('a')
            calls = [each for _ in range(300) for each in (queue.add(1), job.status(), job.result(timeout=0.1))]
            gathered = asyncio.gather(*calls, return_exceptions=True)
            # All calls begin during the first sleep. The second is longer than their timeout and the second of grace.
            await asyncio.sleep(0)
            await asyncio.sleep(1.2)
            are_overdue.set()
            errors = await gathered
        self.assertEqual({type(error) for error in errors}, {gomq.UnavailableError})
        self.assertEqual(len(set(map(id, errors))), 900)
        self.assertLess(sum(error.__cause__ is not None for error in errors[1::3] + errors[2::3]), 100)
