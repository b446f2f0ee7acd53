import { completeGroupSettings, epoch, type Offset, stampLeader } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { CommittedState } from '../../../src/state/committed-state.js'
import { lateErasureBatches } from '../../../src/state/retention/late-erasure.js'

test('a group of a restored log has no erased message among its dead letters and retries', () => {
  const state = new CommittedState()
  const settings = completeGroupSettings('g', { filters: ['a'] })
  state.groups.apply({ kind: 'group', name: 'g', settings, isPaused: false }, 1)
  const messages = { opened: [], done: [], retries: [10, 1, 5000, 11, 1, 5000], dead: [12, 20, 13, 21] }
  state.groups.apply({ kind: 'groupProgress', name: 'g', positions: [15], ...messages }, 30)

  for (const [i, batch] of lateErasureBatches(state, [11, 13, 20, 21], 1000, crc32).entries()) {
    stampLeader(batch, (100 + i) as Offset, epoch(1), 1000)
    state.replay(batch)
  }

  const { waiting, dead, positions } = state.groups.get('g')!
  expect([[...waiting.keys()], [...dead.keys()], positions]).toEqual([[10], [13], [15]])
})
