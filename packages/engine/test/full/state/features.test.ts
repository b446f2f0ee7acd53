import {
  completeGroupSettings,
  encodeMsgpack,
  epoch,
  FEATURE_LEVEL_MAX,
  nextOffsetOf,
  type Offset,
  stampLeader,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { CommittedState } from '../../../src/state/committed-state.js'
import { type ControlRecord, encodeControlBatch } from '../../../src/state/control-record.js'
import { Features, featuresOf } from '../../../src/state/features.js'
import { packedRows } from '../../../src/state/state-rows.js'
import { golden } from '../../golden/golden-files.js'
import { batchOf } from '../../support/client-batch.js'
import { restoredFrom } from '../../support/engine-bench.js'
import { RECORDS } from '../../support/sample-records.js'

const AT_MS = 1_700_000_000_000
const PERMISSIONS = { publish: ['a/#'], subscribe: ['b'], administer: [], deny: ['a/b'] }
const END = { atMs: AT_MS + 5, attempt: 2, detail: 7 }

const control = (...records: ControlRecord[]) => encodeControlBatch(records, 1, crc32)
const sample = <Kind extends ControlRecord['kind']>(wanted: Kind) =>
  RECORDS.find(({ kind }) => kind === wanted) as Extract<ControlRecord, { kind: Kind }>

/**
 * A log that fills every part of a snapshot. The golden bytes of a part are those after the first batch that gives it
 * rows, so a batch for a new part changes no others.
 */
const LOG: readonly Uint8Array[] = [
  batchOf('lamp', ['on'], { id: 7, retain: true }),
  control(
    { kind: 'user', user: { name: 'bob', secret: 'old', roles: ['guests'], ...PERMISSIONS } },
    { kind: 'user', user: { name: 'bob', secret: 'new', roles: ['guests'], ...PERMISSIONS } },
    { kind: 'role', role: { name: 'guests', ...PERMISSIONS } },
  ),
  control(
    { kind: 'group', name: 'mail', settings: completeGroupSettings('mail', { filters: ['mail'] }), isPaused: false },
    { kind: 'seekGroup', name: 'mail', position: 3 },
    {
      ...{ kind: 'groupProgress', name: 'mail', positions: [70], opened: [60, 64], done: [], dead: [30, 299] },
      ...{ retries: [20, 2, AT_MS], reasons: [1], cancelled: [40, 42] },
      failed: [{ offset: 20, attempt: 2, atMs: AT_MS, clientId: 'mailer-1', error: 'SMTP 421', isWithheld: true }],
    },
  ),
  control(
    { ...sample('jobsAdded'), offset: 812, laterParent: 'f'.repeat(24) },
    sample('jobRuns'),
    sample('schedule'),
    ...[812, 813, 900].map((offset, i) => ({ ...sample('scheduleRun'), lastMs: AT_MS + i, offset })),
    {
      kind: 'jobsChanged',
      changes: [
        { ...END, rowId: 812, offset: 812, stage: 'done', finisher: 9 },
        { ...END, rowId: 813, offset: 813, stage: 'cancelled', endedBy: 'ann' },
      ],
    },
  ),
  control({ ...sample('jobsDropped'), before: 700, isDeleted: false, isPurged: true }),
  ...RECORDS.filter(
    ({ kind }) =>
      !/^(forget|remove|completed|deathsHeard|jobsFailed|jobsLogged|jobUpdated|jobCheckpoint|jobSuspended|jobPolled|childrenDropped|orderKeys|jobsOutput|cursorChange|flowEnded|jobsDroppedEarly|roster|ratesSpent|queuesSampled|backlogSize|loans|transientFloor|origin|usersFile|appliedFile)/.test(
        kind,
      ),
  ).map((record) => control(record)),
  control({ kind: 'featureLevel', level: FEATURE_LEVEL_MAX, release: '' }, sample('dedupe')),
  control({ ...sample('holder'), from: 812, to: 814 }),
  control({ ...sample('epochStart'), limitsVersion: 1 }, sample('namePublishers')),
  control({ ...sample('groupProgress'), abandoned: [812, 20] }),
  control({ ...sample('jobsAdded'), offset: 812 }, sample('jobsFailed')),
  control(sample('roster'), sample('ratesSpent')),
  control(sample('jobsLogged'), sample('jobUpdated')),
  control(sample('jobsDroppedEarly')),
  control({ ...sample('jobRuns'), runs: [{ ...sample('jobRuns').runs[0]!, process: '4211@web-7' }] }),
  control(sample('queuesSampled')),
  control(sample('backlogSize')),
  control({ ...sample('jobRuns'), runs: [{ ...sample('jobRuns').runs[0]!, postponements: 3 }] }),
  control({
    ...sample('jobsAdded'),
    offset: 900,
    ids: ['e'.repeat(24)],
    wait: { after: [7], dueMs: 1, onChildFailure: 'wait' },
  }),
  control(sample('flowEnded')),
  control({
    ...sample('jobsAdded'),
    offset: 950,
    ids: ['d'.repeat(24)],
    wait: { after: [7, 8], dueMs: 1, borrowed: [8] },
  }),
  control({ kind: 'usersFile', names: ['bob'], isInFile: false }),
  control({ ...sample('roster'), slots: [2] }),
  control(sample('jobCheckpoint')),
  control({ ...sample('packetIds'), sending: [9, 812], identifiers: [9, 3], filterTags: [9, 2 ** 32] }),
  control({ ...sample('jobRuns'), runs: [{ ...sample('jobRuns').runs[0]!, pausesInRow: 2, handedOverOffset: 812 }] }),
  control(sample('jobsOutput')),
  control({ ...sample('jobSuspended'), last: { resumesAt: 812, exclusion: { since: 970, keyHash: 7 } } }),
  control({ ...sample('ratesSpent'), rates: [['acme', 1_000, [1_100, 1_150, 2], [530.5]]] }),
  control(
    { ...sample('groupProgress'), opened: [990, 991] },
    { ...sample('ratesSpent'), totals: [[990, 7, 3, 530.5]] },
  ),
  control(sample('loans')),
  control(sample('completed')),
  control(sample('jobPolled'), sample('orderKeys'), sample('childrenDropped')),
  control({
    ...sample('ratesSpent'),
    totals: [],
    accounts: [
      [990, { tenant: 'acme', charged: 530.5, startMs: 1_100, prepaid: [250, 100] }],
      [991, { tenant: null, charged: 0, startMs: 1_100, prepaid: [] }],
      [992, undefined],
    ],
  }),
  control({
    ...sample('leases'),
    started: [[{ ...sample('leases').started[0]![0], number: 10, key: 2 ** 47 }, [813]]],
  }),
  control(sample('transientFloor')),
  control(sample('origin')),
  control(sample('appliedFile'), { ...sample('appliedFile'), user: null }),
  control({ kind: 'jobsOutput', changes: [{ ...sample('jobsOutput').changes[0]!, from: 965, isSteps: true }] }),
  control(sample('schedule'), { ...sample('scheduleRun'), offset: null, skipReason: 'noWorker' }),
]

const partsOf = (features: Features) => featuresOf(features).flatMap(({ snapshot }) => snapshot)

/** The snapshot entries of each part that has rows, whatever the feature level is. */
function entriesByKind(state: CommittedState): Map<number, Uint8Array[]> {
  const byKind = new Map<number, Uint8Array[]>()
  for (const part of partsOf(state)) {
    const entries =
      'arrays' in part
        ? [...part.arrays()].map((array) => encodeMsgpack([part.kind, array]))
        : [...packedRows(part.kind, part.entries(Number.POSITIVE_INFINITY), part.rowsPerBlock ?? 64)]
    if (entries.length > 0) byKind.set(part.kind, entries)
  }
  return byKind
}

test.for(partsOf(new Features()).map(({ kind }) => kind))(
  'the snapshot part of kind %d has the released bytes, and is read from them',
  (kind) => {
    const state = new CommittedState()
    let end = 1000 as Offset
    for (const batch of LOG) {
      if (entriesByKind(state).has(kind)) break
      stampLeader(batch, end, epoch(1), AT_MS)
      end = nextOffsetOf(batch)
      state.replay(batch)
    }
    const all = entriesByKind(state)
    expect(all.has(kind), 'add a batch to LOG that fills this part').toBe(true)
    golden.expectBytes(`snapshot-part-${kind}`, encodeMsgpack(all.get(kind)))
    const restored = restoredFrom([...all.values()].flat())
    golden.expectBytes(`snapshot-part-${kind}`, encodeMsgpack(entriesByKind(restored).get(kind)))
  },
)
