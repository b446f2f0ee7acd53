import { readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const losses = {
  removed: (path: string) => rmSync(path),
  'renamed by log rotation': (path: string) => renameSync(path, `${path}.1`),
}
for (const [how, lose] of Object.entries(losses))
  test(`if the newest segment is ${how}, messages acknowledged before and after that survive kill -9`, async () => {
    await using broker = await BrokerProcess.start()
    const mq = await connect(broker.url)
    const texts = Array.from({ length: 40 }, (_, i) => `message ${i}`)
    for (const text of texts.slice(0, 20)) await mq.publish('t', text, { qos: 1 })
    const folder = join(broker.dataDirectory, 'log')
    for (const name of readdirSync(folder).filter((each) => each.endsWith('.log'))) lose(join(folder, name))
    for (const text of texts.slice(20)) await mq.publish('t', text, { qos: 1 })
    await mq.close()
    await broker.kill()
    await broker.restart()
    expect(await readAll(broker.url, 't')).toEqual(texts)
  })

test('a broker whose data directory is renamed acknowledges nothing more and ends', async () => {
  await using broker = await BrokerProcess.start()
  const mq = await connect(broker.url)
  await mq.publish('t', 'before', { qos: 1 })
  const moved = `${broker.dataDirectory}-moved`
  renameSync(broker.dataDirectory, moved)
  try {
    await expect(mq.publish('t', 'after', { qos: 1, timeoutMs: 3_000 })).rejects.toThrow()
    expect(await broker.ended).toBe(75)
  } finally {
    await mq.close({ timeoutMs: 100 })
    renameSync(moved, broker.dataDirectory)
  }
  await broker.restart()
  expect(await readAll(broker.url, 't')).toEqual(['before'])
})
