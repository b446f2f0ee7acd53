import { test } from 'vitest'
import type { Outcome, Settings } from '../../src/testing/calls.js'
import { compare } from './comparison.js'
import { type Deed, type JobPlan, KEEP_ALL, programOf, ROUND_MS } from './steps.js'

// Programs that random steps have found, and find too seldom. A `job` of 0 is the first that fits.

const run = (settings: Partial<Settings>, ...deeds: Deed[]): void => void compare(programOf(settings, deeds))

const add = (...jobs: JobPlan[]): Deed => ({ does: 'add', jobs })
const work = (outcome: Outcome): Deed => ({ does: 'work', job: 0, outcome })
const finish = work({ is: 'done', result: null })
const fail = work({ is: 'retry', error: 'no', delayMs: null })
const deadLetter = work({ is: 'dead', error: 'no' })
const retry: Deed = { does: 'change', action: 'retry', job: 0 }
const start: Deed = { does: 'startWorker' }
const wait: Deed = { does: 'wait' }
const crash: Deed = { does: 'crash' }
const keepDeadBriefly = { keep: { done: KEEP_ALL, dead: { ...KEEP_ALL, ms: 1_500 } } }

test('a dead job that is retried runs before the later jobs of its key', () =>
  run({}, add({ key: 'a' }), deadLetter, add({}), finish, retry, add({ key: 'a' })))

test('a new leader dispatches a retry that is due before a job of a lower priority', () =>
  run({}, add({ priority: 3 }), fail, wait, crash, add({})))

test('maxWaitMs limits the delay of a parent', () =>
  run({}, add({}), add({ after: [0], dedupeId: 'a', replace: true, delayMs: 3 * ROUND_MS, maxWaitMs: 1_000 })))

test('a job replaces a parent that is added in the same call', () =>
  run(
    {},
    add({}),
    add({ after: [0], dedupeId: 'a', dedupeMs: 1_000 }, { dedupeId: 'a', replace: true, delayMs: 1_000 }),
  ))

test('a duplicate gives the newest open job of its name, also one of the same call', () =>
  run({}, add({ unique: 'a' }), start, add({ unique: 'a', uniqueWhile: 'waiting' }, { unique: 'a' })))

test.for<Deed>([
  { does: 'killWorker', job: 0 },
  { does: 'settle', job: 0, outcome: { is: 'returned', delayMs: null } },
])('progress is stored when the attempt ends by $does', (end) =>
  run({ maxAttempts: 1 }, add({}), start, { does: 'progress', job: 0 }, end, crash),
)

test('an ended job that gets a parent leaves its place in keep to others', () =>
  run(
    { keep: { done: { ...KEEP_ALL, count: 2 }, dead: KEEP_ALL } },
    ...[add({}, {}, {}), finish, finish, add({ after: [1] }), finish, wait],
  ))

test('a command to an idle broker ends a job at the present time', () =>
  run({}, add({}), start, wait, { does: 'purge' }))

test('keep.dead removes a job that dies a second time', () =>
  run(keepDeadBriefly, add({}), deadLetter, retry, wait, deadLetter, wait))

test('a dead job keeps its cause while only its parent keeps the job', () =>
  run(keepDeadBriefly, add({ ttlMs: 1_000 }, { after: [0] }), fail, wait, start, wait, { does: 'clean' }))

const kill: Deed = { does: 'killWorker', job: 0 }
const snapshot: Deed = { does: 'snapshot' }
const hear: Deed = { does: 'hearDeaths' }

test('interruptions are counted over snapshots and crashes, and a later worker hears of the death once', () =>
  run(
    { maxAttempts: 1, maxInterruptions: 2 },
    ...[add({}), start, kill, snapshot, crash, start, crash, kill, start, kill, snapshot, crash, hear, crash],
  ))

test('an interruption uses up no attempt and no delay', () =>
  run({ maxInterruptions: 1, retry: { delaysMs: [1_000, 3 * ROUND_MS] } }, add({}), start, kill, fail, wait, fail))

test('no worker is notified of a job that was retried and has then died in a worker', () =>
  run({ maxAttempts: 1 }, add({}), start, kill, retry, deadLetter))

test.for([deadLetter, kill])('only the last death of a job counts if an update has requeued it ($does)', (end) =>
  run({ maxAttempts: 1 }, add({}), start, kill, { does: 'update', job: 0, update: { delayMs: 0 } }, start, end),
)

test('the engine comes to rest when its last job is removed', () =>
  run({}, add({}), { does: 'change', action: 'remove', job: 0 }))

test('the erasure of a retrying job pushes no other job out of keep', () =>
  run(
    { retry: { delaysMs: [3 * ROUND_MS] }, keep: { dead: KEEP_ALL, done: { ...KEEP_ALL, count: 1 } } },
    ...[add({}, {}), { does: 'cancel', job: 1 } as const, fail, wait, { does: 'erase', job: 0 } as const],
  ))

test('a retry that is due keeps its age when an update asks for no delay', () =>
  run({}, add({}), fail, wait, { does: 'update', job: 0, update: { delayMs: 0 } }))

const purge: Deed = { does: 'purge' }
const log: Deed = { does: 'log', job: 0 }

test('a handler that runs on after a purge logs under its own attempt', () =>
  run({}, add({}), fail, wait, start, purge, log, crash, log))

test('a purge is the cause for each job that it ends, even one whose time to live is over', () =>
  run({}, add({ ttlMs: 1_000 }), fail, wait, purge))

const expiring = { key: 'a', ttlMs: 1_000 }
const settle: Deed = { does: 'settle', job: 0, outcome: { is: 'done', result: null } }

test('a job that has expired behind its key is not the reason why the next one waits', () =>
  run({}, add({ key: 'a' }, expiring, { key: 'a' }, {}), start, start, wait, settle))

test('a job that has expired behind its key does not hold up one of a higher priority', () =>
  run({}, add({ key: 'a' }, expiring), start, start, wait, settle, add({ priority: 3 }, { key: 'a', priority: 9 })))

const release: Deed = { does: 'settle', job: 0, outcome: { is: 'returned', delayMs: null } }

test.for<Deed>([purge, { does: 'cancel', job: 0 }])(
  'a job that comes back after a $does frees its key at once',
  (end) =>
    run({}, add({ key: 'a' }), start, end, add({ key: 'a', priority: 9 }, {}), start, add({ priority: 3 }), release),
)

test.for<[string, Deed[]]>([
  ['queued', []],
  ['retrying', [fail]],
])('the erasure of a %s child fails its parent', ([, before]) => {
  const flow = add({}, { delayMs: 3 * ROUND_MS }, { after: [0, 1], onChildFailure: 'fail', delayMs: 1_000 })
  run({}, flow, ...before, { does: 'erase', job: 0 })
})

const whileWaiting = add({ unique: 'a', uniqueWhile: 'waiting' })

test('a retried job holds its name while it waits, although a newer one with that name runs', () =>
  run({}, whileWaiting, deadLetter, whileWaiting, start, retry, whileWaiting))

const fairShares = { tenants: { inWorkMax: 0 } }
const endFairShares: Deed = { does: 'configure', settings: { tenants: false } }
const ofTenant = (tenant: string): JobPlan => ({ key: 'a', tenant })

test.for<[string, Deed[]]>([
  ['retrying', [fail, wait]],
  ['queued', [start, start, wait, settle]],
])('when fair shares end, a %s job keeps the turn of its key, and new jobs come last (seed 1733)', ([, before]) =>
  run(
    fairShares,
    { does: 'pause', isPaused: true, tenant: 'a' },
    ...[
      add(...['a', 'b', 'b', 'a', 'b'].map(ofTenant)),
      ...before,
      { does: 'pause', isPaused: false, tenant: 'a' } as const,
    ],
    ...[endFairShares, add(ofTenant('b'), ofTenant('a'))],
  ),
)

const failsWith = (child: number, more: JobPlan = {}): JobPlan => ({ after: [child], onChildFailure: 'fail', ...more })

test.for<[string, Deed[]]>([
  [
    'the first waits for another parent (seeds 1043, 1772)',
    [add({}, failsWith(0), failsWith(1), failsWith(0)), deadLetter],
  ],
  ['the second is queued first (seed 1583)', [add({}, {}, failsWith(1), failsWith(0)), deadLetter, deadLetter]],
  ['the second has a higher priority (seed 1614)', [add({}, failsWith(0), failsWith(0, { priority: 3 })), deadLetter]],
])('keep.dead keeps the parent that fails last, if %s', ([, deeds]) =>
  run({ keep: { done: KEEP_ALL, dead: { ...KEEP_ALL, count: 1 } } }, ...deeds, start, wait),
)

test('a job that has just lost its place in keep does not push out an older one (seed 1120)', () =>
  run(
    { keep: { done: { ...KEEP_ALL, count: 1 }, dead: KEEP_ALL } },
    ...[add({}, { after: [0] }), finish, deadLetter, wait],
    ...[add({}, {}), finish, finish, add({ after: [3] })],
    { does: 'changeAll', action: 'remove', filter: { states: ['dead'] } },
  ))

test('a parent that died before a purge of its other child is not dropped when it is requeued', () =>
  run(
    {},
    add({}, {}, { after: [0, 1], onChildFailure: 'fail' }),
    { does: 'cancel', job: 0 },
    { does: 'purge' },
    { does: 'update', job: 0, update: { value: 'a', delayMs: 21_000, priority: 3 } },
  ))

test.for<Deed>([{ does: 'cancel', job: 0 }, deadLetter])(
  'a retried parent names the child that has ended since, by $does (seed 113)',
  (end) =>
    run(
      {},
      add({}, {}, { kind: 'b', after: [0, 1], onChildFailure: 'fail' }),
      deadLetter,
      { does: 'changeAll', action: 'retry', filter: { states: ['dead'], kind: 'b' } },
      end,
    ),
)

test('an updated retry gets its turn among workers that take one job and leave (seed 139)', () =>
  run({}, add({}), fail, { does: 'update', job: 0, update: { value: 'b' } }, wait, {
    does: 'churn',
    rounds: 24,
    outcome: { is: 'done', result: null },
    newJob: {},
  }))

test('a running child goes with its removed parent as soon as its HTTP worker has ended it (seed 209)', () =>
  run(
    {},
    add({}, { after: [0] }),
    { does: 'receive', job: 0 },
    { does: 'removeFlow', job: 0 },
    { does: 'delete', job: 0 },
  ))

test('a new leader remembers what was spent of a quota that is switched off for a while (seed 155)', () => {
  const rate = { count: 1, perMs: 86_400_000, burst: 1 }
  const limitTo = (rate: NonNullable<Settings['rate']>): Deed => ({ does: 'configure', settings: { rate } })
  run({ rate }, add({}), finish, limitTo(false), crash, add({}), finish, limitTo(rate), add({}), start)
})

const suspend = (exclusive: boolean, ...jobs: JobPlan[]): Deed => ({
  does: 'suspend',
  job: 0,
  jobs,
  others: [],
  onChildFailure: undefined,
  checkpoint: undefined,
  exclusive,
})
const named = (unique: string): JobPlan => ({ unique, uniqueWhile: 'waiting' })

test.for<[string, JobPlan]>([
  ['key', { key: 'a' }],
  ['name', named('a')],
])('a suspended job that has also waited for its %s starts before a new job (seed 200)', ([, shared]) =>
  run({}, add(shared), suspend(false, {}), add(shared), start, start, settle, add({}), start, add({}), settle, start),
)

test('a job may pass a suspended one while the end of the last job with its key is stored (seed 200)', () =>
  run({ tenants: { inWorkMax: 1 } }, add({ key: 'a' }), suspend(false, {}), start, add({ key: 'a' }, {})))

test('when a key is no longer kept, a child passes the job that waits for the name of its parent (seed 219)', () =>
  run(
    {},
    ...[add(named('a'), { key: 'a' }), suspend(true), suspend(true, { key: 'a', ...named('a') })],
    ...[suspend(true, { key: 'a' }), start, { does: 'cancel', job: 1 } as const, start],
  ))

test('a child also passes such a job if that becomes the first of its key', () =>
  run(
    {},
    ...[add(named('a'), named('b')), suspend(true), suspend(true), add({ key: 'a', ...named('a') })],
    ...[suspend(true, { key: 'a', ...named('b') }), suspend(true, { key: 'a' }), start],
    ...[{ does: 'cancel', job: 2 } as const, start],
  ))

test('a job that waits for a kept name does not blame the child that may pass it in its key (seed 219)', () =>
  run(
    {},
    ...[add(named('a'), named('b')), suspend(true), suspend(true, { key: 'a', ...named('a') })],
    ...[add({ key: 'a' }), suspend(true, { key: 'a', ...named('b') }), start],
  ))

test('an HTTP worker that suspends a cancelled job frees its key (seed 128)', () => {
  const overHttp = { ...suspend(false), exclusive: undefined, isOverHttp: true }
  run({}, add({ key: 'a' }, { key: 'a' }), { does: 'receive', job: 0 }, { does: 'cancel', job: 0 }, overHttp, start)
})

test('a later job of its key may pass a queued parent while the end of its retried child is stored (seed 122)', () =>
  run(
    {},
    ...[add({}), deadLetter],
    add({ key: 'b', after: [0], onChildFailure: 'wait' }, { key: 'b', after: [0] }, { after: [0] }),
    { does: 'changeAll', action: 'retry', filter: { states: [] } },
    ...[start, { does: 'saveCheckpoint', job: 0 } as const],
  ))

test('the erasure of a done child that was delayed fails its parent (seed 206)', () => {
  const parent = add({ after: [0, 1], onChildFailure: 'fail' })
  run({}, add({ delayMs: 1_000 }), wait, finish, add({}), parent, { does: 'erase', job: 0 }, crash)
})

test("a parent that has suspended gets its checkpoint, although its tenant's jobs were read meanwhile (seed 120)", () =>
  run(
    { inWorkMax: 1, tenants: { inWorkMax: 0 } },
    ...[add({}), deadLetter, add({}, {}, {}), finish, add({ tenant: 'b' }, {}), finish],
    ...[add({}, { tenant: 'b', after: [0, 1] }), finish, finish],
    { ...suspend(false, {}), checkpoint: 'b' } as Deed,
    { does: 'replaceWorker', job: 0 },
  ))
