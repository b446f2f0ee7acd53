import { BatchBuilder, NO_PRODUCER } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { Traffic } from '../../src/measuring/traffic.js'

test.for([0, 1, 3])('of a list of three batches with %i refusals, the others count as published', (refusals) => {
  const builder = new BatchBuilder('a', 1, 0)
  builder.append({ timestampDeltaMs: 0, key: null, value: 'm', headers: null })
  const batch = builder.finish({ baseTimestampMs: 0, ...NO_PRODUCER }, crc32)
  const traffic = new Traffic({ handlePublished: () => {} } as never)
  const publishes = [1, 2, 3].map((requestId) => ({ requestId, batch }))
  traffic.handleList(publishes, refusals)
  expect(traffic.stats).toMatchObject({ publishedMessages: 3 - refusals })
})
