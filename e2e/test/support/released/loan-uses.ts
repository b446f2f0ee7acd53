import { connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import { gomqctl } from '../clients/gomqctl.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'

/** The largest reserve stands for a full disk. */
export const FULL_DISK_ARGS: readonly string[] = ['--disk-reserve-bytes', '1TiB']

const PAGES = 6
/** A full disk lends so much to only a few jobs. */
const RESULT = '.'.repeat(900_000)

interface LeftLoans {
  readonly writtenAtMs: number
  readonly parent: string
  /** The last child, which waits for the disk. */
  readonly held: string
  /** How many children are done. */
  readonly done: number
}

/**
 * Runs the children of a flow on a full disk, until their results have taken what the broker lends. Some of that is
 * in a snapshot, and the rest in the log behind it. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveLoans(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftLoans> {
  const mq = await connect(broker.url)
  const pages = mq.queue('pages')
  const after = await pages.addAll(Array.from({ length: PAGES }, (_, value) => ({ value })))
  const [parent, held] = [(await mq.queue('books').add('book', { after })).id, after.at(-1)!.id]
  await broker.stop()
  await broker.restart({ args: [...broker.args, ...FULL_DISK_ARGS] })
  const first = pages.work(() => {
    void first.close()
    return RESULT
  })
  await first.done
  await expect.poll(() => controlRecordsOf(broker)).toContain('overdrawn')
  // A clean stop writes a snapshot.
  await broker.stop()
  await broker.restart()
  const worker = pages.work(() => RESULT)
  await expect.poll(() => admin(mq).jobs.get(held)).toMatchObject({ wait: { reason: 'disk' } })
  await expect.poll(() => pages.counts()).toMatchObject({ inWork: 0 })
  await worker.close()
  await expect.poll(() => controlRecordsOf(broker)).toContain('disk/leaves')
  await beforeKill()
  const left = { writtenAtMs: Date.now(), parent, held, done: (await pages.counts()).done }
  await broker.kill()
  await mq.close({ timeoutMs: 1 }).catch(() => {})
  return left
}

/** Checks that a broker on a full disk lends nothing twice, and finishes the flow of {@link leaveLoans} with space. */
export async function expectLoans(broker: HostedBroker, { parent, held, done }: LeftLoans): Promise<void> {
  await using mq = await today(broker.url)
  const [pages, books] = [mq.queue('pages'), mq.queue('books')]
  await pages.work(() => RESULT).ready
  await expect.poll(() => admin(mq).jobs.get(held)).toMatchObject({ wait: { reason: 'disk' } })
  expect(await pages.counts()).toMatchObject({ done, inWork: 0 })

  await broker.restart({ args: [] })
  books.work(async (job) => {
    let whole = 0
    for await (const { result } of job.results()) whole += Number(result === RESULT)
    return whole
  })
  expect(await books.job(parent).result()).toBe(PAGES)
}

async function controlRecordsOf(broker: RunningBroker): Promise<string> {
  return (await gomqctl(broker, ['log', 'dump', broker.dataDirectory, '--live', '--control'])).stdout
}
