import asyncio
import contextlib
import unittest

import gomq


def ocr(job):
    for page in range(job.checkpoint or 0, job.value['pages']):
        job.write(f'page {page + 1} ')
        job.save_checkpoint(page + 1)
        job.charge(2)
    job.progress(1)
    job.log('pages:', job.value['pages'])
    return {'pages': job.value['pages']}


async def split(job):
    if job.checkpoint is None:
        pages = gomq.connect().queue('pages')
        children = [pages.prepare(job.value, kind='page'), pages.prepare(b'\xff')]
        return await job.suspend(children=children, after=['approval'], checkpoint='split')
    return [child.result or child.error async for child in job.results()]


class RunTest(unittest.TestCase):
    def test_it_records_what_the_handler_does(self):
        done = {'output': ['page 2 '], 'logs': ['pages: 2'], 'checkpoint': 2, 'progress': 1, 'cost': 2}
        self.assertEqual(
            gomq.testing.run(ocr, {'pages': 2}, checkpoint=1), gomq.testing.Run('done', {'pages': 2}, **done)
        )

    def test_the_job_has_the_given_fields_and_its_value_has_been_through_json(self):
        def read(job):
            return [job.value == {'1': [2]}, job.max_attempts, job.headers, job.checkpoint, job.queue]

        fields = {'max_attempts': 3, 'headers': {'a_b': 'c'}, 'checkpoint': {'last_page': None}, 'queue': 'scans'}
        run = gomq.testing.run({'read': read, 'split': split}, {1: (2,)}, kind='read', **fields)
        self.assertEqual(run.result, [True, *fields.values()])

    def test_the_first_decision_counts(self):
        run = gomq.testing.run(lambda job: [job.postpone(delay_ms=5), job.fail('no')])
        self.assertEqual(run, gomq.testing.Run('postponed', delay_ms=5))
        run = gomq.testing.run(lambda job: [job.fail('no'), job.postpone(delay_ms=5)])
        self.assertEqual(run, gomq.testing.Run('dead', reason='no'))

    def test_an_async_handler_suspends_and_reads_its_children(self):
        first = gomq.testing.run(split, 'one')
        children = [gomq.testing.Child('pages', 'page', 'one'), gomq.testing.Child('pages', None, b'\xff')]
        self.assertEqual((first.outcome, first.children, first.after), ('suspended', children, ['approval']))
        dead = gomq.JobStatus('id', 'dead', 1, None, None, 'torn', None)
        second = gomq.testing.run(split, 'one', checkpoint=first.checkpoint, results=['ONE', dead])
        self.assertEqual(second.result, ['ONE', 'torn'])

    def test_errors_reach_the_test(self):
        self.assertRaises(KeyError, gomq.testing.run, ocr, {})
        self.assertRaisesRegex(TypeError, 'did you mean attempt', gomq.testing.run, ocr, atempt=1)

    def test_an_async_handler_may_have_an_async_around(self):
        @contextlib.asynccontextmanager
        async def around(job):
            await job.log('before')
            yield
            await job.log('after')

        run = asyncio.run(gomq.testing.run_async(split, checkpoint=1, around=around))
        self.assertEqual((run.logs, run.result), (['before', 'after'], []))
