import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { GomqctlProcess } from '../../support/clients/gomqctl.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { skipWithoutPython, startExample } from '../../support/workers/worker-process.js'

const LEASE_MS = 15_000
const KILLS = 2
const LANGUAGES = ['node', 'python', 'shell']

// Each worker notes `run <job> <language> <ms since 1970>`, works for a moment, and returns its language.
const PYTHON = `
import time, worker
def handle(message, stop):
    print(f"run {message['value']} python {int(time.time() * 1000)}")
    time.sleep(0.1)
    return 'python'
worker.work('g', handle)`
const SHELL = 'echo "run $(cat) shell $(date +%s%3N)" >&2; sleep 0.1; echo shell'

skipWithoutEtcd()
skipWithoutPython()

test('Node.js, Python and gomqctl work share a group while leaders are killed: no job is lost, none runs twice within its lease', async () => {
  await using cluster = await ClusterProcesses.start()
  await using shop = await connect(cluster.urls)
  await admin(shop).groups.set('g', { filters: ['jobs'], ackTimeoutMs: LEASE_MS, retry: { delaysMs: [0] } })
  await using node = await connect(cluster.urls)
  let noted = ''
  node.worker('jobs', { group: 'g', concurrency: 2 }, async ({ text }) => {
    noted += `run ${text} node ${Date.now()}\n`
    return await delay(100, 'node')
  })
  const httpUrls = cluster.brokers.map(({ httpUrl }) => httpUrl)
  const python = startExample(httpUrls, '-c', PYTHON)
  const all = { tcp: cluster.brokers.map(({ tcp }) => tcp).join(',') }
  using shell = new GomqctlProcess(all, ['work', '--group', 'g', '--concurrency', '2', '--', 'sh', '-c', SHELL])
  const runs = () =>
    [...`${noted}${python.stdout}${shell.stderr}`.matchAll(/run (\d+) (\w+) (\d{13})/g)].map(([, job, by, atMs]) => ({
      job: Number(job),
      by: by!,
      atMs: Number(atMs),
    }))

  const results: Promise<unknown>[] = []
  for (let kills = 0; ; kills++) {
    const sinceMs = Date.now()
    // Adds jobs until all three have worked under this leader. The kill then finds them at work.
    do {
      const jobs = Array.from({ length: 30 }, (_, i) => shop.group('g').add('jobs', `${results.length + i}`))
      for (const job of await Promise.all(jobs)) results.push(job.result())
      await delay(400)
    } while (!LANGUAGES.every((language) => runs().some(({ by, atMs }) => by === language && atMs > sinceMs)))
    if (kills === KILLS) break
    const leader = await cluster.leader()
    await leader.kill()
    await cluster.leader()
    await leader.restart()
    await cluster.settled()
  }

  const finishers = await Promise.all(results)
  const neverRun = () => {
    const known = new Set(runs().map(({ job, by }) => `${job} ${by}`))
    return finishers.map((by, job) => `${job} ${by}`).filter((run) => !known.has(run))
  }
  await expect.poll(neverRun, { message: 'each result is that of a run' }).toEqual([])
  const sorted = runs().sort((a, b) => a.job - b.job || a.atMs - b.atMs)
  // A lease begins at the broker, a little before its run.
  const isEarly = ({ job, atMs }: (typeof sorted)[number], i: number) =>
    sorted[i - 1]?.job === job && atMs - sorted[i - 1]!.atMs < 0.9 * LEASE_MS
  expect(sorted.filter((run, i) => isEarly(run, i))).toEqual([])
  const shares = LANGUAGES.map((language) => `${finishers.filter((by) => by === language).length} by ${language}`)
  console.log(`${KILLS} leaders killed; ${results.length} jobs, ${sorted.length} runs: ${shares.join(', ')}`)
})
