import { expect, onTestFinished } from 'vitest'
import { startDatabase } from '../../support/processes/database.js'
import { endings } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

program('a singleton runs once for concurrent requests, and again after it is done or dead', async ({ queue }) => {
  const syncs = queue<string>('syncs')
  const runs: string[] = []
  const send = (value: string) => syncs.add(value, { unique: 'shop-7' })
  await Promise.all([send('first'), send('first'), send('first')])
  syncs.work((job) => {
    runs.push(job.value)
    return job.value === 'bad' ? job.fail('no such shop') : 'synced'
  })

  for (const next of ['bad', 'last']) {
    await syncs.whenEmpty()
    await send(next)
  }
  expect(await endings(syncs)).toEqual({ done: 2, dead: 1 })
  expect(runs).toEqual(['first', 'bad', 'last'])
})

program('a debounced job runs once, with the last change', async ({ queue }) => {
  const indexing = queue<number>('indexing')
  const indexed: number[] = []
  indexing.work((job) => void indexed.push(job.value))
  const change = (version: number) => indexing.add(version, { dedupeId: 'page-7', delayMs: 3_600_000, replace: true })

  await change(1)
  await change(2)
  await (await change(3)).runNow()
  await indexing.whenEmpty()
  expect(indexed).toEqual([3])
})

program('a new release changes the cron and the data of its schedule, and leaves one', async ({ queue }) => {
  const digests = queue<string>('digests')
  const sent: string[] = []
  digests.work((job) => void sent.push(job.value))
  // In a year that no test sees, so that only the run below happens.
  const startAt = new Date('2090-01-01T00:00:00Z')

  await digests.schedule('digest', { cron: '0 3 * * *', startAt }, 'old')
  await digests.schedule('digest', { cron: '0 9 * * *', timeZone: 'America/Chicago', startAt }, 'new')
  expect(await digests.schedules.list()).toMatchObject([{ nextRun: new Date('2090-01-01T09:00:00-06:00') }])
  await digests.schedules.run('digest')
  await expect.poll(() => sent).toEqual(['new'])
})

program("a job follows the application's transaction, and its handler writes once", async (stage) => {
  const { mq, queue, installation, context } = stage
  const { pool, commit, drained } = await startDatabase(context)
  await pool.query('create table invoices (order_id int)')
  const billing = queue<number>('billing')
  const outbox = (await installation.postgres()).createOutbox()
  await outbox.migrate(pool)
  const relay = outbox.relay(pool, mq)
  onTestFinished(() => relay.close())
  billing.work(async (job) => {
    await commit(async (tx) => {
      if (await outbox.once(tx, job)) await tx.query('insert into invoices values ($1)', [job.value])
    })
    if (job.attempt === 1) throw new Error('the mail after the commit has failed')
  })

  const rolledBack = commit(async (tx) => {
    await outbox.add(tx, billing, 7)
    throw new Error('out of stock')
  })
  await expect(rolledBack).rejects.toThrow('out of stock')
  await commit((tx) => outbox.add(tx, billing, 8))
  await drained(outbox)
  expect(await endings(billing)).toEqual({ done: 1, dead: 0 })
  expect((await pool.query('select order_id from invoices')).rows).toEqual([{ order_id: 8 }])
})
