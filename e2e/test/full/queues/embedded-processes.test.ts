import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { nodeProgram } from '../../support/processes/node-program.js'

/** Runs an application until it ends. @returns the lines that it has printed */
async function run({ directory }: LinkedProject, source: string): Promise<string[]> {
  writeFileSync(join(directory, 'app.mjs'), `import { startBroker } from 'gomq/broker'\n${source}`)
  const app = spawn(nodeProgram(), ['app.mjs'], { cwd: directory, stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void app.kill('SIGKILL'))
  const [output] = await Promise.all([text(app.stdout), once(app, 'exit')])
  return output.trim().split('\n')
}

test('after kill -9, an embedded broker does not wait for its own worker, and keeps the order of a key', async () => {
  using project = new LinkedProject()
  // A broker that waited for the worker would outlast the test.
  const opening = `
    import { connect } from 'gomq'
    const { url } = await startBroker({ dataDir: 'data' })
    const reports = (await connect(url)).queue('reports', { ackTimeoutMs: 3_600_000, maxInterruptions: 1 })`
  const killed = `${opening}
    await reports.addAll(['first', 'second'].map((value) => ({ value, key: 'acme' })))
    reports.work(async (job) => {
      await job.update({ value: 'first, resumed' })
      process.kill(process.pid, 'SIGKILL')
    })`
  const restarted = `${opening}
    reports.work((job) => console.log(job.value), { concurrency: 2 })
    await reports.whenEmpty()
    process.exit()`
  await run(project, killed)
  expect(await run(project, restarted)).toEqual(['first, resumed', 'second'])
})

test('after kill -9 of a worker, only the step in progress repeats', async () => {
  using project = new LinkedProject()
  const source = `
    import { writeSync } from 'node:fs'
    import { connect } from 'gomq'
    const { url } = await startBroker({ dataDir: 'data' })
    const payouts = (await connect(url)).queue('payouts', { maxInterruptions: 1 })
    const added = await payouts.add(5, { unique: 'june' })
    payouts.work(async (job) => {
      for (let row = job.checkpoint ?? 0; row < job.value; row++) {
        writeSync(1, row + ' ')
        if (row === 2 && !added.isDuplicate) process.kill(process.pid, 'SIGKILL')
        await job.saveCheckpoint(row + 1)
      }
    })
    await added.result()
    process.exit()`
  expect([await run(project, source), await run(project, source)]).toEqual([['0 1 2'], ['2 3 4']])
})

test('under node:cluster, each embedded broker has its own ports', async () => {
  using project = new LinkedProject()
  const source = `
    import cluster from 'node:cluster'
    import { once } from 'node:events'
    if (cluster.isPrimary) {
      const urls = await Promise.all([1, 2].map(async () => (await once(cluster.fork(), 'message'))[0]))
      for (const url of urls.flat()) console.log(new URL(url).port)
      process.exit()
    }
    const broker = await startBroker({ dataDir: 'data-' + process.pid, http: '127.0.0.1:0', mqtt: '127.0.0.1:0' })
    process.send([broker.url, broker.httpUrl, broker.mqttUrl])`
  expect(new Set(await run(project, source)).size).toBe(6)
})
