import { expect, test } from 'vitest'
import { backlog, start } from '../../support/loads/scenario.js'

test('jobs whose results nobody reads run once while other files fill the disk', async () => {
  const { broker, mq } = await start()
  const mails = mq.queue('mails')
  await mails.addAll(backlog(200))
  await broker.stop()
  // The largest reserve stands for a full disk.
  await broker.restart({ args: [...broker.args, '--disk-reserve-bytes', '1TiB'] })

  let sent = 0
  mails.work(() => ({ number: ++sent, response: '250 OK '.repeat(40) }), { concurrency: 5 })

  await expect.poll(() => mails.counts()).toMatchObject({ done: 200 })
  expect(sent).toBe(200)
  await expect(mails.add('more'), 'the disk is full').rejects.toMatchObject({ code: 'DISK_FULL' })
})
