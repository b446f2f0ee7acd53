import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { connect, type QueueJob } from '@gomq/client'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { finish } from '../../support/installing/packed-project.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { until } from '../../support/until.js'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))
const [values, installing, crossing, moving] = blocksOf(readPage('docs/operating/several-clusters.md'))
const KEYS = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']

skipWithoutEtcd()

test("the page's two Helm releases share an etcd under different names", async ({ skip }) => {
  skip(missing('helm') !== undefined, missing('helm'))
  const file = join(temporaryDirectory(), 'shared.yaml')
  writeFileSync(file, values!.text)
  const releases = []
  for (const { text } of commandsOf(installing!)) {
    const args = text.replace('helm install', 'template').split(' ')
    // Only an install can generate the Secret.
    const all = [...args.map((arg) => (arg === 'shared.yaml' ? file : arg)), '--set=existingSecret=s']
    const { code, stdout, stderr } = await finish('helm', all, ROOT)
    expect(code, stderr).toBe(0)
    const variable = (name: string) => new RegExp(`name: GOMQ_${name}\\s+value: (.*)`).exec(stdout)?.[1]
    expect(stdout.match(/^kind: StatefulSet$/gm)).toHaveLength(1)
    expect(stdout).toMatch(new RegExp(`kind: Service\\nmetadata:\\n  name: ${args[1]}-gomq-clients\\n`))
    releases.push(['CLUSTER', 'ENVIRONMENT', 'ETCD'].map(variable))
  }
  const etcd = 'http://etcd-0.etcd:2379,http://etcd-1.etcd:2379,http://etcd-2.etcd:2379'
  expect(releases).toEqual([
    ['default.mail-gomq', 'mail', etcd],
    ['default.video-gomq', 'video', etcd],
  ])
})

test('with two clusters under one etcd, jobs cross once, and a busy queue moves in order while leaders are killed', async () => {
  await using first = await ClusterProcesses.start({ args: ['--cluster', 'mail'] })
  await using second = await ClusterProcesses.start({ args: ['--cluster', 'video'], beside: first })
  await using mail = await connect(first.urls)
  await using video = await connect(second.urls)
  const metrics = await fetch(`${(await first.leader()).httpUrl}/metrics`)
  expect(await metrics.text()).toMatch(/^process_cpu_seconds_total\b/m)

  const refused = video.transaction()
  refused.add(mail.queue('emails'), 'lost')
  await expect(refused.commit()).rejects.toThrow('another cluster')
  const clips = video.queue('clips')
  // As if the worker had crashed after its add.
  const work = (handler: (job: QueueJob) => Promise<void>) => clips.work((job) => handler(job).then(() => handler(job)))
  const repeating = { queue: () => ({ work }) }
  await run(crossing!.text, { connect: (url: string) => (url.includes('mail') ? mail : repeating), encode() {} })
  await (await clips.add('holiday.mov')).result()
  expect(await mail.queue('emails').counts()).toMatchObject({ queued: 1 })

  const from = mail.queue<number>('orders')
  const to = video.queue<number>('orders')
  const added = new Map(KEYS.map((key) => [key, 0]))
  const started = new Map(KEYS.map((key) => [key, [] as number[]]))
  let gate: Promise<void> | undefined
  const handler = async (job: QueueJob<number>) => {
    started.get(job.headers!['account'] as string)!.push(job.value)
    await (gate ?? sleep(5))
  }
  let target: typeof from | undefined = from
  const producers = KEYS.map(async (key) => {
    for (let n = 0; target !== undefined; await sleep(10)) {
      await target.add(n, { key, headers: { account: key } })
      added.set(key, ++n)
    }
  })
  const addMore = () => {
    const before = new Map(added)
    return until('each key has more jobs', async () => KEYS.every((key) => added.get(key)! > before.get(key)! + 20))
  }
  from.work(handler, { concurrency: 10 })
  await addMore()
  const switchProducers = async () => {
    await (await first.leader()).kill()
    await addMore()
    // The old queue must still have a backlog when the new one fills.
    let release!: () => void
    gate = new Promise((resolve) => (release = resolve))
    await addMore()
    target = to
    await addMore()
    expect((await from.counts()).queued).toBeGreaterThan(KEYS.length)
    await (await second.leader()).kill()
    gate = undefined
    release()
  }
  await run(moving!.text, { from, to, handler, switchProducers })
  await addMore()
  target = undefined
  await Promise.all(producers)
  await to.whenEmpty()

  // A job that ran during the failover may start again, but before the next one of its key.
  for (const [key, ns] of started)
    expect(ns.filter((n, i) => n !== ns[i - 1])).toEqual(Array.from({ length: added.get(key)! }, (_, n) => n))
  const [old, moved] = [await from.counts(), await to.counts()]
  expect(old.done + moved.done).toBe([...added.values()].reduce((sum, count) => sum + count))
})

/** Runs a block of the page with these variables. */
function run(code: string, variables: Record<string, unknown>): Promise<void> {
  return new Function(...Object.keys(variables), `return (async () => {\n${code}})()`)(...Object.values(variables))
}
