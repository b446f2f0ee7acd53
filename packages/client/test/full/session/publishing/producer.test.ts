import { Attribute, GomqError, PacketType, type PublishPacket, recordCountOf, ttlMsOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import {
  BATCH_OPEN_SHARE,
  BUFFER_SHARE,
  BULK_BUFFER_SHARE,
  PARKED_PUBLISHES_MAX,
} from '../../../../src/session/limits.js'
import type { PublishAck } from '../../../../src/session/publishing/publish-batch.js'
import { message, Outcome } from '../../../harness/messages.js'
import { ModelBroker } from '../../../harness/model-broker.js'
import { producerPair as pair } from '../../../harness/producer-pair.js'

describe('the producer', () => {
  test('sends the first message at once, and the following ones in one batch', () => {
    const { sent, publish, answer, producer, broker } = pair()
    const outcomes = ['a', 'b', 'c'].map((text) => publish('t', text))
    expect(sent.length).toBe(1)
    answer()
    producer.flush()
    expect(sent.length).toBe(1)
    answer()
    expect(outcomes.map((each) => each.value?.offset)).toEqual([0, 1, 2])
    expect(broker.stored.map((each) => each.text)).toEqual(['a', 'b', 'c'])
    expect(producer.isIdle).toBe(true)
    expect(producer.bufferedBytes).toBe(0)
  })

  test('keeps the order over all topics if that is requested, and otherwise the order of each topic', () => {
    const steps = ['clamp 1', 'clamp 2', 'stamp 3', 'clamp 4', 'stamp 5', 'stamp 6']
    for (const keepsOrder of [true, false]) {
      const { line, answerAll, publish, broker } = pair(undefined, { keepsOrder })
      line.isOpen = false
      for (const step of steps) publish(step.slice(0, 5), step)
      line.isOpen = true
      answerAll()
      const stored = broker.stored.map((each) => each.text)
      const byTopic = ['clamp', 'stamp'].flatMap((topic) => steps.filter((step) => step.startsWith(topic)))
      expect(stored).toEqual(keepsOrder ? steps : byTopic)
    }
  })

  test('keeps the order of a topic and each time to live if that differs from message to message', () => {
    const { producer, line, sent, answer, publish, broker } = pair()
    line.isOpen = false
    const lives = [5, 5, 7, 0, 5]
    lives.forEach(
      (ttlMs, i) => void publish('t', `${i}`, { ttlMs, attributes: ttlMs > 0 ? 1 | Attribute.EXPIRING : 1 }),
    )
    line.isOpen = true
    producer.flush()
    expect(sent.map(({ batch }) => [ttlMsOf(batch), recordCountOf(batch)])).toEqual([
      [5, 2],
      [7, 1],
      [0, 1],
      [5, 1],
    ])
    answer()
    expect(broker.stored.map((each) => each.text)).toEqual(['0', '1', '2', '3', '4'])
  })

  test('keeps the order of a topic if attributes differ from message to message', () => {
    const { line, answerAll, publish, broker } = pair()
    line.isOpen = false
    for (let i = 0; i < 6; i++) publish('t', `${i}`, i % 2 ? { key: 'k', attributes: 1 | Attribute.KEYED } : {})
    line.isOpen = true
    answerAll()
    expect(broker.stored.map((each) => each.text)).toEqual(['0', '1', '2', '3', '4', '5'])
  })

  test('resolves QoS 0 without retain when the message is written to the socket, without an offset', () => {
    const { publish, sent } = pair()
    const outcome = publish('t', 'x', { attributes: 0 })
    expect(sent[0]!.requestId).toBe(0)
    expect(outcome.value).toEqual({ offset: -1, epoch: 0, durability: 'written' })
  })

  test('has at most as many batches in flight as the broker allows', () => {
    const { producer, publish, sent } = pair()
    for (let i = 0; i < 9; i++) publish(`t${i}`, 'x')
    producer.flush()
    expect(sent.length).toBe(4)
    expect(producer.inflightCount).toBe(4)
  })

  test('sends an unanswered batch again with the same bytes, so that it is stored once', () => {
    const { producer, publish, sent, broker, answer } = pair()
    const outcome = publish('t', 'x')
    const first = sent.splice(0)[0]!
    broker.handlePublish(first, null)
    producer.handleConnected(4)
    expect(sent).toEqual([first])
    answer()
    expect(outcome.value?.offset).toBe(0)
    expect(broker.stored.length).toBe(1)
  })

  test.each(['LIMIT_EXCEEDED', 'NOT_AUTHORIZED'] as const)(
    'rejects a batch refused with %s, and the batches after it are stored',
    (code) => {
      const { producer, publish, sent, broker, reply, answerAll } = pair()
      const refused = publish('a', 'refused')
      const behind = [publish('b', 'behind'), publish('c', 'behind too')]
      producer.flush()
      reply(broker.handlePublish(sent.shift()!, code))
      answerAll()
      expect(refused.error?.code).toBe(code)
      expect(behind.map((each) => each.value?.offset)).toEqual([0, 1])
      expect(broker.stored.map((each) => each.text)).toEqual(['behind', 'behind too'])
    },
  )

  test('rejects with OUTCOME_UNKNOWN what a broker that has forgotten the producer may have stored', () => {
    const { producer, publish, sent, answer, broker } = pair()
    publish('t', 'x')
    answer()
    const lost = publish('t', 'y')
    sent.splice(0)
    producer.handleConnected(4)
    const forgetful = new ModelBroker()
    for (const packet of sent.splice(0)) {
      const reply = forgetful.handlePublish(packet, null)
      if (reply?.type === PacketType.ERROR) producer.handleRefused(reply, 1000)
    }
    expect(lost.error?.code).toBe('OUTCOME_UNKNOWN')
    expect(broker.stored.length).toBe(1)
    const next = publish('t', 'z')
    expect(forgetful.handlePublish(sent[0]!, null)?.type).toBe(PacketType.PUBACK)
    expect(next.isSettled).toBe(false)
  })

  test('takes a new producer id after it was fenced', () => {
    const { producer, publish, sent, answer } = pair()
    publish('t', 'x')
    const before = sent[0]!.batch.slice()
    answer('PRODUCER_FENCED')
    publish('t', 'y')
    producer.flush()
    expect(sent.length).toBe(1)
    expect(Buffer.compare(sent[0]!.batch.subarray(0, 80), before.subarray(0, 80))).not.toBe(0)
  })

  test('rejects at the deadline, sent or not, says whether the message may be stored, and keeps the sequence', () => {
    const { producer, publish, answer, broker } = pair()
    const sentOne = publish('t', 'sent', { timeoutMs: 100 })
    const queued = publish('t', 'queued', { timeoutMs: 50 })
    expect(producer.nextDeadlineMs()).toBe(1050)
    producer.handleTick(1049)
    expect(queued.isSettled).toBe(false)
    producer.handleTick(1050)
    expect(queued.error).toMatchObject({
      code: 'TIMEOUT',
      message: expect.stringContaining('the message is not stored'),
    })
    producer.handleTick(1100)
    expect(sentOne.error).toMatchObject({ code: 'TIMEOUT', message: expect.stringContaining('may still be stored') })
    expect(producer.isIdle).toBe(true)
    answer()
    publish('t', 'next')
    answer()
    expect(broker.stored.map((each) => each.text)).toEqual(['sent', 'next'])
    expect(producer.bufferedBytes).toBe(0)
  })

  test('does not send again a message that is not stored and has timed out', () => {
    const { producer, publish, sent, broker, reply } = pair()
    publish('a', 'refused')
    const behind = publish('b', 'behind', { timeoutMs: 100 })
    producer.flush()
    const [first, second] = sent.splice(0)
    producer.handleTick(1100)
    expect(behind.error?.code).toBe('TIMEOUT')
    reply(broker.handlePublish(first!, 'LIMIT_EXCEEDED'))
    reply(broker.handlePublish(second!, null))
    expect(sent).toEqual([])
    expect(producer.bufferedBytes).toBe(0)
  })

  test('puts a later message into a new batch, so that their deadlines stay apart', () => {
    const { producer, publish, line } = pair()
    line.isOpen = false
    const early = publish('t', 'early', { timeoutMs: 1000 }, 1000)
    const beside = publish('t', 'beside', { timeoutMs: 1000 }, 1000 + 1000 * BATCH_OPEN_SHARE)
    const late = publish('t', 'late', { timeoutMs: 1000 }, 1001 + 1000 * BATCH_OPEN_SHARE)
    producer.handleTick(2000)
    expect([early, beside, late].map((each) => each.isSettled)).toEqual([true, true, false])
  })

  test('keeps publishes waiting in order while the buffer is full, and refuses more than the limit', () => {
    const { producer, publish, answerAll, broker } = pair(10)
    const outcomes = ['a', 'b', 'c'].map((text) => publish('t', text.repeat(20)))
    expect(producer.hasBufferSpace(BUFFER_SHARE)).toBe(false)
    const space = new Outcome<void>()
    producer.waitForBufferSpace(BUFFER_SHARE, space)
    answerAll()
    expect(outcomes.every((each) => each.value !== undefined)).toBe(true)
    expect(broker.stored.map((each) => each.text[0])).toEqual(['a', 'b', 'c'])
    expect(space.isSettled).toBe(true)
    publish('t', 'x'.repeat(20))
    for (let i = 0; i < PARKED_PUBLISHES_MAX; i++)
      producer.publish(message('t', 'y'), { resolve() {}, reject() {} }, 1000)
    expect((publish('t', 'z').error as GomqError).code).toBe('BUFFER_FULL')
  })

  test('reports buffer space earlier for bulk publishes, which share a promise, than for single publishes', () => {
    const { producer, publish, sent, broker, reply } = pair(800)
    // Each message gets a batch of its own.
    for (const topic of ['a', 'b', 'c']) publish(topic, topic.repeat(100))
    const answerOne = () => reply(broker.handlePublish(sent.shift()!, null))
    const [each, bulk] = [new Outcome<void>(), new Outcome<void>()]
    producer.waitForBufferSpace(BUFFER_SHARE, each)
    producer.waitForBufferSpace(BULK_BUFFER_SHARE, bulk)
    producer.flush()
    expect([bulk.isSettled, each.isSettled]).toEqual([false, false])
    answerOne()
    expect([bulk.isSettled, each.isSettled]).toEqual([false, false])
    answerOne()
    expect([bulk.isSettled, each.isSettled]).toEqual([true, false])
    answerOne()
    expect(each.isSettled).toBe(true)
  })

  test('reports buffer space to a paced program when the batches in flight have timed out, although they still use memory', () => {
    const { producer, publish } = pair(100)
    const stuck = publish('t', 'x'.repeat(200))
    const space = new Outcome<void>()
    producer.waitForBufferSpace(BUFFER_SHARE, space)
    producer.handleTick(10_999)
    expect(space.isSettled).toBe(false)
    producer.handleTick(11_000)
    expect(stuck.error?.code).toBe('TIMEOUT')
    expect(space.value).toBe(true)
    expect(producer.bufferedBytes).toBeGreaterThan(100)
    const parked = publish('t', 'y', {}, 11_000)
    expect(producer.hasBufferSpace(BUFFER_SHARE)).toBe(false)
    producer.handleTick(21_000)
    expect(parked.error?.code).toBe('TIMEOUT')
    expect(producer.hasBufferSpace(BUFFER_SHARE)).toBe(true)
  })

  test('reports no buffer space after new publishes when a timed out batch is answered late', () => {
    const { producer, publish, answer } = pair(100)
    publish('t', 'x'.repeat(200))
    producer.handleTick(11_000)
    producer.handleTick(11_100)
    answer()
    expect(producer.bufferedBytes).toBe(0)
    publish('t', 'x'.repeat(200), {}, 11_100)
    expect(producer.hasBufferSpace(BUFFER_SHARE)).toBe(false)
  })

  test('reports buffer space again when the last waiting publish is cancelled', () => {
    const { producer, publish } = pair(100)
    publish('t', 'x'.repeat(200))
    producer.handleTick(11_000)
    const parked = { resolve() {}, reject() {} }
    producer.publish(message('t', 'y'), parked, 11_000)
    const space = new Outcome<void>()
    producer.waitForBufferSpace(BUFFER_SHARE, space)
    expect(space.isSettled).toBe(false)
    expect(producer.cancel(parked)).toBe(true)
    expect(space.isSettled).toBe(true)
  })

  test('cancels a waiting publish, but no other', () => {
    const { producer, publish, answerAll, broker } = pair(10)
    const first = publish('t', 'x'.repeat(20))
    const parked = publish('t', 'parked')
    expect(producer.cancel(first)).toBe(false)
    expect(producer.cancel(parked)).toBe(true)
    answerAll()
    expect(broker.stored.length).toBe(1)
  })

  test('rejects everything when the client is closed', () => {
    const { producer, publish } = pair(10)
    const outcomes = [publish('t', 'x'.repeat(20)), publish('t', 'parked')]
    const space = new Outcome<void>()
    producer.waitForBufferSpace(BUFFER_SHARE, space)
    producer.abandon(new GomqError('CLOSED', ''))
    expect([...outcomes, space].map((each) => each.error?.code)).toEqual(['CLOSED', 'CLOSED', 'CLOSED'])
    expect(producer.isIdle).toBe(true)
    expect(producer.bufferedBytes).toBe(0)
  })
})

/** Simulates random publishes, lost answers, refusals, lost connections and timeouts. */
function live(seed: number): void {
  const random = new SeededRandom(seed)
  const chance = (share: number) => random.next() < share
  const below = (max: number) => Math.floor(random.next() * max)
  const { producer, sent, line, broker, reply, publish } = pair(400)
  const published: { topic: string; text: string; outcome: Outcome<PublishAck> }[] = []
  let wire: PublishPacket[] = []
  let nowMs = 1000
  let number = 0
  const deliver = (isCalm: boolean) => {
    wire.push(...sent.splice(0))
    // Packets arrive in order. If the connection breaks, the last ones are missing.
    while (wire.length > 0 && (isCalm || chance(0.7))) {
      const packet = wire.shift()!
      const code = isCalm || !chance(0.15) ? null : (['DISK_FULL', 'NOT_AUTHORIZED'] as const)[below(2)]!
      const answer = broker.handlePublish(packet, code)
      if (!line.isOpen) continue
      reply(answer)
    }
  }
  const reconnect = () => {
    line.isOpen = true
    wire = []
    sent.splice(0)
    producer.handleConnected(4)
  }
  for (let step = 0; step < 200; step++) {
    nowMs = line.nowMs += below(40)
    if (chance(0.6)) {
      const topic = 'abc'[below(3)]!
      const text = `${number++}`
      const init = { timeoutMs: chance(0.2) ? 30 : 100_000, timestampMs: nowMs }
      published.push({ topic, text, outcome: publish(topic, text.padEnd(below(30), ' '), init, nowMs) })
    }
    producer.flush()
    if (chance(0.1)) producer.handleTick(nowMs)
    if (chance(0.5)) deliver(false)
    // The broker may still get packets that were already sent, but its answers do not arrive.
    if (line.isOpen && chance(0.05)) {
      line.isOpen = false
      wire.push(...sent.splice(0))
      for (let left = below(wire.length + 1); left > 0; left--) broker.handlePublish(wire.shift()!, null)
      wire = []
    } else if (!line.isOpen && chance(0.5)) reconnect()
  }
  line.isOpen = false
  reconnect()
  for (let i = 0; i < 500 && !(producer.isIdle && producer.inflightCount === 0); i++) {
    producer.handleTick((line.nowMs += 100))
    producer.flush()
    deliver(true)
  }
  const label = `seed ${seed}`
  expect(
    published.every(({ outcome }) => outcome.isSettled),
    `${label}: all settle`,
  ).toBe(true)
  expect(producer.bufferedBytes, `${label}: nothing stays buffered`).toBe(0)
  const texts = broker.stored.map((each) => each.text.trim())
  expect(new Set(texts).size, `${label}: nothing is stored twice`).toBe(texts.length)
  for (const { text, topic, outcome } of published) {
    if (outcome.value === undefined) {
      if (['DISK_FULL', 'NOT_AUTHORIZED'].includes(outcome.error!.code))
        expect(texts, `${label}: what was refused is not stored`).not.toContain(text)
      continue
    }
    const at = broker.stored[outcome.value.offset]
    expect([at?.topic, at?.text.trim()], `${label}: what was acknowledged is stored at its offset`).toEqual([
      topic,
      text,
    ])
  }
  for (const topic of 'abc') {
    const numbers = broker.stored.filter((each) => each.topic === topic).map((each) => Number(each.text))
    expect(numbers, `${label}: topic ${topic} is in order`).toEqual([...numbers].sort((a, b) => a - b))
  }
}

test('a producer settles every publish, and acknowledged messages are stored once and in order, whatever the broker and the connection do', () => {
  const seeds = process.env['GOMQ_LONG'] ? 20_000 : 300
  for (let seed = 1; seed <= seeds; seed++) live(seed)
})

test('a message that the next broker would refuse by closing the connection is rejected, and the others are stored', () => {
  const { producer, answer, answerAll, publish } = pair()
  const [small, large] = [publish('a', 'x'), publish('b', 'x'.repeat(5000))]
  const waiting = publish('c', 'y'.repeat(5000))
  // The answers to the sent packets are lost with the connection.
  producer.handleConnected(4, false, 1000)
  answerAll()
  const after = publish('d', 'x')
  answer()
  expect([small, large, waiting, after].map((each) => each.error?.code)).toEqual([
    undefined,
    'MESSAGE_TOO_LARGE',
    'MESSAGE_TOO_LARGE',
    undefined,
  ])
  expect([small.isSettled, after.isSettled]).toEqual([true, true])
})

test('a program may reuse its bytes as soon as publish has returned, also if the message waits for buffer space', () => {
  const { answer, producer, sent } = pair(100)
  const buffer = Buffer.from('x'.repeat(90))
  const outcomes = [1, 2, 3].map(() => {
    const outcome = new Outcome<PublishAck>()
    const request = { ...message('t', ''), value: buffer, key: buffer, headers: { h: buffer } }
    if (producer.publish(request, outcome, 1000)) producer.flush()
    return outcome
  })
  buffer.fill('!')
  const batches: Uint8Array[] = []
  for (let i = 0; i < 5; i++) {
    producer.flush()
    batches.push(...sent.map((packet) => packet.batch))
    answer()
  }
  expect(outcomes.every((outcome) => outcome.value !== undefined)).toBe(true)
  expect(batches.length).toBeGreaterThan(1)
  for (const batch of batches) expect(Buffer.from(batch).includes('!')).toBe(false)
})
