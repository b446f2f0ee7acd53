import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { connect, type Message } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { freePort } from '@gomq/test-support'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { copyOf, requeue } from '../../support/faults/old-copy.js'
import { archiveArgs, archivedMoment, restoreTo } from '../../support/faults/restored-broker.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { startDatabase } from '../../support/processes/database.js'
import { EtcdProcess } from '../../support/processes/etcd-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const REPLACED = 'starts on an empty disk, and gets a resend,'

/** Each remembers the present moment, and returns what takes the stopped broker back to it. */
const LOSSES: Record<string, (broker: BrokerProcess, archive: string) => Promise<() => unknown>> = {
  'is restored from its archive': async (broker, archive) => {
    const moment = await archivedMoment(broker)
    return () => restoreTo(broker, archive, moment)
  },
  'is restored from a backup': async (broker) => {
    const backup = join(temporaryDirectory(), 'backup')
    expect(await gomqctl(broker, ['log', 'backup', broker.dataDirectory, backup])).toMatchObject({ code: 0 })
    return async () => {
      rmSync(broker.dataDirectory, { recursive: true })
      expect(await gomqctl(broker, ['log', 'restore', backup, broker.dataDirectory])).toMatchObject({ code: 0 })
    }
  },
  'gets an older copy of its disk': async (broker) => {
    const copy = await copyOf(broker, true)
    return () => requeue(copy, broker)
  },
  [REPLACED]: async (broker) => () => rmSync(broker.dataDirectory, { recursive: true }),
  'only crashes': async () => () => {},
}
/** The broker forgets the ids of rows at once, so it would store a row that is sent without need. */
const FORGETFUL = { dedupeMs: 1, onError() {} }

test.for(Object.keys(LOSSES))('a broker that %s has each row once afterwards', async (name, context) => {
  const { pool, commit, drained } = await startDatabase(context)
  const archive = temporaryDirectory()
  await using broker = await BrokerProcess.start({ args: archiveArgs(archive) })
  await using mq = await connect(broker.url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const relay = outbox.relay(pool, mq, FORGETFUL)
  context.onTestFinished(() => relay.close())
  const send = <T>(work: Parameters<typeof commit<T>>[0]) => commit(work).finally(() => drained(outbox))
  await send((client) => outbox.publish(client, 'orders', 'archived'))
  const reminder = await send((client) => outbox.publish(client, 'reminders', '', { delayMs: 3_600_000 }))
  const lose = await LOSSES[name]!(broker, archive)

  await send((client) => outbox.publish(client, 'orders', 'lost'))
  await send((client) => outbox.cancel(client, reminder))
  const add = () => send((client) => outbox.add(client, { queue: 'bills' }, '', { unique: 'ann' }))
  const [first, repeated] = [await add(), await add()]
  const worker = mq.queue('bills').work(() => {})
  await outbox.job(pool, mq, first).result()
  await worker.close()
  const second = await add()
  await broker.kill()
  await lose()
  const addMeanwhile = () => commit((client) => outbox.publish(client, 'orders', 'meanwhile'))
  if (name !== REPLACED) await addMeanwhile()
  await broker.restart()
  if (name === REPLACED) {
    await expect.poll(async () => (await outbox.status(pool)).withheld).toBeGreaterThan(0)
    expect(await readAll(broker.url, 'orders')).toEqual([])
    await outbox.resend(pool, mq)
    await addMeanwhile()
  }
  await drained(outbox)
  expect(await outbox.status(pool)).toMatchObject({ withheld: 0 })

  expect(await readAll(broker.url, 'orders')).toEqual(['archived', 'lost', 'meanwhile'])
  expect(await mq.delayed('reminders').list()).toEqual([])
  const idOf = async (job: typeof first) => (await outbox.job(pool, mq, job).status()).id
  expect([await idOf(first), await idOf(repeated), await idOf(second)]).toEqual([first.id, first.id, second.id])
  const named = { queue: 'bills', unique: 'ann' }
  await send((client) => outbox.cancel(client, named))
  expect(await outbox.job(pool, mq, named).status()).toMatchObject({ id: second.id, state: 'cancelled' })
})

test('a reader of output starts again when the relay resends a lost job', async (context) => {
  const { pool, commit } = await startDatabase(context)
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const added = await commit((client) => outbox.add(client, { queue: 'answers' }, ''))
  const reader = outbox.job(pool, mq, added).output()
  const texts = ['lost', 'new']
  mq.queue('answers').work(async (job) => {
    await job.write(texts.shift())
    // Otherwise the reader could get the job's end before the broker loses the job.
    if (texts.length > 0) await once(job.signal, 'abort')
  })
  const first = outbox.relay(pool, mq)
  expect(await reader.next()).toMatchObject({ value: { value: 'lost' } })
  await first.close()
  await broker.kill()
  rmSync(broker.dataDirectory, { recursive: true })
  await broker.restart()

  const next = reader.next()
  await expect(mq.queue('answers').job(added.id).status()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  await outbox.resend(pool, mq)
  const second = outbox.relay(pool, mq, FORGETFUL)
  context.onTestFinished(() => second.close())
  expect([await next, await reader.next(), await reader.next()]).toMatchObject([
    { value: { type: 'reset' } },
    { value: { value: 'new' } },
    { done: true },
  ])
})

test('a relay that starts later gives a cluster what its restored log lacks', async (context) => {
  context.skip(missing('etcd') !== undefined, missing('etcd'))
  const { pool, commit, drained } = await startDatabase(context)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const send = async (urls: string[], value: string) => {
    await using mq = await connect(urls, { waitForBrokerMs: 120_000 })
    const relay = outbox.relay(pool, mq, FORGETFUL)
    await commit((client) => outbox.publish(client, 'orders', value))
    await drained(outbox)
    await relay.close()
  }
  const archive = temporaryDirectory()
  await using spare = BrokerProcess.prepare({ dataDirectory: temporaryDirectory() })
  {
    await using cluster = await ClusterProcesses.start({ args: archiveArgs(archive) })
    await send(cluster.urls, 'archived')
    const moment = await archivedMoment(await cluster.leader())
    await send(cluster.urls, 'lost')
    await restoreTo(spare, archive, moment)
  }
  await using etcd = await EtcdProcess.start()
  const args = ['--etcd', etcd.url, '--cluster', 'restored', '--node-id', 'b1', '--replicas', '1']
  args.push('--replication', `127.0.0.1:${await freePort()}`, '--recover-at')
  await spare.restart({ args: [...args, '0'] }).catch(() => {})
  expect(await spare.ended, spare.stderr).toBe(78)
  await spare.restart({ args: [...args, /--recover-at (\d+@\d+)/.exec(spare.stderr)![1]!] })
  await send([spare.url], 'later')
  expect(await readAll(spare.url, 'orders')).toEqual(['archived', 'lost', 'later'])
})

test('once recognises a delayed message and the run of a schedule that a restored broker publishes again', async (context) => {
  const { pool, commit } = await startDatabase(context)
  const archive = temporaryDirectory()
  await using broker = await BrokerProcess.start({ args: archiveArgs(archive) })
  await using mq = await connect(broker.url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const { offset } = await mq.publish('due/delayed', '', { delayMs: 3_600_000 })
  await mq.schedule('daily', { everyMs: 86_400_000 }, 'due/run', '')
  const moment = await archivedMoment(broker)
  const tomorrow = `data:text/javascript,const now = Date.now; Date.now = () => now() + 90_000_000`
  const areNew = async () => {
    await broker.restart({ nodeArgs: ['--import', tomorrow] })
    await using reader = await connect(broker.url)
    const messages: Message[] = []
    for await (const message of await reader.subscribe('due/#', { from: 'earliest' }))
      if (messages.push(message) === 2) break
    await broker.kill()
    expect(Math.min(...messages.map((message) => message.offset))).toBeGreaterThan(offset)
    return Promise.all(messages.map((message) => commit((client) => outbox.once(client, message, { group: 'g' }))))
  }
  expect(await areNew()).toEqual([true, true])
  await restoreTo(broker, archive, moment)
  expect(await areNew()).toEqual([false, false])
})

test('a late cancellation holds while the clock of the broker runs slow, because it was set back', async (context) => {
  const { pool, commit, drained } = await startDatabase(context)
  const ahead = 'data:text/javascript,const now = Date.now; Date.now = () => now() + 86_400_000'
  await using broker = await BrokerProcess.start({ nodeArgs: ['--import', ahead] })
  await broker.restart({ nodeArgs: [] })
  await using mq = await connect(broker.url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const job = await mq.queue('bills').add('', { unique: 'ann' })
  await commit((client) => outbox.cancel(client, { queue: 'bills', unique: 'ann' }))
  // In this second the clock of the broker loses a quarter.
  await pool.query('select pg_sleep(1)')
  const relay = outbox.relay(pool, mq)
  context.onTestFinished(() => relay.close())
  await drained(outbox)
  expect(await job.status()).toMatchObject({ state: 'cancelled' })
})

test("a restore gets its rows after a start on an empty disk, and another log's restore gets none", async (context) => {
  const { pool, commit, drained } = await startDatabase(context)
  await using production = await BrokerProcess.start()
  await using staging = await BrokerProcess.start()
  const outbox = createOutbox()
  await outbox.migrate(pool)
  /** Sends one row to the broker. @returns all that the broker has then */
  const send = async (broker: BrokerProcess, text: string) => {
    await using mq = await connect(broker.url)
    const relay = outbox.relay(pool, mq, FORGETFUL)
    await commit((client) => outbox.publish(client, 'orders', text)).then(() => drained(outbox))
    await relay.close()
    return await readAll(broker.url, 'orders')
  }
  const replace = async (broker: BrokerProcess, how: () => unknown) => {
    await broker.kill()
    await how()
    await broker.restart()
  }
  await send(staging, 'trial')
  const restoreStaging = await LOSSES['is restored from a backup']!(staging, '')
  await send(production, 'saved')
  const restoreProduction = await LOSSES['is restored from a backup']!(production, '')
  await send(production, 'lost')

  await replace(staging, restoreStaging)
  expect(await send(staging, 'next trial')).toEqual(['trial', 'next trial'])
  await replace(production, await LOSSES[REPLACED]!(production, ''))
  expect(await send(production, 'meanwhile')).toEqual(['meanwhile'])
  await replace(production, restoreProduction)
  expect(await send(production, 'new')).toEqual(['saved', 'lost', 'new'])
})
