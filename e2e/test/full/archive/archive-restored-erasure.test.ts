import { spawnSync } from 'node:child_process'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

test('a restored broker erases in the log before it, and two brokers with one past leave each other whole', async () => {
  const folder = temporaryDirectory()
  const args = ['--archive', folder, '--archive-interval-ms', '50']
  const isStored = (key: string) => spawnSync('grep', ['-rqaF', `text-${key}`, folder]).status === 0
  await using original = await BrokerProcess.start({ args })
  await using first = await connect(original.url)
  let last = 0
  for (const key of ['ann', 'bob', 'cat', 'dan']) last = (await first.publish('a', `text-${key}`, { key })).offset
  await expect.poll(async () => (await admin(first).cluster.archive()).archivedTo ?? 0).toBeGreaterThan(last)
  const { logId } = await admin(first).cluster.archive()
  const restore = async () => {
    const dataDirectory = `${temporaryDirectory()}/data`
    const command = ['log', 'restore', folder, dataDirectory, '--log', logId!]
    expect(await gomqctlProcess(original, command)).toMatchObject({ code: 0 })
    return dataDirectory
  }
  await original.kill()
  await using restored = await BrokerProcess.start({ args, dataDirectory: await restore() })
  await using second = await connect(restored.url)
  const erase = (mq: typeof first, key: string) => admin(mq).messages.erase({ filter: 'a', key })

  await erase(second, 'ann')
  expect(isStored('ann')).toBe(false)

  await original.restart()
  await expect(erase(first, 'bob')).rejects.toMatchObject({ code: 'ERASURE_INCOMPLETE' })
  await erase(second, 'bob')
  expect(isStored('bob')).toBe(false)
  await expect(erase(second, 'cat')).rejects.toThrow(logId!)
  await using again = await BrokerProcess.start({ dataDirectory: await restore() })
  expect(await readAll(again.url, 'a')).toEqual(['text-cat', 'text-dan'])
})
