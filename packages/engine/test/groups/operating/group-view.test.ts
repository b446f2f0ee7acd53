import { completeGroupSettings } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { placesOf } from '../../../src/groups/operating/group-view.js'
import { CommittedState } from '../../../src/state/committed-state.js'

test('priorities at the same position share a place, which has only their filters and topics', () => {
  const state = new CommittedState()
  const settings = completeGroupSettings('g', { filters: ['a/urgent', 'a/#', 'b'], priorities: [9, 5, 0] })
  state.groups.apply({ kind: 'group', name: 'g', settings, isPaused: false }, 1)
  const places = placesOf(state, state.groups.get('g')!, { positions: [70, 20, 70] })
  const topics = ['a/urgent', 'a/1', 'b', 'c']
  expect(places.map(({ position, filters, wants }) => [position, filters, topics.filter(wants)])).toEqual([
    [70, ['a/urgent', 'b'], ['a/urgent', 'b']],
    [20, ['a/#'], ['a/1']],
  ])
})
