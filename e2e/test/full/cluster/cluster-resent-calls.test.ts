import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { readAll } from '../../support/clients/read-all.js'
import { FaultProxy } from '../../support/faults/fault-proxy.js'
import { ClusterProcesses, nextLeader } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

const HOUR_MS = 3_600_000
const PATIENCE = { requestTimeoutMs: 120_000, publishTimeoutMs: 120_000 }

skipWithoutEtcd()

test('calls whose answers are lost with the leader get them from the next leader', async () => {
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  await using proxy = await FaultProxy.start(leader.tcp)
  await using mq = await connect(`gomq://${proxy.address}`, PATIENCE)
  await using direct = await connect(cluster.urls, PATIENCE)
  const { offset } = await mq.publish('later', 'x', { delayMs: HOUR_MS })
  await mq.schedule('s', { everyMs: HOUR_MS }, 'runs', 'run')
  const first = await mq.publish('rows', 'a1', { dedupeId: 'a' })

  proxy.treat(undefined, { fromTarget: { isHeld: true } })
  const calls = [
    mq.delayed('later').cancel(offset),
    mq.schedules.run('s'),
    ...['a2', 'b1'].map((text) => mq.publish('rows', text, { dedupeId: text[0]! })),
  ]
  await until('the leader has made the changes', async () => {
    const stored = await Promise.all(['rows', 'runs'].map((topic) => readAll(cluster.urls, topic)))
    return stored.flat().length === 3 && (await direct.delayed('later').list()).length === 0
  })
  expect(await Promise.race([...calls, delay(50, 'no answer')])).toBe('no answer')
  await leader.kill()
  const { url } = await nextLeader(cluster.others(leader))
  // The client knows only this broker, which now sends it to the new leader.
  await leader.restart()
  proxy.cut()
  proxy.heal()

  expect(await Promise.all(calls)).toMatchObject([
    1,
    { name: 's' },
    { offset: first.offset, isDuplicate: true },
    { isDuplicate: false },
  ])
  expect([await readAll(url, 'rows'), await readAll(url, 'runs')]).toEqual([['a1', 'b1'], ['run']])
})
