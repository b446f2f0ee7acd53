import type { Queue } from '@gomq/client'
import { expect } from 'vitest'
import { endings } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

const scheduleOf = async (queue: Queue) => (await queue.schedules.list())[0]!

program('a schedule that three processes declare runs once each time', async ({ queue, connect }) => {
  const reports = queue('reports')
  let runs = 0
  await reports.work(() => void runs++).ready
  const processes = await Promise.all([connect(), connect(), connect()])

  const times = { everyMs: 1000, maxRuns: 2, missed: 'all' } as const
  await Promise.all(processes.map((mq) => mq.queue(reports.name).schedule('sales', times)))
  await expect.poll(async () => (await scheduleOf(reports))?.nextRun).toBeFalsy()
  expect(await endings(reports)).toEqual({ done: 2, dead: 0 })
  expect(runs).toBe(2)
})

program('a restart of the application neither moves nor repeats its hourly run', async ({ queue, connect }) => {
  const syncs = queue('syncs')
  const start = async () => (await connect()).queue(syncs.name).schedule('crm', { everyMs: 3_600_000 })
  const { nextRun } = await start()

  await start()
  expect(await syncs.schedules.list()).toMatchObject([{ nextRun }])
  expect(await syncs.counts()).toMatchObject({ queued: 0, delayed: 0 })
})

program('a schedule that an operator has paused stays paused after a restart', async ({ queue, connect, gomqctl }) => {
  const bills = queue('bills')
  const start = async () => (await connect()).queue(bills.name).schedule('nightly', { cron: '0 3 * * *' })
  await start()

  await gomqctl('schedules', 'pause', 'nightly', '--queue', bills.name)
  await start()
  expect(await scheduleOf(bills)).toMatchObject({ isPaused: true })
})

program('the jobs of a schedule do not pile up while its worker is away', async ({ queue }) => {
  const syncs = queue('syncs')
  await syncs.schedule('crm', { everyMs: 1000 })

  const times = new Set<number>()
  await expect.poll(async () => times.add(Number((await scheduleOf(syncs)).nextRun)).size).toBeGreaterThan(3)
  expect((await syncs.counts()).queued, 'waiting jobs').toBe(1)
})
