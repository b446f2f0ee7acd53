import { setTimeout as delay } from 'node:timers/promises'
import { SeededRandom } from '@gomq/protocol/testing'
import { missing } from '@gomq/test-support/node'
import { S3Server } from '@gomq/test-support/s3'
import { expect, onTestFinished, test } from 'vitest'
import { Ledger, NOTHING_WRONG } from '../../support/audits/ledger.js'
import { isLong, seed } from '../../support/campaign.js'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { produce } from '../../support/loads/killed-load.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

skipWithoutEtcd()

const ADDRESS = 's3://shop/gomq'
const ROUNDS = isLong ? 60 : 4

/** A ledger that also knows when each publish settled. */
class TimedLedger extends Ledger {
  readonly #settled: [atMs: number, ...Parameters<Ledger['settle']>][] = []

  override settle(...settled: Parameters<Ledger['settle']>): void {
    super.settle(...settled)
    this.#settled.push([Date.now(), ...settled])
  }

  /** The ledger in which messages that were acknowledged after this time may be lost. */
  upTo(timeMs: number): Ledger {
    const ledger = new Ledger()
    for (const [atMs, producer, sequence, outcome] of this.#settled)
      ledger.settle(producer, sequence, outcome === 'acked' && atMs > timeMs ? 'unknown' : outcome)
    return ledger
  }
}

test('after kills of brokers and store and the loss of all disks, a restore has what gomqctl archive reported', async ({
  skip,
}) => {
  skip(missing('minio') !== undefined, missing('minio'))
  const random = new SeededRandom(seed)
  await using store = await S3Server.start('minio')
  const { env } = store
  const ledger = new TimedLedger()
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  let archivedAtMs = 0
  {
    const args = ['--archive', ADDRESS, '--archive-interval-ms', '200', '--segment-bytes', '256KiB']
    await using cluster = await ClusterProcesses.start({ args, env })
    const load = { burst: 16, restMs: 30 }
    const producers = ['p0', 'p1', 'p2'].map((name) => produce(cluster.urls, name, 1, ledger, stop.signal, load))
    const archived = async () => {
      const { stdout } = await gomqctlProcess(await cluster.leader(), ['archive', '--json'])
      archivedAtMs = Math.max(archivedAtMs, JSON.parse(stdout || '{}').archivedAt ?? 0)
      return archivedAtMs
    }
    await expect.poll(archived).toBeGreaterThan(0)
    for (let round = 0; round < ROUNDS; round++) {
      const broker = round % 2 === 0 ? await cluster.leader() : cluster.brokers[random.below(3)]!
      const bounce = async (victim: BrokerProcess | S3Server) => {
        await delay(random.below(700))
        await victim.kill()
        await delay(random.below(700))
        await victim.restart()
      }
      await Promise.all([bounce(broker), bounce(store)])
      await cluster.settled()
    }
    const calmAtMs = Date.now()
    await expect.poll(archived).toBeGreaterThan(calmAtMs)
    // The store ends first, so that it gets nothing more while the open publishes settle.
    await store.kill()
    stop.abort()
    await Promise.all(producers)
    for (const { stderr } of cluster.brokers) expect(stderr).not.toContain(env['AWS_SECRET_ACCESS_KEY'])
  }

  await store.restart()
  const dataDirectory = `${temporaryDirectory()}/data`
  const run = (...args: string[]) => gomqctlProcess({ tcp: '127.0.0.1:1' }, ['log', ...args], { env })
  expect(await run('verify', ADDRESS)).toMatchObject({ code: 0, stdout: '' })
  expect(await run('restore', ADDRESS, dataDirectory)).toMatchObject({ code: 0 })
  await using restored = await BrokerProcess.start({ dataDirectory })
  const stored = await readAll(restored.url, 'load/#')
  const promised = ledger.upTo(archivedAtMs)
  expect(promised.audit(stored), `seed ${seed}`).toMatchObject(NOTHING_WRONG)
  expect(promised.count('acked'), 'a run that hardly publishes proves nothing').toBeGreaterThan(100)
  const exported = (await run('export', ADDRESS, '-t', 'load/p1')).stdout.trim().split('\n')
  expect(exported.map((line) => JSON.parse(line).value)).toEqual(stored.filter((text) => text.startsWith('p1:')))
})
