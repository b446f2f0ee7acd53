import { completeGroupSettings } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { GROUP_ERRORS_MAX } from '../../../src/limits.js'
import { CommittedState } from '../../../src/state/committed-state.js'
import { type ControlRecord, encodeControlBatch } from '../../../src/state/control-record.js'
import { storedDeliveries } from '../../../src/state/groups/failed-attempts.js'
import { FIXED_DUE_MS } from '../../../src/state/groups/waits.js'
import { restoredFrom } from '../../support/engine-bench.js'

const failure = (offset: number, attempt: number) => ({
  ...{ offset, attempt, atMs: 1000 + attempt, clientId: 'mailer-1', error: `SMTP ${attempt}`, isWithheld: false },
})
const progress = (...failed: readonly ReturnType<typeof failure>[]): ControlRecord => ({
  ...{ kind: 'groupProgress', name: 'g', positions: [9], opened: [], done: [], retries: [], dead: [], failed },
})
const GROUP: ControlRecord = {
  kind: 'group',
  name: 'g',
  settings: completeGroupSettings('g', { filters: ['a'] }),
  isPaused: false,
}

function stateOf(...records: readonly ControlRecord[]): CommittedState {
  const state = new CommittedState()
  for (const record of records) state.replay(encodeControlBatch([record], 1, crc32))
  return state
}

const errorsOf = (state: CommittedState, offset: number) =>
  state.groups
    .get('g')!
    .failed.of(offset)
    .map(({ error }) => error)

test('failed attempts are kept when the message is done, and are in a part of the snapshot that older versions may skip', () => {
  const level: ControlRecord = { kind: 'featureLevel', level: 3, release: '0.3.0' }
  const failed = [GROUP, progress(failure(1, 1), failure(2, 1)), progress(failure(1, 2))]
  const done: ControlRecord = { ...progress(), done: [1, 2] } as ControlRecord
  for (const [records, expected] of [
    [
      [level, ...failed, done],
      ['SMTP 1', 'SMTP 2'],
    ],
    [[...failed, done], []],
  ] as const) {
    const state = stateOf(...records)
    expect(errorsOf(state, 1)).toEqual(['SMTP 1', 'SMTP 2'])
    const restored = restoredFrom(state.entries(0))
    expect(errorsOf(restored, 1)).toEqual(expected)
  }
})

test('applying a part of the log twice adds no attempt, and the oldest attempts are forgotten', () => {
  const twice = progress(failure(1, 1), failure(1, 2))
  const state = stateOf(GROUP, twice, twice)
  expect(errorsOf(state, 1)).toEqual(['SMTP 1', 'SMTP 2'])
  const group = state.groups.get('g')!
  for (let offset = 2; offset <= GROUP_ERRORS_MAX + 1; offset++) group.failed.add(failure(offset, 1))
  expect([errorsOf(state, 1), errorsOf(state, 2)]).toEqual([[], ['SMTP 1']])
})

test('a redrive marks the failure before it, also in a snapshot and in a log that is applied twice', () => {
  const level: ControlRecord = { kind: 'featureLevel', level: 3, release: '0.3.0' }
  const redrive = { ...progress(), retries: [1, 0, FIXED_DUE_MS.redriven] } as ControlRecord
  const lastOf = (state: CommittedState) => state.groups.get('g')!.failed.of(1).at(-1)!
  const withheld = { ...failure(1, 1), isWithheld: true }
  const state = stateOf(level, GROUP, progress(withheld), redrive)
  expect(lastOf(restoredFrom(state.entries(0)))).toMatchObject({ isWithheld: true, isRedriven: true })

  const later = [redrive, progress({ ...failure(1, 1), atMs: 5000 })]
  expect(lastOf(stateOf(level, GROUP, progress(withheld), ...later, ...later)).isRedriven).toBeUndefined()
})

test('a withheld error keeps the kind that release 0.3.0 knows when its message is redriven', () => {
  const [, numbers] = storedDeliveries([{ ...failure(1, 1), isWithheld: true, isRedriven: true }])
  expect(numbers.at(-1)).toBe(1)
})

test('a watcher learns when the error of a dead message is stored or forgotten, until it ends the watch', () => {
  const state = stateOf({ kind: 'featureLevel', level: 3, release: '0.3.0' }, GROUP)
  const apply = (record: ControlRecord) => state.replay(encodeControlBatch([record], 1, crc32))
  const changes: number[] = []
  const close = state.groups.watchDead('g', (from) => changes.push(from))
  apply({ ...progress(failure(1, 1), failure(2, 1)), dead: [1, 8] } as ControlRecord)
  expect(new Set(changes.splice(0))).toEqual(new Set([1]))
  state.groups.get('g')!.failed.forget(() => true)
  expect(changes.splice(0)).toEqual([1])
  close()
  apply({ ...progress(), done: [1, 2] } as ControlRecord)
  expect(changes).toEqual([])
})
