import { setImmediate, setTimeout } from 'node:timers/promises'
import { BatchBuilder, DeliveredRecords } from '@gomq/protocol'
import { groupOfQueue, JOB_HEADER, jobTopicOf, NO_PRODUCER } from '@gomq/protocol/internal'
import { crc32 } from '@gomq/protocol/node'
import { expect, test, vi } from 'vitest'
import { GroupMessage } from '../../../src/node/groups/group-message.js'
import { SAVE_TIME_MS } from '../../../src/node/groups/late-saves.js'
import * as internal from '../../../src/node/member-keys.js'

/** A job whose handler has postponed it and still runs, and what was sent to the broker. */
async function postponed(ms: number, isStrict = false) {
  const builder = new BatchBuilder(jobTopicOf(groupOfQueue('q'), {}), 1)
  builder.append({ timestampDeltaMs: 0, key: null, value: '', headers: { [JOB_HEADER]: 'a'.repeat(24) } })
  const records = DeliveredRecords.ofBatch(builder.finish({ baseTimestampMs: 1, ...NO_PRODUCER }, crc32), crc32)
  const sent: string[] = []
  const owner = {
    extend: () => {},
    deferred: new Set(),
    transacted: () => ({ reserve: () => true }),
    traits: () => ({ canPostpone: true }),
    settle: vi.fn(async (_held: unknown, _outcome: string, _details: { delayMs: number }) => sent.push('postpone')),
    hold: () => sent.push('hold') && (() => sent.push('unhold')),
  }
  const job = new GroupMessage(records, 0, {} as never, owner as never, { isSettled: false } as never)
  job[internal.keep](isStrict)
  await job.postpone(ms)
  return { job, sent, owner }
}

test('the hold of a postponed job ends with its handler', async () => {
  const { job, sent } = await postponed(0)
  expect(sent).toEqual(['hold', 'postpone'])
  job[internal.handleEnded]()
  await setImmediate()
  expect(sent).toEqual(['hold', 'postpone', 'unhold'])
})

test('the hold also ends if the handler goes on', async () => {
  const { sent } = await postponed(0)
  await expect.poll(() => sent).toContain('unhold')
})

test('a delay that leaves time for a checkpoint needs no hold', async () => {
  expect((await postponed(SAVE_TIME_MS)).sent).toEqual(['postpone'])
})

test('a postponement that waits for its handler counts its delay from the call', async () => {
  const { job, sent, owner } = await postponed(1_000, true)
  await setTimeout(20)
  expect([sent, job.isSettled]).toEqual([[], true])
  job[internal.handleEnded]()
  expect(owner.settle.mock.calls[0]![2].delayMs).toBeLessThan(1_000)
  expect(owner.deferred.size).toBe(0)
})

test('no transaction acknowledges a job whose postponement waits for its handler', async () => {
  expect((await postponed(0, true)).job[internal.transacted]().reserve()).toBe(false)
})

test('the parts of a failed batch stay strict', async () => {
  expect((await postponed(0, true)).job[internal.renewed]()[internal.isStrict]).toBe(true)
})
