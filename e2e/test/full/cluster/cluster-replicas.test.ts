import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { survive } from '../../support/loads/survival.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

/** Changes the number of replicas through this broker. */
const resize = (broker: BrokerProcess, replicas: number, ...more: string[]) =>
  gomqctl(broker, ['--http', broker.httpUrl, 'cluster', 'set', '--replicas', String(replicas), ...more])

skipWithoutEtcd()

test('the number of replicas can rise and fall under load, and the cluster then survives as many losses as the new number allows', async () => {
  await survive('replicas 1, 3, 1', { qos: 1, cluster: { replicas: 1 } }, async ({ cluster, gaps }) => {
    const leader = await cluster.leader()
    const [one, two] = cluster.others(leader) as [BrokerProcess, BrokerProcess]
    expect(await resize(one, 5)).toMatchObject({ code: 64, stderr: expect.stringContaining('start more brokers') })
    expect(await resize(one, 5, '--wait', '1ms')).toMatchObject({ code: 75 })
    expect(await resize(one, 500, '--wait', '1h')).toMatchObject({ code: 64 })
    // The spare brokers may still be copying the log.
    expect(await resize(one, 3, '--wait', '2m')).toMatchObject({ code: 0 })
    await cluster.settled(20_000, 3)
    await gaps.across(() => leader.kill())

    expect(await resize(two, 1)).toMatchObject({ code: 0, stderr: expect.stringContaining('replicas: 1') })
    await gaps.across(() => one.kill())
    await Promise.all([leader.restart(), one.restart()])
    // All logs are compared at the end, and only replicas are sure to have caught up.
    await expect.poll(async () => (await resize(two, 3)).code).toBe(0)
    await cluster.settled(60_000, 3)
  })
})
