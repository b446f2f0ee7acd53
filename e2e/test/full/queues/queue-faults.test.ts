import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf, gate } from '../../support/clients/job-world.js'
import { NO_JOBS, valuesOf } from '../../support/clients/queue-world.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

const PATIENT = { requestTimeoutMs: 120_000, publishTimeoutMs: 120_000 }

/** A program that uses each call of a queue. The leader is lost after each step. */
async function sendEmails(urls: string | readonly string[], strike: () => Promise<void>): Promise<void> {
  await using mq = await connect(urls, { ...PATIENT, clientId: 'mailer' })
  const emails = mq.queue<{ to: string }, { messageId: string }>('emails', { maxAttempts: 5 })
  const job = await emails.add({ to: 'ann@example.com' }, { unique: 'welcome-ann' })
  await emails.add({ to: 'nobody' }, { maxAttempts: 2, retry: { delaysMs: [0] }, priority: 9 })
  await emails.addAll([{ value: { to: 'bob@example.com' }, delayMs: 3_600_000 }])
  await emails.schedule('digest', { cron: '0 7 29 2 *' }, { to: 'all@example.com' })
  await strike()
  expect(await emails.counts()).toEqual({ ...NO_JOBS, queued: 2, delayed: 1 })

  const [started, release, sent] = [gate(), gate(), [] as string[]]
  let isKnown = false
  emails.work(
    async (each) => {
      const { to } = each.value
      if (to === 'nobody' && !isKnown) throw new Error('no such mailbox')
      sent.push(to)
      started.open()
      await release.opened
      each.progress(100)
      return { messageId: `to ${to}` }
    },
    { concurrency: 10 },
  )
  await started.opened
  await expect.poll(() => emails.counts()).toEqual({ ...NO_JOBS, inWork: 1, dead: 1, delayed: 1 })
  await strike()
  await expect(job.remove()).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
  release.open()
  expect(await job.result()).toEqual({ messageId: 'to ann@example.com' })
  await emails.pause()
  await strike()

  expect(await emails.job(job.id).get()).toMatchObject({
    ...{ state: 'done', value: { to: 'ann@example.com' }, unique: 'welcome-ann', attempt: 1 },
    ...{ worker: 'mailer', progress: 100, begunAt: expect.any(Date), result: { messageId: 'to ann@example.com' } },
  })
  const dead = await allOf(emails.jobs({ states: ['dead'] }))
  expect(dead).toMatchObject([{ value: { to: 'nobody' }, error: 'Error: no such mailbox', attempt: 2 }])
  isKnown = true
  // The answers to these calls may be lost with the leader.
  const [, removed] = await Promise.all([
    emails.job(dead[0]!.id).retry(),
    emails.remove({ states: ['delayed'] }),
    strike(),
  ])
  expect(removed).toBe(1)
  expect(await emails.counts()).toEqual({ ...NO_JOBS, queued: 1, done: 1 })
  await emails.resume()
  await emails.schedules.run('digest')
  await expect.poll(() => emails.counts()).toEqual({ ...NO_JOBS, done: 3 })
  expect(sent).toEqual(['ann@example.com', 'nobody', 'all@example.com'])
}

test('a program of queues runs over kill -9 of its broker', async () => {
  await using broker = await BrokerProcess.start()
  await sendEmails(broker.url, () => broker.kill().then(() => broker.restart()))
})

test('a program of queues runs over changes of the leader', async () => {
  await using cluster = await ClusterProcesses.start()
  await sendEmails(cluster.urls, async () => {
    const leader = await cluster.leader()
    await leader.kill()
    await cluster.leader()
    await leader.restart()
    await cluster.settled()
  })
})

test('what a queue keeps is whole after the log is cleaned and the broker starts from a snapshot', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url, { ...PATIENT, clientId: 'mailer' })
  const queue = mq.queue<string>('q', { maxAttempts: 1 })
  const worker = queue.work((job) => {
    job.progress('half')
    return job.value === 'dead' ? Promise.reject(new Error('its cause')) : 'its result'
  })
  const [done, removed, dead] = await queue.addAll(['done', 'removed', 'dead'].map((value) => ({ value })))
  await expect(dead!.result()).rejects.toThrow()
  await worker.close()
  await removed!.remove()
  await queue.addAll([
    { value: 'queued', priority: 4 },
    { value: 'delayed', delayMs: 3_600_000 },
  ])
  await admin(mq).cluster.scrub()
  await expect.poll(async () => (await admin(mq).cluster.scrubStatus()).isDone).toBe(true)
  await broker.kill()
  await broker.restart()
  expect(await valuesOf(queue.jobs())).toEqual(['done', 'dead', 'queued', 'delayed'])
  expect(await done!.get()).toMatchObject({ result: 'its result', progress: 'half', worker: 'mailer' })
  expect(await dead!.get()).toMatchObject({ error: 'Error: its cause', progress: 'half' })
  await dead!.retry()
  queue.work(({ value }) => value)
  expect(await dead!.result()).toBe('dead')
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, done: 3, delayed: 1 })
})
