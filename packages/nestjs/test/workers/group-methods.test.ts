import { setTimeout as sleep } from 'node:timers/promises'
import { GomqClient, type GroupMessage } from '@gomq/client'
import { Controller } from '@nestjs/common'
import { EventPattern } from '@nestjs/microservices'
import { expect, onTestFinished, test } from 'vitest'
import { GomqServer } from '../../src/transporter/gomq-server.js'
import { GomqWorker, type GomqWorkerOptions } from '../../src/workers/decorators.js'
import { GomqWorkers } from '../../src/workers/gomq-workers.js'
import { GroupMethods } from '../../src/workers/group-methods.js'
import { again, compileApp, logged, startApp } from '../harness/start-app.js'

type Work = (id: number, message: GroupMessage) => unknown

/** A new class with the name `Listener`, whose method is in the group 'shop'. */
function listener(work: Work, options: Partial<GomqWorkerOptions> = {}) {
  class Listener {
    @GomqWorker('orders', { group: 'shop', ...options })
    handle(id: number, message: GroupMessage) {
      return work(id, message)
    }
  }
  return Listener
}

/** Adds the jobs 0 to `count - 1`, and waits until they are done. */
async function order(mq: GomqClient, count: number): Promise<void> {
  await Promise.all(Array.from({ length: count }, async (_, id) => (await mq.group('shop').add('orders', id)).result()))
}

/** Methods without workers. `got` has a line for each call. */
function methodsOf(...all: [label: string, filters: string, options?: Partial<GomqWorkerOptions>][]) {
  const got: string[] = []
  const methods = new GroupMethods()
  const added = all.map(([label, filters, options]) => {
    const handle = (work: GroupMessage) => got.push(`${label} ${[work].flat().map(({ topic }) => topic)}`)
    const method = { label, identity: label, filters, options: { group: 'g', ...options }, handle }
    methods.add(method)
    return method
  })
  return { got, first: methods.workerOf(added[0]!).handle }
}

const messageOf = (topic: string, signal = new AbortController().signal) => ({ topic, signal }) as GroupMessage

test('each method of a group gets each message of its topics, once', async () => {
  const got = { bill: [] as unknown[], ship: [] as unknown[], count: [] as unknown[] }
  class Orders {
    @GomqWorker('orders/#', { group: 'shop' })
    bill(id: number) {
      got.bill.push(id)
      return `bill ${id}`
    }
    @GomqWorker('orders/#', { group: 'shop' })
    @GomqWorker('orders/#', { group: 'shop' })
    ship(id: number) {
      got.ship.push(id)
      return `parcel ${id}`
    }
    @GomqWorker('orders/#', { group: 'shop', batch: { size: 3 } })
    count(ids: number[]) {
      got.count.push(...ids)
    }
  }
  const group = (await startApp([Orders])).get(GomqClient).group('shop')
  const ids = Array.from({ length: 20 }, (_, id) => id)
  await Promise.all(ids.map(async (id) => (await group.add('orders/eu', id)).result()))
  for (const each of Object.values(got)) expect(each.toSorted((a, b) => Number(a) - Number(b))).toEqual(ids)
  expect(logged.join()).toContain("Orders.bill and Orders.ship share the group 'shop'")
})

test('a method gets no message of a topic that only another method of its group names', async () => {
  const { got, first } = methodsOf(['all', 'orders/#'], ['eu', 'orders/eu'], ['other', 'orders/#', { group: 'other' }])
  for (const topic of ['orders/eu', 'orders/us']) await first(messageOf(topic))
  expect(got).toEqual(['all orders/eu', 'eu orders/eu', 'all orders/us'])
})

test('groups of one name on different clients are different groups', async () => {
  const { got, first } = methodsOf(
    ['eu', 'a', { client: 'eu' }],
    ['us', 'a', { client: 'us' }],
    ['unnamed', 'a'],
    ['eu too', 'a', { client: 'eu' }],
  )
  await first(messageOf('a'))
  expect(got).toEqual(['eu a', 'eu too a'])
})

test('a method gets a message although its own worker has not started', async () => {
  const { got, first } = methodsOf(['bill', 'a'], ['ship', 'a'])
  await first(messageOf('a'))
  expect(got).toEqual(['bill a', 'ship a'])
})

test('a method gets a message although its own worker has ended at the shutdown', async () => {
  const got: string[] = []
  let closing: Promise<void> | undefined
  const work = (name: string) => async () => {
    closing ??= app.close()
    // The idle worker ends in this time.
    await sleep(200)
    got.push(name)
  }
  // Whichever worker gets the message, one of the later methods has an idle worker.
  const app = await startApp(['check', 'bill', 'ship'].map((name) => listener(work(name))))
  await app.get(GomqClient).publish('orders', 1)
  await expect.poll(() => closing !== undefined).toBe(true)
  await closing
  expect(got).toEqual(['check', 'bill', 'ship'])
})

test('a handler of a transporter gets the messages that a method takes before the transporter listens', async () => {
  const got: string[] = []
  @Controller()
  class Shipping {
    @EventPattern('orders', { group: 'shop' })
    ship(_id: number) {
      got.push('ship')
    }
  }
  const app = await compileApp([listener(() => got.push('bill'))], {}, [Shipping])
  const service = app.createNestMicroservice({ strategy: new GomqServer(app.get(GomqWorkers), { service: 'shop' }) })
  onTestFinished(() => service.close())
  await service.init()
  await order(app.get(GomqClient), 1)
  expect(got.toSorted()).toEqual(['bill', 'ship'])
})

test('no method begins with a message that its worker has given up', async () => {
  const { got, first } = methodsOf(['bill', 'a'], ['ship', 'a'])
  const abort = new AbortController()
  const handling = first(messageOf('a', abort.signal))
  abort.abort(new Error('closed'))
  await expect(handling).rejects.toThrow('closed')
  expect(got).toEqual(['bill a'])
})

test('two classes of one name are two methods, and two instances of one class are one', async () => {
  const got = { bill: 0, ship: 0 }
  const [bill, ship] = [listener(() => got.bill++), listener(() => got.ship++)]
  const app = await startApp([bill, ship, { provide: 'second', useClass: ship }])
  await order(app.get(GomqClient), 10)
  expect(got).toEqual({ bill: 10, ship: 10 })
  expect(logged.join()).toContain("Listener.handle and Listener.handle share the group 'shop'")
})

test.each([1, 3])('a method keeps its concurrency of %i, whichever workers call it', async (concurrency) => {
  let [running, most] = [0, 0]
  const bill = async () => {
    running++
    most = Math.max(most, running)
    await sleep(30)
    running--
  }
  const app = await startApp([listener(() => {}, { concurrency: 5 }), listener(bill, { concurrency })])
  await order(app.get(GomqClient), 12)
  expect(most).toBe(concurrency)
})

test('a method keeps its batch size', async () => {
  const { got, first } = methodsOf(['big', '+', { batch: { size: 3 } }], ['small', '+', { batch: { size: 2 } }])
  await first(['a', 'b', 'c'].map((topic) => messageOf(topic)) as never)
  expect(got).toEqual(['big a,b,c', 'small a,b', 'small c'])
})

test('timeoutMs counts only the time of its own method, and frees the place of a call that hangs', async () => {
  const hung: AbortSignal[] = []
  const hangsOnce: Work = (id, { attempt, signal }) => id === 0 && attempt === 1 && new Promise(() => hung.push(signal))
  const app = await startApp([listener(() => sleep(80), again), listener(hangsOnce, { ...again, timeoutMs: 40 })])
  await order(app.get(GomqClient), 4)
  expect(hung.map(({ reason }) => reason?.code)).toEqual(['TIMEOUT'])
  expect(logged.filter((line) => line.includes('did not end within 40 ms'))).toHaveLength(1)
})

test('the items of a batch method end their own messages, also in parts and beside other methods', async () => {
  const [methods, last] = [new GroupMethods(), [] as string[]]
  const send = async ({ topic }: GroupMessage) => (topic === 'b' ? Promise.reject(new Error('no b')) : `sent ${topic}`)
  const all = [
    [{ batch: { size: 3 } }, () => {}],
    [{ batch: { size: 2 } }, (batch: GroupMessage[]) => Promise.allSettled(batch.map(send))],
    [{}, ({ topic }: GroupMessage) => last.push(topic)],
  ] as const
  const [batches, , single] = all.map(([options, handle], identity) => {
    const method = { label: 'm', identity, filters: '+', options: { group: 'g', ...options }, handle: handle as never }
    methods.add(method)
    return method
  })
  const ends = await methods.workerOf(batches!).handle(['a', 'b', 'c'].map((topic) => messageOf(topic)) as never)
  expect(ends).toMatchObject([{ value: 'sent a' }, { reason: { message: 'no b' } }, { value: 'sent c' }])
  expect(last).toEqual(['a', 'c'])
  await expect(methods.workerOf(single!).handle(messageOf('b'))).rejects.toThrow('no b')
})

test('a batch method gives each job its result', async () => {
  class Doubler {
    @GomqWorker('orders', { group: 'shop', batch: { size: 2, waitMs: 600_000 } })
    handle(ids: number[]) {
      return ids.map(async (id) => 2 * id)
    }
  }
  const mq = (await startApp([Doubler])).get(GomqClient)
  const jobs = await Promise.all([1, 2].map((id) => mq.group('shop').add('orders', id)))
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([2, 4])
})
