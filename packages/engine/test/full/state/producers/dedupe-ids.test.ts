import type { Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { CommittedState } from '../../../../src/state/committed-state.js'
import { type ControlRecord, encodeControlBatch } from '../../../../src/state/control-record.js'
import type { KnownId } from '../../../../src/state/producers/dedupe-ids.js'
import { elementsOf } from '../../../../src/state/state-rows.js'

const HOUR_MS = 3_600_000

const levelOf = (level: number): ControlRecord => ({ kind: 'featureLevel', level, release: 'some' })

function apply(state: CommittedState, records: readonly ControlRecord[]): void {
  if (records.length > 0) state.apply(encodeControlBatch(records, 0, crc32))
}

function stateAt(level: number, key = 1): CommittedState {
  const state = new CommittedState({ dedupeKey: new Uint8Array(16).fill(key) })
  apply(state, [levelOf(level)])
  return state
}

function idRecord(topic: string, id: string, offset: number, atMs = 0, untilMs = HOUR_MS): ControlRecord & KnownId {
  return {
    kind: 'dedupe',
    topic,
    id,
    offset,
    atMs,
    untilMs,
    callId: 2 ** 53 - 1 - offset,
    isReplacing: offset % 3 === 0,
  }
}

test.each([
  [3, 3],
  [3, 4],
  [4, 4],
])('ids are those of a plain map, also after a snapshot that began at level %i and ended at %i', (first, last) => {
  const random = new SeededRandom(10 * first + last)
  const state = stateAt(first)
  const twin = new Map<string, KnownId>()
  let offset = 2 ** 40
  let nowMs = 0
  const step = (): ControlRecord[] => {
    const [topic, id] = [`t${random.below(5)}`, `${random.below(6_000)}`]
    const known = twin.get(`${topic} ${id}`)
    offset += 1 + random.below(3)
    nowMs += 200
    if (random.below(8_000) === 0) {
      for (const name of twin.keys()) if (name.startsWith(topic)) twin.delete(name)
      return [{ kind: 'retentionTick', floors: [[topic, offset as Offset]], isDeletion: true }]
    }
    if (known !== undefined && random.below(3) === 0) {
      twin.delete(`${topic} ${id}`)
      return state.dedupeIds.freeing([known.offset])
    }
    const record = { ...idRecord(topic, id, offset, nowMs, nowMs + random.below(2 * HOUR_MS)), isReplacing: false }
    const { untilMs, callId, isReplacing } = record
    twin.set(`${topic} ${id}`, { offset, untilMs, callId, isReplacing })
    return [record]
  }
  for (let i = 0; i < 20_000; i++) apply(state, step())
  expect(state.dedupeIds.count).toBeGreaterThan(8_192)

  const restored = new CommittedState({ dedupeKey: new Uint8Array(16).fill(2) })
  const meanwhile: ControlRecord[][] = []
  let entries = 0
  for (const entry of state.entries(Number.POSITIVE_INFINITY, 512)) {
    restored.restore(entry)
    for (let i = 0; i < 100; i++) {
      meanwhile.push(++entries === 500 ? [levelOf(last)] : step())
      apply(state, meanwhile.at(-1)!)
    }
    nowMs += 60_000
    state.dedupeIds.forget(nowMs, 1_000)
  }
  for (const records of meanwhile) apply(restored, records)

  const usage = (known: KnownId | undefined) => (known !== undefined && known.untilMs > nowMs ? known : undefined)
  const names = Array.from({ length: 30_000 }, (_, i) => [`t${i % 5}`, `${Math.floor(i / 5)}`] as const)
  const expected = JSON.stringify(names.map((name) => usage(twin.get(name.join(' ')))))
  for (const { dedupeIds } of [state, restored]) {
    const found = names.map((name) => usage(dedupeIds.get(...name)))
    expect(JSON.stringify(found) === expected).toBe(true)
    expect(found.filter((known) => known && dedupeIds.ofMessage(known.offset)?.callId !== known.callId)).toEqual([])
    for (let round = 0; round < 2; round++) dedupeIds.forget(nowMs + 3 * HOUR_MS, Number.POSITIVE_INFINITY)
    expect([dedupeIds.count, dedupeIds.extraBytes]).toEqual([0, 0])
  }
})

test('a snapshot has the text of ids at level 3, as release 0.3.0 reads it, and only hashes at level 4', () => {
  const state = stateAt(3)
  apply(state, [idRecord('orders', 'a', 6)])
  const entries = () => [...state.entries(Number.POSITIVE_INFINITY)].slice(1).map(elementsOf)
  expect(entries()).toEqual([[45, 1, 'orders\0a', 8, 6, HOUR_MS, 2 ** 53 - 7, 1]])
  apply(state, [levelOf(4)])
  expect(entries()).toEqual([[50, 1, '', expect.any(Uint8Array)]])
})

test('brokers with different keys have different hashes', () => {
  const [one, other] = [1, 2].map((key) => {
    const state = stateAt(4, key)
    apply(state, [idRecord('orders', 'a', 6)])
    return (elementsOf([...state.entries(Number.POSITIVE_INFINITY)][1]!)[3] as Uint8Array).subarray(16)
  })
  expect(one).not.toEqual(other)
})

test('an expired id stays while its message waits', () => {
  const state = stateAt(4)
  apply(state, [idRecord('orders', 'a', 6), { kind: 'delays', due: [6, 7, 2 * HOUR_MS] }])
  state.dedupeIds.forget(9 * HOUR_MS, 10)
  expect(state.dedupeIds.count).toBe(1)
  apply(state, [{ kind: 'delays', due: [6, 7, 0] }])
  state.dedupeIds.forget(9 * HOUR_MS, 10)
  expect(state.dedupeIds.count).toBe(0)
})
