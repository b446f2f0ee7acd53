import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { readMessages } from '../../support/clients/read-all.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

const MESSAGES = 3_000
const KEYS = 50

skipWithoutEtcd()

test('a group continues when its leader is killed: each result is stored once and in the order of its key, and none is lost', async () => {
  await using cluster = await ClusterProcesses.start()
  await using shop = await connect(cluster.urls)
  const options = { group: 'g', from: 'earliest', orderBy: 'key', concurrency: 8, retry: { delaysMs: [10] } } as const
  const clients = await Promise.all([1, 2, 3].map(() => connect(cluster.urls)))
  const workers = clients.map((mq) =>
    mq.worker('jobs', options, (job) => mq.transaction().publish('results', job.value).ack(job).commit()),
  )
  const published = shop.publishAll(
    Array.from({ length: MESSAGES }, (_, i) => ({ topic: 'jobs', value: i, key: `k${i % KEYS}` })),
  )
  for (let kill = 0; kill < 2; kill++) {
    await delay(500)
    const leader = await cluster.leader()
    await leader.kill()
    await cluster.leader()
    await leader.restart()
    await cluster.settled()
  }
  await published
  const read = async () => (await readMessages(cluster.urls, 'results')).map(({ value }) => value as number)
  let results: number[] = []
  // A busy machine may be slow, but the group may not stand still.
  while (results.length < MESSAGES) {
    const known = results.length
    await until(`there are more than ${known} results`, async () => (results = await read()).length > known)
    await delay(200)
  }
  await Promise.all(workers.map((worker) => worker.close()))
  await Promise.all(clients.map((mq) => mq.close()))
  results = await read()
  expect(results).toHaveLength(MESSAGES)
  for (let key = 0; key < KEYS; key++) {
    const ofKey = results.filter((value) => value % KEYS === key)
    expect(ofKey, `results of key ${key}`).toEqual(Array.from({ length: MESSAGES / KEYS }, (_, i) => key + i * KEYS))
  }
})
