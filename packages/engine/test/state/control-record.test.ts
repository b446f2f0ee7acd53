import {
  Attribute,
  BatchBuilder,
  completeGroupSettings,
  completeScheduleSettings,
  encodeMsgpack,
  offset,
  producerId,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { type ControlRecord, decodeControlBatch, encodeControlBatch } from '../../src/state/control-record.js'
import { Features, featuresOf } from '../../src/state/features.js'
import { golden } from '../golden/golden-files.js'
import { batchOf } from '../support/client-batch.js'

const RECORDS: ControlRecord[] = [
  { kind: 'epochStart', epoch: 7, brokerId: 'b1' },
  {
    kind: 'subscription',
    clientId: 'c',
    name: 's',
    filters: ['a/+', 'b/#'],
    qos: 1,
    position: 5_000_000_000,
    unacked: [1, 2, 70_000, 5_000_000_000],
  },
  { kind: 'cursor', clientId: 'c', name: 's', position: 300, unacked: [10, 20] },
  { kind: 'forgetSubscription', clientId: 'c', name: 's' },
  { kind: 'forgetProducers', producerIds: [1, 5_000_000_000] },
  {
    kind: 'session',
    clientId: 'c',
    expirySec: 604_800,
    will: batchOf('wills/c', ['lost'], { id: 9 }),
    willDelaySec: 30,
  },
  { kind: 'sessionClosed', clientId: 'c', atMs: 1_700_000_000_000, isWillOwed: true },
  { kind: 'willSettled', clientId: 'c' },
  { kind: 'forgetSession', clientId: 'c' },
  {
    kind: 'policy',
    policy: {
      filter: 'orders/#',
      maxAgeMs: 604_800_000,
      maxBytes: 5_000_000_000,
      maxCount: null,
      isAckedRemoved: false,
      isCompacted: true,
      tombstoneMs: 86_400_000,
    },
  },
  { kind: 'removePolicy', filter: 'orders/#' },
  {
    kind: 'retentionTick',
    floors: [
      ['orders/#', offset(5_000_000_000)],
      ['a', offset(7)],
    ],
  },
  { kind: 'featureLevel', level: 2, release: '0.2.0' },
  {
    kind: 'group',
    name: 'billing',
    settings: completeGroupSettings('billing', { filters: ['orders/#', 'orders/vip'], priorities: [0, 5] }),
    isPaused: true,
  },
  { kind: 'seekGroup', name: 'billing', position: 5_000_000_000 },
  {
    kind: 'groupProgress',
    name: 'billing',
    positions: [70, 300],
    opened: [60, 64],
    done: [10, 12],
    retries: [20, 3, 1_700_000_000_000],
    dead: [30, 299],
  },
  { kind: 'forgetGroup', name: 'billing' },
  {
    kind: 'user',
    user: {
      name: 'ann',
      secret: 'scrypt$ln=14,r=8,p=5$c2FsdA$aGFzaA',
      roles: ['readers'],
      publish: ['orders/%u/#'],
      subscribe: ['orders/#', 'b'],
      administer: [],
    },
  },
  { kind: 'removeUser', name: 'ann' },
  { kind: 'role', role: { name: 'readers', publish: [], subscribe: ['#'], administer: ['orders/#'] } },
  { kind: 'removeRole', name: 'readers' },
  { kind: 'token', token: { user: 'ann', name: 'ci', secret: 'aGFzaA', expiresAtMs: 1_700_000_000_000 } },
  {
    kind: 'packetIds',
    clientId: 'c',
    received: [1, 65_535],
    released: [2],
    sending: [3, 5_000_000_000],
    delivered: [4],
    done: [5, 6],
  },
  { kind: 'producerOwner', producerId: 5_000_000_000, user: 'ann' },
  {
    kind: 'schedule',
    name: 'nightly',
    settings: completeScheduleSettings({ cron: '0 2 * * *', timeZone: 'Europe/Berlin', version: 3 }),
    isPaused: true,
    message: batchOf('jobs/report', ['go'], { qos: 1 }),
    lastMs: 1_700_000_000_000,
    nextMs: 1_700_010_000_000,
    publishedMs: null,
    offset: null,
  },
  {
    kind: 'scheduleRun',
    name: 'nightly',
    lastMs: 1_700_010_000_000,
    nextMs: 1_700_096_400_000,
    publishedMs: 1_700_010_000_000,
    offset: 5_000_000_000,
  },
  { kind: 'removeSchedule', name: 'nightly' },
  {
    ...{ kind: 'dedupe', topic: 'orders', id: 'order-7', offset: 5_000_000_000 },
    ...{ atMs: 1_700_000_000_000, untilMs: 1_700_003_600_000, callId: 4_000_000_000 },
  },
  { kind: 'delays', due: [812, 815, 1_700_000_000_000, 5_000_000_000, 5_000_000_001, 0] },
  { kind: 'namePublishers', numbers: [5_000_000_000, -7], keys: ['shop-1', 'ann\0sensor-1'] },
  {
    kind: 'idRun',
    topic: 'orders',
    ids: ['a', 'b'],
    offset: 812,
    atMs: 1_700_000_000_000,
    untilMs: 1_700_003_600_000,
    callId: 4_000_000_000,
  },
  { kind: 'answer', caller: '9 ann', number: 7, floor: 5, atMs: 1_700_000_000_000, answer: new Uint8Array([1, 2]) },
  { kind: 'freeIds', offsets: [812, 5_000_000_000] },
  { kind: 'deletedDelays', topic: 'orders', before: 5_000_000_000, isDone: true },
  { kind: 'subscriptionExpired', clientId: 'c', name: 's', offset: 5_000_000_000 },
  {
    kind: 'formerFloor',
    floor: {
      filter: 'orders/#',
      rivals: ['orders/vip'],
      before: offset(5_000_000_000),
      kept: [{ filter: 'orders/eu', before: offset(7) }],
      deletedBefore: 3,
    },
  },
  { kind: 'erasure', ranges: [812, 815, 5_000_000_000, 5_000_000_001], retained: [['lamp', 813]] },
  { kind: 'scrub' },
  { kind: 'groupIdle', name: 'billing', idleMs: 86_400_000 },
  {
    ...{ kind: 'missed', name: 'billing', count: 12, atMs: 1_700_000_000_000 },
    ...{ spans: [['orders/#', 1, 812, 5_000_000_000]], untold: [812, 900] },
  },
  { kind: 'cancelled', name: 'billing', offsets: [812, 5_000_000_000] },
  {
    kind: 'leases',
    name: 'billing',
    salt: 4_000_000_000,
    begun: [[{ number: 9, user: 'ann', remote: '192.0.2.1:4711', sinceMs: 1_700_000_000_000 }, [812, 5_000_000_000]]],
    ended: (['done', 'retry', 'dead', 'returned', 'lapsed', 'cancelled', 'lost'] as const).map((outcome, i) => ({
      ...{ delivery: 8, offset: 800 + i, outcome, dueMs: 1_700_000_060_000 },
    })),
  },
  {
    kind: 'backlogs',
    name: 'billing',
    reach: [70, 5_000_000_000],
    changed: [
      { level: 0, kind: 'tenant', name: 'acme', from: 10, to: 70, count: 31 },
      { level: 1, kind: 'key', name: 'invoice-7', from: 812, to: 5_000_000_000, count: 2 },
    ],
    dropped: [3],
  },
  {
    kind: 'backlogsClosed',
    name: 'billing',
    settings: completeGroupSettings('billing', {
      ...{ filters: ['orders/+'], mqttErrors: 'retry', rate: { count: 100, perMs: 1000 } },
      tenants: { by: { topicLevel: 2 }, inWorkMax: 5, rate: { count: 30, perMs: 60_000 } },
    }),
  },
  {
    ...{ kind: 'tenantLimits', name: 'billing', tenant: 'acme' },
    ...{ inWorkMax: 20, rate: { count: 30, perMs: 60_000 }, isPaused: true },
  },
  {
    kind: 'pauses',
    name: 'billing',
    atMs: 1_700_000_000_000,
    pauses: [
      ['acme', 1_700_000_060_000],
      [null, 0],
    ],
  },
  {
    kind: 'jobsAdded',
    jobKind: { group: 'billing', topic: 'orders', user: 'ann', keepMs: 3_600_000, ttlMs: 60_000 },
    offset: 5_000_000_000,
    stage: 'blocked',
    atMs: 1_700_000_000_000,
    ids: ['0123456789abcdef01234567', '0123456789abcdef01234568'],
    names: ['sales-1', null],
    wait: { after: [812, 813], dueMs: 1_700_000_060_000 },
  },
  {
    kind: 'jobsChanged',
    changes: (['delayed', 'blocked', 'queued', 'done', 'dead', 'cancelled'] as const).map((stage, i) => ({
      ...{ key: 812 + i, stage, offset: 5_000_000_000, atMs: 1_700_000_000_000, attempt: 2, detail: 7 },
    })),
  },
  { kind: 'jobsForgotten', keys: [812, 5_000_000_000] },
  { kind: 'jobsDropped', group: 'billing', before: 5_000_000_000, isDeleted: true },
  { kind: 'jobsDroppedBy', scope: 'group', name: 'billing', by: 'ann over HTTP from 10.0.0.7' },
  {
    kind: 'jobRuns',
    runs: [{ begunMs: 1_767_225_600_000, attempt: 2, worker: 'mailer-1', keys: [812, 813] }],
    progress: [[812, Uint8Array.of(50)]],
  },
]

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

  test('keep who has cancelled a job', () => {
    const step = { stage: 'cancelled', offset: 812, atMs: 1_700_000_000_000, attempt: 0, detail: 0 } as const
    const changes = ['ann', undefined, 'bob', 'ann'].map((cancelledBy, key) => ({ ...step, key, cancelledBy }))
    const record: ControlRecord = { kind: 'jobsChanged', changes }
    golden.expectBytes('control-jobsChanged-cancellers', encodeControlBatch([record], 1_700_000_000_000, crc32))
    expect(decodeControlBatch(new Uint8Array(golden.readBytes('control-jobsChanged-cancellers')))).toEqual([record])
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
