import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient, GomqError, type GroupMessage } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { readAll } from '../../support/clients/read-all.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { until } from '../../support/until.js'

const ROUNDS = isLong ? 20 : 1
const DISK_MIB = 64
/** How many tasks and readings are published before the disk is full, and again while it is full. */
const PER_ROUND = 20

/**
 * Publishes a result for each task, in a transaction. Repeats it until the result is stored or the task has gone to
 * another consumer.
 */
async function work(mq: GomqClient, isOver: () => boolean): Promise<void> {
  const tasks = await mq.subscribe('tasks', { group: 'crew', from: 'earliest', retry: { delaysMs: [50] } })
  for await (const task of tasks) {
    while (!isOver() && !(await finish(mq, task))) await delay(50)
    if (isOver()) return
  }
}

async function finish(mq: GomqClient, task: GroupMessage): Promise<boolean> {
  try {
    await mq.transaction().publish('results', task.value).ack(task).commit()
    return true
  } catch (error) {
    // After any other error the broker delivers the task again if it is not done.
    return !(error instanceof GomqError && error.code === 'DISK_FULL')
  }
}

const CASES = [
  { what: 'has no room at all when the broker is killed', reserve: '0', isKilled: true },
  { what: 'has no room at all', reserve: '0', isKilled: false },
  { what: 'is full below the reserve', reserve: 'auto', isKilled: false },
]

test.for(CASES)(
  'a disk that $what loses and doubles no result of a transaction and no MQTT message of QoS 2',
  async ({ reserve, isKilled }, context) => {
    const mounted = SmallDisk.mount(DISK_MIB)
    using disk = typeof mounted === 'string' ? context.skip(mounted) : mounted
    await using broker = await BrokerProcess.start({
      dataDirectory: join(disk.path, 'data'),
      args: [
        ...['--segment-bytes', '1MiB', '--snapshot-interval-bytes', '1MiB', '--disk-reserve-bytes', reserve],
        ...['--mqtt', `127.0.0.1:${await freePort()}`],
      ],
    })
    await using mq = await connect(broker.url)
    let isOver = false
    const workers = [work(mq, () => isOver), work(mq, () => isOver)]
    const sensor = await connectMqtt(broker.mqttUrl, { clientId: 'sensor', clean: false })
    const numbers: string[] = []
    const publishSome = () =>
      Promise.all(
        Array.from({ length: PER_ROUND }, () => {
          const number = String(numbers.length)
          numbers.push(number)
          return Promise.all([
            mq.publish('tasks', number, { timeoutMs: 60_000 }),
            sensor.publishAsync('readings', number, { qos: 2 }),
          ])
        }),
      )
    for (let round = 0; round < ROUNDS; round++) {
      await publishSome()
      disk.occupy()
      const waiting = publishSome()
      await delay(500 + 100 * round)
      if (isKilled) await broker.kill()
      disk.release()
      if (isKilled) await broker.restart()
      await waiting
    }
    await until('every task is done', async () => (await readAll(broker.url, 'results')).length >= numbers.length)
    isOver = true
    await mq.close({ timeoutMs: 1_000 })
    await Promise.allSettled(workers)
    await broker.restart()
    for (const topic of ['results', 'readings'])
      expect((await readAll(broker.url, topic)).sort(), topic).toEqual(numbers.toSorted())
  },
)

test('a checkpoint waits for space on a full disk, and uses no attempt', async (context) => {
  const mounted = SmallDisk.mount(DISK_MIB)
  using disk = typeof mounted === 'string' ? context.skip(mounted) : mounted
  await using broker = await BrokerProcess.start({
    dataDirectory: join(disk.path, 'data'),
    args: ['--segment-bytes', '1MiB'],
  })
  await using mq = await connect(broker.url)
  const queue = mq.queue<string, string>('imports', { maxAttempts: 1 })
  const refusal = () => mq.publish('probes', 'x'.repeat(100_000), { timeoutMs: 1_000 }).catch(({ code }) => code)
  queue.work(async (job) => {
    disk.occupy()
    await until('the disk is full', async () => (await refusal()) === 'DISK_FULL')
    await Promise.all([job.update({ value: 'saved' }), refusal().then(() => disk.release())])
    return job.value
  })
  expect(await (await queue.add('sent')).result()).toBe('saved')
})
