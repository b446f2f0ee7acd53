"""A user's program for mypy. With strict options, each `type: ignore` must hide an error."""

import contextlib
from collections.abc import Iterator

import gomq

scans = gomq.connect().queue('scans', max_attempts=3)


def ocr(job: gomq.Job) -> list[object]:
    job.suspend(children=[scans.prepare(1, kind='page')], after=[scans.add(2), 'id'])
    return [child.result for child in job.results()]


async def ask(job: gomq.AsyncJob) -> list[object]:
    await job.write('text')
    return [child.result async for child in job.results()]


def count(job: gomq.Job[list[str]]) -> int:
    job.value.upper()  # type: ignore[attr-defined]
    return len(job.value)


@contextlib.contextmanager
def each_job(job: gomq.Job) -> Iterator[None]:
    yield


declared: dict[str, gomq.Handler] = {'count': count, 'ask': ask}
inferred = {'ocr': ocr, 'ask': ask}
scans.work(declared, setup=print, around=each_job, timeout=0.5, max_jobs=10)
scans.work(inferred)
gomq.testing.run(count, ['a'], checkpoint=1).output.clear()
gomq.testing.run(count, attempt='last')  # type: ignore[arg-type]
scans.work(ocr)
scans.work({'ocr': ocr, 'ask': ask})
scans.add(1, priority='high')  # type: ignore[arg-type]
scans.add(1, delay=5)  # type: ignore[call-arg]
scans.schedule('nightly', {'cron': '0 2 * * *'}, 'sales', kind='report')
scans.schedule('nightly', {'every_ms': '1h'})  # type: ignore[typeddict-item]


async def serve() -> list[object]:
    job = await gomq.connect_async().queue('answers').add('why?', tenant='ann')
    return [(await job.status()).tenant, *[item.value async for item in job.output()]]
