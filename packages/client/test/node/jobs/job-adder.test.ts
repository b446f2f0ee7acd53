import { PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { JobAdder } from '../../../src/node/jobs/job-adder.js'
import { jobRequest } from '../../../src/node/jobs/job-options.js'
import { PublishEncoder } from '../../../src/node/publishing/publish-encoder.js'

test('adds share a transaction in one turn and while one is under way, within its limits', async () => {
  const counts: number[] = []
  const answers: (() => void)[] = []
  const stored = { type: PacketType.TRANSACTED, requestId: 1, epoch: 1 as never, durability: 'synced' } as const
  const adder = new JobAdder({
    ...{ crc32, random: new SeededRandom(1), keepsOrder: false, nowMs: () => 0 },
    ask: () => expect.fail('nothing is asked'),
    commit: ({ jobs }) => {
      counts.push(jobs![0]!.ids.length)
      return new Promise((resolve) => answers.push(() => resolve({ ...stored, baseOffsets: [] })))
    },
  })
  const encoder = new PublishEncoder(1000)
  const add = (count: number, value = 'a') => {
    for (let i = 0; i < count; i++) {
      const { job } = jobRequest('g', {})
      void adder.add(encoder.encode('t', value, {}, 0, true, null, job), job)
    }
    return new Promise(setImmediate)
  }
  await add(3)
  await add(2)
  await add(2)
  expect(counts).toEqual([3])
  answers.shift()!()
  await add(0)
  expect(counts).toEqual([3, 4])
  await add(3, 'x'.repeat(100_000))
  adder.sendBefore('t')
  expect(counts).toEqual([3, 4, 1, 1, 1])
})
