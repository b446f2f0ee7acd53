import { GomqError, OUTCOMES } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Attempt } from '../../../src/node/groups/attempt.js'

/** A running attempt whose first save finds the disk full. `sent` has what has reached the broker. */
function running() {
  const sent: string[] = []
  const owner = {
    extend: () => {},
    resultBytesMax: () => 1_000,
    save: async () => {
      if (sent.push('save') === 1) throw new GomqError('DISK_FULL', 'the disk is full')
    },
    settle: async (held: { isSettled: boolean }, { kind }: { kind: string }) => {
      held.isSettled = sent.push(kind) > 0
    },
  }
  const attempt = new Attempt({ jobId: 'a', topic: 't' } as never, owner as never, { isSettled: false } as never)
  attempt.handleStarted()
  attempt.saveCheckpoint(Uint8Array.of(1)).catch(() => {})
  return { attempt, sent }
}

test('a decision follows a save that must be sent again', async () => {
  const { attempt, sent } = running()
  await attempt.requeue(OUTCOMES.released)
  await attempt.pendingWrites(false)
  attempt.reportDecision()
  expect(sent).toEqual(['save', 'save', 'released'])
})

test('an error waits for such a save too, and a success does not', async () => {
  const { attempt, sent } = running()
  expect(attempt.pendingWrites(false)).toBeUndefined()
  await attempt.pendingWrites(true)
  expect(sent).toEqual(['save', 'save'])
})
