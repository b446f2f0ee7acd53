import { writeFileSync } from 'node:fs'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gomqctlProcess } from '../../support/clients/gomqctl.js'
import { readAll } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

test('while the archive is away, gomqctl and the admin client say what an erasure has done', async () => {
  const parent = `${temporaryDirectory()}/parent`
  writeFileSync(parent, '')
  await using broker = await BrokerProcess.start({ args: ['--archive', `${parent}/archive`] })
  await using mq = await connect(broker.url)
  for (const key of ['ann', 'bob', 'cat']) await mq.publish('a', `text-${key}`, { key })
  const reported = expect.stringMatching(/the messages in the log are erased, but the archive could not be/)

  await expect(admin(mq).messages.erase({ filter: 'a', key: 'ann' })).rejects.toMatchObject({
    code: 'ERASURE_INCOMPLETE',
    message: reported,
  })
  expect(await gomqctlProcess(broker, ['topics', 'erase', 'a', '--key', 'bob'])).toMatchObject({
    code: 65,
    stderr: reported,
  })
  expect(await readAll(broker.url, 'a')).toEqual(['text-cat'])
})
