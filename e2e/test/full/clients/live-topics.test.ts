import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test('an erasure or a deletion removes the last value, stored or not, and leaves other topics alone', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const { topics, messages } = admin(mq)
  const lastOf = async (topic: string) => (await topics.why(topic)).live?.lastValue?.text
  await mq.publish('other', 'kept')
  const { offset } = await mq.publish('a', 'secret')
  await messages.erase({ filter: '#', offsets: [offset] })
  expect(await lastOf('a')).toBeUndefined()
  for (const [qos, remove] of [
    [0, () => expect(topics.delete('b')).rejects.toThrow('its last value is now forgotten')],
    [0, () => messages.erase({ filter: 'b/#', key: 'ann' })],
    [1, () => topics.delete('b')],
  ] as const) {
    await mq.publish('b', 'secret', { qos, key: 'ann' })
    await expect.poll(() => lastOf('b')).toBe('secret')
    await remove()
    expect((await topics.why('b')).live).toBeNull()
  }
  expect(await lastOf('other')).toBe('kept')
})
