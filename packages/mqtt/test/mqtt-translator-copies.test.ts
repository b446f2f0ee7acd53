import { KEPT, message } from '@gomq/test-support/mqtt'
import { expect, test } from 'vitest'
import { MqttBench } from './support/mqtt-bench.js'

/** A kept session with the filters `a` and `#`, which have the identifiers 1 and 2. */
async function overlapping(levels: readonly (0 | 1 | 2)[]) {
  const bench = new MqttBench()
  const reader = await bench.connected5('r', KEPT)
  for (const [at, filter] of ['a', '#'].entries())
    await reader.subscribe(filter, { qos: levels[at]! }, { subscriptionIdentifier: at + 1 })
  return { bench, reader, writer: await bench.connected5('w') }
}

/** The messages without packet ids, sorted. */
function copies(messages: string[]): string[] {
  return messages.map((words) => words.replace(/ id \d+|subscriptionIdentifier=/g, '')).sort()
}

test.each([0, 1, 2] as const)('each identifier gets a copy with the QoS of its filter, at QoS %i', async (qos) => {
  const { reader, writer } = await overlapping([0, 2])
  await reader.subscribe('a/#', { qos: 0 }, { subscriptionIdentifier: 1 })
  await reader.subscribe('+', { qos: 0 }, { subscriptionIdentifier: 2 })
  writer.say(message('a', 'x', { qos }))
  expect(copies(await reader.messages())).toEqual(['a x q0 1', `a x q${qos} 2`])
})

test('a new filter gets a retained message that is in flight for others', async () => {
  const { reader, writer } = await overlapping([1, 1])
  writer.say(message('a', 'x', { retain: true }))
  await reader.hear(2)
  await reader.subscribe('+', { qos: 1 }, { subscriptionIdentifier: 3 })
  expect(copies(await reader.messages())).toEqual(['a x q1 retained 3'])
})

test('a kept session gets each copy of what it has missed, within its receive maximum', async () => {
  const { bench, reader, writer } = await overlapping([1, 1])
  reader.break()
  writer.say(message('a', 'x'))
  await writer.next()
  const again = await bench.connected5('r', { ...KEPT, properties: { ...KEPT.properties, receiveMaximum: 1 } })
  expect(copies(await again.messages())).toEqual(['a x q1 1'])
  again.say({ cmd: 'puback', messageId: 1 })
  expect(copies(await again.messages())).toEqual(['a x q1 2'])
})

test.each([
  [1, 1],
  [1, 2],
  [2, 1],
  [2, 2],
] as const)('at QoS %i only the copy beside the confirmed packet %i is sent again', async (qos, messageId) => {
  const { bench, reader, writer } = await overlapping([qos, qos])
  writer.say(message('a', 'x', { qos }))
  const other = (await reader.hear(2))[2 - messageId]!
  reader.say({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId })
  reader.break()
  await bench.settle()
  expect(await (await bench.connected5('r', KEPT)).messages()).toEqual([other.replace(' id', ' again id')])
})

test.each([1, 2] as const)('at QoS %i copies stay with their filters when these swap identifiers', async (qos) => {
  const { bench, reader, writer } = await overlapping([qos, qos])
  writer.say(message('a', 'x', { qos }))
  const sent = await reader.hear(2)
  await reader.subscribe('a', { qos }, { subscriptionIdentifier: 2 })
  await reader.subscribe('#', { qos }, { subscriptionIdentifier: 1 })
  expect(await reader.messages()).toEqual([])
  const swapped = sent.map((words) => words.replace(' id', ' again id').replace(/\d$/, (id) => `${3 - Number(id)}`))
  expect((await (await bench.connected5('r', KEPT)).messages()).sort()).toEqual(swapped)
})

test('a message that was in flight as one copy keeps its packet id when its filters get identifiers', async () => {
  const { bench, reader, writer } = await overlapping([2, 2])
  for (const filter of ['a', '#']) await reader.subscribe(filter, { qos: 2 })
  writer.say(message('a', 'x', { qos: 2 }))
  expect(await reader.messages()).toEqual(['a x q2 id 1'])
  for (const filter of ['a', '#']) await reader.subscribe(filter, { qos: 2 }, { subscriptionIdentifier: 5 })
  const again = await bench.connected5('r', KEPT)
  expect(await again.messages()).toEqual(['a x q2 again id 1 subscriptionIdentifier=5'])
})

test('a new filter gets its own copy of a retained message, with its QoS, which is resent as retained', async () => {
  const { bench, reader, writer } = await overlapping([2, 2])
  writer.say(message('a', 'x', { qos: 2, retain: true }))
  await reader.hear(2)
  await reader.subscribe('+', { qos: 1 }, { subscriptionIdentifier: 3 })
  expect(copies(await reader.messages())).toEqual(['a x q1 retained 3'])
  const again = await bench.connected5('r', KEPT)
  expect(copies(await again.messages())).toEqual(['a x q1 retained again 3', 'a x q2 again 1', 'a x q2 again 2'])
})
