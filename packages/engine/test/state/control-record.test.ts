import { Attribute, BatchBuilder, completeGroupSettings, encodeMsgpack, offset, producerId } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { type ControlRecord, decodeControlBatch, encodeControlBatch } from '../../src/state/control-record.js'
import { Features, featuresOf } from '../../src/state/features.js'
import { golden } from '../golden/golden-files.js'
import { RECORDS } from '../support/sample-records.js'

function batchWith(...values: unknown[]): Uint8Array {
  const builder = new BatchBuilder('', Attribute.CONTROL)
  for (const value of values)
    builder.append({ timestampDeltaMs: 0, key: null, value: encodeMsgpack(value), headers: null })
  return builder.finish({ baseTimestampMs: 1, producerId: producerId(0), producerEpoch: 0, firstSequence: 0 }, crc32)
}

describe('control records', () => {
  test('have the released bytes', () => {
    for (const record of RECORDS)
      golden.expectBytes(`control-${record.kind}`, encodeControlBatch([record], 1_700_000_000_000, crc32))
  })

  test('of every kind have such bytes', () => {
    const kinds = featuresOf(new Features()).flatMap(({ records = {} }) => Object.keys(records))
    const sampled = new Set(RECORDS.map(({ kind }) => kind))
    expect([...sampled].sort(), 'add a record to RECORDS').toEqual(['epochStart', 'featureLevel', ...kinds].sort())
  })

  test('are read from the released bytes', () => {
    for (const record of RECORDS)
      expect(decodeControlBatch(new Uint8Array(golden.readBytes(`control-${record.kind}`)))).toEqual([record])
  })

  test('keep the columns of jobs', () => {
    const columns = {
      topics: [
        ['$queues/q/$0/a', '$queues/q/$0/b'],
        [0, 1],
      ],
      keepMs: [[0], []],
    } as const
    const record = { ...RECORDS.find((each) => each.kind === 'jobsAdded')!, columns }
    golden.expectBytes('control-jobsAdded-columns', encodeControlBatch([record], 1_700_000_000_000, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes('control-jobsAdded-columns')))).toEqual([record])
  })

  test("keep a parent's onChildFailure", () => {
    const wait = { after: [7], dueMs: 1, onChildFailure: 'fail' } as const
    const record = { ...RECORDS.find((each) => each.kind === 'jobsAdded')!, wait }
    golden.expectBytes('control-jobsAdded-rule', encodeControlBatch([record], 1_700_000_000_000, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes('control-jobsAdded-rule')))).toEqual([record])
  })

  test.for([
    ['place', { resumesAt: 812 }],
    ['name', { exclusion: { since: 970, keyHash: undefined } }],
    ['key', { resumesAt: 812, exclusion: { since: 970, keyHash: 2 ** 52 } }],
  ] as const)('say that a suspended job keeps its %s', ([what, last]) => {
    const record = { ...RECORDS.find((each) => each.kind === 'jobSuspended')!, last }
    golden.expectBytes(`control-jobSuspended-${what}`, encodeControlBatch([record], 1_700_000_000_000, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes(`control-jobSuspended-${what}`)))).toEqual([record])
  })

  test('keep who has cancelled a job', () => {
    const step = { stage: 'cancelled', offset: 812, atMs: 1_700_000_000_000, attempt: 0, detail: 0 } as const
    const changes = ['ann', undefined, 'bob', 'ann'].map((endedBy, rowId) => ({ ...step, rowId, endedBy }))
    const record: ControlRecord = { kind: 'jobsChanged', changes }
    golden.expectBytes('control-jobsChanged-cancellers', encodeControlBatch([record], 1_700_000_000_000, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes('control-jobsChanged-cancellers')))).toEqual([record])
  })

  test("keep a group's owner, and the settings that a team has given", () => {
    const settings = completeGroupSettings('billing', { filters: ['orders/+'], owner: 'billing' })
    const change = { changedAtMs: 1_700_000_000_000, changedBy: 'ann', change: 'made', passedOver: null }
    const history = { ...change, addedFilters: [], teamSettings: ['filters', 'owner'] as const }
    const record: ControlRecord = { kind: 'group', name: 'billing', settings, isPaused: false, history }
    golden.expectBytes('control-group-owner', encodeControlBatch([record], 1_700_000_000_000, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes('control-group-owner')))).toEqual([record])
  })

  test("keep a queue's pins, and what its workers have declared", () => {
    const [name, atMs] = ['$queues/q', 1_700_000_000_000]
    const history = {
      ...{ changedAtMs: atMs, changedBy: 'ann', change: 'made', passedOver: null, addedFilters: [] },
      setBy: { workers: ['inWorkMax'], operators: ['rate'] },
      declared: { inWorkMax: 20 },
      pins: [{ setting: 'rate', by: 'ann', atMs, covered: { rate: false, ratePerSec: 0 } }],
    } as const
    const record: ControlRecord = {
      kind: 'group',
      name,
      settings: completeGroupSettings(name, {}),
      isPaused: false,
      history,
    }
    golden.expectBytes('control-group-pins', encodeControlBatch([record], atMs, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes('control-group-pins')))).toEqual([record])
  })

  test('are the same after encoding and decoding, also many in one batch', () => {
    expect(decodeControlBatch(encodeControlBatch(RECORDS, 1, crc32))).toEqual(RECORDS)
    const noWill: ControlRecord = { kind: 'session', clientId: 'c', expirySec: 0, will: null, willDelaySec: 0 }
    const failed = [1, 2].map((attempt) => ({
      ...{ offset: 20, attempt, atMs: 1_700_000_000_000 + attempt, clientId: 'mailer-1' },
      ...{ error: 'SMTP 421', isWithheld: attempt === 2 },
    }))
    const lists = { positions: [70], opened: [], done: [], retries: [20, 2, 1], dead: [] }
    const failures: ControlRecord = { kind: 'groupProgress', name: 'billing', ...lists, failed }
    expect(decodeControlBatch(encodeControlBatch([failures], 1, crc32))).toEqual([failures])
    const deletion: ControlRecord = { kind: 'retentionTick', floors: [['a', offset(7)]], isDeletion: true }
    const higher = new Map([['a', { before: offset(9), kept: [{ filter: 'a/+', before: offset(7) }] }]])
    const tick: ControlRecord = { kind: 'retentionTick', floors: [['a', offset(7)]], higher }
    expect(decodeControlBatch(encodeControlBatch([noWill, deletion, tick], 1, crc32))).toEqual([noWill, deletion, tick])
  })

  test('of an unknown type stop the broker, unless they are marked as optional', () => {
    const known = [8, 1, 'c']
    expect(decodeControlBatch(batchWith([128, 1, 'x'], known, [200, 7]))).toEqual([
      { kind: 'willSettled', clientId: 'c' },
    ])
    expect(() => decodeControlBatch(batchWith(known, [127, 1, 'x']))).toThrow(/type 127, version 1/)
  })

  test('of an unknown version stop the broker, too', () => {
    expect(() => decodeControlBatch(batchWith([8, 2, 'c']))).toThrow(/type 8, version 2/)
  })

  test('that are not arrays stop the broker', () => {
    expect(() => decodeControlBatch(batchWith('epochStart'))).toThrow(
      expect.objectContaining({ code: 'UNSUPPORTED_FORMAT' }),
    )
  })

  test('may have more fields than this version knows', () => {
    expect(decodeControlBatch(batchWith([8, 1, 'c', 'more']))).toEqual([{ kind: 'willSettled', clientId: 'c' }])
  })
})
