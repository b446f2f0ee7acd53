import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { copyOf, requeue } from '../../support/faults/old-copy.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

const texts = (count: number, what: string) => Array.from({ length: count }, (_, i) => `${what} ${i}`)

async function publish(cluster: ClusterProcesses, messages: readonly string[]): Promise<void> {
  await using mq = await connect(cluster.urls)
  for (const message of messages) await mq.publish('t', message, { qos: 1 })
}

test.each([['a snapshot of its volume', true] as const, ['a backup of a stopped broker', false] as const])(
  '%s that is put back after a power cut, and is there first, does not lead: nothing is lost',
  async (_, isRunning) => {
    await using cluster = await ClusterProcesses.start()
    const early = texts(20, 'early')
    const late = texts(100, 'late')
    await publish(cluster, early)
    const [old] = cluster.others(await cluster.leader()) as [BrokerProcess]
    const copy = await copyOf(old, isRunning)
    await cluster.settled()
    await publish(cluster, late)
    // Each start of the broker writes a newer mark, which shows that the copy is old. A running broker also writes
    // marks as messages commit, but less and less often.
    if (isRunning) {
      await old.kill()
      await old.restart()
      await cluster.settled()
    }
    await Promise.all(cluster.brokers.map((broker) => broker.kill()))
    requeue(copy, old)
    await old.restart()
    await until('the old copy is known', async () => old.stderr.includes('is an older copy'))
    await until('nobody leads any more', async () => {
      const { stderr } = await gomqctl(old, ['cluster', '--http', old.httpUrl.replace('http://', '')])
      return /nobody leads: the data directory of b\d is an older copy .*backup\.md/.test(stderr)
    })
    await Promise.all(cluster.others(old).map((broker) => broker.restart()))
    await cluster.settled()
    expect(await readAll(cluster.urls, 't')).toEqual([...early, ...late])
    await until('the old copy is whole', async () => old.stderr.includes('has everything again'))
  },
)
