import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { ClusterProcesses, nextLeader } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('HTTP requests to a member publish, subscribe and show the cluster exactly as requests to the leader do', async () => {
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  const [one, two] = cluster.brokers.filter((broker) => broker !== leader)
  const stop = new AbortController()
  const stream = await fetch(`${two!.httpUrl}/v1/subscribe?topic=A&from=earliest`, { signal: stop.signal })
  const events = stream.body!.pipeThrough(new TextDecoderStream())
  const published = await fetch(`${one!.httpUrl}/pub`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ topic: 'A', body: 'through a member' }),
  })
  expect(await published.json()).toMatchObject({ durability: 'replicated' })
  let text = ''
  for await (const chunk of events) if ((text += chunk).includes('through a member')) break
  expect(text, `status ${stream.status}`).toContain('through a member')
  stop.abort()
  const shown = (await (await fetch(`${one!.httpUrl}/v1/cluster`)).json()) as {
    id: string
    leaderId: string
    brokers: { lag: number | null; startedAtMs: number | null }[]
  }
  expect(shown.id).toBe(shown.leaderId)
  expect(shown.brokers).toHaveLength(3)
  for (const { lag, startedAtMs } of shown.brokers) expect([lag, startedAtMs]).not.toContain(null)
})

test('an operator changes jobs through a member, and the next leader knows who has cancelled them', async () => {
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  const others = cluster.others(leader)
  const { jobs, groups } = admin(
    others.map(({ httpUrl }) => httpUrl),
    { timeoutMs: 120_000 },
  )
  const { id } = await jobs.addToQueue({ queue: 'q', body: 1, delayMs: '1h' })
  expect(await jobs.runAll({ queue: 'q', ids: [id] })).toMatchObject({ hurried: 1 })
  expect(await groups.purge('$queues/q')).toMatchObject({ unfinished: [{ queue: 'q', count: 1 }] })
  await leader.kill()
  await nextLeader(others)
  expect(await jobs.get(id)).toMatchObject({ state: 'cancelled', cancelledBy: 'a request over HTTP from 127.0.0.1' })
  expect(await jobs.removeAll({ queue: 'q', states: ['cancelled'], error: 'purged' })).toMatchObject({ removed: 1 })
})
