import { once } from 'node:events'
import { expect } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { backlog, endings, remoteCall, untilStill } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

program('a retry after an outage runs the jobs that died of it, and no others', async ({ queue, gomqctl }) => {
  const [mails, letters] = [queue<string>('mails'), queue<string>('letters')]
  const runs: string[] = []
  let errors: Record<string, string> = { bob: 'no answer', eve: 'no such user', joe: 'no answer' }
  for (const each of [mails, letters])
    each.work((job) => (job.value in errors ? job.fail(errors[job.value]!) : runs.push(job.value)))
  await mails.addAll(['ann', 'bob', 'eve'].map((value) => ({ value })))
  await letters.add('joe')
  await Promise.all([mails.whenEmpty(), letters.whenEmpty()])

  errors = {}
  await gomqctl('jobs', 'retry', '--queue', mails.name, '--state', 'dead', '--error', 'no answer')
  expect(await endings(mails)).toEqual({ done: 2, dead: 1 })
  expect(await endings(letters)).toEqual({ done: 0, dead: 1 })
  expect(runs).toEqual(['ann', 'bob'])
})

program('a dead job whose payload was corrected runs once, although Retry is clicked twice', async ({ queue }) => {
  const mails = queue<string>('mails')
  const sent: string[] = []
  mails.work((job) => (job.value.includes('@') ? sent.push(job.value) : job.fail('no address')))
  const mail = await mails.add('ann')
  await mails.whenEmpty()

  await mail.update({ value: 'ann@example.com' })
  await Promise.allSettled([mail.retry(), mail.retry()])
  expect(await endings(mails)).toEqual({ done: 1, dead: 0 })
  expect(sent).toEqual(['ann@example.com'])
})

program('a pause outlasts the start of a worker, and no job is lost', async ({ queue, gomqctl }) => {
  const mails = queue<number>('mails')
  const sent: number[] = []
  await mails.addAll(backlog(3))

  await gomqctl('queues', 'pause', mails.name)
  await mails.work((job) => void sent.push(job.value)).ready
  await mails.add(3)
  await untilStill(() => sent.length, remoteCall(queue))
  expect(sent).toEqual([])

  await mails.resume()
  await mails.whenEmpty()
  expect(sent).toEqual([0, 1, 2, 3])
})

program('removing the dead jobs of a queue leaves its delayed and done jobs', async ({ queue, gomqctl }) => {
  const mails = queue('mails')
  mails.work((job) => (job.value === 'eve' ? job.fail('no such user') : 'sent'))
  await mails.addAll([{ value: 'ann' }, { value: 'eve' }])
  await mails.whenEmpty()
  await mails.add('bob', { delayMs: 3_600_000 })

  await gomqctl('jobs', 'remove', '--queue', mails.name, '--state', 'dead', '--yes')
  expect(await mails.counts()).toMatchObject({ done: 1, delayed: 1, dead: 0 })
})

program('a cancelled job stops and is not retried, and the next job runs', async ({ queue }) => {
  const videos = queue<string>('videos')
  const started: string[] = []
  videos.work(async (job) => {
    started.push(job.value)
    if (job.value === 'endless') await once(job.signal, 'abort')
    job.signal.throwIfAborted()
  })
  const endless = await videos.add('endless')
  await videos.add('short')
  await expect.poll(() => started).toEqual(['endless'])

  await endless.cancel()
  await reaches(endless, { state: 'cancelled' })
  expect(await endings(videos)).toEqual({ done: 1, dead: 0 })
  expect(started).toEqual(['endless', 'short'])
})

program('a route that removes the jobs of an undefined tenant removes none of others', async ({ queue }) => {
  const exports = queue('exports', { tenants: true })
  await exports.addAll(backlog(3, { tenant: 'acme' }))

  const user: Record<string, string> = {}
  await Promise.allSettled([exports.remove({ states: ['queued'], tenant: user['tenant']! })])
  expect((await exports.counts()).queued, 'jobs of others').toBe(3)
})

program('an admin page lists jobs although its visitor has chosen no filter', async ({ queue }) => {
  const mails = queue('mails')
  await mails.addAll(backlog(2, { kind: 'welcome' }))

  const query: Record<string, string> = {}
  expect(await mails.page({ kind: query['kind'], limit: 20 })).toMatchObject({ total: 2 })
})
