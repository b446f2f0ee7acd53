import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { jobKind, type Worker } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { z } from 'zod'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const invoice = z.object({ cents: z.number(), currency: z.string().default('EUR') })
const kinds = { welcome: jobKind<{ to: string }, string>(), invoice: jobKind<typeof invoice, number>(invoice) }

test('each kind has its own value, handler and result', async () => {
  const { mq } = await queueWorld()
  const mail = mq.queue('mail', { kinds })
  const worker = mail.work({ welcome: ({ value }) => value.to, invoice: async ({ value }) => value.currency.length })
  const heard: string[] = []
  worker.on('completed', ({ message }) =>
    heard.push(message.kind === 'welcome' ? message.value.to : message.value.currency),
  )
  const tx = mq.transaction()
  const bill = tx.add(mail, { cents: 5 }, { kind: 'invoice' })
  await tx.commit()
  const welcome = await mail.add({ to: 'ann' }, { kind: 'welcome' })
  const results: [number, string] = [await bill.result(), await welcome.result()]
  expect(results).toEqual([3, 'ann'])
  await expect.poll(() => heard).toEqual(['EUR', 'ann'])
  expect((await mail.jobs({ kind: 'invoice' }).next()).value?.value.cents).toBe(5)
  const unchecked = await mq.queue('mail').add({ cents: 'five' }, { kind: 'invoice' })
  await expect(unchecked.result()).rejects.toThrow("the job of 'mail' does not fit its schema: cents")
})

test('a misspelt kind, a wrong value and a missing handler are refused without the compiler too', async () => {
  const { mq } = await queueWorld()
  const mail = mq.queue<unknown>('mail', { kinds })
  await expect(mail.add({ to: 'ann' }, { kind: 'welcom' })).rejects.toThrow('kinds: welcome, invoice')
  await expect(mail.add({ to: 'ann' })).rejects.toThrow('kinds: welcome, invoice')
  await expect(mail.add({ to: 'ann' }, { kind: 'invoice' })).rejects.toThrow('cents')
  await expect(mail.addAll([{ value: { to: 'ann' }, kind: 'invoice' }])).rejects.toThrow('cents')
  await expect(mail.schedule('s', { everyMs: 1000 }, { to: 'ann' }, { kind: 'invoice' })).rejects.toThrow('cents')
  expect(() => mq.transaction().add(mail, { to: 'ann' }, { kind: 'invoice' })).toThrow('cents')
  expect(() => mail.work({ welcome: () => 'sent' } as never)).toThrow(/the handler of .invoice/)
  expect(() => mq.queue('mail', { kinds: { welcome: jobKind as never } })).toThrow('jobKind()')
})

test.for(['function', 'batch', 'thread'])(
  'a %s worker leaves other kinds queued, and an HTTP worker takes its own',
  async (how) => {
    const { mq, broker } = await queueWorld({ http: true })
    await mq.queue('mail').addAll(['survey', 'invoice', 'welcome'].map((kind) => ({ value: {}, kind })))
    const mail = mq.queue('mail', { kinds: { welcome: jobKind() } })
    const file = join(temporaryDirectory(), 'handler.mjs')
    writeFileSync(file, 'export default () => {}')
    const worker =
      how === 'batch'
        ? mail.work(() => {}, { batch: { size: 3 } })
        : mail.work(how === 'thread' ? file : { welcome() {} })
    await new Promise<void>((resolve) => worker.on('drained', resolve))
    expect(await mail.counts()).toMatchObject({ queued: 2, done: 1 })

    const textOf = async (path: string, init?: RequestInit) => (await fetch(`${broker.httpUrl}${path}`, init)).text()
    const take = (input: object) =>
      textOf('/v1/groups/take', {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(input),
      })
    expect(JSON.parse(await take({ queue: 'mail', kinds: ['invoice'], max: 5, waitMs: 5_000 })).items).toMatchObject([
      { kind: 'invoice' },
    ])
    expect(await take({ queue: 'mail', kinds: [] })).toContain('INVALID_ARGUMENT')
    expect(await take({ name: 'g', kinds: ['a'] })).toContain('only the jobs of a queue have kinds')
    expect(await textOf('/v1/groups?name=$queues/mail')).toContain('a worker that handles the kind survey')
    // A worker over HTTP still counts between two of its requests.
    await take({ queue: 'mail', kinds: ['receipt'] })
    await mq.queue('mail').add({}, { kind: 'receipt' })
    expect(await textOf('/v1/groups?name=$queues/mail')).not.toContain('the kind receipt')
  },
)

test.each(['invoice', 'toString'])(
  'a worker whose kinds the broker does not know postpones a job of the kind %s, with all attempts',
  async (kind) => {
    const { mq, broker } = await queueWorld()
    const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
    onTestFinished(() => warn.mockRestore())
    const tooMany = <T>(value: T) => Object.fromEntries(Array.from({ length: 1_001 }, (_, i) => [`k${i}`, value]))
    const old = mq.queue('mail', { kinds: tooMany(kinds.welcome), maxAttempts: 1 }).work(tooMany(() => 'sent'))
    await old.ready
    const job = await mq.queue('mail').add(1, { kind })
    for await (const { at } of job.watch()) if (at !== null) break
    await old.close()
    expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(kind), 'GomqWarning')
    mq.queue('mail').work(({ attempt }) => attempt)
    await broker.moveClock(60_000)
    expect(await job.result()).toBe(1)
  },
)

test('the listeners of a queue get its jobs and results, and its worker is still a Worker', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<string, number>('q')
  const worker = queue.work(({ value }) => value.length)
  worker satisfies Worker<string>
  const heard = new Promise<[string, number | undefined]>((resolve) =>
    worker.on('completed', ({ message, result }) => resolve([message.id, result])),
  )
  const { id } = await queue.add('ann')
  expect(await heard).toEqual([id, 3])
})

test('a worker without a job is drained if only other kinds wait, but not in an empty or paused queue', async () => {
  const { mq } = await queueWorld()
  const start = (name: string) => mq.queue(name, { kinds: { welcome: jobKind() } }).work({ welcome() {} })
  await mq.queue('paused').pause()
  for (const name of ['paused', 'early', 'late']) await mq.queue(name).add(1, { kind: 'survey' })
  const drained: string[] = []
  for (const name of ['empty', 'paused', 'early', 'late']) {
    const worker = start(name)
    if (name === 'late') await worker.ready
    worker.on('drained', () => drained.push(name))
    await worker.ready
  }
  await expect.poll(() => drained.toSorted()).toEqual(['early', 'late'])
})

test.for([1, 1_001])('a running worker takes the waiting jobs of kinds that it gets later: %i', async (count) => {
  const { mq } = await queueWorld()
  const [own, handlers] = [{ welcome: jobKind() }, { welcome() {} }]
  const mail = mq.queue('mail', { kinds: own })
  mail.work(handlers)
  const waiting = await mq.queue('mail').add(1, { kind: 'k0' })
  await (await mail.add(1, { kind: 'welcome' })).result()
  for (let i = 0; i < count; i++) {
    Object.assign(own, { [`k${i}`]: jobKind() })
    Object.assign(handlers, { [`k${i}`]: () => 'ran' })
  }
  expect(await waiting.result()).toBe('ran')
})
