import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, jobKind } from '@gomq/client'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import {
  PYTHON_PACKAGE,
  skipWithoutPython,
  startProgram,
  startPythonFile,
} from '../../support/workers/worker-process.js'

const broker = sharedBroker()

skipWithoutPython()

const WORKER = `from __future__ import annotations
import os, gomq
from dataclasses import dataclass
from datetime import datetime, timedelta

shop = gomq.connect(os.environ['URL']).queue('shop')

@shop.task
def extend(loan: Loan, days: int = 1) -> Loan:
    return Loan(loan.due + timedelta(days))

@shop.task(takes_job=True)
async def thumbnail(job: gomq.AsyncJob, width: int) -> object:
    await job.write(width)
    resize = await gomq.connect_async(os.environ['URL']).queue('shop').add({'width': width}, kind='resize')
    return await resize.result()

@dataclass
class Loan:
    due: datetime

if __name__ == '__main__':
    shop.work()
`

test('Node.js enqueues Python tasks, and Python enqueues a kind of Node.js in the same queue', async () => {
  startPythonFile(WORKER, { URL: broker.httpUrl })
  await using mq = await connect(broker.url)
  const shop = mq.queue('shop')
  const kinds = { resize: jobKind<{ width: number }, { pixels: number }>() }
  mq.queue('shop', { kinds }).work({ resize: (job) => ({ pixels: job.value.width ** 2 }) })

  const extended = await shop.add({ loan: { due: new Date('2027-03-01T09:00:00Z') } }, { kind: 'extend' })
  expect(await extended.result()).toEqual({ due: '2027-03-02T09:00:00+00:00' })
  expect(await (await shop.add({ width: 3 }, { kind: 'thumbnail' })).result()).toEqual({ pixels: 9 })

  const wrong = await shop.add({ loan: { due: 5 } }, { kind: 'extend', maxAttempts: 2, retry: { delaysMs: [0] } })
  await expect(wrong.result()).rejects.toThrow('the argument loan.due is 5; expected datetime')
  expect(await wrong.status()).toMatchObject({ state: 'dead', attempt: 2 })
})

const CHORD_WORKER = `import os, gomq
from datetime import timedelta
from decimal import Decimal

client = gomq.connect(os.environ['URL'])
offers, orders = client.queue('offers'), client.queue('orders')

@offers.task(attempt_timeout_ms=timedelta(minutes=1))
def quote(price: bytes) -> Decimal:
    return Decimal(price.decode())

@orders.task(takes_job=True)
def cheapest(job: gomq.Job) -> Decimal:
    return min(child.result for child in job.results())

if __name__ == '__main__':
    gomq.work(offers, orders)
`

test("a parent gets each child's result as the child's task declares it, and marked bytes arrive", async () => {
  startPythonFile(CHORD_WORKER, { URL: broker.httpUrl })
  await using mq = await connect(broker.url)
  const prices = ['100.00', '9.90'].map((price) => ({
    kind: 'quote',
    value: { price: { $bytes: Buffer.from(price) } },
  }))
  const after = await mq.queue('offers').addAll(prices)
  expect(await (await mq.queue('orders').add({}, { kind: 'cheapest', after })).result()).toBe('9.90')
})

const MODEL_WORKER = `import os, gomq, pydantic

files = gomq.connect(os.environ['URL']).queue('files')

class Plain(pydantic.BaseModel):
    data: bytes

class Binary(Plain, val_json_bytes='base64'):
    pass

@files.task
def plain(file: Plain) -> str:
    return file.data.hex()

@files.task
def binary(file: Binary) -> str:
    return file.data.hex()

if __name__ == '__main__':
    gomq.work(files)
`

test('a Buffer in a pydantic model arrives as its bytes, or its job is dead and names the cure', async ({ skip }) => {
  skip(missing('fastapi') !== undefined, missing('fastapi'))
  const program = join(temporaryDirectory(), 'program.py')
  writeFileSync(program, MODEL_WORKER)
  startProgram(pathOf('fastapi')!, ['-B', program], { env: { PYTHONPATH: PYTHON_PACKAGE, URL: broker.httpUrl } })
  await using mq = await connect(broker.url)
  const run = async (kind: string, data: unknown) =>
    (await mq.queue('files').add({ file: { data } }, { kind, maxAttempts: 1 })).result()
  expect([await run('binary', Buffer.of(0xff)), await run('plain', 'abcd')]).toEqual(['ff', '61626364'])
  await expect(run('plain', Buffer.of(0xff))).rejects.toThrow('val_json_bytes')
})

const LIMITED_WORKER = `import os, time, gomq

bills = gomq.connect(os.environ['URL']).queue('bills', retry={'delays_ms': [1]})

@bills.task(takes_job=True, max_attempts=2)
def decline(job, nacks=False):
    if nacks:
        return job.nack(delay_ms=1, reason=f'{job.attempt} of {job.max_attempts}')
    raise ValueError(f'{job.attempt} of {job.max_attempts}')

@bills.task(max_attempts=1, attempt_timeout_ms=50)
def hang():
    time.sleep(600)

@bills.task(max_attempts=1)
def pay():
    print('paying', flush=True)
    time.sleep(600)

def notify(job, error):
    print(job.id, 'is dead', flush=True)

if __name__ == '__main__':
    bills.work(on_dead=notify, close_timeout=0)
`

test("a task's attempts and time limit hold for the jobs of Node.js", async () => {
  const worker = startPythonFile(LIMITED_WORKER, { URL: broker.httpUrl })
  await using mq = await connect(broker.url)
  const bills = mq.queue('bills')
  for (const [value, options, attempt, error] of [
    [{}, { kind: 'decline' }, 2, 'ValueError: 2 of 2'],
    [{ nacks: true }, { kind: 'decline' }, 2, '2 of 2'],
    [{}, { kind: 'decline', maxAttempts: 1 }, 1, 'ValueError: 1 of 1'],
    [{}, { kind: 'hang' }, 1, 'within 50 ms'],
    [{}, { kind: 'hang', attemptTimeoutMs: 60 }, 1, 'within 60 ms'],
  ] as const) {
    const job = await bills.add(value, options)
    await expect(job.result()).rejects.toThrow(error)
    expect(await job.status()).toMatchObject({ state: 'dead', attempt })
    await expect.poll(() => worker.stdout).toContain(`${job.id} is dead`)
  }

  const payment = await bills.add({}, { kind: 'pay' })
  await expect.poll(() => worker.stdout).toContain('paying')
  worker.kill('SIGTERM')
  await expect(payment.result()).rejects.toThrow('the job runs once')
})
