import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient, type QueueJob } from '@gomq/client'
import { expect, test } from 'vitest'
import { allOf, gate } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const SUSPENDED = { subcode: 'SUSPENDED' }

const CALLS: Record<string, (job: QueueJob, mq: GomqClient) => unknown> = {
  ack: (job) => job.ack(),
  nack: (job) => job.nack(),
  fail: (job) => job.fail(),
  release: (job) => job.release(),
  postpone: (job) => job.postpone(3_600_000),
  extend: (job) => job.extend(),
  progress: (job) => job.progress(1),
  charge: (job) => job.charge(1),
  log: (job) => job.log('line'),
  update: (job) => job.update({ value: 'saved' }),
  saveCheckpoint: (job) => job.saveCheckpoint(1),
  write: (job) => job.write('chunk').then(() => job.ack()),
  step: (job) => job.step('step', () => 1),
  call: (job) => expect(job.call('call', { queue: 'children', value: 0 })).rejects.toMatchObject(SUSPENDED),
  sleep: (job) => expect(job.sleep('sleep', 1)).rejects.toMatchObject(SUSPENDED),
  suspend: (job) => job.suspend({ after: [] }),
  results: async (job) => expect(await allOf(job.results())).toMatchObject([{ result: 7 }]),
  transaction: (job, mq) => {
    const transaction = mq.transaction()
    transaction.ack(job)
    return transaction.commit()
  },
}

/** Methods that tell the broker nothing about the job. A reply is a publish of QoS 0. */
const OTHERS = ['constructor', 'toJSON', 'reply']

function methodsOf(object: object): string[] {
  const prototype = Object.getPrototypeOf(object)
  if (prototype === Object.prototype) return []
  const own = Object.entries(Object.getOwnPropertyDescriptors(prototype))
  return [...own.flatMap(([name, { value }]) => (typeof value === 'function' ? name : [])), ...methodsOf(prototype)]
}

test('every call on a held job outlasts an outage that is longer than the timeout of requests', async () => {
  const { mq, broker } = await queueWorld()
  await using hasty = await connect(broker.url, { requestTimeoutMs: 1_000 })
  mq.queue('children').work(() => 7)
  const after = [await mq.queue('children').add(0)]
  const [names, held, end] = [Object.keys(CALLS), [] as QueueJob[], gate()]
  for (const name of names) await mq.queue('q').add(name, { after })
  hasty
    .queue('q')
    .work((job) => held.push(job) && end.opened, { concurrency: names.length })
    .on('dead', () => {})

  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    path,
    `import { existsSync, writeFileSync } from 'node:fs'
    export default async (job) => {
      writeFileSync(job.value + '.started', '')
      while (!existsSync(job.value + '.away')) await new Promise((resolve) => setTimeout(resolve, 10))
      for await (const { result } of job.results()) return result
    }`,
  )
  const inThread = await mq.queue('threads', { maxAttempts: 1 }).add(path, { after })
  hasty.queue('threads').work(path)
  await expect.poll(() => held.length === names.length && existsSync(`${path}.started`)).toBe(true)

  await broker.stop()
  writeFileSync(`${path}.away`, '')
  const calls = Promise.allSettled(names.map((name, i) => CALLS[name]!(held[i]!, hasty)))
  await delay(1_300)
  await broker.start()
  const failed = (await calls).flatMap((call, i) => (call.status === 'rejected' ? `${names[i]}: ${call.reason}` : []))
  end.open()
  expect([failed, await inThread.result()]).toEqual([[], 7])
  expect(methodsOf(held[0]!).filter((name) => ![...names, ...OTHERS].includes(name))).toEqual([])
})
