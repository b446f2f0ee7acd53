import { randomBytes } from 'node:crypto'
import type { GomqClient, QueueOptions } from '@gomq/client'
import { expect } from 'vitest'
import { backlog } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

program(
  'jobs whose results nobody reads run once while other files fill the disk',
  { ownBroker: {} },
  async ({ broker, mq }) => {
    const mails = mq.queue('mails')
    await mails.addAll(backlog(200))
    await broker.stop()
    // The largest reserve stands for a full disk.
    await broker.restart({ args: [...broker.args, '--disk-reserve-bytes', '1TiB'] })

    let sent = 0
    mails.work(() => ({ number: ++sent, response: '250 OK '.repeat(40) }), { concurrency: 5 })

    await expect.poll(() => mails.counts()).toMatchObject({ done: 200 })
    expect(sent).toBe(200)
    await expect(mails.add('more'), 'the disk is full').rejects.toMatchObject({ code: 'DISK_FULL' })
  },
)

const ARGS = ['--segment-bytes', '2MiB', '--disk-reserve-bytes', '16MiB', '--clean-interval-ms', '500']
const SMALL_DISK = { ownBroker: { diskMiB: 32, args: ARGS }, isCostly: true }

const SCAN_BYTES = 20_000

interface Scans {
  readonly settings?: QueueOptions
  /** The part of the backlog that must be done; by default all. */
  readonly share?: number
  handle(number: number, mq: GomqClient, job: { write(chunk: unknown): Promise<void> }): unknown
}

const text = (length: number) => randomBytes(length / 2).toString('hex')
const review = async (number: number, mq: GomqClient) => void (await mq.queue('reviews').add(number))

program('a backlog frees its full disk although its results are larger than its jobs', SMALL_DISK, ({ mq }) =>
  drain(mq, { handle: () => text(1.5 * SCAN_BYTES) }),
)

program('a backlog frees its full disk although its first jobs enqueue others', SMALL_DISK, ({ mq }) =>
  drain(mq, { handle: (n, mq) => (n < 30 || n % 10 === 0) && review(n, mq) }),
)

program('a backlog frees its full disk although some jobs write more than all others free', SMALL_DISK, ({ mq }) =>
  drain(mq, { share: 0.9, handle: (n, _, job) => n % 10 === 0 && job.write(text(300_000)) }),
)

program('a backlog with one attempt frees its full disk although an eighth of its jobs enqueue', SMALL_DISK, ({ mq }) =>
  drain(mq, {
    settings: { maxAttempts: 1 },
    share: 0.85,
    handle: (n, mq) => n % 8 === 0 && review(n, mq),
  }),
)

program('a backlog frees its full disk although its first 200 jobs all write', SMALL_DISK, ({ mq }) =>
  drain(mq, { share: 0.7, handle: (n, _, job) => n < 200 && job.write(text(200_000)) }),
)

/** Fills a disk with scans, and expects a worker to finish them and free the disk without an operator. */
async function drain(mq: GomqClient, { settings, share = 1, handle }: Scans): Promise<void> {
  const scans = mq.queue<{ number: number }>('scans', { keep: { done: { count: 10 } }, ...settings })
  const fill = async () => {
    for (let number = 0; ;)
      await scans.addAll(backlog(10).map(() => ({ value: { number: number++, image: randomBytes(SCAN_BYTES) } })))
  }
  await expect(fill()).rejects.toMatchObject({ code: 'DISK_FULL' })
  const { queued } = await scans.counts()

  let done = 0
  const worker = scans.work((job) => handle(job.value.number, mq, job) || undefined, { concurrency: 10 })
  worker.on('completed', () => done++)

  await expect.poll(() => done, { interval: 250 }).toBeGreaterThanOrEqual(share * queued)
  await expect.poll(() => mq.queue('mails').add('hello')).toHaveProperty('id')
}
