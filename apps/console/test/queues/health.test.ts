import type { QueueWaitInfo, Trouble } from '@gomq/api'
import { expect, test } from 'vitest'
import { healthOf, type QueueFacts, withHeldQueues } from '../../src/queues/health.js'

const NOW_MS = 60_000
const wait = (reason: QueueWaitInfo['reason'], more = {}): QueueWaitInfo => ({
  reason,
  text: reason,
  advice: '',
  count: 2,
  isExact: true,
  since: 1,
  ...more,
})

test.each<[string, Partial<QueueFacts>, string[]]>([
  ['idle Idle: ', {}, []],
  ['idle Idle: 2 jobs wait for delay', { waits: [wait('delay', { since: 0 })] }, []],
  ['ok Healthy: ', { recent: { donePerSec: [null, 1, 0] } }, []],
  ['ok Healthy: ', { waits: [wait('running')] }, []],
  ['ok Healthy: 2 jobs wait for busy', { waits: [wait('busy')] }, []],
  ['warn Waiting: 2 jobs wait for busy', { waits: [wait('busy', { since: 0 })] }, []],
  ['ok Healthy: 2 jobs wait for rate', { waits: [wait('rate', { since: 0, isPlanned: true })] }, []],
  [
    'bad Behind: 2 jobs wait for busy',
    { waits: [wait('key', { since: 0, isPlanned: true }), wait('busy', { since: 0 })] },
    ['behind'],
  ],
  ['warn Waiting: 2 jobs wait for pause', { waits: [wait('pause', { tenant: 'acme' })] }, []],
  ['warn Waiting: 2 jobs wait for children', { waits: [wait('children', { heldBy: 'a' })] }, []],
  [
    'warn Waiting: 2 jobs wait for limit; a job has run for 1m',
    { waits: [wait('limit', { since: 0 }), wait('running', { since: 0 })] },
    [],
  ],
  ['warn Paused: No job starts until it is resumed', { isPaused: true }, []],
  ['warn Dead jobs: 1 job failed permanently', { counts: { dead: 1 } }, ['dead']],
  ['bad Stuck: 2 jobs wait for noWorker', { counts: { dead: 1 }, waits: [wait('busy'), wait('noWorker')] }, []],
  ['bad Failing: 2 jobs wait for retry after “503”', { waits: [wait('retry', { error: '503' })] }, ['dead', 'failing']],
  ['bad Behind: About 2 jobs wait for rate', { waits: [wait('rate', { since: 0, isExact: false })] }, ['behind']],
  ['bad Alert: longRun', { waits: [wait('running')] }, ['longRun']],
])('a queue is %j', (expected, facts, kinds) => {
  const troubles = kinds.map((kind) => ({ kind, text: kind }) as Trouble)
  const { level, label, reason } = healthOf({ isPaused: false, counts: { dead: 0 }, ...facts }, troubles, NOW_MS)
  expect(`${level} ${label}: ${reason}`).toBe(expected)
})

test('a queue whose jobs are held up needs attention once, with or without an alert', () => {
  const rows = Object.entries({ a: 'Stuck', b: 'Waiting', c: 'Healthy', d: 'Paused' } as const).map(
    ([name, label]) => ({ name, group: name, label, reason: 'why', level: 'warn' as const }),
  )
  expect(withHeldQueues({ troubles: [{ group: 'a' } as Trouble], count: 1, isLimited: false }, rows)).toMatchObject({
    count: 2,
    troubles: [{ group: 'a' }, { text: 'The queue b is waiting: why.' }],
  })
})
