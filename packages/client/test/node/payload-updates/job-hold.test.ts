import { setImmediate, setTimeout } from 'node:timers/promises'
import {
  BatchBuilder,
  DeliveredRecords,
  GomqError,
  groupOfQueue,
  JOB_HEADER,
  type JobTraits,
  jobTopicOf,
  NO_PRODUCER,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, onTestFinished, test, vi } from 'vitest'
import { GroupMessage } from '../../../src/node/groups/group-message.js'
import * as internal from '../../../src/node/member-keys.js'

const HOLD_MS = 30_000

/** A worker, and what it has sent to the broker. */
function worker(own: JobTraits = {}) {
  const builder = new BatchBuilder(jobTopicOf(groupOfQueue('q'), own), 1)
  builder.append({ timestampDeltaMs: 0, key: null, value: '', headers: { [JOB_HEADER]: 'a'.repeat(24) } })
  const records = DeliveredRecords.ofBatch(builder.finish({ baseTimestampMs: 1, ...NO_PRODUCER }, crc32), crc32)
  const sent: string[] = []
  const owner = {
    extend: () => {},
    group: () => groupOfQueue('q'),
    traits: () => ({ ackTimeoutMs: HOLD_MS, retry: { firstMs: HOLD_MS } }),
    settle: vi.fn(async (held: object) => Object.assign(held, { isSettled: sent.push('outcome') > 0 })),
    save: vi.fn(),
    hold: (_held: unknown, _id: string, ms: number) => sent.push(`hold ${ms}`) && (() => sent.push('unhold')),
  }
  const begin = () => {
    const job = new GroupMessage(records, 0, {} as never, owner as never, { isSettled: false } as never)
    job[internal.attempt].handleStarted()
    onTestFinished(() => job[internal.attempt].handleEnded())
    return job
  }
  return { begin, sent, owner }
}

const save = (job: GroupMessage) => job[internal.attempt].sendUpdate({} as never)

test('the hold of a postponed job ends with its handler', async () => {
  const { begin, sent } = worker()
  const job = begin()
  await job.postpone(0)
  await setTimeout(100)
  expect(sent.splice(0)).toEqual(['hold 30000', 'outcome'])
  job[internal.attempt].handleEnded()
  await setImmediate()
  expect(sent).toEqual(['unhold'])
})

test('a hold outlasts a pending save, and later releases have one too', async () => {
  const { begin, sent, owner } = worker()
  const job = begin()
  owner.save.mockImplementation(() => setTimeout(100).then(() => sent.push('saved')))
  await job.postpone(0)
  void save(job)
  job[internal.attempt].handleEnded()
  await expect.poll(() => sent.slice(2)).toEqual(['saved', 'unhold'])
  await begin().release()
  expect(sent.slice(4)).toEqual(['hold 30000', 'outcome'])
})

test('only a delay that may be short has a hold', async () => {
  const { begin, sent } = worker()
  await begin().postpone(HOLD_MS)
  await begin().release()
  await begin().nack()
  await begin().postpone(1, { wholeGroup: true })
  expect(sent.splice(0)).toEqual(Array(4).fill('outcome'))
  await begin().nack({ delayMs: 0 })
  expect(sent).toEqual(['hold 30000', 'outcome'])
})

test("a short delay among the job's own retries needs a hold", async () => {
  const { begin, sent } = worker({ retry: { delaysMs: [HOLD_MS, 0] } })
  await begin().nack()
  expect(sent).toEqual(['hold 30000', 'outcome'])
})

test('a job that does not come again has no hold', async () => {
  const { begin, sent } = worker()
  await begin().ack()
  await begin().fail()
  expect(sent).toEqual(['outcome', 'outcome'])
})

test("an outcome under a hold has the broker's answer", async () => {
  const { begin, owner } = worker()
  owner.settle.mockRejectedValue(new GomqError('JOB_CANCELLED', 'cancelled'))
  await expect(begin().postpone(0)).rejects.toThrow('cancelled')
})

test('each attempt whose save comes too late doubles the hold that it had', async () => {
  const { begin, sent } = worker()
  const jobs = [begin()]
  for (let round = 0; round < 4; round++) {
    await jobs[0]!.release()
    jobs.unshift(begin())
    for (const job of jobs.slice(1)) await expect(save(job)).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  }
  expect(sent.filter((each) => each.startsWith('hold'))).toEqual(['hold 30000', 'hold 60000', 'hold 120000'])
})

test('a hold does not keep the process alive', async () => {
  const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length
  const [{ begin }, before] = [worker(), timers()]
  for (let i = 0; i < 100; i++) await begin().postpone(0)
  expect(timers() - before).toBeLessThan(50)
})
