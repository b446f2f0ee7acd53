"""`gomq.current_job`."""

import asyncio
import unittest

from offline import client

import gomq

queue = client.queue('current')


@queue.task
def plain():
    gomq.current_job().progress(1)
    return gomq.current_job().attempt


@queue.task
async def in_thread():
    return await asyncio.to_thread(lambda: gomq.current_job(gomq.AsyncJob).attempt)


class CurrentJob(unittest.TestCase):
    def test_any_task_finds_its_job(self):
        run = gomq.testing.run(plain, {}, attempt=3)
        self.assertEqual((run.result, run.progress), (3, 1))
        self.assertEqual(gomq.testing.run(in_thread, {}, attempt=2).result, 2)

    def test_there_is_none_outside_a_job(self):
        gomq.testing.run(plain, {})
        self.assertRaisesRegex(LookupError, 'no job is running', plain)

    def test_a_plain_handler_has_no_async_job(self):
        with self.assertRaisesRegex(TypeError, 'not an async def'):
            gomq.testing.run(lambda _: gomq.current_job(gomq.AsyncJob), {})
