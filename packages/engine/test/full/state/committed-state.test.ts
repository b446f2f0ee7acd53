import {
  completeGroupSettings,
  completeScheduleSettings,
  decodeMsgpack,
  encodeMsgpack,
  epoch,
  FEATURE_LEVEL_MAX,
  nextOffsetOf,
  type Offset,
  RETENTION_DEFAULTS,
  releaseOfLevel,
  stampLeader,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { CommittedState } from '../../../src/state/committed-state.js'
import { type ControlRecord, encodeControlBatch } from '../../../src/state/control-record.js'
import { FIXED_DUE_MS } from '../../../src/state/groups/waits.js'
import { StateRows } from '../../../src/state/state-rows.js'
import { golden } from '../../golden/golden-files.js'
import { batchOf } from '../../support/client-batch.js'
import { restoredFrom } from '../../support/engine-bench.js'

const SEEDS = process.env['GOMQ_LONG'] ? 10_000 : 300
const CLIENTS = ['c', 'd', 'e']
const FILTERS = ['a/#', 'a/b']
const NOTHING = { publish: [], subscribe: [], administer: [] }
const LEVEL: ControlRecord = {
  kind: 'featureLevel',
  level: FEATURE_LEVEL_MAX,
  release: releaseOfLevel(FEATURE_LEVEL_MAX),
}

/** A log with one batch for each record, from offset 0 on. */
function logOf(records: readonly ControlRecord[]): Uint8Array[] {
  return records.map((record, offset) => {
    const batch = encodeControlBatch([record], 1, crc32)
    stampLeader(batch, offset as Offset, epoch(1), 1000)
    return batch
  })
}

/** A state after one control batch at offset 100. */
function stateWith(records: readonly ControlRecord[]): CommittedState {
  const state = new CommittedState()
  const batch = encodeControlBatch(records, 1, crc32)
  stampLeader(batch, 100 as Offset, epoch(1), 1000)
  state.replay(batch)
  return state
}

/** The names of groups, each with its number of priorities. */
const GROUPS = { g: 1, h: 2 }

/** Records of a group's progress. Each offset is in at most one of the lists, as when the engine writes them. */
function groupRecords(random: SeededRandom, end: number): ControlRecord[] {
  const name = random.pick(Object.keys(GROUPS) as (keyof typeof GROUPS)[])
  const lists: Record<'opened' | 'done' | 'retries' | 'dead', number[]> = {
    opened: [],
    done: [],
    retries: [],
    dead: [],
  }
  for (let offset = 0; offset < 6; offset++) {
    const kind = random.pick(['opened', 'done', 'retries', 'dead', 'none', 'none'] as const)
    if (kind !== 'none')
      lists[kind].push(offset, ...{ opened: [offset + 1], done: [offset + 1], retries: [1, end], dead: [end] }[kind])
  }
  const reasons = Array.from({ length: lists.retries.length / 3 }, () => random.below(3))
  const positions = Array.from({ length: GROUPS[name] }, () => end - random.below(3))
  const priorities = Array.from({ length: GROUPS[name] }, (_, i) => i)
  const filters = priorities.map((priority) => `f/${priority}`)
  const settings = completeGroupSettings(name, { filters, priorities, maxAttempts: 1 + random.below(3) })
  return [
    { kind: 'group', name, settings, isPaused: random.chance(0.5) },
    { kind: 'groupProgress', name, positions, ...lists },
    { kind: 'groupProgress', name, positions, ...lists, reasons, cancelled: lists.done },
    { kind: 'seekGroup', name, position: random.below(6) },
    { kind: 'seekGroup', name, position: Math.max(0, end - 2) },
    { kind: 'forgetGroup', name },
  ]
}

/**
 * Orders the records as the engine writes them: the start position follows each new group, and no record mentions a
 * group that does not exist.
 */
function withGroupsInOrder(records: readonly ControlRecord[], groups: Set<string>): ControlRecord[] {
  return records.flatMap((record): ControlRecord | ControlRecord[] => {
    if (record.kind === 'group' && !groups.has(record.name)) {
      groups.add(record.name)
      return [record, { kind: 'seekGroup', name: record.name, position: 3 }]
    }
    if (record.kind !== 'forgetGroup' && record.kind !== 'seekGroup' && record.kind !== 'groupProgress') return record
    const isThere = record.kind === 'forgetGroup' ? groups.delete(record.name) : groups.has(record.name)
    return isThere ? record : []
  })
}

/** A log with every kind of record that the state handles. */
function randomLog(random: SeededRandom): Uint8Array[] {
  const log: Uint8Array[] = []
  const sequences = new Map<number, number>()
  const groups = new Set<string>()
  let end = 0
  const append = (batch: Uint8Array) => {
    stampLeader(batch, end as Offset, epoch(1), 1000 + end)
    end = nextOffsetOf(batch)
    log.push(batch)
  }
  const publish = () => {
    const id = random.below(4)
    const sequence = id === 0 ? 0 : (sequences.get(id) ?? 0)
    sequences.set(id, sequence + 1)
    const retain = random.chance(0.5)
    append(batchOf(random.pick(['a', 'a/b', 'c']), [random.chance(0.3) ? '' : 'x'], { id, sequence, retain }))
  }
  const control = () => {
    const clientId = random.pick(CLIENTS)
    const name = random.pick(['s', 't'])
    const records: ControlRecord[] = [
      {
        kind: 'session',
        clientId,
        expirySec: end,
        will: random.chance(0.5) ? batchOf('w', ['x']) : null,
        willDelaySec: 1,
      },
      { kind: 'sessionClosed', clientId, atMs: end, isWillOwed: random.chance(0.5) },
      { kind: 'willSettled', clientId },
      { kind: 'forgetSession', clientId },
      {
        kind: 'packetIds',
        clientId,
        received: [random.below(3)],
        released: [random.below(3) + 3],
        sending: [random.below(3), end],
        delivered: [random.below(3) + 3],
        done: [random.below(3) + 6],
      },
      {
        kind: 'packetIds',
        clientId,
        received: [],
        released: [random.below(3)],
        sending: [],
        delivered: [random.below(3)],
        done: [random.below(3)],
      },
      { kind: 'subscription', clientId, name, filters: ['a'], qos: 1, position: end, unacked: [] },
      { kind: 'cursor', clientId, name, position: end, unacked: [1, 2] },
      { kind: 'forgetSubscription', clientId, name },
      { kind: 'forgetProducers', producerIds: [1 + random.below(3)] },
      { kind: 'producerOwner', producerId: 1 + random.below(3), user: clientId },
      { kind: 'policy', policy: { ...RETENTION_DEFAULTS, filter: random.pick(FILTERS), maxCount: 1 + end } },
      { kind: 'policy', policy: { ...RETENTION_DEFAULTS, filter: random.pick(FILTERS), maxAgeMs: 1 + end } },
      { kind: 'removePolicy', filter: random.pick(FILTERS) },
      {
        kind: 'retentionTick',
        floors: FILTERS.map((filter) => [filter, random.below(end + 1) as Offset]),
        higher: new Map([
          [
            random.pick(FILTERS),
            { before: end as Offset, kept: [{ filter: 'a/+', before: random.below(end) as Offset }] },
          ],
        ]),
      },
      {
        kind: 'user',
        user: { ...NOTHING, name: clientId, secret: random.chance(0.5) ? `x${end}` : null, roles: [name] },
      },
      { kind: 'removeUser', name: clientId },
      { kind: 'role', role: { ...NOTHING, name, subscribe: [`a/${end}`, '#'] } },
      { kind: 'removeRole', name },
      {
        kind: 'token',
        token: { user: clientId, name, secret: `t${end}`, expiresAtMs: random.chance(0.5) ? end : null },
      },
      { kind: 'token', token: { user: clientId, name, secret: null, expiresAtMs: null } },
      {
        kind: 'retentionTick',
        floors: FILTERS.map((filter) => [filter, random.below(end + 1) as Offset]),
        isDeletion: true,
      },
      {
        ...{ kind: 'schedule', name, settings: completeScheduleSettings({ everyMs: 1000 + end }), isPaused: false },
        ...{ message: batchOf('r', ['x']), lastMs: end, nextMs: end + 1000, publishedMs: null, offset: null },
      },
      { kind: 'scheduleRun', name, lastMs: end, nextMs: end + 1, publishedMs: end, offset: end },
      { kind: 'removeSchedule', name },
      { kind: 'dedupe', topic: 'a', id: name, offset: end, atMs: 0, untilMs: 1000 + end, callId: end },
      { kind: 'delays', due: [random.below(6), 6 + random.below(3), random.pick([0, 1000 + end])] },
      ...groupRecords(random, end),
    ]
    const chosen = withGroupsInOrder(
      Array.from({ length: 1 + random.below(3) }, () => random.pick(records)),
      groups,
    )
    if (chosen.length === 0) return
    for (const record of chosen) if (record.kind === 'forgetProducers') sequences.delete(record.producerIds[0]!)
    append(encodeControlBatch(chosen, 1, crc32))
  }
  append(encodeControlBatch([LEVEL], 1, crc32))
  for (let i = 0; i < 60; i++) (random.chance(0.5) ? publish : control)()
  return log
}

function entriesOf(state: CommittedState): string[] {
  const entries = [...state.entries(Number.POSITIVE_INFINITY, 1)].map((entry) => Buffer.from(entry).toString('hex'))
  // Delayed messages are in one row, in any order.
  const delays = [...state.delays.earliest()].map((offset) => `${offset} at ${state.delays.dueMsOf(offset)}`)
  return [...entries.filter((entry) => !isOfDelays(entry)), ...delays].sort()
}

function isOfDelays(entry: string): boolean {
  return (decodeMsgpack(Buffer.from(entry, 'hex')) as unknown[])[0] === 38
}

describe('the committed state', () => {
  test('is the same from the whole log as from a snapshot that was written during changes and the log from its start on', () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const random = new SeededRandom(seed)
      const log = randomLog(random)
      const state = new CommittedState()
      const began = random.below(log.length)
      for (const batch of log.slice(0, began)) state.replay(batch)
      const restored = new CommittedState()
      let at = began
      const walk = state.entries(Number.POSITIVE_INFINITY, 1 + random.below(3))
      for (const entry of walk) {
        restored.restore(entry)
        while (at < log.length && random.chance(0.4)) state.replay(log[at++]!)
      }
      while (at < log.length) state.replay(log[at++]!)
      for (const batch of log.slice(began)) restored.replay(batch)
      const whole = new CommittedState()
      for (const batch of log) whole.replay(batch)
      expect(entriesOf(restored), `seed ${seed}`).toEqual(entriesOf(whole))
      expect([...restored.pins.offsets()].sort(), `pins of seed ${seed}`).toEqual([...whole.pins.offsets()].sort())
    }
  })

  test('does not take a message for cancelled that was redriven after a seek, while the snapshot was written', () => {
    const nothing = {
      kind: 'groupProgress',
      name: 'g',
      positions: [9],
      opened: [],
      done: [],
      retries: [],
      dead: [],
    } as const
    const log = logOf([
      LEVEL,
      { kind: 'group', name: 'g', settings: completeGroupSettings('g', { filters: ['a'] }), isPaused: false },
      { ...nothing, opened: [4, 5], dead: [5, 8] },
      { kind: 'seekGroup', name: 'g', position: 9 },
      { ...nothing, retries: [5, 0, FIXED_DUE_MS.redriven] },
      { ...nothing, done: [5, 6] },
    ])
    const state = new CommittedState()
    for (const batch of log.slice(0, -1)) state.replay(batch)
    const restored = restoredFrom(state.entries(Number.POSITIVE_INFINITY))
    for (const batch of log.slice(3)) restored.replay(batch)
    expect(restored.groups.get('g')!.cancelled.toArray()).toEqual([4, 5])
  })

  test('contains no token that expired while the snapshot was written', () => {
    const user = (secret: string): ControlRecord => ({
      kind: 'user',
      user: { ...NOTHING, name: 'ann', secret, roles: [] },
    })
    const log = logOf([
      user('old'),
      { kind: 'token', token: { user: 'ann', name: 'ci', secret: 'stolen', expiresAtMs: null } },
      user('new'),
    ])
    const state = new CommittedState()
    for (const batch of log) state.replay(batch)
    const restored = restoredFrom(state.entries(Number.POSITIVE_INFINITY))
    for (const batch of log.slice(1)) restored.replay(batch)
    expect(restored.users.tokenBySecret('stolen')).toBeUndefined()
  })

  test('is written to a snapshot in entries of at most 64 elements, so that each step is short, and is the same after reading them', () => {
    const state = new CommittedState()
    const random = new SeededRandom(5)
    for (let i = 0; i < 40; i++) for (const batch of randomLog(random)) state.replay(batch)
    for (let i = 0; i < 1000; i++) state.retained.set(`t/${i % 7}/${i}`, i as Offset)
    for (let i = 0; i < 200; i++) {
      state.sessions.restore(StateRows.of([[`s${i}`, 60, null, 0, null, i]]))
      state.durables.restore(StateRows.of([[`s${i}`, 'n', ['a'], 1, 0, [], i]]))
      state.producers.restore(StateRows.of([[100 + i, 0, 1, 0, i, [0, i, i + 1]]]))
    }
    const restored = new CommittedState()
    const counts = [...state.entries(Number.POSITIVE_INFINITY)].map((entry) => restored.restore(entry))
    expect(Math.max(...counts)).toBe(64)
    // Each kind has at least one block. Groups and delayed messages have one for each row.
    expect(counts.length).toBeLessThan(50)
    expect(entriesOf(restored)).toEqual(entriesOf(state))
  })

  test('can be read from single elements, as version 0.1.0 wrote them', () => {
    const state = new CommittedState()
    expect(state.restore(encodeMsgpack([4, 'a/b', 7]))).toBe(1)
    expect(state.restore(encodeMsgpack([3, 'c', 60, null, 0, null, 9]))).toBe(1)
    expect(state.restore(encodeMsgpack([2, 'c', 'n', ['a'], 1, 5, [], 9]))).toBe(1)
    expect(state.restore(encodeMsgpack([1, 8, 0, 1, 0, 3, [0, 3, 4]]))).toBe(1)
    expect(state.retained.offsetOf('a/b')).toBe(7)
    expect([state.sessions.count, state.durables.count, state.producers.count]).toEqual([1, 1, 1])
  })

  test('can be read from blocks of arrays, as versions before the flat blocks wrote them', () => {
    const state = new CommittedState()
    expect(state.restore(encodeMsgpack([14, 'a/b', 7, 'c', 8]))).toBe(2)
    expect(
      state.restore(encodeMsgpack([13, ['c', 60, new Uint8Array([1]), 5, 77, 9], ['d', 0, null, 0, null, 9]])),
    ).toBe(2)
    expect(state.restore(encodeMsgpack([12, ['c', 'n', ['a', 'é/#'], 1, 5, [1, 2], 9]]))).toBe(1)
    expect(state.restore(encodeMsgpack([11, [8, 0, 2, 0, 3, [0, 3, 4, 1, 5, 6]]]))).toBe(1)
    const restored = restoredFrom(state.entries(Number.POSITIVE_INFINITY))
    for (const each of [state, restored]) {
      expect([...each.retained.entries()]).toEqual([
        ['a/b', 7],
        ['c', 8],
      ])
      expect(each.sessions.get('c')).toEqual({
        clientId: 'c',
        expirySec: 60,
        will: new Uint8Array([1]),
        willDelaySec: 5,
        closedAtMs: 77,
        changedAt: 9,
      })
      expect(each.sessions.get('d')).toMatchObject({ will: null, closedAtMs: null })
      expect(each.durables.get('c', 'n')).toMatchObject({ filters: ['a', 'é/#'], unacked: [1, 2], changedAt: 9 })
      expect([...each.producers.entries(Number.POSITIVE_INFINITY)]).toEqual([[8, 0, 2, 0, 5, [0, 3, 4, 1, 5, 6]]])
    }
  })

  test('has the released bytes in a snapshot', () => {
    const state = new CommittedState()
    state.retained.set('a/b', 7 as Offset)
    state.retained.set('ü/🙂', 5_000_000_000 as Offset)
    state.sessions.restore(StateRows.of([['c', 60, new Uint8Array([1, 2]), 5, null, 9]]))
    state.durables.restore(StateRows.of([['c', 'n', ['a/+', '#'], 1, 5, [1, 2], 9]]))
    state.producers.restore(StateRows.of([[8, 0, 1, 0, 3, [0, 3, 4]]]))
    const entries = [...state.entries(Number.POSITIVE_INFINITY)]
    golden.expectBytes('snapshot-entries-2', encodeMsgpack(entries))
    const restored = restoredFrom(entries)
    expect(entriesOf(restored)).toEqual(entriesOf(state))
  })

  test('can be read from a snapshot of a version without policies', () => {
    const entries = decodeMsgpack(golden.readBytes('snapshot-entries-1')) as Uint8Array[]
    const state = restoredFrom(entries)
    expect([state.sessions.count, state.durables.count, state.producers.count]).toEqual([1, 1, 1])
    expect(state.policies.count).toBe(0)
    expect(state.retained.offsetOf('a/b')).toBe(2)
    expect(state.durables.get('c', 's')).toMatchObject({ filters: ['a/+', 'b/#'], position: 3, unacked: [0, 2] })
  })

  test('with policies has the released bytes in a snapshot', () => {
    const tick = (before: number) => [['a/#', before as Offset]] as const
    const records: ControlRecord[] = [
      { kind: 'policy', policy: { ...RETENTION_DEFAULTS, filter: 'b', maxAgeMs: 604_800_000, isAckedRemoved: true } },
      { kind: 'policy', policy: { ...RETENTION_DEFAULTS, filter: 'a/#', maxBytes: 2 ** 40, isCompacted: true } },
      { kind: 'retentionTick', floors: tick(1) },
      { kind: 'removePolicy', filter: 'a/#' },
      { kind: 'policy', policy: { ...RETENTION_DEFAULTS, filter: 'a/#', maxCount: 10, tombstoneMs: 0 } },
      { kind: 'retentionTick', floors: tick(5_000_000_000) },
    ]
    const state = stateWith(records)
    const entries = [...state.entries(1000)]
    golden.expectBytes('snapshot-entries-policies', encodeMsgpack(entries))
    const restored = restoredFrom(entries)
    expect(entriesOf(restored)).toEqual(entriesOf(state))
    expect({ ...restored.policies.floors, floorOf: 0 }).toEqual({ ...state.policies.floors, floorOf: 0 })
  })

  test('with users has the released bytes in a snapshot', () => {
    const records: ControlRecord[] = [
      { kind: 'user', user: { ...NOTHING, name: 'ann', secret: 'scrypt$x', roles: ['ü'], subscribe: ['a/%u', '#'] } },
      { kind: 'user', user: { ...NOTHING, name: 'cert 7', secret: null, roles: [], publish: ['b'] } },
      { kind: 'role', role: { ...NOTHING, name: 'ü', administer: ['#'] } },
      { kind: 'token', token: { user: 'ann', name: 'ci', secret: 'hash', expiresAtMs: 5_000_000_000_000 } },
      { kind: 'token', token: { user: 'ann', name: 'ever', secret: 'other', expiresAtMs: null } },
    ]
    const state = stateWith(records)
    const entries = [...state.entries(1000)]
    golden.expectBytes('snapshot-entries-users', encodeMsgpack(entries))
    const restored = restoredFrom(entries)
    expect(entriesOf(restored)).toEqual(entriesOf(state))
    expect([...restored.users.values()]).toEqual([...state.users.values()])
    expect(restored.users.tokenBySecret('hash')).toEqual(state.users.token('ann', 'ci'))
  })

  test('refuses an entry of a kind that this version does not know', () => {
    expect(() => new CommittedState().restore(encodeMsgpack([99, 'x']))).toThrow(/kind 99/)
  })
})
