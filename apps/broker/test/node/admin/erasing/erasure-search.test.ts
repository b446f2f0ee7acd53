import { VirtualClock } from '@gomq/cluster/testing'
import { SeededRandom } from '@gomq/protocol/testing'
import { Archiver } from '@gomq/storage/archive/internal'
import { SimDisk } from '@gomq/storage/testing'
import { expect, onTestFinished, test } from 'vitest'
import { BucketConnection } from '../../../harness/bucket-connection.js'
import { restoredDisk } from '../../../harness/restored-disk.js'
import { VirtualBroker } from '../../../harness/virtual-broker.js'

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
  const restore = (logId: string, offset: number) =>
    restoredDisk({ store, logId, to: { offset }, nowMs: clock.nowMs(), random })
  const keysWith = (text: string) =>
    [...store.objects].filter(([, bytes]) => Buffer.from(bytes).includes(text)).map(([key]) => key)
  return { disk: new SimDisk(random), store, start, restore, keysWith }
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
  await expect(first.call('eraseMessages', query)).rejects.toMatchObject({ code: 'UNAVAILABLE' })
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
