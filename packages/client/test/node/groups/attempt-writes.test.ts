import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { AttemptWrites } from '../../../src/node/groups/attempt-writes.js'

/** Writes to a broker whose disk is full for the first write. */
function writesWithFullDisk() {
  const answers: string[] = []
  const write = async () => {
    if (answers.push(answers.length === 0 ? 'refused' : 'stored') === 1) throw new GomqError('DISK_FULL', 'full')
  }
  const attempt = { loss: () => undefined, refusal: () => undefined, isSettled: () => false }
  return { answers, writes: new AttemptWrites({ ...attempt, chunkBytesMax: 1_000, write, save: async () => {} }) }
}

test('a step waits for a full disk, and resolves only when it is stored', async () => {
  const { answers, writes } = writesWithFullDisk()
  await writes.storeStep(Uint8Array.of(1))
  expect(answers).toEqual(['refused', 'stored'])
})

test('a chunk of output does not wait for a full disk', async () => {
  const { writes } = writesWithFullDisk()
  await writes.write({ value: Uint8Array.of(1), code: null, error: null })
  await expect(writes.outputStored()).rejects.toMatchObject({ code: 'DISK_FULL' })
})
