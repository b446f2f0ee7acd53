import type { MessageHistory } from '@gomq/api'
import { GomqError, type Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { TargetLog } from '../../src/messages/target-log.js'

const inQueue = (state: string) => ({ groups: [{ group: '$queues/q', state }] })
const RESTORED = [[20, 50]] as const

interface Scene {
  readonly notInto?: readonly string[] | undefined
  readonly offset?: number
  readonly skipped?: typeof RESTORED
  readonly history?: object
}

test.for<[string, string, Scene]>([
  ['done in this run', 'finished', {}],
  ['done in this directory', 'finished', { notInto: ['store'] }],
  ['of another log', 'safe', { notInto: ['other'] }],
  ['of an unnamed log', 'safe', { notInto: undefined, history: { publishedAt: 8 } }],
  ['of an unnamed log, with its message here', 'finished', { notInto: undefined }],
  ['of a log with no ids, with its message here', 'finished', { notInto: [] }],
  ['that was restored and done', 'finished', { notInto: ['other'], skipped: RESTORED, offset: 19 }],
  ['that a repair has lost', 'safe', { skipped: RESTORED, offset: 20 }],
  ['beyond the end of the log', 'safe', { offset: 100 }],
  ['that was cancelled', 'safe', { history: inQueue('cancelled') }],
  ['that was erased', 'finished', { history: { gone: 'erased', groups: [] } }],
  ['that is kept as done', 'finished', { history: { job: { id: 'id', state: 'done' } } }],
  ['whose end is forgotten', 'unknown', { history: inQueue('unknown') }],
  ['whose delay has an unknown end', 'unknown', { history: { gone: 'delivered', delayOutcome: 'unknown' } }],
  ['whose history is refused', 'unknown', { history: new GomqError('NOT_AUTHORIZED', 'no') }],
])('a job %s is %s', async ([, status, { skipped = [], history, ...origin }]) => {
  const log = new TargetLog(
    { end: { run: 'run', offset: 99 }, runs: [{ id: 'run', startOffset: 0 as Offset }], skipped },
    {
      storeIds: async () => ['store'],
      createQueue: async () => {},
      history: async () => {
        if (history instanceof GomqError) throw history
        return { publishedAt: 7, deliveredOffset: null, ...inQueue('done'), ...history } as unknown as MessageHistory
      },
    },
  )
  const job = { queue: 'q', id: 'id', origin: { topic: 't', offset: 5, timestamp: 7, notInto: ['run'], ...origin } }
  expect(await log.statusOf(job)).toBe(status)
})
