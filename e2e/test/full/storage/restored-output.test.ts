import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, type Job, type QueueJob } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { archiveArgs, archivedMoment, restoreTo } from '../../support/faults/restored-broker.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** Writes `before` until the restore, and then "b". Files are its signals, so that it runs in a thread too. */
const HANDLER = `
import { existsSync, writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
export default async (job, end = () => {}) => {
  const { folder, before } = job.value
  const reached = async (name) => { while (!existsSync(folder + '/' + name)) await setTimeout(20) }
  if (job.checkpoint) return
  if (before) await job.write(before)
  writeFileSync(folder + '/' + job.id, '')
  await reached('archived')
  await job.write('b')
  await reached('restored')
  if (typeof end === 'function') await end(job)
}`

async function textOf(job: Job): Promise<string> {
  let text = ''
  for await (const item of job.output<string>()) text = item.type === 'reset' ? '' : text + item.value
  return text
}

test('no job that runs through a restore is done with a hole in its output', async () => {
  const [folder, archive] = [temporaryDirectory(), temporaryDirectory()]
  await using broker = await BrokerProcess.start({ args: archiveArgs(archive) })
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close())
  const path = join(folder, 'handler.mjs')
  writeFileSync(path, HANDLER)
  const handler = (await import(path)).default
  const ends: Record<string, (job: QueueJob) => unknown> = {
    thread: () => {},
    return: () => {},
    checkpoint: (job) => job.saveCheckpoint(1),
    suspend: (job) => job.suspend({ after: [], checkpoint: 1 }),
    transaction: (job) => mq.transaction().ack(job).commit(),
  }
  const jobs: [name: string, job: Job, before: string][] = []
  for (const [how, end] of Object.entries(ends)) {
    const queue = mq.queue(how, { retry: { delaysMs: [0] } })
    queue.work(how === 'thread' ? path : (job) => handler(job, end), { concurrency: 2 }).on('failed', () => {})
    for (const before of ['a', '']) jobs.push([`${how} ${before}`, await queue.add({ folder, before }), before])
  }
  const post = async (route: string, body: object, method = 'POST') => {
    const init = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    return Object(await (await fetch(`${broker.httpUrl}/v1/${route}`, init)).json())
  }
  const take = async () => {
    const { id } = await mq.queue('http').add(1)
    return { id, receipt: (await post('groups/take', { queue: 'http', leaseMs: 600_000 })).items[0].receipt }
  }
  const [early, late] = [await take(), await take()]
  await post('jobs/output', { ...early, sequence: 0, chunks: ['a'] })

  await expect.poll(() => jobs.every(([, { id }]) => existsSync(join(folder, id)))).toBe(true)
  for (const [, job, before] of jobs) if (before) await job.output().next()
  const moment = await archivedMoment(broker)
  writeFileSync(join(folder, 'archived'), '')
  for (const [, job] of jobs)
    for await (const item of job.output()) if (item.type === 'chunk' && item.value === 'b') break
  await post('jobs/output', { ...early, sequence: 1, chunks: ['b'] })
  await post('jobs/output', { ...late, sequence: 0, chunks: ['b'] })
  await broker.stop()
  writeFileSync(join(folder, 'restored'), '')
  await restoreTo(broker, archive, moment)
  await broker.restart()

  const texts = await Promise.all(jobs.map(async ([name, job]) => [name, await textOf(job)]))
  expect.soft(texts).toEqual(jobs.map(([name, , before]) => [name, `${before}b`]))
  for (const { id, receipt, ...reported } of [early, { ...late, sequence: 1 }]) {
    const answers = [
      await post('jobs/update', { id, receipt, checkpoint: 1, ...reported }, 'PUT'),
      (await post('groups/settle', { items: [{ receipt, outcome: 'done', late: true, ...reported }] })).items[0],
      await post('jobs/suspend', { receipt, after: [], ...reported }),
    ]
    expect(answers.map((answer) => answer?.code)).toEqual(Array(3).fill('MESSAGE_REASSIGNED'))
  }
})

test.for(['archive', 'backup'])('a job goes on behind its steps after a restore from the %s', async (from) => {
  const [archive, backup] = [temporaryDirectory(), join(temporaryDirectory(), 'backup')]
  await using broker = await BrokerProcess.start({ args: archiveArgs(archive) })
  await using mq = await connect(broker.url)
  let runs = 0
  mq.queue('children').work(() => ++runs)
  mq.queue('q').work(async (job) => {
    const results = [await job.step('load', () => ++runs), await job.call('ask', { queue: 'children', value: 1 })]
    await job.sleep('rest', 3_600_000)
    return results
  })
  const job = await mq.queue('q').add(1)
  await expect.poll(() => job.status()).toMatchObject({ state: 'delayed' })
  const moment = await archivedMoment(broker)
  await broker.stop()
  if (from === 'archive') await restoreTo(broker, archive, moment)
  else {
    expect(await gomqctl(broker, ['log', 'backup', broker.dataDirectory, backup])).toMatchObject({ code: 0 })
    rmSync(broker.dataDirectory, { recursive: true })
    expect(await gomqctl(broker, ['log', 'restore', backup, broker.dataDirectory])).toMatchObject({ code: 0 })
  }
  await broker.restart()
  await job.runNow()
  expect([await job.result(), runs]).toEqual([[1, 2], 2])
})
