import { once } from 'node:events'
import { connect as connectTcp, createServer, type Socket } from 'node:net'
import { connect } from '@gomq/client'
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest'
import { z } from 'zod'
import { gate, startJobWorld } from '../../../support/clients/job-world.js'

const GROUP = { group: 'b', from: 'earliest' } as const
const LONG_MS = 600_000
const until = (check: () => void) => vi.waitFor(check, { timeout: 20_000, interval: 10 })

test('a batch larger than the default prefetch fills', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(Array.from({ length: 9_000 }, (_, i) => mq.publish('b', i)))
  const values = await new Promise((resolve) =>
    mq.worker<number>('b', { ...GROUP, batch: { size: 9_000, waitMs: LONG_MS } }, (messages) =>
      resolve(messages.map(({ value }) => value)),
    ),
  )
  expect(values).toEqual(Array.from({ length: 9_000 }, (_, i) => i))
})

test('a throw fails only the unsettled messages, which come again in a batch that is not full', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(['a', 'b', 'c'].map((text) => mq.publish('b', text)))
  const events: string[] = []
  const options = { ...GROUP, retry: { delaysMs: [1] }, batch: { size: 3, waitMs: 300 } }
  const worker = mq.worker('b', options, async (messages) => {
    if (messages[0]!.attempt > 1) return
    for (const message of messages)
      if (message.text === 'a') await message.ack()
      else if (message.text === 'b') await message.fail('bad')
    throw new Error('down')
  })
  for (const event of ['completed', 'failed', 'dead'] as const)
    worker.on(event, ({ message }: { message: { text: string } }) => events.push(`${message.text} ${event}`))
  await until(() => expect(events.toSorted()).toEqual(['a completed', 'b dead', 'c completed', 'c failed']))
})

test('a batch that is still filling is given back without an attempt', async () => {
  const { mq } = await startJobWorld()
  const handler = vi.fn()
  const worker = mq.worker('b', { ...GROUP, maxAttempts: 1, batch: { size: 5, waitMs: LONG_MS } }, handler)
  await worker.ready
  await mq.publish('b', 'a')
  await vi.waitFor(async () => expect(await mq.group('b').inWork()).toHaveLength(1), 20_000)
  await worker.close()
  expect(await new Promise((resolve) => mq.worker('b', GROUP, ({ attempt }) => resolve(attempt)))).toBe(1)
  expect(handler).not.toHaveBeenCalled()
})

test('a typed batch has only valid messages, and one of each key', async () => {
  const { mq } = await startJobWorld()
  await Promise.all([1, 'x', 2, 3].map((value) => mq.publish('b', value, { key: 'k' })))
  const batches: number[][] = []
  mq.topic('b', z.number()).worker({ ...GROUP, orderBy: 'key', batch: { size: 9, waitMs: 5 } }, (messages) => {
    expectTypeOf(messages[0]!.value).toEqualTypeOf<number>()
    batches.push(messages.map(({ value }) => value))
  })
  await until(() => expect(batches).toEqual([[1], [2], [3]]))
})

test('the time limit aborts all messages of a batch, and impossible options are refused', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(['a', 'b'].map((text) => mq.publish('b', text)))
  const aborted: boolean[] = []
  const options = { ...GROUP, maxAttempts: 1, timeoutMs: 5, batch: { size: 2, waitMs: LONG_MS } }
  mq.worker('b', options, () => new Promise(() => {})).on('dead', ({ message }) => aborted.push(message.signal.aborted))
  await until(() => expect(aborted).toEqual([true, true]))
  expect(() => mq.worker('b', { ...options, prefetch: { messages: 1 } }, () => {})).toThrow('no batch can fill')
  expect(() => mq.worker('b', options, new URL(import.meta.url))).toThrow('cannot get a batch')
})

test.each(['throws', 'hangs'])(
  'a message for which the handler %s dies alone, and keys keep their order',
  async (how) => {
    const { mq } = await startJobWorld()
    await Promise.all(Array.from({ length: 16 }, (_, n) => mq.publish('b', n, { key: `${n % 8}` })))
    const [stored, dead]: [number[], number[]] = [[], []]
    const settings = { ...GROUP, orderBy: 'key', maxAttempts: 2, retry: { delaysMs: [0] } } as const
    const worker = mq.worker<number>(
      'b',
      { ...settings, timeoutMs: 50, batch: { size: 8, waitMs: 50 } },
      (messages) => {
        for (const { signal } of messages) signal.throwIfAborted()
        if (!messages.some(({ value }) => value === 5)) return stored.push(...messages.map(({ value }) => value))
        return how === 'throws' ? Promise.reject(new Error('bad row')) : new Promise(() => {})
      },
    )
    worker.on('dead', ({ message }) => dead.push(message.value))
    await until(() => expect(stored.length + dead.length).toBe(16))
    expect(dead).toEqual([5])
    for (const n of [0, 1, 2, 3, 4, 6, 7]) expect(stored.indexOf(n)).toBeLessThan(stored.indexOf(n + 8))
  },
)

test('a worker that closes while it narrows a batch down gives the rest back with its attempt', async () => {
  const { mq } = await startJobWorld()
  await Promise.all(['a', 'b'].map((text) => mq.publish('b', text)))
  const options = { ...GROUP, maxAttempts: 2, retry: { delaysMs: [0] } }
  const worker = mq.worker('b', { ...options, batch: { size: 2, waitMs: LONG_MS } }, ([first]) => {
    if (first!.attempt === 2) void worker.close()
    throw new Error('down')
  })
  await worker.done
  const seen: string[] = []
  mq.worker('b', options, ({ text, attempt }) => void seen.push(`${text} ${attempt}`))
  await until(() => expect(seen.toSorted()).toEqual(['a 2', 'b 2']))
})

test('after a crash a batch comes back as a batch, and a message that ends its process dies alone', async () => {
  const { broker, mq } = await startJobWorld()
  await Promise.all(Array.from({ length: 8 }, (_, n) => mq.publish('b', n)))
  const calls: number[][] = []
  const options = { ...GROUP, maxAttempts: 4, ackTimeoutMs: 300 }
  for (let crash = 0; crash < 4; crash++) {
    const doomed = await killableClient(broker.url)
    await new Promise<void>((resolve) =>
      doomed.mq.worker<number>('b', { ...options, batch: { size: 8, waitMs: LONG_MS } }, (messages) => {
        calls.push(messages.map(({ value }) => value))
        return calls.at(-1)!.includes(6) ? new Promise(() => resolve()) : undefined
      }),
    )
    await doomed.kill()
  }
  mq.worker<number>('b', options, ({ value }) => void calls.push([value]))
  await until(() =>
    expect(calls.map((call) => call.join(''))).toEqual(['01234567', '01234567', '0123', '4567', '4', '5', '6', '7']),
  )
  expect((await (await mq.subscribe('dead/b', { from: 'earliest' })).next()).value!.value).toBe(6)
})

test('a failed batch is not halved after its worker has lost the messages', async () => {
  const { broker, mq } = await startJobWorld()
  await Promise.all(['a', 'b'].map((text) => mq.publish('b', text)))
  const doomed = await killableClient(broker.url)
  const calls: string[] = []
  const options = { ...GROUP, retry: { delaysMs: [0] }, batch: { size: 2, waitMs: LONG_MS } }
  const worker = doomed.mq.worker('b', options, async (messages) => {
    const { attempt, signal } = messages[0]!
    calls.push(messages.map(({ text }) => text).join(''))
    if (attempt > 1 && !signal.aborted) await once(signal, 'abort')
    throw new Error('down')
  })
  worker.on('failed', () => {})
  await until(() => expect(calls).toEqual(['ab', 'ab']))
  await doomed.kill()
  await doomed.mq.close({ timeoutMs: 1 }).catch(() => {})
  await worker.close().catch(() => {})
  expect(calls).toEqual(['ab', 'ab'])
})

test('a busy batch worker is handed nothing in a group with a rate, so no delivery of the rate is lost', async () => {
  const { mq } = await startJobWorld()
  const [ran, free] = [[] as string[], gate()]
  const tenants = { by: 'key', rate: { count: 1, perMs: LONG_MS } } as const
  await mq.worker('b', { ...GROUP, tenants, batch: { size: 50, waitMs: 5 } }, (messages) => {
    ran.push(...messages.map(({ text }) => text))
    return free.opened
  }).ready
  await mq.publish('b', 'a', { key: 'a' })
  await until(() => expect(ran).toEqual(['a']))
  await mq.publish('b', 'b', { key: 'b' })
  expect(await mq.group('b').inWork()).toHaveLength(1)
  free.open()
  await until(() => expect(ran).toEqual(['a', 'b']))
})

/** A client behind a relay. `kill` ends its connection without a word, after the broker has read all that it sent. */
async function killableClient(url: string) {
  const sockets: Socket[] = []
  const relay = createServer((near) => {
    const far = connectTcp(Number(new URL(url).port), '127.0.0.1')
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}))
    near.pipe(far).pipe(near)
  })
  await new Promise<void>((resolve) => relay.listen(0, '127.0.0.1', resolve))
  const mq = await connect(`gomq://127.0.0.1:${(relay.address() as { port: number }).port}`)
  onTestFinished(() => mq.close({ timeoutMs: 1 }).catch(() => {}))
  const kill = async () => {
    await mq.publish('sent', '')
    relay.close()
    for (const socket of sockets) socket.destroy()
  }
  return { mq, kill }
}

test('a call that has timed out cannot settle the messages that wait for their half', async () => {
  const { mq } = await startJobWorld()
  await Promise.all([0, 1, 2, 3].map((n) => mq.publish('b', n)))
  const options = { ...GROUP, maxAttempts: 2, retry: { delaysMs: [0] }, timeoutMs: 200 }
  const [late, halves]: [string[], number[][]] = [[], []]
  let timedOut: readonly { fail(): Promise<void> }[] = []
  mq.worker<number>('b', { ...options, batch: { size: 4, waitMs: LONG_MS } }, (messages) => {
    if (messages.length === 4) return new Promise(() => (timedOut = messages))
    halves.push(messages.map(({ value }) => value))
    for (const message of halves.length === 1 ? timedOut : []) message.fail().catch(({ code }) => late.push(code))
    return undefined
  })
  await until(() => expect(late).toEqual(Array(4).fill('MESSAGE_REASSIGNED')))
  await until(() => expect(halves.flat()).toEqual([0, 1, 2, 3]))
})
