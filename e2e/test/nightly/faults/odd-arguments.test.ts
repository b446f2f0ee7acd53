import { once } from 'node:events'
import { startTestBroker } from '@gomq/broker/testing'
import * as client from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { rounds, seed } from '../../support/campaign.js'
import { oddValues, THROWN } from '../../support/clients/odd-values.js'
import { optionNamesIn, type PublicMethod, publicMethodsOf } from '../../support/clients/public-methods.js'

const CALLS_PER_CLIENT = 150
const ODD = Object.entries(oddValues())
const SCHEMA = { '~standard': { version: 1, vendor: 'test', validate: (value: unknown) => ({ value }) } } as const
const HOOKS: client.ClientHook[] = [
  {
    publish({ headers }) {
      headers['sent-by'] = 'test'
      return () => {}
    },
    handle: (_, handle) => handle(),
  },
]
/** The timeouts only guard against hanging. */
const PATIENT = { clientId: 'c', keepAliveSec: 0, requestTimeoutMs: 120_000, publishTimeoutMs: 120_000 }
const nothing = () => {}

type Methods = Record<string, (...args: unknown[]) => unknown>

/** Valid calls, of which the test spoils one part. A method without an entry gets odd arguments only. */
const VALID: Readonly<Record<string, readonly (readonly unknown[])[]>> = {
  'GomqClient.publish': [
    ['t', 'text', {}],
    ['t', { a: 1 }, { dedupeId: 'id', headers: { h: 'v' } }],
    ['t', 'text', { dedupeId: 'id', delayMs: 1_000, replace: true }],
  ],
  'GomqClient.publishAll': [
    ['t', ['a', { b: 1 }], {}],
    [[{ topic: 't', value: 1 }], {}],
  ],
  'GomqClient.subscribe': [
    ['s', { from: { time: 0 } }],
    ['s', { name: 'durable', prefetch: { messages: 10, bytes: 100_000 }, from: { offset: 0 } }],
    ['s', { group: 'g', retry: { firstMs: 1, maxMs: 2 }, priorities: { s: 1 } }],
  ],
  'GomqClient.worker': [['s', { group: 'g', retry: { delaysMs: [1] } }, nothing]],
  'GomqClient.schedule': [
    ['s', { cron: '@yearly' }, 't', 1, {}],
    ['s', { everyMs: 1e9 }, 't', 1, {}],
  ],
  'GomqClient.request': [['t', 1, {}]],
  'GomqClient.topic': [['t', SCHEMA]],
  'GomqClient.on': [['lag', nothing]],
  'Transaction.publish': [['t', 1, {}]],
  'Transaction.add': [['g', 't', 1, {}]],
  'Transaction.ack': [['t', {}]],
  'Group.add': [['t', 1, {}]],
  'TypedTopic.publish': [[1, {}]],
  'TypedTopic.schedule': [['s', { everyMs: 1e9 }, 1, {}]],
  'TypedTopic.subscribe': [[{}], [{ group: 'typed' }]],
  'TypedTopic.worker': [[{ group: 'typed' }, nothing]],
  'GomqClient.queue': [['q', { retry: { firstMs: 1, maxMs: 2 }, rate: { count: 1, perMs: 1 }, keep: { done: {} } }]],
  'Queue.add': [[1, {}]],
  'Queue.addAll': [[[{ value: 1 }]]],
  'Queue.work': [[nothing, {}]],
  'Queue.schedule': [['s', { everyMs: 1e9 }, 1, {}]],
  'Queue.events': [[{}]],
  'Queue.jobs': [[{}]],
  'Queue.remove': [[{ states: ['done'] }]],
  'Queue.resetUsed': [['t']],
  'Queue.setTenant': [['t', { inWorkMax: 1 }]],
  'Worker.on': [['failed', nothing]],
  reply: [[1, {}]],
  ...Object.fromEntries(
    ['ack', 'result', 'watch', 'nack', 'list', 'inWork', 'waiting', 'unsubscribe', 'close'].map((name) => [
      name,
      [[{}]],
    ]),
  ),
}

/** An object of each class that has methods. */
async function objectsOf(mq: client.GomqClient): Promise<object[]> {
  const name = 'a'
  const typed = mq.topic(name, SCHEMA)
  const loops = await Promise.all([
    mq.subscribe(name, { name }),
    mq.subscribe(name, { group: `${name}-a` }),
    typed.subscribe({}),
    typed.subscribe({ group: `${name}-b` }),
  ])
  await mq.publish(name, 1, { headers: { 'reply-to': 'reply/test' } })
  const messages = await Promise.all(loops.map(async (loop) => (await loop.next()).value!))
  const worker = mq.worker(name, { group: `${name}-c` }, nothing)
  const others = [mq.group(`${name}-a`), mq.delayed('t'), mq.schedules, mq.transaction(), mq.topic('s', SCHEMA)]
  const job = await mq.group('jobs').add('jobs', 1)
  const queue = mq.queue(name)
  await queue.add(1)
  // The handler keeps its job until the client closes.
  const queueJob = await new Promise<client.QueueJob>((resolve) =>
    queue.work((held) => {
      resolve(held)
      return once(held.signal, 'abort')
    }),
  )
  return [mq, ...others, job, worker, queue, queueJob, ...messages, ...loops]
}

/** A call with one odd part. */
interface OddCall {
  /** Position of the object among {@link objectsOf}. */
  readonly at: number
  readonly method: PublicMethod
  readonly args: readonly unknown[]
  readonly title: string
}

/** Each odd value in each place: an argument, an option, a field of an option, or of a message in a list. */
function* spoilt(valid: readonly unknown[], optionNames: readonly string[]): Generator<[string, unknown[]]> {
  for (const [odd, value] of ODD)
    for (const [i, arg] of valid.entries()) {
      yield [`argument ${i} is ${odd}`, valid.with(i, value)]
      const [options] = [arg].flat()
      if (options?.constructor !== Object || options === SCHEMA) continue
      for (const [name, inner] of Object.entries(options))
        for (const field of inner?.constructor === Object ? Object.keys(inner) : [])
          yield [`${name}.${field} is ${odd}`, valid.with(i, { ...options, [name]: { ...inner, [field]: value } })]
      for (const name of optionNames) {
        const changed = { ...options, [name]: value }
        yield [`${name} of argument ${i} is ${odd}`, valid.with(i, Array.isArray(arg) ? [changed] : changed)]
      }
    }
}

function oddCallsOf(objects: readonly object[]): OddCall[] {
  return objects.flatMap((object, at) =>
    publicMethodsOf(object).flatMap((method) => {
      const path = `${object.constructor.name}.${method.name}`
      const { length } = (object as Methods)[method.name]!
      const calls = VALID[path] ?? VALID[method.name] ?? [Array.from({ length: Math.max(1, length) }, () => 't')]
      return calls.flatMap((valid, form) =>
        [...spoilt(valid, method.optionNames)].map(([how, args]) => ({
          at,
          method,
          args,
          title: `${path} (${form}): ${how}`,
        })),
      )
    }),
  )
}

/** Collects all that goes wrong, including uncaught errors, until the test ends. */
function watchFaults(): string[] {
  const faults: string[] = []
  const note = (error: unknown) => void faults.push(`uncaught: ${(error as Error)?.stack?.slice(0, 600)}`)
  process.on('uncaughtException', note).on('unhandledRejection', note)
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(nothing)
  onTestFinished(() => {
    process.off('uncaughtException', note).off('unhandledRejection', note)
    warn.mockRestore()
  })
  return faults
}

function checkError(title: string, error: unknown, faults: string[]): void {
  if (error === THROWN) return
  if (!(error instanceof client.GomqError) || error.code === 'INTERNAL')
    faults.push(`${title}: ${String(error).slice(0, 200)}`)
  else if (error.message.length > 2_000) faults.push(`${title}: a message of ${error.message.length} characters`)
}

/** Makes the call without awaiting it. Resolves when it has ended. */
async function make({ at, method, args, title }: OddCall, objects: readonly object[], faults: string[]): Promise<void> {
  let isThrown = true
  try {
    const result = (objects[at] as Methods)[method.name]!(...args)
    isThrown = false
    if (result instanceof client.Worker) await result.ready
    else if (result instanceof client.Transaction) await result.commit()
    else if (method.name === 'jobs') await (result as AsyncGenerator).next()
    else await result
  } catch (error) {
    if (isThrown && method.isAsync) faults.push(`${title}: throws in place of a rejection`)
    checkError(title, error, faults)
  }
}

test('the objects of this test have all classes of the client', async () => {
  await using broker = await startTestBroker()
  await using mq = await client.connect(broker.url, { clientId: 'c' })
  const classes = (await objectsOf(mq)).map((object) => object.constructor)
  const exported = Object.entries(client).filter(([name]) => /^[A-Z][a-z]/.test(name) && !name.endsWith('Error'))
  expect(exported.filter(([, type]) => !classes.includes(type as never))).toEqual([])
  expect(publicMethodsOf(mq).find(({ name }) => name === 'publish')).toMatchObject({
    isAsync: true,
    optionNames: expect.arrayContaining(['headers', 'dedupeId']),
  })
})

/** All calls take too long for one test. */
const PARTS = 8

test.each(Array.from({ length: rounds(10) * PARTS }, (_, i) => [seed + Math.floor(i / PARTS), i % PARTS]))(
  'a call with an odd argument succeeds or fails by itself, and the next call works (seed %i, part %i)',
  async (itsSeed, part) => {
    const random = new SeededRandom(itsSeed)
    const faults = watchFaults()
    let calls: OddCall[] | undefined
    do {
      await using broker = await startTestBroker()
      const mq = await client.connect(broker.url, { ...PATIENT, hooks: random.chance(0.5) ? HOOKS : [] })
      const objects = await objectsOf(mq)
      calls ??= oddCallsOf(objects).filter((_, i) => i % PARTS === part)
      const all = calls
      const taken = Array.from(
        { length: Math.min(CALLS_PER_CLIENT, all.length) },
        () => all.splice(random.below(all.length), 1)[0]!,
      )
      const closesClient = ({ at, method }: OddCall) => at === 0 && method.name === 'close'
      // The client would send the same request again and again, so it is closed.
      const stopWatching = mq.on('disconnected', ({ message }) => {
        faults.push(`disconnected: ${message}`)
        void mq.close({ timeoutMs: 1 })
      })
      const ends = taken.filter((call) => !closesClient(call)).map((call) => make(call, objects, faults))
      await Promise.all([mq.schedules.list(), mq.publish('t', 'the next call')]).catch((error) =>
        faults.push(`the next call: ${error}`),
      )
      stopWatching()
      ends.push(...taken.filter(closesClient).map((call) => make(call, objects, faults)))
      await mq.close({ timeoutMs: 1_000 })
      await Promise.all(ends)
    } while (calls.length > 0)
    expect(faults).toEqual([])
  },
)

test('connect with an odd option succeeds or rejects, and a client that it returns works', async () => {
  const faults = watchFaults()
  await using broker = await startTestBroker()
  const will = { topic: 'gone', value: 1, qos: 1, retain: false, headers: {} }
  for (const [title, [options]] of spoilt([{ will }], optionNamesIn('ConnectOptions'))) {
    try {
      await using mq = await client.connect(broker.url, options as client.ConnectOptions)
      await mq.publish('t', 'the next call')
    } catch (error) {
      checkError(title, error, faults)
    }
  }
  expect(faults).toEqual([])
})
