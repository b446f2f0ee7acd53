import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { batchBytesOf, Compression, compressionOf, isBatchIntact, readableBatch } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

const MARKER = 'MARKER'
const KEY = `${MARKER}-key`
const KEPT = Array.from({ length: 50 }, (_, i) => `a text that must stay, and that compresses well: ${i}`)

skipWithoutEtcd()

function filesWith(directory: string, text: string): string[] {
  const { stdout } = spawnSync('grep', ['-rlaF', text, '.'], { cwd: directory, encoding: 'utf8' })
  return stdout.split('\n').filter((name) => name !== '')
}

/** The records of the compressed batches in `shop/packed`, which a search of the files cannot see. */
function compressedTexts(directory: string): string[] {
  const texts: string[] = []
  for (const name of filesWith(directory, 'shop/packed').filter((one) => one.endsWith('.log'))) {
    const file = readFileSync(join(directory, name))
    for (let at = file.indexOf('GMQB'); at >= 0; at = file.indexOf('GMQB', at + 1)) {
      const batch = file.subarray(at, at + batchBytesOf(file.subarray(at)))
      if (isBatchIntact(batch, crc32) && compressionOf(batch) !== Compression.NONE)
        texts.push(Buffer.from(readableBatch(batch, inflate, crc32)).toString('latin1'))
    }
  }
  return texts
}

/** Stores the marker between other messages, compressed, retained, delayed, in a dead letter, and in an error. */
async function plant(cluster: ClusterProcesses): Promise<void> {
  await using mq = await connect(cluster.urls)
  await using packing = await connect(cluster.urls, { compression: 'deflate' })
  const marked = { key: KEY, value: `${MARKER} value` }
  const messages = KEPT.map((value) => ({ key: 'other', value })).toSpliced(20, 0, marked)
  await mq.publishAll(messages.map((message) => ({ ...message, topic: 'shop/plain' })))
  await packing.publishAll(messages.map((message) => ({ ...message, topic: 'shop/packed' })))
  await mq.publish('shop/state', marked.value, { key: KEY, retain: true })
  await mq.publish('shop/later', marked.value, { key: KEY, delayMs: 3_600_000 })
  await mq.publish('shop/jobs', marked.value, { key: KEY })
  const worker = mq.worker('shop/jobs', { group: 'g', from: 'earliest', maxAttempts: 1 }, ({ value }) => {
    throw new Error(`cannot handle ${String(value)}`)
  })
  await until(
    'the job is dead',
    async () =>
      (
        await admin(mq)
          .groups.deadLetters('g')
          .next()
          .catch(() => ({ done: true }))
      ).done !== true,
  )
  await worker.close()
  for (const { dataDirectory } of cluster.brokers)
    await until('the marker is stored', async () => filesWith(dataDirectory, MARKER).length > 0)
}

async function expectOnlyKept(cluster: ClusterProcesses): Promise<void> {
  for (const topic of ['shop/plain', 'shop/packed']) expect(await readAll(cluster.urls, topic)).toEqual(KEPT)
  for (const topic of ['shop/state', 'shop/jobs']) expect(await readAll(cluster.urls, topic)).toEqual([])
}

function expectNoMarker(cluster: ClusterProcesses): void {
  for (const { dataDirectory, stderr } of cluster.brokers) {
    expect(filesWith(dataDirectory, MARKER)).toEqual([])
    expect(stderr).not.toContain(KEY)
    const packed = compressedTexts(dataDirectory)
    expect(packed).toEqual([expect.stringContaining(KEPT.at(-1)!)])
    expect(packed.join()).not.toContain(MARKER)
  }
}

test('an erased marker leaves all files of three brokers, of which one was away and one is rebuilt', async () => {
  await using cluster = await ClusterProcesses.start()
  await plant(cluster)
  const leader = await cluster.leader()
  const [away, rebuilt] = cluster.others(leader)
  await using mq = await connect(cluster.urls)
  // The feature level rises only while all brokers run.
  await admin(mq).cluster.scrub()
  await away!.kill()
  const erased = await gomqctl(leader, ['topics', 'erase', 'shop/#', '--key', KEY, '--json'])
  expect(erased.code).toBe(65)
  expect(erased.stderr).toContain(`the files of b${cluster.brokers.indexOf(away!) + 1} may have them`)
  expect(await admin(mq).messages.erasures()).toMatchObject([{ stage: 'disks', messages: 5, copies: 1 }])
  await expectOnlyKept(cluster)

  const doneOf = async () => (await admin(mq).cluster.scrubStatus()).brokers.filter(({ isDone }) => isDone)
  await until('two brokers are done', async () => (await doneOf()).length === 2)
  expect(await admin(mq).cluster.scrubStatus()).toMatchObject({ isDone: false })
  expect(filesWith(away!.dataDirectory, MARKER)).not.toEqual([])
  await away!.restart()
  await cluster.settled()
  await rebuilt!.kill()
  await rm(rebuilt!.dataDirectory, { recursive: true })
  await rebuilt!.restart()
  expect(await gomqctl(leader, ['cluster', 'scrub', '--status', '--wait'])).toMatchObject({ code: 0 })
  expectNoMarker(cluster)
  await expect.poll(() => admin(mq).messages.erasures()).toMatchObject([{ stage: 'done', unreached: [] }])

  await cluster.settled()
  await leader.kill()
  await expectOnlyKept(cluster)
})

test('an erased marker leaves all files although all brokers are killed during the erasure and the scrub', async () => {
  await using cluster = await ClusterProcesses.start()
  await plant(cluster)
  await using mq = await connect(cluster.urls, { requestTimeoutMs: 120_000 })
  const crashAfter = async (ms: number) => {
    await delay(ms)
    await Promise.all(cluster.brokers.map((broker) => broker.kill()))
    await Promise.all(cluster.brokers.map((broker) => broker.restart()))
    await cluster.settled()
  }
  const erase = () => admin(mq).messages.erase({ filter: 'shop/#', key: KEY })
  const interrupted = erase().catch(() => undefined)
  await crashAfter(10 + Math.random() * 40)
  if ((await interrupted) === undefined) await erase()
  await expectOnlyKept(cluster)

  await admin(mq).cluster.scrub()
  await crashAfter(Math.random() * 150)
  await until('all brokers are done', async () => (await admin(mq).cluster.scrubStatus()).isDone)
  expectNoMarker(cluster)
  await expectOnlyKept(cluster)
})
