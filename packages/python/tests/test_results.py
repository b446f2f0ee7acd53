"""A job whose handler returns is done. The reader of a result that was not stored gets the error."""

import asyncio
import unittest
from decimal import Decimal

from offline import client

import gomq
from gomq._outcomes import failure_of
from gomq.testing import capture

hooks = client.queue('hooks')


@hooks.task
def notify(index):
    return [object(), float('nan'), {'total': Decimal(1)}][index]


@hooks.task
def sign(body: bytes) -> bytes:
    return body[::-1]


class ResultTest(unittest.TestCase):
    def test_the_job_is_done_and_its_caller_gets_the_error(self):
        reasons = ['it has the type object', 'it is nan', r"\['total'\] has the type Decimal.*annotate the task"]
        for index, reason in enumerate(reasons):
            with self.subTest(reason), capture() as captured:
                job, message = notify.enqueue(index), f'is done, but has no result: the result.*{reason}'
                self.assertEqual([run.outcome for run in captured.run()], ['done'])
                self.assertEqual((job.status().state, job.status().code), ('done', 'INVALID_ARGUMENT'))
                self.assertRaisesRegex(gomq.InvalidValueError, message, job.result)
                self.assertRaisesRegex(gomq.InvalidValueError, message, asyncio.run, notify.job_async(job.id).result())

    def test_a_run_is_done_and_its_result_raises(self):
        for run in (gomq.testing.run(notify, {'index': 0}), gomq.testing.run(lambda job: object())):
            self.assertIn("outcome='done', result=NoResult", repr(run))
            self.assertRaisesRegex(gomq.InvalidValueError, 'the result is not JSON', getattr, run, 'result')

    def test_only_a_parent_that_reads_the_result_fails_and_for_good(self):
        def read(job):
            [child] = job.results()
            try:
                return child.result
            except gomq.InvalidValueError as error:
                return [child.state, child.id in str(error), failure_of(error, job._refusals)['outcome']]

        async def count(job):
            return len([repr(child) async for child in job.results()])

        with capture({'hooks': {'read': read, 'count': count}}):
            jobs = [hooks.add(None, kind=kind, after=[notify.enqueue(0)]) for kind in ('read', 'count')]
            self.assertEqual([job.result() for job in jobs], [['done', True, 'dead'], 1])

    def test_a_parent_gets_a_result_that_does_not_fit_its_task_as_it_is(self):
        with capture({'hooks': {'read': lambda job: [child.result for child in job.results()]}}):
            children = [sign.enqueue(b'') for _ in range(3)]
            children[0].complete({'by': 'ann'})
            children[1].complete()
            children[2].cancel()
            parent = hooks.add(None, kind='read', after=children, on_child_failure='run')
            self.assertEqual(parent.result(), [{'by': 'ann'}, None, None])

    def test_the_handle_of_a_task_completes_with_what_arrives_equal(self):
        with capture():
            signed, other = sign.enqueue(b''), sign.enqueue(b'')
            for job in (signed, notify.enqueue(0)):
                self.assertRaisesRegex(gomq.InvalidValueError, 'has the type Decimal', job.complete, Decimal(25))
            signed.complete(b'ab')
            asyncio.run(sign.job_async(other.id).complete(b'cd'))
            self.assertEqual([signed.result(), other.result()], [b'ab', b'cd'])

    def test_a_test_states_bytes_and_the_results_of_children_as_they_arrive(self):
        self.assertEqual(gomq.testing.run(sign, {'body': b'\xff\0'}).result, b'\0\xff')
        run = gomq.testing.run(lambda job: str(sum(each.result for each in job.results())), results=[Decimal('9.90')])
        self.assertEqual(run.result, '9.90')

    def test_a_task_that_returns_a_coroutine_has_not_run(self):
        task = hooks.task(kind='unawaited')(lambda: asyncio.sleep(0))
        self.assertRaisesRegex(TypeError, 'returned a coroutine', gomq.testing.run, task)
