import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { readAll } from '../../support/clients/read-all.js'
import { collectWarnings } from '../../support/clients/warnings.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

test('a worker gets QoS 0 messages of clients and of HTTP', async () => {
  const broker = await embeddedBroker()
  await using mq = await connect(broker.url)
  const got: unknown[] = []
  await mq.worker('meters/+', { group: 'g' }, ({ value }) => void got.push(value)).ready
  const body = JSON.stringify({ topic: 'meters/a', body: 'http', qos: 0 })
  await fetch(`${broker.httpUrl}/pub`, { method: 'POST', headers: { 'content-type': 'application/json' }, body })
  await mq.publish('meters/a', 'client', { qos: 0 })
  await expect.poll(() => got).toEqual(['http', 'client'])
})

test('workers of groups and queues warn once of missed QoS 0 messages, unless they have declined them', async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const warnings = collectWarnings()
  await admin(mq).groups.set('unaware', { filters: ['meters'], storeQos0: false })
  await mq.worker('meters', { group: 'unaware' }, () => {}).ready
  await mq.worker('meters', { group: 'declining', storeQos0: false }, () => {}).ready
  await mq.queue('meters').work(() => {}).ready
  for (const value of [1, 2]) await mq.publish('meters', value, { qos: 0 })
  await mq.publish('other', 'answered after the notices')
  expect(warnings.sort()).toEqual([
    expect.stringMatching(/the group "unaware" .* storeQos0: true/),
    expect.stringMatching(/the queue "meters" .* with a group/),
  ])
  expect(await admin(mq).groups.get('unaware')).toMatchObject({ missedQos0: 2, missedQos0At: expect.any(Number) })
})

test('previews and erasures take the topic for a missing key if the policy does', async () => {
  const { url } = await embeddedBroker()
  await using mq = await connect(url)
  const { groups, policies, messages } = admin(mq)
  await groups.set('g', { filters: ['state/+'] })
  await mq.publish('state/b', 'other')
  await mq.publish('state/a', 'old')
  const { offset } = await mq.publish('state/a', 'new')
  expect(await policies.set('state/+', { isCompacted: true, dryRun: true })).toMatchObject({ unfinished: [] })
  const preview = await policies.set('state/+', { isCompactedByTopic: true, dryRun: true })
  expect(preview).toMatchObject({ unfinished: [{ group: 'g', count: 1 }] })

  await policies.set('state/+', { isCompactedByTopic: true })
  await messages.erase({ filter: 'state/+', offsets: [offset] })
  expect(await readAll([url], 'state/+')).toEqual(['other'])
})
