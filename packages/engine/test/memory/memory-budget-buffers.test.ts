import { PacketType } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { PriorityLevel } from '../../src/groups/messages/priority-level.js'
import { JobBench } from '../support/job-bench.js'

const LARGE = 'x'.repeat(600_000)

test('a group whose members are busy holds no large batch, and reads it when one is free', () => {
  const bench = new JobBench({ messageBytesMax: LARGE.length })
  bench.join(1, 'g', { settings: { filters: ['a'] }, messages: 1 })
  bench.publishFrom('a', ['small'])
  expect(bench.takeHanded(1)).toHaveLength(1)
  const buffer = vi.spyOn(PriorityLevel.prototype, 'handleCommitted')
  bench.publishFrom('a', [LARGE])
  expect(buffer).not.toHaveBeenCalled()
  bench.credit(1, 1)
  bench.commitAll()
  expect(bench.takeHanded(1).map(({ text }) => text.length)).toEqual([LARGE.length])
})

test('many callers get the large result of one job one after another, so that its copies can leave in between', () => {
  const bench = new JobBench({ messageBytesMax: LARGE.length })
  bench.work(1)
  bench.add({ number: 1 })
  const asked = Array.from({ length: 3 }, () => bench.sendAsk(1, 'result', { waitMs: 60_000 }))
  const answerRead = vi.spyOn(bench, 'answerRead')
  bench.sendDone(1, bench.takeHanded(1)[0]!, LARGE)
  bench.commitAll()
  expect(answerRead).toHaveBeenCalledTimes(asked.length)
  for (const id of asked) expect(bench.answerTo(id)).toMatchObject({ type: PacketType.JOBRESP })
})
