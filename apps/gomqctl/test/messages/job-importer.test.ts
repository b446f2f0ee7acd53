import { type GomqClient, GomqError } from '@gomq/client'
import { expect, test, vi } from 'vitest'
import type { ImportedJob } from '../../src/messages/exported-message.js'
import { JobImporter } from '../../src/messages/job-importer.js'
import type { ImportStatus, TargetLog } from '../../src/messages/target-log.js'
import type { Reporter } from '../../src/output/reporter.js'

const jobOf = (id: string, after?: string[]) =>
  ({ queue: 'q', id, state: 'queued', origin: {}, reached: {}, after }) as unknown as ImportedJob

/** An importer whose broker has jobs in these states, and stores a job when the test says so. */
function importer(states: Record<string, string | GomqError> = {}, known: ImportStatus = 'finished') {
  const sent = new Map<string, PromiseWithResolvers<object>>()
  const queue = {
    add: (id: string) => sent.getOrInsert(id, Promise.withResolvers()).promise,
    job: (id: string) => ({
      async status() {
        const state = states[id] ?? new GomqError('NO_SUCH_JOB', id)
        if (state instanceof GomqError) throw state
        return { state }
      },
    }),
  }
  const log = { mayHaveHad: async () => true, statusOf: vi.fn(async () => known) }
  const mq = { queue: () => queue } as unknown as GomqClient
  const jobs = new JobImporter(mq, {} as Reporter, log as unknown as TargetLog, false)
  const add = (id: string, after?: string[]) => jobs.add(jobOf(id, after), { topic: 't', value: id })
  const sentIds = async () => {
    await new Promise(setImmediate)
    return [...sent.keys()].join(' ')
  }
  return { jobs, log, add, sent, sentIds }
}

test('a job that is still open in the broker is neither sent nor looked up in the log', async () => {
  const { jobs, log, add, sentIds } = importer({ open: 'inWork', ended: 'done' })
  expect([await jobs.admits(jobOf('open')), await add('open'), await sentIds()]).toEqual([true, false, ''])
  expect(log.statusOf).not.toHaveBeenCalled()
  expect([await jobs.admits(jobOf('ended')), await jobs.admits(jobOf('forgotten'))]).toEqual([false, false])
})

test.for([
  ['safe', 'cancelled forgotten', ['unanswered']],
  ['unknown', 'cancelled', ['forgotten', 'unanswered']],
] as const)(
  'a job that the broker may keep is sent only if it is cancelled: its status is %s',
  async ([known, sent, leftOut]) => {
    const refused = { foreign: new GomqError('NOT_AUTHORIZED', 'no'), unanswered: new GomqError('TIMEOUT', 'late') }
    const { jobs, add, sentIds } = importer({ done: 'done', dead: 'dead', cancelled: 'cancelled', ...refused }, known)
    const others: string[] = []
    for (const id of ['done', 'dead', 'cancelled', 'foreign', 'forgotten', 'unanswered'])
      if (await jobs.admits(jobOf(id))) add(id)
      else others.push(id)
    expect([await sentIds(), others, jobs.isComplete]).toEqual([sent, leftOut, false])
  },
)

test('a parent waits for its children and for earlier parents, and other jobs do not wait for it', async () => {
  const { add, sent, sentIds } = importer()
  for (const [id, after] of [['a'], ['b'], ['A', ['a']], ['B', ['b']], ['c']] as [string, string[]?][]) add(id, after)
  sent.get('b')!.resolve({})
  expect(await sentIds()).toBe('a b c')
  sent.get('a')!.resolve({})
  expect(await sentIds()).toBe('a b c A B')
})

test('a parent is not sent if its child has failed', async () => {
  const { add, sent, sentIds } = importer()
  const child = add('a')
  sent.get('a')!.reject(new GomqError('LIMIT_EXCEEDED', 'full'))
  await expect(child).rejects.toThrow('full')
  await expect(add('A', ['a'])).rejects.toThrow('full')
  expect(await sentIds()).toBe('a')
})
