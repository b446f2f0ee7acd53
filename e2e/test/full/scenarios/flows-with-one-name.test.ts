import type { QueueJob } from '@gomq/client'
import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { start } from '../../support/loads/scenario.js'

const named = (unique: string) => ({ unique, uniqueWhile: 'waiting' }) as const

test('a suspended job that depends on a later job with its name finishes', async () => {
  const { mq } = await start()
  const [syncs, helpers, answers] = [mq.queue<string>('syncs'), mq.queue<string>('helpers'), mq.queue('answers')]
  const viaHelper = (job: QueueJob, kind: string, value: string, checkpoint = 'last') =>
    job.suspend({ children: [{ queue: 'helpers', kind, value }], checkpoint, exclusive: false })
  const viaNamesake = (job: QueueJob, name: string) =>
    job.suspend({
      children: [{ queue: 'syncs', value: 'plain', ...named(name) }],
      checkpoint: 'last',
      exclusive: false,
    })
  const viaAnswer = (job: QueueJob<string>) => {
    const tx = mq.transaction()
    const answer = tx.add(answers, null, { delayMs: 3_600_000 })
    tx.add(syncs, answer.id, { kind: 'answer', ...named(job.value) })
    return tx.suspend(job, { after: [answer], checkpoint: 'last', exclusive: false }).commit()
  }
  /** By the job's name. */
  const flows: Record<string, (job: QueueJob<string>) => Promise<unknown>> = {
    child: (job) => viaNamesake(job, job.value),
    grandchild: (job) => viaHelper(job, 'suspend', job.value),
    'awaited by a child': (job) => viaHelper(job, 'await', job.value),
    'answered by a follow-up': viaAnswer,
    'answered in the second step': (job) => (job.checkpoint ? viaAnswer(job) : viaHelper(job, 'plain', '', 'first')),
    left: (job) => viaHelper(job, 'suspend', 'right'),
    right: (job) => viaHelper(job, 'suspend', 'left'),
  }
  syncs.work(
    async (job) => {
      if (job.kind === 'answer') await answers.job(job.value).complete()
      else if (job.checkpoint !== 'last') await flows[job.value]?.(job)
    },
    { concurrency: 8 },
  )
  const names = Object.keys(flows)
  const jobs = await syncs.addAll(names.map((value) => ({ value, ...named(value) })))
  // Left and right each need the other's name, and both have suspended before either asks for it.
  for (const job of jobs.slice(-2)) await reaches(job, { state: 'blocked' })
  helpers.work(
    async (job) => {
      if (job.kind === 'await') await (await syncs.add('plain', named(job.value))).result()
      if (job.kind === 'suspend' && !job.checkpoint) await viaNamesake(job, job.value)
    },
    { concurrency: 8 },
  )

  const states = () => Promise.all(jobs.map(async (job, i) => `${names[i]}: ${(await job.status()).state}`))
  await expect.poll(states).toEqual(names.map((name) => `${name}: done`))
})
