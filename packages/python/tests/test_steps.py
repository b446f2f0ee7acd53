"""Named steps, without a broker."""

import asyncio
import contextlib
import json
import sys
import time
import unittest
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from datetime import date, timedelta
from decimal import Decimal
from unittest import mock

import gomq
from gomq._messages import StoreStep
from gomq._recorder import Recorder
from gomq.testing import Child, capture, run

flows = gomq.connect('http://127.0.0.1:1').queue('flows')
ITEM = {'id': '', 'receipt': '', 'attempt': 1, 'maxAttempts': 1}
DAY = timedelta(days=1)


@dataclass
class Order:
    total: Decimal
    due: date


ORDER = Order(Decimal('9.90'), date(2027, 1, 2))


def load() -> Order:
    return ORDER


@flows.task
def halve(order: Order) -> Decimal:
    return order.total / 2


@flows.task(takes_job=True)
def refuse(job: gomq.Job) -> None:
    job.fail('no money')


@flows.task(takes_job=True)
def refund(job: gomq.Job) -> Decimal:
    order = job.step('load', load)
    first, second = job.call('halves', (halve.prepare(order), halve.enqueue(order)))
    job.sleep('wait', DAY)
    try:
        job.call('pay', refuse.prepare())
    except gomq.JobDeadError:
        return first + second + len(job.call('none', []))
    return Decimal(0)


class Results(unittest.TestCase):
    def test_a_step_returns_its_stored_value_with_its_type_also_the_first_time(self):
        seen = []
        for steps in ({}, {'load': ORDER}):
            run(lambda job: seen.append(job.step('load', load)), steps=steps)
        self.assertEqual(seen, [ORDER, ORDER])
        self.assertIsNot(seen[0], ORDER)

    def test_a_result_that_would_not_come_back_equal_raises_only_when_it_is_used(self):
        self.assertEqual(run(lambda job: job.step('load', lambda: ORDER) is None).steps, ['load'])
        for use in (lambda order: order.total, bool, str, list, lambda order: order == 1, lambda order: 1 + order):
            with self.assertRaisesRegex(gomq.InvalidValueError, "'load' is done, but has no result.*annotated"):
                run(lambda job, use=use: use(job.step('load', lambda: ORDER)))

    def test_a_name_comes_once_unless_its_step_has_raised(self):
        def handler(job):
            with contextlib.suppress(ZeroDivisionError):
                job.step('pay', lambda: 1 / 0)
            return [job.step('pay', int) for _ in range(job.value)]

        self.assertEqual(run(handler, 1).result, [0])
        with self.assertRaisesRegex(gomq.InvalidValueError, 'two steps named'):
            run(handler, 2)

    def test_a_step_beyond_the_limit_is_refused_before_it_runs_and_so_is_each_later_one(self):
        answer = Future()
        answer.set_result({'steps': [], 'stepsLeft': 1, 'result': 7, 'code': None})
        job = gomq.Job(mock.Mock(ask=lambda *_: answer), 'q', ITEM)
        self.assertEqual(job.step('last', int), 7)
        for name in ('more', 'undo'):
            with self.assertRaisesRegex(gomq.GomqError, "'more' is refused"):
                job.step(name, self.fail)

    def test_odd_arguments_are_refused_before_anything_runs(self):
        for handler in (
            lambda job: job.step('', self.fail),
            lambda job: job.step('\U0001f600' * 129, self.fail),
            lambda job: job.step('a', 5),
            lambda job: job.step('a', asyncio.sleep, 0),
            lambda job: job.sleep('a', 5),
            lambda job: job.call('a', ORDER),
            lambda job: job.call('a', refuse.prepare(), notify=str),
        ):
            with self.assertRaises((TypeError, gomq.InvalidValueError)):
                run(handler)


class Calls(unittest.TestCase):
    def test_a_capture_runs_a_whole_flow(self):
        with capture():
            self.assertEqual(refund.enqueue().result(), ORDER.total)

    def test_a_run_ends_at_the_first_wait_that_it_was_not_given(self):
        first = run(refund)
        self.assertEqual((first.outcome, first.steps, len(first.after)), ('suspended', ['load', 'halves'], 1))
        self.assertEqual(first.children, [Child('flows', 'halve', {'order': {'total': '9.90', 'due': '2027-01-02'}})])
        steps = {'halves': [Decimal(1), Decimal(2)], 'wait': None, 'pay': gomq.JobDeadError('no', 'JOB_DEAD')}
        self.assertEqual(run(refund, steps=steps).result, Decimal(3))

    def test_a_handler_that_swallows_the_suspension_takes_no_step_and_decides_nothing(self):
        def handler(job):
            for call in (
                lambda: job.sleep('wait', DAY),
                lambda: job.step('undo', job.log, 'undone'),
                lambda: job.call('more', refuse.prepare()),
                job.suspend,
            ):
                with self.assertRaises(gomq.JobStopped):
                    call()
            job.fail('swallowed')

        done = run(handler)
        self.assertEqual((done.outcome, done.steps, done.logs), ('suspended', ['wait'], []))

    def test_around_sees_no_error(self):
        ends = []

        @contextlib.contextmanager
        def around(job):
            yield
            ends.append(job.id)

        self.assertEqual((run(refund, around=around).outcome, ends), ('suspended', ['test']))

    @mock.patch('gomq._step_runners._QUIET_SECONDS', 0.3)
    def test_the_calls_of_threads_make_one_suspension_after_their_steps(self):
        def handler(job):
            pool = ThreadPoolExecutor()
            pool.submit(job.step, 'slow', time.sleep, 1)
            return list(
                pool.map(
                    lambda name, wait: time.sleep(wait) or job.call(name, refuse.prepare()), 'abc', [0, 0.02, 0.04]
                )
            )

        first, *calls = run(handler).steps
        self.assertEqual((first, sorted(calls)), ('slow', ['a', 'b', 'c']))


class Declined(Exception):
    def __init__(self, card, reason):
        self.card, self.reason, self.code = card, reason, 'DECLINED'

    def __str__(self):
        return f'{self.card}: {self.reason}'


def decline():
    raise Declined(7, 'no money')


def result_of(handler):
    """Runs a job to its end."""
    with capture({'flows': handler}):
        return flows.add(None).result()


class Errors(unittest.TestCase):
    def test_a_caught_error_comes_again_with_its_class_message_and_code(self):
        tries = [decline, str]

        def handler(job):
            try:
                return job.step('charge', tries.pop(0))
            except Declined as error:
                job.sleep('wait', DAY)
                return [str(error), error.code]

        self.assertEqual(result_of(handler), ['7: no money', 'DECLINED'])

    def again(self, error):
        with self.assertRaises(type(error)) as caught:
            run(lambda job: job.step('charge', self.fail), steps={'charge': error})
        self.assertIsNot(caught.exception, error)
        return caught.exception

    def test_a_caught_error_comes_again_with_its_args_and_slots(self):
        for error in (OSError(2, 'No such file', '/x'), OSError('away'), KeyError('k'), ValueError('x' * 900, 2**70)):
            again = self.again(error)
            self.assertEqual((type(again), again.args, str(again)), (type(error), error.args, str(error)))
        again = self.again(OSError(2, 'No such file', '/x'))
        self.assertEqual((again.errno, again.filename), (2, '/x'))

    def test_a_caught_error_keeps_its_plain_attributes_but_not_the_largest_of_too_many(self):
        error, kept = ValueError(DAY), {'code': 402, 'body': {'why': [None]}, 'note': 'x' * 1000}
        vars(error).update(html='x' * 1100, pair=(1, 2), ratio=float('nan'), due=DAY, **kept)
        again = self.again(error)
        self.assertEqual((vars(again), str(again)), (kept, str(error)))

    def test_a_class_that_no_imported_module_has_comes_as_a_gomq_error(self):
        for module, name in (('this', 'Lost'), ('os', 'system'), ('builtins', 'SystemExit'), (__name__, 'a.<locals>')):
            error = type(name, (Exception,), {'__module__': module})('gone')
            with self.assertRaisesRegex(gomq.GomqError, f'{name}: gone'):
                run(lambda job: job.step('charge', self.fail), steps={'charge': error})
        self.assertNotIn('this', sys.modules)

    def test_a_loop_that_sleeps_between_the_tries_of_a_step_makes_each_try_once(self):
        tries = [decline, decline, decline, int]

        async def handler(job):
            for index in range(9):
                with contextlib.suppress(Declined):
                    return await job.step('pay', lambda: tries.pop(0)())
                await job.sleep(f'back off {index}', DAY)

        self.assertEqual((result_of(handler), tries), (0, []))

    def test_the_next_item_of_a_pool_or_a_semaphore_does_not_count_as_catching(self):
        def plain(job):
            with ThreadPoolExecutor(1) as pool:
                pool.submit(job.step, 'bad', decline)
                pool.submit(job.step, 'good', int)

        async def limited(job):
            slot = asyncio.Semaphore()

            async def branch(name, function):
                async with slot:
                    await job.step(name, function)

            await asyncio.gather(branch('bad', decline), branch('good', int), return_exceptions=True)

        self.assertEqual([run(plain).steps, run(limited).steps], [['good'], ['good']])

    def test_another_try_or_a_step_after_a_success_does_not_count_as_catching(self):
        def again(job):
            try:
                job.step('pay', decline)
            except Declined:
                job.step('pay', int)

        async def beside(job):
            flaky = asyncio.create_task(job.step('flaky', decline))
            await job.step('first', asyncio.sleep, 0.02)
            await job.step('second', int)
            await asyncio.gather(flaky, return_exceptions=True)

        self.assertEqual([run(again).steps, run(beside).steps], [['pay'], ['first', 'second']])

    def test_each_branch_may_catch_an_error(self):
        def in_thread(job):
            try:
                job.step('bad', decline)
            except Declined:
                job.step('undo', int)

        async def in_task(job):
            with contextlib.suppress(Declined):
                await job.step('bad', decline)
            await job.step('undo', int)

        async def branching(job):
            await asyncio.create_task(in_task(job))

        async def joining(job):
            async def branch():
                await job.step('bad', decline)

            await asyncio.gather(branch(), return_exceptions=True)
            await job.step('undo', int)

        for handler in (lambda job: ThreadPoolExecutor().submit(in_thread, job).result(), branching, joining):
            self.assertEqual(run(handler).steps, ['bad', 'undo'])

    def test_a_step_that_decides_is_not_stored_and_ends_the_run(self):
        for decide, outcome in (
            (lambda job: job.postpone(delay_ms=1), 'postponed'),
            (lambda job: job.nack(), 'failed'),
            (lambda job: job.fail('no'), 'dead'),
            (lambda job: job.suspend(children=[refuse.prepare()]), 'suspended'),
        ):
            done = run(lambda job, decide=decide: [job.step('charge', decide, job), self.fail()])
            self.assertEqual((done.outcome, done.steps), (outcome, []))

    def test_a_step_that_raises_beside_a_sleep_fails_the_attempt(self):
        async def late():
            await asyncio.sleep(0.02)
            decline()

        async def gathered(job):
            await asyncio.gather(job.sleep('wait', DAY), job.step('pay', late))

        async def wrapped(job):
            try:
                await gathered(job)
            except Declined as error:
                raise Declined(error.card, 'another error') from None

        def plain(job):
            with ThreadPoolExecutor() as pool:
                pool.submit(job.sleep, 'wait', DAY)
                job.step('pay', lambda: time.sleep(0.02) or decline())

        for handler in (gathered, wrapped, plain):
            with self.assertRaises(Declined):
                run(handler)

    @unittest.skipIf(sys.version_info < (3, 11), 'it has no TaskGroup')
    def test_a_task_group_that_fails_gives_up_its_sleep(self):
        async def handler(job):
            try:
                async with asyncio.TaskGroup() as group:
                    group.create_task(job.sleep('wait', DAY))
                    group.create_task(job.step('pay', decline))
            except Exception:
                await job.step('undo', int)
                await job.sleep('cool off', DAY)

        self.assertEqual(run(handler).steps, ['pay', 'undo', 'cool off'])

    def test_each_branch_gets_as_far_as_its_sleep_unless_one_decides(self):
        async def handler(job):
            async def branch():
                for name in 'ab':
                    await job.step(name, asyncio.sleep, 0.02)
                await (job.fail('fraud') if job.value else job.sleep('late', DAY))

            await asyncio.gather(job.sleep('early', DAY), branch())

        self.assertEqual(run(handler).steps, ['a', 'b', 'early', 'late'])
        self.assertEqual(run(handler, True).outcome, 'dead')


class Found(unittest.TestCase):
    def test_a_job_is_found_by_its_unique_name(self):
        with capture():
            first, second = flows.add(1, unique='first'), flows.add(2, unique='second')
            flows.find('first').complete('yes')
            found = gomq.connect_async('http://127.0.0.1:1').queue('flows').find('second')
            self.assertTrue(asyncio.run(found.cancel()))
            self.assertEqual((first.result(), asyncio.run(found.status()).id), ('yes', second.id))


class Async(unittest.TestCase):
    def test_gathered_branches_make_one_suspension_however_many_stored_steps_each_has(self):
        async def handler(job):
            async def branch(count):
                for index in range(count):
                    await job.step(f'{count} {index}', self.fail)
                await job.sleep(f'wait {count}', DAY)

            await asyncio.gather(job.step('slow', asyncio.sleep, 0.05), branch(0), branch(50))

        done = run(handler, steps={f'50 {index}': None for index in range(50)})
        self.assertEqual(done.steps, ['slow', 'wait 0', 'wait 50'])

    @unittest.skipIf(sys.version_info < (3, 11), 'it has no TaskGroup')
    def test_a_task_group_lets_its_steps_end_when_a_call_suspends(self):
        async def handler(job):
            async with asyncio.TaskGroup() as group:
                group.create_task(job.step('slow', asyncio.sleep, 0.05))
                group.create_task(job.sleep('wait', DAY))

        self.assertEqual(run(handler).steps, ['slow', 'wait'])

    @unittest.skipIf(sys.version_info < (3, 11), 'it has no TaskGroup')
    def test_the_failed_calls_of_a_task_group_fail_the_job_together(self):
        async def handler(job):
            async with asyncio.TaskGroup() as group:
                for name in 'ab':
                    group.create_task(job.call(name, refuse.prepare()))

        asking = mock.patch.object(Recorder, 'ask', autospec=True, side_effect=Recorder.ask)
        with asking as ask, self.assertRaisesRegex(Exception, 'TaskGroup'):
            run(handler, steps=dict.fromkeys('ab', gomq.JobDeadError('no', 'JOB_DEAD')))
        last = ask.call_args.args[-1]
        self.assertEqual(last.fields['onChildFailure'], 'fail')
        self.assertEqual({call['name'] for call in json.loads(last.steps)}, {'a', 'b'})

    def test_a_step_that_is_cancelled_while_it_is_stored_does_not_run_again(self):
        ready, stored, ran = Future(), Future(), []
        ready.set_result({'steps': [], 'stepsLeft': 9})
        parent = mock.Mock(ask=lambda _, request: stored if isinstance(request, StoreStep) else ready)
        job = gomq.AsyncJob(parent, 'q', ITEM)

        async def handler():
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(job.step('pay', ran.append, 1), 0.05)
            stored.set_result({'result': 7, 'code': None})
            return await job.step('pay', ran.append, 2)

        self.assertEqual((asyncio.run(handler()), ran), (7, [1]))

    def test_when_a_handler_raises_its_running_steps_end_and_no_other_begins(self):
        ran = []

        async def work(name):
            await asyncio.sleep(0.02)
            ran.append(name)

        async def handler(job):
            async def branch():
                await job.step('slow', work, 'slow')
                await job.step('next', ran.append, 'next')

            await asyncio.gather(branch(), job.step('slower', asyncio.sleep, 0.1), job.step('bad', lambda: 1 / 0))

        with self.assertRaises(ZeroDivisionError):
            run(handler)
        self.assertEqual(ran, ['slow'])

    def test_a_timeout_cancels_a_step_which_may_be_tried_again(self):
        async def handler(job):
            with contextlib.suppress(asyncio.TimeoutError):
                await asyncio.wait_for(job.step('ask', asyncio.sleep, 5, 'late'), 0.01)
            return await job.step('ask', asyncio.sleep, 0, 'again')

        self.assertEqual(run(handler).result, 'again')

    def test_the_error_of_a_step_that_is_not_awaited_fails_the_attempt(self):
        async def handler(job):
            job.step('bill', lambda: 1 / 0).close()

        with self.assertRaises(ZeroDivisionError):
            run(handler)
