import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished } from 'vitest'
import { backlog, endings } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'
import type { Stage } from '../../support/scenarios/stage.js'

const PAID_AT = new Date('2026-01-31T12:00:00Z')

class Receipt {
  number = 7
  print = () => `receipt ${this.number}`
}

/** As a model of Sequelize: it refers to itself, and `toJSON` has its columns. */
class Row {
  dataValues = { id: 7, paidAt: PAID_AT }
  options = { instance: this }
  toJSON = () => this.dataValues
}

class Money {
  #cents = 990
  get cents(): number {
    return this.#cents
  }
}

/** As a response of axios, or the one in its error. */
function circularResponse(status: number): object {
  const response = { status, request: {} }
  response.request = { response }
  return response
}

/** Expects a job whose handler ends with this call to run once, and to be done. */
async function expectDoneOnce({ queue }: Stage, lastCall: () => unknown) {
  const orders = queue('orders')
  let runs = 0
  orders.work(async () => {
    runs++
    return lastCall()
  })
  const job = await orders.add({ order: 7 })
  expect(await endings(orders)).toEqual({ done: 1, dead: 0 })
  expect(runs).toBe(1)
  return job
}

program('a handler that returns nothing is done', async (stage) => {
  await expectDoneOnce(stage, () => {})
})

for (const [what, returned, read] of [
  ['an instance of a class', new Receipt(), { number: 7 }],
  ['the rows of an ORM', [new Row()], [{ id: 7, paidAt: PAID_AT }]],
  ['a BigInt from a database', { id: 2n ** 60n }, { id: 2n ** 60n }],
  ['a report of 500 kB', 'x'.repeat(500_000), 'x'.repeat(500_000)],
] as const)
  program(`a handler that returns ${what} is done, and its caller gets the result`, async (stage) => {
    const job = await expectDoneOnce(stage, () => returned)
    expect(await job.result()).toEqual(read)
  })

for (const [what, lastCall] of [
  ['a circular response', () => circularResponse(200)],
  ['an instance with private fields', () => ({ total: new Money() })],
  ['a file of 8 MB', () => Buffer.alloc(8_000_000)],
] as const)
  program(`a handler that returns ${what} is done`, async (stage) => {
    await expectDoneOnce(stage, lastCall)
  })

program(
  'a webhook whose handler returns fetch(url) arrives once, although an operator retries the dead jobs',
  async ({ queue }) => {
    let requests = 0
    const receiver = createServer((_, response) => response.end(String(++requests))).listen(0, '127.0.0.1')
    onTestFinished(() => receiver.close().closeAllConnections())
    await once(receiver, 'listening')
    const hooks = queue<string>('hooks')
    hooks.work((job) => fetch(job.value, { method: 'POST' }))

    await hooks.add(`http://127.0.0.1:${(receiver.address() as AddressInfo).port}/`)
    await hooks.whenEmpty()
    await hooks.retry()
    await hooks.whenEmpty()
    expect(requests, 'requests').toBe(1)
  },
)

program('a handler is retried whatever it throws', async ({ queue }) => {
  const failedRequest = Object.assign(new Error('status code 502'), { response: circularResponse(502) })
  const thrown = [failedRequest, 'no answer', { status: 503 }, undefined, null]
  const calls = queue<number>('calls')
  const attempts = thrown.map(() => 0)
  calls.work(async (job) => {
    if (++attempts[job.value]! === 1) throw thrown[job.value]
  })

  await calls.addAll(backlog(thrown.length))
  expect(await endings(calls)).toEqual({ done: thrown.length, dead: 0 })
  expect(attempts).toEqual(thrown.map(() => 2))
})

program('a batch handler that returns the answer to its bulk insert inserts each row once', async ({ queue }) => {
  const clicks = queue<number>('clicks')
  const table: number[] = []
  const insert = async (rows: number[]) => ({ command: 'INSERT', rowCount: table.push(...rows) })
  clicks.work((jobs) => insert(jobs.map((job) => job.value)), { batch: { size: 10 } })

  await clicks.addAll(backlog(25))
  expect(await endings(clicks)).toEqual({ done: 25, dead: 0 })
  expect(table).toEqual(backlog(25).map(({ value }) => value))
})

program('a batch handler that returns Promise.allSettled loses no mail that has failed', async ({ queue }) => {
  const mails = queue<string>('mails')
  const sent: string[] = []
  const send = async ({ value, attempt }: { value: string; attempt: number }) => {
    if (value === 'bob' && attempt === 1) throw new Error('the mailbox is busy')
    sent.push(value)
  }
  mails.work((jobs) => Promise.allSettled(jobs.map(send)), { batch: { size: 10 } })

  await mails.addAll([{ value: 'ann' }, { value: 'bob' }])
  await mails.whenEmpty()
  expect(sent, 'sent').toEqual(['ann', 'bob'])
})

program('a job that saves its step and then postpones itself runs each step once', async ({ queue }) => {
  const onboarding = queue('onboarding')
  const steps: string[] = []
  onboarding.work(async (job) => {
    if (job.checkpoint === 'welcomed') return steps.push('tips')
    steps.push('welcome')
    await job.saveCheckpoint('welcomed')
    return job.postpone(20)
  })

  await onboarding.add({ user: 7 })
  await expect.poll(() => steps.length).toBeGreaterThan(1)
  expect(steps.slice(0, 2)).toEqual(['welcome', 'tips'])
  expect(await endings(onboarding)).toEqual({ done: 1, dead: 0 })
})

program(
  'a job that postpones itself and then saves its step, in the order of BullMQ, runs each step once',
  async ({ queue }) => {
    const onboarding = queue('onboarding')
    const steps: string[] = []
    onboarding.work(async (job) => {
      if (job.checkpoint === 'welcomed') return steps.push('tips')
      steps.push('welcome')
      await job.postpone(20)
      return job.saveCheckpoint('welcomed')
    })

    await onboarding.add({ user: 7 })
    await expect.poll(() => steps.length).toBeGreaterThan(1)
    expect(steps.slice(0, 2)).toEqual(['welcome', 'tips'])
    expect(await endings(onboarding)).toEqual({ done: 1, dead: 0 })
  },
)
