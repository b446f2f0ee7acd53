import { once } from 'node:events'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

test('a purge drops the lag, the retries and the jobs in progress of one group, and nothing else', async () => {
  const { url } = await embeddedBroker()
  await using mq = await connect(url)
  const { groups, messages } = admin(mq)
  await groups.set('other', { filters: ['jobs'] })
  const started: string[] = []
  const aborted: string[] = []
  const worker = mq.worker<string>('jobs', { group: 'g', retry: { delaysMs: [3_600_000] } }, async (job) => {
    started.push(job.value)
    if (job.value === 'dead') await job.fail('hopeless')
    if (job.value === 'waiting') throw new Error('later')
    if (job.value === 'running') await once(job.signal, 'abort').then(() => aborted.push(job.value))
  })
  await worker.ready
  const offsets: number[] = []
  for (const value of ['dead', 'waiting', 'running']) offsets.push((await mq.publish('jobs', value)).offset)
  await expect.poll(() => started).toHaveLength(3)
  const ahead = await mq.publish('jobs', 'perhaps fetched ahead')
  await groups.pause('g')
  offsets.push((await mq.publish('jobs', 'lag')).offset)
  await expect.poll(() => groups.get('g')).toMatchObject({ dead: 1, waiting: 1 })

  const answer = {
    name: 'g',
    purged: 4,
    isExact: true,
    effect: [{ fate: 'skipped', noun: 'message', count: 4, running: 1, state: 'unfinished', of: 'group', owner: 'g' }],
    unfinished: [{ group: 'g', queue: null, count: 4, running: 1 }],
  }
  expect(await groups.purge('g', { dryRun: true })).toEqual({ ...answer, dryRun: true })
  expect(await groups.purge('g')).toEqual(answer)

  expect(await groups.get('g')).toMatchObject({ lag: 0, waiting: 0, inWork: 0, dead: 1 })
  expect(await groups.get('other')).toMatchObject({ lag: 5 })
  await groups.resume('g')
  await mq.publish('jobs', 'after')
  await expect.poll(() => started).toEqual(['dead', 'waiting', 'running', 'after'])
  expect(aborted).toEqual(['running'])
  const stateOf = async (offset: number) => (await messages.history('jobs', offset)).groups[0]!.state
  expect(await Promise.all(offsets.map(stateOf))).toEqual(['dead', 'cancelled', 'cancelled', 'passedOver'])
  expect(['cancelled', 'passedOver']).toContain(await stateOf(ahead.offset))
})
