import { concatBytes, encodeFrame, groupOfQueue, jobTopicOf, PacketType, type TransactPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { ManualScheduler } from '../../harness/manual-scheduler.js'
import { openBroker } from '../../harness/memory-broker.js'
import { MemoryClient } from '../../harness/memory-client.js'
import { batchOf } from '../../harness/packets.js'

const [GROUP, COUNT] = [groupOfQueue('q'), 2_500]
const IDS = Array.from({ length: COUNT }, (_, i) => String(i).padStart(24, '0'))

function adding(requestId: number, ids: readonly string[]): TransactPacket {
  return {
    type: PacketType.TRANSACT,
    requestId,
    acks: [],
    batches: ids.map(() => batchOf(jobTopicOf(GROUP, {}), ['x'])),
    jobs: ids.map((id) => ({ group: GROUP, keepMs: 0, ids: [id], names: null, after: null })),
    call: { caller: 1, number: requestId, floor: 0, heldMs: 0 },
  }
}

/** A broker that has had the first turn of these packets. */
async function checking(...packets: TransactPacket[]) {
  const scheduler = new ManualScheduler()
  const broker = await openBroker({ scheduler })
  const [client, other] = [await MemoryClient.connect(broker), await MemoryClient.connect(broker)]
  client.sendBytes(concatBytes(packets.map((packet) => encodeFrame(packet))))
  expect(client.isPaused).toBe(true)
  return { client, other, goOn: () => scheduler.advance(0), jobCount: () => broker.listing.jobCountOf(GROUP) }
}

const stored = ({ queue }: MemoryClient) => queue.take(PacketType.TRANSACTED)

test('while a bulk is checked, other connections add jobs that it then sees, and its own connection waits', async () => {
  const { client, other, goOn, jobCount } = await checking(adding(1, IDS), adding(2, ['f'.repeat(24)]))
  other.send(adding(3, [IDS[0]!]))
  await stored(other)
  expect(jobCount()).toBe(1)
  goOn()
  const [bulk, next] = [await stored(client), await stored(client)]
  expect(bulk).toMatchObject({ requestId: 1, knownJobs: [IDS[0], IDS[0]] })
  expect(next.baseOffsets[0]).toBeGreaterThan(bulk.baseOffsets.at(-1)!)
  expect([jobCount(), client.isPaused]).toEqual([COUNT + 1, false])
})

test.for(['stays', 'closes'])(
  'a bulk that is resent while it is checked is stored once, if its first connection %s',
  async (how) => {
    const { client, other, goOn, jobCount } = await checking(adding(1, IDS))
    other.send(adding(1, IDS))
    if (how === 'closes') client.disconnect()
    goOn()
    const answer = await stored(other)
    expect([jobCount(), answer.knownJobs ?? []]).toEqual([COUNT, []])
    if (how === 'stays') expect(await stored(client)).toEqual(answer)
  },
)

test.for(['INVALID_ARGUMENT', 'MALFORMED_BATCH'])(
  '%s in its last turn refuses a whole bulk, and nothing else',
  async (code) => {
    const bulk = adding(1, code === 'INVALID_ARGUMENT' ? [...IDS, 'x'.repeat(24)] : IDS)
    if (code === 'MALFORMED_BATCH') bulk.batches.at(-1)!.fill(0x7f, -1)
    const { client, goOn, jobCount } = await checking(bulk, adding(2, [IDS[0]!]))
    goOn()
    expect(await client.queue.take(PacketType.ERROR)).toMatchObject({ requestId: 1, code })
    await stored(client)
    expect(jobCount()).toBe(1)
  },
)
