import { join } from 'node:path'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { openStore } from '@gomq/storage/node'
import { missing } from '@gomq/test-support/node'
import { S3Server } from '@gomq/test-support/s3'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, fill, follow, press, rowsOf, see } from '../../support/clients/console-steps.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const ADDRESS = 's3://shop/gomq'
const MARKS = ['of-ann', 'of-acme', 'of-one-job', 'of-bo', 'kept']

let browser: Browser

beforeAll(async () => {
  if (browserMissing === undefined) browser = await launchBrowser()
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(() => browser?.close())

async function marksInBucket(): Promise<string[]> {
  const store = await openStore(ADDRESS)
  const objects: Buffer[] = []
  for await (const { key } of store.list('')) objects.push(Buffer.from((await store.get(key)) ?? []))
  store.close()
  return MARKS.filter((mark) => objects.some((bytes) => bytes.includes(`MARKED-${mark}`)))
}

test('an operator erases from a search, a list, a job and the disk page, and the bucket forgets', async ({ skip }) => {
  skip(missing('minio') !== undefined, missing('minio'))
  await using store = await S3Server.start('minio')
  for (const [name, value] of Object.entries(store.env)) vi.stubEnv(name, value)
  onTestFinished(() => void vi.unstubAllEnvs())
  const args = ['--archive', ADDRESS, '--archive-interval-ms', '200']
  await using broker = await BrokerProcess.start({ args, env: store.env })
  await using mq = await connect(broker.url)
  const queue = mq.queue<string>('mails')
  for (const key of ['ann', 'bo']) await mq.publish('people', `MARKED-of-${key}`, { key })
  await queue.addAll([1, 2].map(() => ({ value: 'MARKED-of-acme', tenant: 'acme' })))
  const job = await queue.add('MARKED-of-one-job')
  await queue.add('MARKED-kept', { tenant: 'other' })
  await expect.poll(marksInBucket).toEqual(MARKS)

  const page = await openConsole(browser, `${broker.httpUrl}/#/messages?key=ann`)
  const erase = async (what: string) => {
    await change(page, 'Erase', `${what} would be erased`)
    await see(page, new RegExp(`The erasure is done. ${what}`))
  }
  await press(page, 'Erase by key or tenant')
  await erase('1 message of #')
  await page.goto(`${broker.httpUrl}/#/queues/mails?tenant=acme`)
  await press(page, 'Erase by key or tenant')
  await expectAccessible(page)
  await erase('2 queued jobs of the queue mails')
  await page.goto(`${broker.httpUrl}/#/jobs/${job.id}`)
  await erase('1 queued job of the queue mails')
  await follow(page, 'Disk')
  await press(page, 'Erase by key or tenant')
  await fill(page, 'The whole key', 'bo')
  await fill(page, 'In the topics or queues', 'people')
  await erase('1 message of people')
  await expect.poll(() => rowsOf(page, 'Erasures')).toEqual(Array(4).fill(expect.stringMatching(/ done$/)))
  expect(await marksInBucket()).toEqual(['kept'])
})

test('on a full disk the console says so, and its advice makes space', async (context) => {
  const mounted = SmallDisk.mount(32)
  using disk = typeof mounted === 'string' ? context.skip(mounted) : mounted
  await using broker = await BrokerProcess.start({
    dataDirectory: join(disk.path, 'data'),
    args: ['--segment-bytes', '1MiB', '--disk-reserve-bytes', '8MiB', '--clean-interval-ms', '200'],
  })
  await using mq = await connect(broker.url)
  const isLow = async () => (await (await fetch(`${broker.httpUrl}/healthz`)).text()).includes('"isDiskLow":1')
  while (!(await isLow())) await mq.publish('logs', new Uint8Array(200_000), { timeoutMs: 2_000 }).catch(() => {})

  const page = await openConsole(browser, broker.httpUrl)
  await see(page, /is nearly full/)
  await follow(page, 'Disk')
  await follow(page, 'Set a policy')
  await press(page, 'Add a policy')
  await fill(page, 'Topics', 'logs')
  await fill(page, 'Max messages', '1')
  await change(page, 'Preview', /\d+ stored messages of logs would be removed/)
  await see(page, 'The policy of logs is set.')
  await expect.poll(isLow).toBe(false)
  await mq.publish('other', 'x')
  expect((await admin(mq).topics.disk()).bytes).toBeLessThan(8 * 2 ** 20)
})
