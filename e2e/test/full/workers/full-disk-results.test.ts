import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient, type QueueJob } from '@gomq/client'
import { expect, type TestContext, test } from 'vitest'
import { PREVIOUS } from '../../../releases/versions.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { Version } from '../../support/scenarios/version.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { until } from '../../support/until.js'
import { type Step, startScriptWorker, WORKER_KINDS } from '../../support/workers/worker-kinds.js'
import { skipWithoutPython } from '../../support/workers/worker-process.js'

skipWithoutPython()

/** The results together are larger than the disk. */
const [JOBS, RESULT_LENGTH, DISK_MIB] = [12, 550_000, 6]

/**
 * Lets all jobs end at once, waits until the disk is full, and removes finished jobs until none is left.
 * @param start  starts a worker, and returns a function that counts the handlers which have begun
 * @param fullMs  how long the disk stays full before the first removal
 */
async function floodAndRemove(
  context: TestContext,
  start: (broker: BrokerProcess, gate: string) => Promise<() => number>,
  fullMs = 0,
) {
  const mounted = SmallDisk.mount(DISK_MIB)
  using disk = typeof mounted === 'string' ? context.skip(mounted) : mounted
  await using broker = await BrokerProcess.start({
    dataDirectory: join(disk.path, 'data'),
    args: ['--segment-bytes', '1MiB', '--disk-reserve-bytes', '3MiB', '--clean-interval-ms', '200'],
  })
  await using mq = await connect(broker.url)
  const queue = mq.queue<Step[], string>('documents')
  const gate = join(temporaryDirectory(), 'gate')
  const script: Step[] = [
    ['say', 'begun'],
    ['wait', gate],
    ['returnLong', RESULT_LENGTH],
  ]
  const jobs = await queue.addAll(Array.from({ length: JOBS }, () => ({ value: script })))
  const begun = await start(broker, gate)
  await expect.poll(begun).toBe(JOBS)
  writeFileSync(gate, '')

  await expect
    .poll(() =>
      mq
        .queue('mails')
        .add('hello')
        .catch(({ code }) => code),
    )
    .toBe('DISK_FULL')
  await delay(fullMs)
  const left = new Set(jobs)
  const removeDone = async () => {
    expect(disk.freeBytes).toBeGreaterThan(768 * 1024)
    for (const job of left) {
      if ((await job.status()).state !== 'done') continue
      expect((await job.result()).length).toBe(RESULT_LENGTH)
      await job.remove()
      left.delete(job)
    }
    return left.size
  }
  expect(await removeDone(), 'some results wait').toBeGreaterThan(0)
  await expect.poll(removeDone, { interval: 200 }).toBe(0)
  await expect.poll(() => mq.queue('mails').add('hello')).toHaveProperty('id')
  expect(begun()).toBe(JOBS)
}

test.for(WORKER_KINDS)('%s keeps the results that do not fit, until removals free the disk', (kind, context) =>
  floodAndRemove(context, async (broker) => {
    const worker = startScriptWorker(kind, { brokers: [broker], queue: 'documents', concurrency: JOBS, processes: 1 })
    return () => worker.stdout.split('begun').length - 1
  }),
)

/** Starts a worker in this process. @param finish  ends the handler of a job */
function workerOf(
  context: TestContext,
  client: { connect: typeof connect },
  finish: (mq: GomqClient, job: QueueJob, result: string) => unknown,
  timeoutMs = 600_000,
) {
  return async (broker: BrokerProcess, gate: string) => {
    const mq = await client.connect(broker.url)
    context.onTestFinished(() => mq.close({ timeoutMs: 1 }).catch(() => {}))
    let begun = 0
    const handle = async (job: QueueJob) => {
      begun++
      await until('the gate is open', async () => existsSync(gate))
      return await finish(mq, job, 'x'.repeat(RESULT_LENGTH))
    }
    mq.queue('documents').work(handle, { concurrency: JOBS, timeoutMs })
    return () => begun
  }
}

async function commit(mq: GomqClient, job: QueueJob, result: string): Promise<void> {
  await mq.transaction().ack(job, { result }).commit()
}

test("a transaction with a result waits too, and that does not count against its handler's time", async (context) => {
  const areAborted: boolean[] = []
  const finish: typeof commit = (mq, job, result) =>
    commit(mq, job, result).then(() => void areAborted.push(job.signal.aborted))
  await floodAndRemove(context, workerOf(context, { connect }, finish, 5_000), 5_500)
  await expect.poll(() => areAborted).toEqual(Array(JOBS).fill(false))
})

test.for([
  { way: 'returns', finish: (_mq: GomqClient, _job: QueueJob, result: string) => result },
  { way: 'commits', finish: commit },
])(`a worker of ${PREVIOUS} keeps the results that it $way`, async ({ finish }, context) =>
  floodAndRemove(context, workerOf(context, await new Version(PREVIOUS).installation.client(), finish)),
)
