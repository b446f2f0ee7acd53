import { randomUUID } from 'node:crypto'
import type { GomqClient } from '@gomq/client'
import { expect } from 'vitest'
import { backlog, remoteCall, untilStill } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'
import type { Stage } from '../../support/scenarios/stage.js'

const SMALL_BROKER = { ownBroker: { args: ['--memory-bytes', '192MiB'] }, isCostly: true }

/** By default they take nine tenths of the memory for jobs. Their names are long, so that few are enough. */
async function addThumbnails(mq: GomqClient, count = 27_000): Promise<void> {
  const thumbnails = backlog(count).map(({ value }) => ({ value, unique: randomUUID().padEnd(250, '.') }))
  for (let i = 0; i < count; i += 3000) await mq.queue('thumbnails').addAll(thumbnails.slice(i, i + 3000))
}

/** Starts drafts that wait for days. @returns a function that counts their runs when the broker starts no more */
async function suspendDrafts({ mq, queue }: Stage, tenants: number): Promise<() => Promise<number>> {
  const turns = queue('turns', { tenants: true })
  const inThreeDays = { delayMs: 3 * 86_400_000 }
  // A draft takes memory for each job that it waits for.
  const reviews = await queue('reviews').addAll(backlog(50, inThreeDays))
  await turns.addAll(backlog(3000).map(({ value }) => ({ value, tenant: `t${Math.floor((value * tenants) / 3000)}` })))
  await addThumbnails(mq)

  let runs = 0
  turns.work(
    async (job) => {
      runs++
      await job.write('draft')
      const approval = { queue: 'approvals', value: job.id, ...inThreeDays }
      await job.suspend({ children: [approval], after: reviews, checkpoint: 'asked' })
    },
    { concurrency: 10 },
  )
  await expect.poll(() => runs).toBeGreaterThan(0)
  const call = remoteCall(queue)
  return async () => {
    await untilStill(() => runs, call, 40)
    expect(runs - (await turns.counts()).blocked, 'drafts that were started and refused').toBeLessThanOrEqual(100)
    return runs
  }
}

program('waiting drafts of 300 tenants leave capacity for another queue', SMALL_BROKER, async (stage) => {
  const countRuns = await suspendDrafts(stage, 300)

  await countRuns()
  expect(await stage.mq.queue('mails').addAll(backlog(500))).toHaveLength(500)
})

program('waiting drafts leave capacity for another queue, also after a restart', SMALL_BROKER, async (stage) => {
  const countRuns = await suspendDrafts(stage, 1)
  const runs = await countRuns()

  await stage.broker.stop()
  await stage.broker.restart()
  expect(await countRuns(), 'runs after the restart').toBe(runs)
  expect(await stage.mq.queue('mails').addAll(backlog(500))).toHaveLength(500)
})

/** Together the agents write about twice as much as the reserve of the memory holds. */
const [AGENTS, ROUNDS, WORDS] = [40, 24, 4000]
/** The shortest wait of a job whose handler was refused for lack of memory. */
const REFUSED_WAIT_MS = 2000

program('agents that together need more memory than is left do not all get stuck', SMALL_BROKER, async ({ mq }) => {
  const [turns, tools] = [mq.queue('turns'), mq.queue('tools')]
  await turns.addAll(backlog(AGENTS))
  await addThumbnails(mq)
  const fill = async () => {
    for (;;) await addThumbnails(mq, 200)
  }
  await expect(fill()).rejects.toMatchObject({ code: 'LIMIT_EXCEEDED' })

  const startMs = performance.now()
  let [runs, refusals] = [0, 0]
  const worker = turns.work(
    async (job) => {
      runs++
      const round = Number(job.checkpoint ?? 0)
      // The first round only makes a plan, so every agent begins while it still looks small.
      for (let i = 0; i < (round === 0 ? 1 : WORDS); i++) await job.write('word')
      if (round < ROUNDS) await job.suspend({ children: [{ queue: 'tools', value: round }], checkpoint: round + 1 })
    },
    { concurrency: 20 },
  )
  worker.on('failed', () => refusals++)
  await expect.poll(() => turns.counts()).toMatchObject({ blocked: AGENTS })
  tools.work(() => 'found', { concurrency: 20 })

  await expect.poll(async () => (await turns.counts()).done).toBeGreaterThan(0)
  expect(refusals, 'the memory has run out').toBeGreaterThan(0)
  expect(runs - refusals, 'no more than all agents need').toBeLessThanOrEqual(AGENTS * (ROUNDS + 1))
  // The others are refused until that agent is done. How long this takes differs from run to run.
  const waits = Math.ceil((performance.now() - startMs) / REFUSED_WAIT_MS)
  expect(refusals, 'a refused agent waits before it runs again').toBeLessThanOrEqual(AGENTS * waits)
})
