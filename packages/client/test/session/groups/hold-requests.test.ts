import { LISTED_JOBS_MAX, type QueuereqPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { type HoldRequest, HoldRequests } from '../../../src/session/groups/hold-requests.js'

function connected() {
  const sent: string[] = []
  const holds = new HoldRequests({
    nextRequestId: () => 1,
    send: (packet) => {
      const { action, id, otherJobs } = packet as QueuereqPacket
      sent.push(`${action} ${id}${otherJobs?.map((job) => job.id).join('') ?? ''}`)
    },
  })
  const add = (id: string, fields?: Partial<HoldRequest>) =>
    holds.add({ group: '$queues/q', member: 1, dispatchId: 1, id, holdMs: 5_000, ...fields })
  return { holds, sent, add }
}

test('holds of one worker and one duration share a packet, and so do their ends', () => {
  const { holds, sent, add } = connected()
  const ends = [add('a'), add('b', { dispatchId: 2 }), add('c', { member: 2 }), add('d', { member: 2, holdMs: 1 })]
  holds.flush()
  for (const end of ends.slice(0, 2)) end()
  holds.flush()
  expect(sent).toEqual(['hold ab', 'hold c', 'hold d', 'unhold ab'])
})

test('a packet has no more holds than the protocol allows', () => {
  const { holds, sent, add } = connected()
  for (let i = 0; i <= LISTED_JOBS_MAX; i++) add('a')
  holds.flush()
  expect(sent).toEqual([`hold ${'a'.repeat(LISTED_JOBS_MAX)}`, 'hold a'])
})

test('a new connection repeats the holds that have not ended', () => {
  const { holds, sent, add } = connected()
  add('a')()
  add('b')
  holds.flush()
  holds.handleConnected()
  expect(sent).toEqual(['hold ab', 'unhold a', 'hold b'])
})
