import { setTimeout as sleep } from 'node:timers/promises'
import type { ConnectOptions, GomqClient, Message, PublishOptions, StandardSchema } from '@gomq/client'

/** The client module of some release. */
export type ClientModule = typeof import('@gomq/client')

/** Connects a client of that release to the test's broker. The client is closed when the use case ends. */
export type ConnectFor = (options?: ConnectOptions) => Promise<GomqClient>

/**
 * Use cases of the client. Each has its own topics and ids, and returns its outcome, which must be the same with every
 * client and broker.
 */
export const CLIENT_USES: Readonly<Record<string, (client: ClientModule, connect: ConnectFor) => Promise<unknown>>> = {
  'publishes of each QoS reach who listens': async (_, connect) => {
    const [publisher, consumer] = [await connect(), await connect()]
    const listening = await consumer.subscribe('qos', { qos: 2 })
    await listening.caughtUp()
    const acks: unknown[] = []
    for (const qos of [0, 1, 2] as const) {
      const { offset, durability } = await publisher.publish('qos', `m${qos}`, { qos })
      acks.push([offset >= 0, durability])
    }
    return { acks, got: await take(listening, 3) }
  },

  'values, keys, headers and times travel whole': async (_, connect) => {
    const mq = await connect()
    const values = [
      'text',
      'ü🙂',
      '',
      new Uint8Array([0, 255]),
      { a: [1, null, { b: true }] },
      [1.5, -3],
      7,
      false,
      null,
    ]
    const options: PublishOptions = { headers: { trace: 'x', raw: new Uint8Array([1]) }, timestamp: 1_760_000_000_000 }
    for (const [i, value] of values.entries())
      await mq.publish('whole', value, { ...options, key: i % 2 === 0 ? `k${i}` : new Uint8Array([i]) })
    return take(await mq.subscribe('whole', { from: 'earliest' }), values.length)
  },

  'publishAll takes values and messages, from arrays and generators': async (_, connect) => {
    const mq = await connect({ bufferBytesMax: 1024 * 1024 })
    const first = await mq.publishAll('all/a', ['1', '2', '3'], { qos: 1 })
    async function* messages() {
      for (let i = 0; i < 500; i++) yield { topic: `all/${i % 3}`, value: { i }, key: `k${i}` }
    }
    const second = await mq.publishAll(messages())
    await mq.writable()
    const all = await mq.subscribe('all/+', { from: 'earliest', untilEnd: true, qos: 0 })
    let count = 0
    for await (const group of all.groups()) count += group.length
    return [first.count, second.count, count]
  },

  'compressed batches are read by everybody': async (_, connect) => {
    const mq = await connect({ compression: 'deflate' })
    await mq.publishAll(
      'compressed',
      Array.from({ length: 200 }, (_, i) => ({ i, text: 'many words '.repeat(10) })),
    )
    const got = await take(await (await connect()).subscribe('compressed', { from: 'earliest' }), 200)
    return [got[0], got[199]]
  },

  'retained messages come first, and go when they are cleared': async (_, connect) => {
    const mq = await connect()
    await mq.publish('lamps/hall', 'off', { retain: true })
    await mq.publish('lamps/hall', 'on', { retain: true })
    await mq.publish('lamps/cellar', 'on', { retain: true })
    await mq.publish('lamps/cellar', '', { retain: true })
    const lamps = await mq.subscribe('lamps/+')
    await mq.publish('lamps/attic', 'live')
    const none = await mq.subscribe('lamps/+', { retained: false })
    await mq.publish('lamps/attic', 'later')
    return [await take(lamps, 3), await take(none, 1)]
  },

  'subscriptions begin where they are asked to': async (_, connect) => {
    const mq = await connect()
    const { offset } = await mq.publish('from', 'a')
    await sleep(50)
    const timeMs = Date.now()
    await sleep(50)
    await mq.publish('from', 'b')
    await mq.publish('from', 'c')
    const texts = async (from: { offset: number } | { time: number }) =>
      (await take(await mq.subscribe('from', { from, untilEnd: true }), 9)).map(({ value }) => value)
    return [await texts({ offset: offset + 1 }), await texts({ time: timeMs })]
  },

  'a durable subscription goes on behind what was acknowledged, in any order': async (_, connect) => {
    const first = await connect({ clientId: 'durable' })
    const before = await first.subscribe(['durable/#'], { name: 'd', qos: 1 })
    await first.publishAll('durable/x', ['0', '1', '2', '3', '4'])
    for (const ack of [true, false, true, false, true]) {
      const { value: message } = await before.next()
      if (ack) await message!.ack()
    }
    await first.close()
    const second = await connect({ clientId: 'durable' })
    const after = await second.subscribe(['durable/#'], { name: 'd', qos: 1, ack: 'auto' })
    const rest = await take(after, 2)
    await after.unsubscribe({ forget: true })
    return [second.sessionPresent, rest]
  },

  'a session keeps its subscriptions, or nothing': async (_, connect) => {
    const kept = { clientId: 'session', cleanSession: false, sessionExpirySec: 3600 }
    const first = await connect(kept)
    await first.subscribe('letters/#')
    await first.close()
    await (await connect()).publish('letters/1', 'while you were out')
    const second = await connect(kept)
    const letters = await take(await second.subscribe('letters/#'), 1)
    await second.close()
    const clean = await connect({ clientId: 'session', cleanSession: true })
    return [second.sessionPresent, letters, clean.sessionPresent]
  },

  'a will is published when its client is taken over, and not after a goodbye': async (client, connect) => {
    const wills = await (await connect()).subscribe('wills/+')
    await wills.caughtUp()
    const polite = await connect({ clientId: 'polite', will: { topic: 'wills/polite', value: 'no' } })
    await polite.close()
    const lost = await connect({ clientId: 'lost', will: { topic: 'wills/lost', value: { gone: true }, qos: 1 } })
    const isOver = new Promise((resolve) => lost.on('disconnected', (error) => resolve(error.code)))
    await connect({ clientId: 'lost' })
    const over = await isOver
    const error = await lost.publish('wills/after', 'x').catch((reason: unknown) => reason)
    return [await take(wills, 1), over, error instanceof client.GomqError && error.code]
  },

  'requests are answered': async (_, connect) => {
    const [server, mq] = [await connect(), await connect()]
    const questions = await server.subscribe('double')
    await questions.caughtUp()
    const serving = (async () => {
      for await (const question of questions) await question.reply((question.value as number) * 2)
    })()
    const { value } = await mq.request('double', 21, { timeoutMs: 10_000 })
    await questions.close()
    await serving
    return value
  },

  'typed topics check what is published and what comes': async (client, connect) => {
    const schema: StandardSchema<{ celsius: number }> = {
      '~standard': {
        version: 1,
        vendor: 'test',
        validate: (value) =>
          typeof (value as { celsius?: unknown } | null)?.celsius === 'number'
            ? { value: value as { celsius: number } }
            : { issues: [{ message: 'expected a number' }] },
      },
    }
    const mq = await connect({ clientId: 'typed' })
    const topic = mq.topic('typed', schema)
    const readings = await topic.subscribe({ name: 't' })
    await mq.publish('typed', 'by somebody else')
    await topic.publish({ celsius: 21.5 })
    const invalid = await readings.next().catch((reason: unknown) => reason)
    const isInvalid = invalid instanceof client.InvalidMessageError
    if (isInvalid) await invalid.source.ack()
    const { value } = await readings.next()
    await value!.ack()
    const refused = await topic.publish({ celsius: 'warm' } as never).catch((reason: unknown) => reason)
    return [isInvalid, value!.value, refused instanceof client.InvalidValueError]
  },

  'what is refused has its code': async (client, connect) => {
    const mq = await connect()
    const codes: unknown[] = []
    const calls = [
      () => mq.publish('a/#', 'x'),
      () => mq.publish('a', 'x', { qos: 3 as never }),
      () => mq.publish('big', new Uint8Array(5 * 1024 * 1024)),
      () => mq.subscribe('a/#/b'),
      () => mq.subscribe('a', { from: { offset: 1_000_000_000 } }),
      () => mq.subscribe('a', { name: 'no client id' }),
      () => mq.publish('a', 'x', { signal: AbortSignal.abort() }),
      () => mq.request('nobody', 'x', { timeoutMs: 50 }),
    ]
    for (const call of calls)
      codes.push(
        await call().then(
          () => 'done',
          (error) => (error instanceof client.GomqError ? error.code : `${error}`),
        ),
      )
    await mq.close()
    codes.push(await mq.publish('a', 'x').catch((error) => error.code))
    return codes
  },
}

/** The next messages, with the fields that every release has. */
async function take(messages: AsyncIterable<Message>, count: number): Promise<Record<string, unknown>[]> {
  const taken: Record<string, unknown>[] = []
  for await (const message of messages) {
    const { topic, key, value, headers, qos, isRetained, timestamp } = message
    const time = timestamp === 1_760_000_000_000 ? timestamp : timestamp > 0
    taken.push({ topic, key, value, headers: { ...headers }, qos, isRetained, time })
    if (taken.length >= count) break
  }
  return taken
}
