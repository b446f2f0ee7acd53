from __future__ import annotations

import asyncio
import pickle
import typing
import unittest
from dataclasses import dataclass
from datetime import date
from decimal import Decimal

from offline import client

import gomq
from gomq._task import queues_with_tasks
from gomq.testing import Enqueued, capture

if typing.TYPE_CHECKING:
    from elsewhere import Unknown

shop = client.queue('shop')
DAY = date(2027, 3, 1)


@shop.task(max_attempts=5)
def refund(order: Order, reason: str = 'none') -> Receipt:
    """Pays an order back."""
    return Receipt(order.total, reason)


@shop.task(takes_job=True, kind='days')
async def list_days(job: gomq.AsyncJob, first: date, /, step: int = 1, *more: date, **named: date) -> list[date]:
    await job.write(step)
    return [day.replace(year=2028) for day in (first, *more, *named.values())]


def double(number: int) -> int:
    return 2 * number


doubling = shop.task(double)


@dataclass
class Order:
    total: Decimal


@dataclass
class Receipt:
    paid: Decimal
    reason: str


@dataclass
class Offer:
    total: Decimal


@dataclass
class RushOrder(Order):
    pass


ORDER = Order(Decimal('9.90'))


class TaskTest(unittest.TestCase):
    def test_a_task_is_still_its_function(self):
        self.assertEqual(refund(ORDER), Receipt(ORDER.total, 'none'))
        self.assertEqual((refund.__name__, refund.__doc__), ('refund', 'Pays an order back.'))
        self.assertIn(shop, queues_with_tasks())

    def test_the_payload_is_the_arguments_by_name_and_the_result_has_its_type(self):
        with capture() as captured:
            job = refund.enqueue(ORDER, reason='late')
            self.assertEqual([job.result(), refund.job(job.id).result()], [Receipt(ORDER.total, 'late')] * 2)
        value = {'order': {'total': '9.90'}, 'reason': 'late'}
        self.assertEqual(captured.jobs, [Enqueued('shop', 'refund', value, {'max_attempts': 5})])

    def test_asyncio_gets_the_same_result(self):
        async def enqueue():
            job = await refund.enqueue_async(ORDER)
            return [await job.result(), await refund.job_async(job.id).result()]

        with capture():
            self.assertEqual(asyncio.run(enqueue()), [Receipt(ORDER.total, 'none')] * 2)

    def test_every_kind_of_parameter_gets_its_argument(self):
        with capture() as captured:
            jobs = [list_days.enqueue(DAY), list_days.enqueue(DAY, 2, DAY, self=DAY)]
            self.assertEqual([job.result() for job in jobs], [[date(2028, 3, 1)] * count for count in (1, 3)])
            self.assertEqual([item.value for job in jobs for item in job.output()], [1, 2])
            self.assertRaisesRegex(TypeError, 'more', list_days.enqueue, DAY, more=DAY)
        self.assertEqual(list(captured.jobs[1].value), ['first', 'step', 'more', 'self'])
        self.assertEqual(len(gomq.testing.run(list_days, {'first': DAY, 'more': [DAY]}).result), 2)

    def test_options_of_one_call_leave_the_task_alone(self):
        with capture() as captured:
            shop.add_all([refund.using(delay_ms=5, max_attempts=1).using(tenant='ann').prepare(ORDER)])
            refund.enqueue(ORDER)
            doubling.using(key='a').schedule('nightly', {'cron': '@daily'}, number=2)
        options = [{'delay_ms': 5, 'max_attempts': 1, 'tenant': 'ann'}, {'max_attempts': 5}]
        self.assertEqual([job.options for job in captured.jobs], options)
        [schedule] = captured.schedules
        self.assertEqual(schedule, Enqueued('shop', 'double', {'number': 2}, {'key': 'a', 'cron': '@daily'}))

    def test_a_wrong_call_enqueues_nothing(self):
        with capture() as captured:
            self.assertRaisesRegex(TypeError, "refund: missing .* 'order'", refund.enqueue)
            self.assertRaisesRegex(TypeError, 'did you mean delay_ms', refund.using, delay=5)
            for order, message in [(object(), 'argument order is not JSON'), (Order(None), 'argument order.total is')]:
                self.assertRaisesRegex(gomq.InvalidValueError, message, refund.enqueue, order)
        self.assertEqual(captured.jobs, [])

    def test_a_payload_that_does_not_fit_is_refused(self):
        for value, message in [
            (None, 'needs the argument number'),
            ([1], 'needs an object'),
            ({'number': 1, 'dryRun': True}, "has no argument 'dryRun'; it takes number"),
            ({'number': '1'}, "the argument number is '1'; expected int"),
        ]:
            self.assertRaisesRegex(gomq.InvalidValueError, message, gomq.testing.run, doubling, value)

    def test_a_result_that_would_arrive_as_another_class_is_not_stored(self):
        def choose(index: int) -> Order | Offer:
            return [Offer(Decimal(1)), RushOrder(Decimal(1)), []][index]

        task = client.queue('choices').task(choose)
        with capture():
            for index, name in enumerate(['Offer', 'RushOrder']):
                job = task.enqueue(index)
                self.assertRaisesRegex(gomq.InvalidValueError, f'is done, but .* {name}, and would arrive', job.result)
            job = task.enqueue(2)
            self.assertRaisesRegex(gomq.InvalidValueError, 'the result is a list', job.result)
            self.assertEqual(job.status().state, 'done')

    def test_a_child_process_can_get_each_handler(self):
        handlers = pickle.loads(pickle.dumps(shop._tasks))
        self.assertEqual(gomq.testing.run(handlers, {'number': 2}, kind='double').result, 4)
        self.assertEqual(gomq.testing.run(handlers, {'first': DAY}, kind='days').result, ['2028-03-01'])

    def test_a_mistaken_declaration_is_explained(self):
        def wants_job(job: gomq.Job): ...

        def unknown(value: Unknown): ...

        def streams():
            yield

        queue = client.queue('mistakes')
        self.assertRaisesRegex(TypeError, 'takes_job=True', queue.task(wants_job).prepare)
        self.assertRaisesRegex(TypeError, 'argument value .*TYPE_CHECKING', queue.task(unknown).prepare, 1)
        self.assertRaisesRegex(TypeError, 'generator', queue.task, streams)
        self.assertRaisesRegex(TypeError, "kind='name'", queue.task, 'name')
        self.assertRaisesRegex(TypeError, 'first parameter', queue.task(takes_job=True), lambda: None)
        self.assertRaisesRegex(ValueError, 'can only lower', refund.using(max_attempts=1).using, max_attempts=6)
        refund.using(max_attempts=1).using(max_attempts=5)
        self.assertRaisesRegex(TypeError, 'did you mean max_attempts', queue.task(max_attempt=1), double)
        self.assertRaisesRegex(ValueError, 'already', client.queue('shop').task(kind='refund'), double)
        self.assertEqual([queue.task(kind='refund')(double).kind for _ in range(2)], ['refund'] * 2)
