import { VirtualClock } from '@gomq/cluster/testing'
import { CommittedState } from '@gomq/engine'
import { SeededRandom } from '@gomq/protocol/testing'
import { Archiver } from '@gomq/storage/archive'
import { SimDisk } from '@gomq/storage/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Requester } from '../../../../../src/node/operations/requester.js'
import { BucketConnection } from '../../../../harness/bucket-connection.js'
import { restoredDisk } from '../../../../harness/restored-disk.js'
import { VirtualBroker } from '../../../../harness/virtual-broker.js'

/** A bucket, and brokers that write to it. */
function scene() {
  const [clock, random] = [new VirtualClock(1_800_000_000_000), new SeededRandom(1)]
  const store = new BucketConnection(new Map(), () => undefined)
  async function start(disk: SimDisk) {
    const archive = { store, intervalMs: 100, keepMs: undefined }
    const broker = await VirtualBroker.open({
      ...{ disk, clock, random },
      archive: (parts) => new Archiver({ ...parts, ...archive }),
    })
    onTestFinished(() => broker.crash())
    return broker
  }
  /** A broker that has no archive yet. */
  async function startPlain(disk: SimDisk) {
    const broker = await VirtualBroker.open({ disk, clock, random })
    onTestFinished(() => broker.crash())
    return broker
  }
  const restore = (logId: string, offset: number) =>
    restoredDisk({ store, logId, to: { offset }, nowMs: clock.nowMs(), random })
  const keysWith = (text: string) =>
    [...store.objects].filter(([, bytes]) => Buffer.from(bytes).includes(text)).map(([key]) => key)
  return { disk: new SimDisk(random), store, start, startPlain, restore, keysWith }
}

const offsetsIn = async (broker: VirtualBroker, topic: string) =>
  (await broker.call('readMessages', { topic })).message_list.map(({ offset }) => offset)

test('an erasure that goes on after a restart takes the older values of a key whose message is gone', async () => {
  const { disk, store, start, keysWith } = scene()
  const first = await start(disk)
  await first.call('setPolicy', { filter: 'a', isCompacted: true })
  await first.publish({ topic: 'a', key: 'ann', body: 'secret old' })
  await first.publish({ topic: 'a', key: 'bob', body: 'kept' })
  const { offset } = await first.publish({ topic: 'a', key: 'ann', body: 'secret new' })
  await first.call('startScrub', {})
  await first.pass(1000)
  expect(await offsetsIn(first, 'a')).toHaveLength(2)
  store.writesLeft = 0
  const query = { filter: 'a', offsets: [offset] }
  await expect(first.call('eraseMessages', query)).rejects.toMatchObject({ code: 'ERASURE_INCOMPLETE' })
  await first.crash()
  store.writesLeft = Number.POSITIVE_INFINITY
  const next = await start(disk)
  await next.pass(1000)
  expect(keysWith('secret new')).toEqual([])

  const { id } = (await next.call('listErasures', {})).items[0]!
  await next.call('eraseMessages', query, { memory: { progress: id, record: () => expect.unreachable() } })

  expect(keysWith('secret')).toEqual([])
  expect(keysWith('kept')).not.toEqual([])
})

test.each(['the earlier log', 'the restored log'])(
  'the offset that a delayed message got in %s erases it in both',
  async (log) => {
    const { disk, start, restore, keysWith } = scene()
    const first = await start(disk)
    const { offset } = await first.publish({ topic: 'a', body: 'secret', delayMs: 60_000 })
    const moment = first.broker.highWatermark
    const deliver = async (broker: VirtualBroker) => {
      await broker.call('deliverDelayed', { topic: 'a', offset: String(offset) })
      await broker.pass(1000)
      return offsetsIn(broker, 'a')
    }
    const early = await deliver(first)
    const { logId } = first.broker.archive!.progress
    await first.crash()
    const next = await start(await restore(logId!, moment))

    await next.call('eraseMessages', { filter: 'a', offsets: log === 'the earlier log' ? early : await deliver(next) })

    expect(keysWith('secret')).toEqual([])
    expect((await next.call('listDelayed', { topic: 'a' })).items).toEqual([])
  },
)

const ANN = { filter: 'a', key: 'ann' }

/** Takes the next message of the group `g`, and ends its attempt. */
async function work(broker: VirtualBroker, end: object): Promise<void> {
  const { receipt } = (await broker.call('takeMessages', { name: 'g', waitMs: 5000 })).items[0]!
  await broker.call('settleMessages', { items: [{ receipt, ...end }] })
}

/** Adds a job of the group `g`, and does it. Its name and its result have the text. */
async function doneJob(broker: VirtualBroker, key: string | undefined, text: string) {
  const job = { group: 'g', topic: 'a', body: 1, unique: `${text} name`, keepMs: 60_000, ...(key && { key }) }
  const { id } = await broker.call('addJob', job)
  await work(broker, { outcome: 'done', result: `${text} result` })
  return broker.call('getJob', { id })
}

/** Like {@link doneJob}, but the broker stores no hash of the key, as 0.4.0 did. */
async function oldJob(broker: VirtualBroker, key: string, text: string) {
  const apply = vi
    .spyOn(Object.getPrototypeOf(new CommittedState().jobs.messageKeys), 'apply')
    .mockReturnValue(undefined)
  return doneJob(broker, key, text).finally(() => apply.mockRestore())
}

async function removeTopic(broker: VirtualBroker, topic = 'a'): Promise<void> {
  await broker.call('deleteTopic', { topic })
  await broker.call('startScrub', {})
  await broker.pass(5000)
}

/** Starts the archive after the messages of the topic `a` are gone, so that only its first base knows of them. */
async function archivedLate(fill: (broker: VirtualBroker) => Promise<unknown>) {
  const { disk, start, startPlain, keysWith } = scene()
  const first = await startPlain(disk)
  await first.call('setGroup', { name: 'g', filters: ['a', 'b'], retry: { delaysMs: [1] } })
  await fill(first)
  await removeTopic(first)
  await first.stop()
  const broker = await start(disk)
  await broker.pass(5000)
  return { broker, keysWith }
}

async function forgetJobs(broker: VirtualBroker): Promise<void> {
  await broker.pass(120_000)
  expect(broker.broker.stats['jobs']).toBe(0)
}

/** Publishes a message that fails once, and is then done. */
async function failOnce(broker: VirtualBroker, topic: string, key: string, reason: string): Promise<void> {
  await broker.publish({ topic, key, body: 'text' })
  await work(broker, { outcome: 'retry', reason })
  await work(broker, { outcome: 'done' })
}

test('a kept job of 0.4.0 whose message is gone is named by an erasure by key, and erased by its offset', async () => {
  const { disk, startPlain } = scene()
  const broker = await startPlain(disk)
  await broker.call('setGroup', { name: 'g', filters: ['a'] })
  const old = await oldJob(broker, 'bob', 'old')
  const others = [await doneJob(broker, undefined, 'keyless'), await doneJob(broker, 'bob', 'new')]
  expect(await broker.call('eraseMessages', ANN)).toMatchObject({ messages: 0 })
  await removeTopic(broker)

  await expect(broker.call('eraseMessages', ANN)).rejects.toMatchObject({
    code: 'ERASURE_INCOMPLETE',
    message: expect.stringContaining(`the jobs at the offsets ${old.offset} may have the key`),
  })
  expect(await broker.call('getJob', { id: old.id })).toMatchObject({ result: old.result })
  await broker.call('eraseMessages', { filter: 'b', key: 'ann' })

  expect(await broker.call('eraseMessages', { filter: 'a', offsets: [old.offset] })).toMatchObject({ copies: 1 })
  await broker.call('eraseMessages', ANN)
  await expect(broker.call('getJob', { id: old.id })).rejects.toThrow()
  for (const { id, result } of others) expect(await broker.call('getJob', { id })).toMatchObject({ result })
})

test.each([
  ['with the key', doneJob],
  ['of 0.4.0', oldJob],
])('an erasure by key takes a forgotten job %s out of the snapshot of a base', async (_, add) => {
  const { broker, keysWith } = await archivedLate(async (first) => {
    await add(first, 'ann', 'secret')
    await doneJob(first, 'bob', 'kept')
    await doneJob(first, undefined, 'keyless')
  })
  await forgetJobs(broker)
  await broker.call('eraseMessages', { filter: 'b', key: 'ann' })
  for (const text of ['secret name', 'secret result']) expect(keysWith(text)).not.toEqual([])

  await broker.call('eraseMessages', ANN)

  expect(keysWith('secret')).toEqual([])
  for (const text of ['kept name', 'kept result', 'keyless result']) expect(keysWith(text)).not.toEqual([])
})

test('an erasure by key takes the errors without a message that only a base has, and leaves those of other keys', async () => {
  const { broker, keysWith } = await archivedLate(async (first) => {
    await failOnce(first, 'a', 'ann', 'secret error')
    await failOnce(first, 'b', 'bob', 'kept error')
  })
  await broker.call('deleteGroup', { name: 'g' })
  expect(keysWith('secret error')).not.toEqual([])

  await broker.call('eraseMessages', ANN)

  expect(keysWith('secret')).toEqual([])
  expect(keysWith('kept error')).not.toEqual([])
})

test('errors without a message are named if the user may not manage their group', async () => {
  const { broker, keysWith } = await archivedLate((first) => failOnce(first, 'a', 'ann', 'secret error'))
  const requester = new Requester()
  vi.spyOn(requester, 'mayManage').mockReturnValue(false)

  await expect(broker.call('eraseMessages', ANN, { requester })).rejects.toThrow('needs the right to manage it')

  expect(keysWith('secret')).not.toEqual([])
  await broker.call('eraseMessages', ANN)
  expect(keysWith('secret')).toEqual([])
})

test('an erasure that goes on after a restart takes the archived dead letter of a message that it has erased', async () => {
  const { disk, store, start, keysWith } = scene()
  const first = await start(disk)
  await first.call('setGroup', { name: 'g', filters: ['a'], deadLetterTopic: 'letters' })
  const { offset } = await first.publish({ topic: 'a', body: 'secret' })
  await first.publish({ topic: 'a', body: 'kept' })
  for (const reason of ['secret error', 'kept error']) await work(first, { outcome: 'dead', reason })
  await first.pass(1000)
  await removeTopic(first, 'letters')
  store.writesLeft = 0
  const query = { filter: 'a', offsets: [offset] }
  await expect(first.call('eraseMessages', query)).rejects.toThrow('the broker keeps trying')
  await first.crash()
  store.writesLeft = Number.POSITIVE_INFINITY
  const next = await start(disk)
  await next.pass(1000)
  expect(keysWith('secret')).not.toEqual([])

  const { id } = (await next.call('listErasures', {})).items[0]!
  await next.call('eraseMessages', query, { memory: { progress: id, record: () => expect.unreachable() } })

  expect(keysWith('secret')).toEqual([])
  expect(keysWith('kept error')).not.toEqual([])
})

test.each(['a restored broker', 'an unrelated broker'])(
  'an erasure by key names the log of %s at the same address while that has the key',
  async (kind) => {
    const { disk, start, restore, keysWith } = scene()
    const first = await start(disk)
    for (let i = 0; i < 10; i++) await first.publish({ topic: 'a', key: 'bob', body: 'kept' })
    await first.pass(1000)
    const moment = [first.broker.archive!.progress.logId!, first.broker.highWatermark] as const
    const other = await start(
      kind === 'a restored broker' ? await restore(...moment) : new SimDisk(new SeededRandom(2)),
    )
    await other.publish({ topic: 'a', key: 'ann', body: 'secret' })
    await other.pass(1000)
    await first.publish({ topic: 'a', key: 'bob', body: 'kept' })
    await first.call('eraseMessages', { filter: 'b', key: 'ann' })

    await expect(first.call('eraseMessages', ANN)).rejects.toMatchObject({
      code: 'ERASURE_INCOMPLETE',
      message: expect.stringContaining(
        `the log ${other.broker.archive!.progress.logId} in memory has messages with the key`,
      ),
    })

    expect(keysWith('secret')).not.toEqual([])
    await other.call('eraseMessages', ANN)
    await first.call('eraseMessages', ANN)
    expect(keysWith('secret')).toEqual([])
  },
)

test.for([
  ['key', 'body'],
  ['offset', 'body'],
  ['key', 'checkpoint'],
  ['offset', 'checkpoint'],
] as const)('an erasure by %s takes each %s that a worker has saved, and refuses more', async ([how, field]) => {
  const { disk, start, keysWith } = scene()
  const broker = await start(disk)
  await broker.call('addJob', { queue: 'q', key: 'ann', body: 'secret' })
  const { id, receipt, offset } = (await broker.call('takeMessages', { queue: 'q', leaseMs: 600_000 })).items[0]!
  const save = (place: number) => broker.call('updateJob', { id, receipt, [field]: `secret ${place}` })
  for (let place = 0; place < 6; place++) {
    await save(place)
    if (place === 2) await broker.call('startScrub', {})
    await broker.pass(500)
  }
  expect(keysWith('secret 1')).not.toEqual([])
  await broker.call('eraseMessages', { filter: 'q', ...(how === 'key' ? { key: 'ann' } : { offsets: [offset] }) })
  await expect(save(9)).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  await broker.pass(500)
  expect(keysWith('secret')).toEqual([])
})

test('an erasure finds the replaced values of a job whose delayed message has left the log', async () => {
  const { disk, startPlain } = scene()
  const broker = await startPlain(disk)
  await broker.call('addJob', { queue: 'q', key: 'ann', body: 'secret', delayMs: 5 })
  await broker.pass(500)
  const { id, receipt } = (await broker.call('takeMessages', { queue: 'q', leaseMs: 600_000 })).items[0]!
  await broker.call('startScrub', {})
  await broker.pass(1000)
  for (let body = 0; body < 5; body++) await broker.call('updateJob', { id, receipt, body })
  expect(await broker.call('eraseMessages', { filter: 'q', key: 'ann' })).toMatchObject({ messages: 1, copies: 6 })
})

test.for(['key', 'offset'])(
  'an erasure by %s leaves no chunk or step of any attempt, in the files or the archive',
  async (how) => {
    const { disk, start, keysWith } = scene()
    const broker = await start(disk)
    const filesWith = (text: string, folder = 'data/log') =>
      disk.list(folder).filter((name) => Buffer.from(disk.bytesOf(`${folder}/${name}`)).includes(text))
    const { id } = await broker.call('addJob', { queue: 'q', key: 'ann', body: 'a' })
    for (const outcome of ['returned', 'done'] as const) {
      const { receipt } = (await broker.call('takeMessages', { queue: 'q', leaseMs: 600_000 })).items[0]!
      await broker.call('writeJobOutput', { id, receipt, sequence: 0, chunks: [`secret ${outcome}`, 'secret too'] })
      if (outcome === 'done')
        await broker.call('storeJobStep', { id, receipt, sequence: 2, name: 'load', result: 'secret result' })
      await broker.call('settleMessages', { items: [{ receipt, outcome }] })
      await broker.call('startScrub', {})
      await broker.pass(1000)
    }
    expect([
      keysWith('secret returned').length,
      filesWith('secret done').length,
      filesWith('secret result').length,
    ]).not.toContain(0)
    const { offset } = await broker.call('getJob', { id })
    await broker.call('eraseMessages', { filter: 'q', ...(how === 'key' ? { key: 'ann' } : { offsets: [offset] }) })
    for (const read of ['getJobChunks', 'getJobSteps'] as const)
      await expect(broker.call(read, { id })).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
    await broker.call('startScrub', {})
    await broker.pass(1000)
    expect([keysWith('secret'), filesWith('secret')]).toEqual([[], []])
  },
)

test.for(['key', 'first offset', 'last offset'])('an erasure by %s finds each run of a suspended job', async (how) => {
  const { disk, start, keysWith } = scene()
  const broker = await start(disk)
  const { id } = await broker.call('addJob', { queue: 'q', key: 'ann', body: 'secret' })
  const first = (await broker.call('getJob', { id })).offset
  for (let run = 0; run < 4; run++) {
    const { receipt } = (await broker.call('takeMessages', { queue: 'q', leaseMs: 600_000 })).items[0]!
    await broker.call('suspendJob', { receipt, after: [], exclusive: false, checkpoint: `secret ${run}` })
    await broker.call('startScrub', {})
    await broker.pass(1000)
  }
  expect(keysWith('secret')).not.toEqual([])
  const offsets = [how === 'first offset' ? first : (await broker.call('getJob', { id })).offset]
  await broker.call('eraseMessages', { filter: 'q', ...(how === 'key' ? { key: 'ann' } : { offsets }) })
  await broker.call('startScrub', {})
  await broker.pass(1000)
  const files = disk.list('data/log').filter((name) => Buffer.from(disk.bytesOf(`data/log/${name}`)).includes('secret'))
  expect([keysWith('secret'), files]).toEqual([[], []])
})
