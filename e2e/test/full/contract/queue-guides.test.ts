import { startTestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser } from '../../support/clients/browser.js'
import { gate } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'
import { ROOT } from '../../support/clients/users.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

const HOUR_MS = 3_600_000

test('publish lets a user add, subscribe lets it work and list, and both let it tidy and pause', async () => {
  const { url } = await embeddedBroker()
  await admin(url).users.add(ROOT.name, { password: ROOT.password, administer: ['#'] })
  const root = admin(url, { username: ROOT.name, password: ROOT.password })
  const clientOf = async (username: string, permissions: object) => {
    const { password } = await root.users.add(username, permissions)
    const mq = await connect(url, { username, password: password! })
    onTestFinished(() => mq.close({ timeoutMs: 100 }))
    return mq
  }
  const [publish, subscribe] = [['shop/#'], ['shop/#']]
  const adder = (await clientOf('adder', { publish })).queue('shop/emails')
  const worker = (await clientOf('worker', { subscribe })).queue('shop/emails')
  const team = await clientOf('team', { publish, subscribe })
  const both = team.queue('shop/emails')
  const refused = (call: Promise<unknown>) => expect(call).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })

  const [own, other] = [await adder.add('own', { delayMs: HOUR_MS }), await both.add('other', { delayMs: HOUR_MS })]
  await own.runNow()
  await refused(adder.job(other.id).get())
  await refused(adder.work(() => {}).ready)
  await refused(adder.pause())

  await refused(worker.work(() => {}).ready)
  await root.groups.set('$queues/shop/emails', { owner: 'worker' })
  await worker.work(() => 'sent').ready
  expect(await own.result()).toBe('sent')
  expect(await valuesOf(worker.jobs())).toEqual(['own', 'other'])
  await refused(worker.add('new'))
  await refused(worker.job(other.id).remove())
  await refused(worker.pause())

  const found = async (mq: GomqClient) => (await admin(mq).messages.search({ text: 'other' }).next()).value
  expect(await found(team)).toMatchObject({ topic: '$queues/shop/emails/$0' })
  expect(await found(await clientOf('stranger', { subscribe: ['billing/#'] }))).toBeUndefined()

  await both.pause()
  expect(await both.remove({ states: ['done', 'delayed'] })).toBe(2)
  await refused(team.queue('billing/emails').add('new'))
})

test('the runs of a schedule with a key do not overlap', async () => {
  const { mq } = await queueWorld()
  const [queue, release] = [mq.queue('digests'), gate()]
  await queue.schedule('morning', { cron: '0 7 29 2 *' }, 'digest', { key: 'morning' })
  queue.work(() => release.opened, { concurrency: 5 })
  for (let run = 0; run < 2; run++) await queue.schedules.run('morning')
  await queue.add('other')
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, inWork: 2, queued: 1 })
  expect(await valuesOf(queue.jobs({ states: ['inWork'] }))).toEqual(['digest', 'other'])
  release.open()
})

test('a dead parent keeps the results of its children, whatever keep says', async () => {
  const { mq, broker } = await queueWorld()
  const [pages, books] = [mq.queue('pages', { keep: { done: { count: 0 } } }), mq.queue('books', { maxAttempts: 1 })]
  const page = await pages.add('one')
  const book = await books.add('numbers', { after: [page] })
  await pages.add('of no book')
  pages.work(({ value }) => value)
  const broken = books.work((job) => job.fail('no glue'))
  await expect(book.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  await broken.close()
  broker.moveClock(48 * HOUR_MS)
  await expect.poll(() => valuesOf(pages.jobs())).toEqual(['one'])
  await book.retry()
  books.work(async (job) => (await job.results().next()).value?.result)
  expect(await book.result()).toBe('one')
})

test('the steps of the tutorial find the dead job in the console, and run it again', async (context) => {
  if (browserMissing !== undefined) context.skip(browserMissing)
  await using broker = await startTestBroker({ http: true })
  await using mq = await connect(broker.url)
  const welcome = mq.queue('welcome', { maxAttempts: 3, retry: { delaysMs: [1] } })
  let hasTemplate = false
  welcome.work(() => hasTemplate || Promise.reject(new Error('no such file')))
  const job = await welcome.add({ name: 'Ann' }, { key: 'user-7', unique: 'welcome-7' })
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })

  await using browser = await launchBrowser()
  const page = await browser.newPage()
  await page.goto(broker.httpUrl!)
  await page.getByRole('heading', { name: 'One queue needs attention.' }).waitFor()
  await page
    .getByText(/no such file/)
    .first()
    .waitFor()
  await page.getByLabel('Find', { exact: true }).fill('user-7')
  await page.keyboard.press('Enter')
  await page.getByRole('link', { name: 'Job welcome-7' }).click()
  await page.getByText(/Attempt 3 started.*Failed.*no such file/).waitFor()
  await page.getByText('Ann').first().waitFor()

  hasTemplate = true
  await page.getByRole('button', { name: 'Retry', exact: true }).click()
  await page.getByRole('button', { name: 'Yes' }).click()
  await page
    .getByText(/Done in/)
    .first()
    .waitFor()
})
