import { GomqError } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { acknowledge } from '../../../src/node/member-keys.js'
import type { Message } from '../../../src/node/subscribing/message.js'
import { BATCH_MESSAGES_MAX, MessageBatches } from '../../../src/node/subscribing/message-batches.js'
import type { MessageSource, Reader } from '../../../src/node/subscribing/message-iterator.js'

/** A source of numbered messages, and the numbers that were acknowledged. */
function source(isAutoAck = true) {
  const acked: number[] = []
  const waiting: number[] = []
  let readers: Reader[] = []
  let end: GomqError | null | undefined
  const messageOf = (n: number) => ({ n, [acknowledge]: () => acked.push(n) }) as unknown as Message
  const port: MessageSource = {
    isAutoAck,
    take: () => {
      const n = waiting.shift()
      if (n !== undefined) return { done: false, value: messageOf(n) }
      if (end) throw end
      return end === null ? { done: true, value: undefined } : undefined
    },
    takeMore: (messages, countMax) => {
      messages.push(...waiting.splice(0, countMax - messages.length).map(messageOf))
    },
    wait: (reader) => readers.push(reader),
    withdraw: (reader) => {
      readers = readers.filter((each) => each !== reader)
    },
  }
  const come = (...numbers: number[]) => {
    waiting.push(...numbers)
    while (readers.length > 0 && waiting.length > 0)
      readers.shift()!.resolve({ done: false, value: messageOf(waiting.shift()!) })
  }
  return { port, acked, come, finish: (error: GomqError | null) => void (end = error), readers: () => readers.length }
}

const numbers = (result: IteratorResult<readonly Message[], undefined>) =>
  result.value?.map((message) => (message as unknown as { n: number }).n)

describe('batches of messages', () => {
  test('contain the waiting messages in order, and are acknowledged as a whole when the next batch is requested', async () => {
    const { port, acked, come } = source()
    const groups = new MessageBatches(port)
    come(1, 2, 3)
    expect(numbers(await groups.next())).toEqual([1, 2, 3])
    expect(acked).toEqual([])
    const next = groups.next()
    expect(acked).toEqual([1, 2, 3])
    come(4, 5)
    expect(numbers(await next)).toEqual([4, 5])
  })

  test('are not acknowledged if the application does that itself, or if the loop is left', async () => {
    const manual = source(false)
    manual.come(1, 2)
    const groups = new MessageBatches(manual.port)
    await groups.next()
    void groups.next()
    expect(manual.acked).toEqual([])
    const auto = source()
    auto.come(1, 2)
    for await (const group of new MessageBatches(auto.port)) {
      expect(group).toHaveLength(2)
      break
    }
    expect(auto.acked).toEqual([])
  })

  test('have a maximal size, and leave the other messages for the next batch', async () => {
    const { port, come } = source()
    come(...Array.from({ length: BATCH_MESSAGES_MAX + 1 }, (_, i) => i))
    const groups = new MessageBatches(port)
    expect((await groups.next()).value).toHaveLength(BATCH_MESSAGES_MAX)
    expect(numbers(await groups.next())).toEqual([BATCH_MESSAGES_MAX])
  })

  test('deliver the messages before the end of the subscription, and then end or throw the reason', async () => {
    const over = source()
    over.come(1, 2)
    over.finish(null)
    const groups = new MessageBatches(over.port)
    expect(numbers(await groups.next())).toEqual([1, 2])
    expect(await groups.next()).toEqual({ done: true, value: undefined })
    const failed = source()
    failed.come(1)
    failed.finish(new GomqError('SESSION_TAKEN_OVER', 'gone'))
    const others = new MessageBatches(failed.port)
    expect(numbers(await others.next())).toEqual([1])
    await expect(others.next()).rejects.toMatchObject({ code: 'SESSION_TAKEN_OVER' })
  })

  test('stop waiting when their loop is left', async () => {
    const { port, readers } = source()
    const groups = new MessageBatches(port)
    const next = groups.next()
    expect(readers()).toBe(1)
    await groups.return()
    expect(await next).toEqual({ done: true, value: undefined })
    expect(readers()).toBe(0)
  })
})
