"""A user's program for mypy. With strict options, each `type: ignore` must hide an error."""

from dataclasses import dataclass

from typing_extensions import assert_type

import gomq

shop = gomq.connect().queue('shop')


@dataclass
class Order:
    cents: int


@shop.task
def refund(order: Order, reason: str = '') -> int:
    return order.cents


@shop.task(max_attempts=5)
async def look_up(id: int) -> Order:
    return Order(id)


@shop.task(retry_for=(OSError, KeyError), schedule={'cron': '@daily'})
def sweep() -> int:
    assert_type(gomq.current_job(), gomq.Job)
    sweep.using(after=[refund.prepare(Order(1)), look_up.enqueue(1)]).enqueue()
    sweep.using(retry_for=OSError)  # type: ignore[call-arg]
    raise gomq.RetryJob(delay_ms=5000)


async def fetch(id: int) -> Order:
    return Order(id)


@shop.task
async def ping() -> str:
    return 'pong'


@shop.task(takes_job=True)
def export(job: gomq.Job, rows: int) -> list[str]:
    order = job.step('load', Order, rows)
    assert_type(job.step('count', lambda: order.cents), int)
    assert_type(job.call('one', refund.prepare(order)), int)
    assert_type(job.call('all', [refund.prepare(order) for _ in range(rows)]), list[int])
    assert_type(job.call('both', (refund.prepare(order), look_up.job('id'))), tuple[int, Order])
    assert_type(job.call('approval', ping.prepare(), notify=lambda id: shop.prepare(id)), str)
    job.step('pay', refund, 'order')  # type: ignore[arg-type]
    job.call('value', order)  # type: ignore[call-overload]
    job.sleep('wait', 5)  # type: ignore[arg-type]
    return []


@shop.task(takes_job=True, kind='ask')
async def answer(job: gomq.AsyncJob, question: str) -> str:
    assert_type(await job.step('fetch', fetch, 1), Order)
    assert_type(await job.step('plain', refund, Order(1)), int)
    assert_type(await job.call('ping', ping.job_async('id')), str)
    assert_type(await job.call('all', [ping.prepare()]), list[str])
    await job.step('wrong', fetch, '1')  # type: ignore[call-overload]
    return question


def right_calls() -> None:
    assert_type(refund(Order(1)), int)
    assert_type(refund.enqueue(Order(1), reason='late').result(), int)
    assert_type(refund.using(delay_ms=5).enqueue(order=Order(1)).result(), int)
    assert_type(look_up.enqueue(1).result(), Order)
    assert_type(look_up.job('id').result(), Order)
    assert_type(export.enqueue(5).result(), list[str])
    assert_type(answer.enqueue('why?').result(), str)
    refund.schedule('nightly', {'cron': '@daily'}, Order(1))
    shop.add(1, after=[refund.enqueue(Order(1))])
    shop.work()


async def right_async_calls() -> None:
    assert_type(await look_up(1), Order)
    assert_type(await (await ping.enqueue_async()).result(), str)
    assert_type(await refund.job_async('id').result(), int)


async def wrong_calls() -> None:
    refund(1)  # type: ignore[arg-type]
    refund.enqueue()  # type: ignore[call-arg]
    refund.enqueue({'cents': 1})  # type: ignore[arg-type]
    refund.enqueue(Order(1), why='late')  # type: ignore[call-arg]
    refund.enqueue(Order(1)).result().upper()  # type: ignore[attr-defined]
    refund.using(delay=5)  # type: ignore[call-arg]
    refund.using(delay_ms=5).enqueue(1)  # type: ignore[arg-type]
    refund.prepare('order')  # type: ignore[arg-type]
    refund.schedule('nightly', {'cron': '@daily'}, 'order')  # type: ignore[arg-type]
    await look_up.enqueue_async('1')  # type: ignore[arg-type]
    export.enqueue('5')  # type: ignore[arg-type]
    answer.enqueue(5)  # type: ignore[arg-type]
    shop.task(max_attempts='5')  # type: ignore[call-overload]
    shop.task(takes_job=True)(len)  # type: ignore[arg-type]
