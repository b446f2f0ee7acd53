import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { memoryDisk, openBroker } from '../harness/memory-broker.js'
import { MemoryClient } from '../harness/memory-client.js'

/** A broker whose lock on its directory says what `lock.mayBeTaken` says. */
async function pausable() {
  const fs = memoryDisk().mount()
  const take = fs.lock.bind(fs)
  const lock = { mayBeTaken: false }
  fs.lock = async (directory) => Object.assign(lock, await take(directory), { mayBeTaken: false })
  return { broker: await openBroker({ fs }), lock }
}

test('after a long pause the broker sends nothing until it knows that no other broker has taken its directory over', async () => {
  const { broker, lock } = await pausable()
  const client = await MemoryClient.connect(broker)
  lock.mayBeTaken = true
  client.send({ type: PacketType.PINGREQ, requestId: 7 })
  await new Promise((resolve) => setImmediate(resolve))
  expect([client.isPaused, client.queue.packets]).toEqual([true, []])
  lock.mayBeTaken = false
  expect(await client.queue.take(PacketType.PINGRESP)).toMatchObject({ requestId: 7 })
  await broker.shutdown()
})

test('a broker that stops right after a long pause refuses the commands that wait', async () => {
  const { broker, lock } = await pausable()
  const client = await MemoryClient.connect(broker)
  lock.mayBeTaken = true
  client.send({ type: PacketType.PINGREQ, requestId: 7 })
  await expect.poll(() => client.isPaused).toBe(true)
  client.disconnect()
  let outcome: unknown = 'waits'
  broker.command(() => {}).catch((error) => (outcome = error))
  await broker.shutdown()
  expect(outcome).toMatchObject({ code: 'SHUTTING_DOWN' })
})
