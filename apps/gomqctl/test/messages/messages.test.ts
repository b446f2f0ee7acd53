import { GomqError, Message } from '@gomq/client'
import { BatchBuilder, bodyCrc, DeliveredRecords, producerId, recordsStartOf, writeU32 } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { readable } from '../../src/messages/messages.js'
import { Exit } from '../../src/output/exit.js'
import { Reporter } from '../../src/output/reporter.js'

/** Position of the body's checksum in a batch. */
const BODY_CRC_AT = 44

function messageOf(value: string, isDamaged = false): Message {
  const builder = new BatchBuilder('t', 1)
  builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
  const producer = { baseTimestampMs: 0, producerId: producerId(0), producerEpoch: 0, firstSequence: 0 }
  const batch = builder.finish(producer, crc32)
  if (isDamaged) batch[recordsStartOf(batch)] = 0xc1
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
  return new Message(DeliveredRecords.ofBatch(batch, crc32), 0, undefined as never)
}

function subscriptionOf(results: (Message | Error)[]): { next(): Promise<IteratorResult<Message, undefined>> } {
  const rest = [...results]
  return {
    next: async () => {
      const result = rest.shift()
      if (result instanceof Error) throw result
      return result === undefined ? { done: true, value: undefined } : { done: false, value: result }
    },
  }
}

async function read(results: (Message | Error)[], countMax?: number) {
  let warnings = ''
  const reporter = new Reporter({ write: (text) => (warnings += text) }, false)
  const texts: string[] = []
  let error: unknown
  try {
    for await (const { text } of readable(subscriptionOf(results), reporter, countMax)) texts.push(text)
  } catch (thrown) {
    error = thrown
  }
  return { texts, warnings, error }
}

const a = messageOf('a')
const b = messageOf('b')
const bad = messageOf('x', true)

test('messages come in order until the subscription ends', async () => {
  expect(await read([a, b])).toEqual({ texts: ['a', 'b'], warnings: '', error: undefined })
})

test('a record that cannot be decoded is reported and skipped, and the command then ends with 65', async () => {
  const { texts, warnings, error } = await read([a, bad, b])
  expect(texts).toEqual(['a', 'b'])
  expect(warnings).toMatch(/^gomqctl: a message is skipped: .+\n$/)
  expect(error).toBeInstanceOf(Exit)
  expect((error as Exit).exitCode).toBe(65)
})

test('a skipped record does not count, and the command also ends with 65 when the count is reached', async () => {
  expect(await read([bad, a, b], 1)).toMatchObject({ texts: ['a'], error: { exitCode: 65 } })
})

test('any other failure ends the reading', async () => {
  const lost = new GomqError('SESSION_TAKEN_OVER', 'another client has the id')
  expect(await read([a, lost, b])).toEqual({ texts: ['a'], warnings: '', error: lost })
})
