import type { QueueJob } from '@gomq/client'
import { expect } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { program } from '../../support/scenarios/program.js'

const named = (unique: string) => ({ unique, uniqueWhile: 'waiting' }) as const

program('a suspended job that depends on a later job with its name finishes', async ({ mq, queue }) => {
  const [syncs, helpers, answers] = [queue<string>('syncs'), queue<string>('helpers'), queue('answers')]
  const viaHelper = (job: QueueJob, kind: string, value: string, checkpoint = 'last') =>
    job.suspend({ children: [{ queue: helpers.name, kind, value }], checkpoint, exclusive: false })
  const viaNamesake = (job: QueueJob, name: string) =>
    job.suspend({
      children: [{ queue: syncs.name, value: 'plain', ...named(name) }],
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

program(
  'a job that shares its name while it is suspended lets later jobs run, also after a restart',
  { ownBroker: {} },
  async ({ broker, mq }) => {
    const orders = mq.queue<{ needsApproval?: true }>('orders')
    orders.work(async (job) => {
      const children = [{ queue: 'approvals', value: job.id, delayMs: 3_600_000 }]
      if (job.value.needsApproval) await job.suspend({ children, exclusive: false })
      return 'sent'
    })
    const expectLaterOrdersToRun = async () => {
      for (const name of ['ann', 'bob']) expect(await (await orders.add({}, named(name))).result()).toBe('sent')
    }

    await reaches(await orders.add({ needsApproval: true }, named('ann')), { state: 'blocked' })
    await reaches(await orders.add({ needsApproval: true }, named('bob')), { state: 'blocked' })
    await expectLaterOrdersToRun()
    await broker.stop()
    await broker.restart()
    await expectLaterOrdersToRun()
    expect(await orders.counts()).toMatchObject({ blocked: 2, done: 4 })
  },
)
