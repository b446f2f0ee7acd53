import type { Job, JobState, QueueJob } from '@gomq/client'
import { GomqError } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { allOf } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000
const STEPS = 160
const STATES = Object.keys(NO_JOBS) as JobState[]
const SEEDS = process.env['GOMQ_LONG'] === '1' ? Array.from({ length: 40 }, (_, i) => i + 1) : [1, 2]

test.for(SEEDS)(
  'counts and lists agree with each job, and no job is lost or runs after its removal (seed %i)',
  async (seed) => {
    const { mq, broker } = await queueWorld({ seed })
    const random = new SeededRandom(seed)
    const queue = mq.queue<number>('q', { maxAttempts: 2, retry: { delaysMs: [HOUR_MS] }, tenants: seed % 2 === 0 })
    /** The jobs that are not removed. */
    const jobs = new Map<string, Job>()
    const running = new Map<QueueJob, () => void>()
    const faults: string[] = []
    let isEnding = false
    queue.work(
      async (job) => {
        if (removed.has(job.id)) faults.push(`${job.value} ran after its removal`)
        if ([...running.keys()].some(({ id }) => id === job.id)) faults.push(`${job.value} ran twice at a time`)
        if (!isEnding) await new Promise<void>((resolve) => running.set(job, resolve))
      },
      { concurrency: 3 },
    )
    const removed = new Set<string>()
    const forget = (id: string) => jobs.delete(id) && removed.add(id)
    const stateOf = (job: Job) => job.status().then(({ state }) => state, unless('NO_SUCH_JOB'))
    const forgetGone = async () => {
      for (const job of jobs.values()) if ((await stateOf(job)) === undefined) forget(job.id)
    }
    const withJob = (act: (job: Job) => Promise<unknown>) => async () => {
      if (jobs.size > 0) await act(random.pick([...jobs.values()])).catch(unless('WRONG_JOB_STATE'))
    }
    const add = async (value: number) => {
      const job = await queue.add(value, {
        ...{ priority: random.below(3), tenant: `t${random.below(2)}`, kind: `k${random.below(2)}` },
        ...random.pick([{}, {}, { delayMs: HOUR_MS }, { key: 'k' }, { unique: 'u', uniqueWhile: 'waiting' } as const]),
      })
      jobs.set(job.id, job)
    }
    const settle = async () => {
      if (running.size === 0) return
      const [job, end] = random.pick([...running])
      const outcome = random.pick([() => job.ack(), () => job.nack(), () => job.fail(), () => job.postpone(HOUR_MS)])
      running.delete(job)
      await outcome().catch(unless('JOB_CANCELLED'))
      end()
    }
    const steps = [
      ...[add, add, add, add, settle, settle, settle],
      ...[withJob((job) => job.retry()), withJob((job) => job.runNow()), withJob((job) => job.cancel())],
      withJob((job) => job.remove().then(() => forget(job.id))),
      async () => {
        const before = jobs.size
        const count = await queue.remove({
          states: [random.pick(STATES.filter((state) => state !== 'inWork'))],
          kind: 'k0',
        })
        await forgetGone()
        expect(before - jobs.size).toBe(count)
      },
    ]
    const disagreement = async () => {
      const states = await Promise.all([...jobs.values()].map(stateOf))
      const expected = STATES.map((state) => [...jobs.keys()].filter((_, i) => states[i] === state))
      const lists = await Promise.all(STATES.map((state) => allOf(queue.jobs({ states: [state] }))))
      const seen = [lists.map((list) => list.map(({ id }) => id)), Object.values(await queue.counts())]
      const wanted = [expected, expected.map(({ length }) => length)]
      return JSON.stringify(seen) === JSON.stringify(wanted) ? undefined : { seen, wanted }
    }
    for (let step = 1; step <= STEPS; step++) {
      await random.pick(steps)(step)
      // The worker may begin a job between two of the questions.
      if (step % 8 === 0) await expect.poll(disagreement, { interval: 5 }).toBeUndefined()
      if (step % 72 === 0) await broker.crash().then(() => broker.start())
    }
    isEnding = true
    for (const end of running.values()) end()
    running.clear()
    const open = async () => {
      for await (const { id } of queue.jobs({ states: ['delayed', 'retrying'] }))
        await queue.job(id).runNow().catch(unless('WRONG_JOB_STATE'))
      const { done, dead, cancelled } = await queue.counts()
      return jobs.size - done - dead - cancelled
    }
    await expect.poll(open, { interval: 20 }).toBe(0)
    expect(faults).toEqual([])
  },
)

/** Handles a rejection with this code, and passes on all others. */
function unless(code: string): (error: unknown) => undefined {
  return (error) => {
    if (GomqError.from(error).code !== code) throw error
    return undefined
  }
}
