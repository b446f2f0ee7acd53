import { crc32, systemRandom } from '@gomq/protocol/node'
import { backUp, restore } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { expect, onTestFinished, test } from 'vitest'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { EventSource } from '../../../harness/event-source.js'
import { get, publish } from '../../../harness/http-client.js'

test('after a restore, a client that continues from an old offset, page or event id gets all later messages', async () => {
  const folder = await temporaryDirectory()
  const first = await startBroker([], `${folder}/data`)
  await publish(first, { topic: 'a', body: 'kept' })
  const fs = nodeFileSystem()
  const place = { crc32, random: systemRandom, nowMs: Date.now() }
  await backUp({ fs, directory: `${folder}/data`, target: `${folder}/backup`, ...place })
  for (let i = 0; i < 20; i++) await publish(first, { topic: 'a', body: `lost ${i}` })
  const { json: last } = await publish(first, { topic: 'a', body: 'lost, too' })
  const lastOffset = last['offset'] as number
  await first.stop()

  const { nextOffset } = await restore({ fs, backup: `${folder}/backup`, directory: `${folder}/restored`, ...place })
  const second = await startBroker([], `${folder}/restored`)
  for (let i = 0; i < 30; i++) await publish(second, { topic: 'a', body: `new ${i}` })
  const news = Array.from({ length: 30 }, (_, i) => `new ${i}`)

  const missed = { from: lastOffset + 1, to: nextOffset }
  const source = await EventSource.open(second, '/v1/subscribe?topic=a', `${lastOffset}`)
  onTestFinished(() => source.close())
  await expect.poll(() => source.values).toEqual(news)
  expect(source.events[0]).toMatchObject({ event: 'missed', data: JSON.stringify(missed) })
  const again = await EventSource.open(second, '/v1/subscribe?topic=a', source.events[28]!.id)
  onTestFinished(() => again.close())
  await expect.poll(() => again.values).toEqual(news.slice(28))

  const { json: page } = await get(second, `/messages?topic=a&from=${lastOffset + 1}`)
  expect((page['message_list'] as { value: string }[]).map(({ value }) => value)).toEqual(news)
  expect(page['missed']).toEqual(missed)
  const { json: all } = await get(second, '/messages?topic=a')
  expect((all['message_list'] as { value: string }[]).map(({ value }) => value)).toEqual(['kept', ...news])
  expect(all['missed']).toBeUndefined()
})
