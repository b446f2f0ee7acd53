import type { StandardSchema, TypedTopicOptions } from '@gomq/client'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { queueWorld } from '../../support/clients/queue-world.js'

const bytes = z.instanceof(Buffer).transform((value) => [...value])
const reading = z.object({ celsius: z.number() })
const error = (pattern: RegExp) => ({ error: expect.stringMatching(pattern) })

const ROWS: [TypedTopicOptions['payload'], StandardSchema, sent: unknown, received: unknown][] = [
  ['bytes', bytes, 'AB', [65, 66]],
  ['bytes', bytes, Uint8Array.of(255), [255]],
  ['text', z.string(), Buffer.from('21'), '21'],
  ['text', z.number(), '21', error(/received string; .*payload: 'text'; to skip/)],
  ['text', z.string(), Uint8Array.of(255), error(/not valid UTF-8.*payload: 'text'/)],
  ['json', z.string(), '"on"', 'on'],
  ['json', reading, Buffer.from('\ufeff{"celsius":4}\r\n'), { celsius: 4 }],
  ['json', reading, { celsius: 4 }, { celsius: 4 }],
  ['json', reading.nullable(), '', null],
  ['json', reading, '{"celsius":', error(/payload: 'json', but .*JSON/)],
  ['json', z.coerce.number(), 'null', error(/not coerced/)],
  ['json', z.coerce.number(), '', error(/payload is empty/)],
  [undefined, bytes, 'AB', error(/the option payload: 'bytes'/)],
  [undefined, reading, '{"celsius":', error(/broken JSON/)],
  [undefined, reading, '{"celsius":"4"}', error(/celsius.*received string; to skip/)],
]

test('the option payload says how a typed topic reads, and an error names it', async () => {
  const { mq } = await queueWorld()
  for (const [row, [payload, schema, sent, received]] of ROWS.entries()) {
    await using messages = await mq.topic('raw/+', schema, { payload }).at(`raw/${row}`).subscribe()
    await mq.publish(`raw/${row}`, sent)
    const outcome = await messages.next().then(
      ({ value: message }) => message!.value,
      ({ message }) => ({ error: message }),
    )
    expect(outcome, `row ${row}`).toEqual(received)
  }
  await expect(mq.topic('raw', z.string(), { payload: 'json' }).publish('on')).rejects.toThrow(/JSON.stringify/)
  expect(() => mq.topic('raw', bytes, { payload: 'binary' as never })).toThrow(/'bytes'/)
})
