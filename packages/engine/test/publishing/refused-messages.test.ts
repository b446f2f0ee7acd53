import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { REFUSED_BYTES_KEPT } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

const TOPIC = 'dead/mqtt/refused'

function sendLetters(bench: EngineBench): void {
  for (const text of ['a', 'b']) {
    const letter = { requestId: bench.requestId(), batch: batchOf(TOPIC, [text]), refusedTopic: 'pictures' }
    const packet = { type: PacketType.PUBLISH, ...letter }
    bench.packet(1, packet)
  }
  bench.commitAll()
}

test('dead letters for refused messages are counted, and bounded by a policy unless the operator has set one', () => {
  const bench = new EngineBench()
  const bounds = () => bench.controlRecords().flatMap((each) => (each.kind === 'policy' ? [each.policy.maxBytes] : []))
  bench.connect(1, 'camera')
  sendLetters(bench)
  expect(bounds()).toEqual([REFUSED_BYTES_KEPT])
  bench.putPolicy(TOPIC, { maxBytes: 1000 })
  sendLetters(bench)
  expect(bounds()).toEqual([REFUSED_BYTES_KEPT, 1000])
  expect(bench.engine.stats).toMatchObject({ deadLetteredMessages: 4 })
})

test("their policy keeps the operator's limit of age for dead letters", () => {
  const bench = new EngineBench()
  bench.putPolicy('dead/#', { maxAgeMs: 60_000 })
  bench.commitAll()
  bench.connect(1, 'camera')
  sendLetters(bench)
  expect(bench.controlRecords().findLast(({ kind }) => kind === 'policy')).toMatchObject({
    policy: { filter: TOPIC, maxAgeMs: 60_000, maxBytes: REFUSED_BYTES_KEPT },
  })
})
