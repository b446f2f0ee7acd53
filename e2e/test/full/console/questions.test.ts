import { connect, type GomqClient } from '@gomq/client'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, fill, follow, press, rowsOf, see } from '../../support/clients/console-steps.js'
import { ask } from '../../support/clients/sign-on.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

let browser: Browser
let broker: BrokerProcess
let mq: GomqClient

beforeAll(async () => {
  if (browserMissing !== undefined) return
  ;[browser, broker] = await Promise.all([launchBrowser(), BrokerProcess.start()])
  mq = await connect(broker.url)
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await mq?.close()
  await browser?.close()
  await broker?.stop()
})

const open = (path: string) => openConsole(browser, `${broker.httpUrl}/#/${path}`)
const countOf = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true }).count()

test('a question closes when the selection changes, and stays when a count does', async () => {
  const queue = mq.queue('ticked')
  const [kept, removed] = await queue.addAll([{ value: 1 }, { value: 2 }])
  const page = await open('queues/ticked')
  for (const job of [kept, removed]) await page.getByLabel(`Select job ${job!.id}`).check()
  await press(page, 'Remove 2 selected')
  await see(page, 'Remove 2 queued jobs')
  await page.getByLabel(`Select job ${kept!.id}`).uncheck()
  await press(page, 'Remove 1 selected')
  await see(page, 'Remove 1 queued job')
  await queue.add(3)
  await page.getByRole('link', { name: 'Queued 3' }).waitFor()
  await press(page, 'Yes')
  await see(page, 'Removed: 1 job.')
  expect((await kept!.status()).state).toBe('queued')
  await expect.poll(() => rowsOf(page)).toHaveLength(2)
})

test('when the selected dead letter is gone, the buttons do not turn to the others', async () => {
  const worker = mq.worker('bills', { group: 'billing', from: 'earliest', maxAttempts: 1 }, () => {
    throw new Error('no bank')
  })
  worker.on('failed', () => {})
  onTestFinished(() => worker.close())
  const { offset } = await mq.publish('bills', 1)
  await mq.publish('bills', 2)
  const page = await open('groups/billing')
  await page.getByLabel(`Select message ${offset}`).check()
  await page.getByRole('button', { name: /^Discard/ }).click()
  await see(page, 'Discard 1 dead letter')
  await mq.publish('bills', 3)
  await page.locator('strong', { hasText: '3 messages' }).waitFor()
  expect(await countOf(page, 'Yes')).toBe(1)
  await ask(broker, 'PUT /v1/groups/discard', {}, { name: 'billing', offsets: [offset] })
  await see(page, 'The selected messages are no longer here.')
  expect(await countOf(page, /Yes|Discard|Redrive/)).toBe(0)
  await press(page, 'Clear the selection')
  await page.getByRole('button', { name: 'Redrive all 2' }).waitFor()
})

test('erased payloads leave a filtered list, and the live view', async () => {
  for (const key of ['ann', 'bo']) await mq.publish('people', `secret of ${key}`, { key })
  const page = await open('topics/people')
  const erase = async (key: string) => {
    await press(page, 'Erase by key')
    await fill(page, 'The whole key', key)
    await change(page, 'Erase', 'permanently')
  }
  await fill(page, 'Only with this text', 'of ann')
  await page.keyboard.press('Enter')
  await expect.poll(() => rowsOf(page, 'Messages')).toEqual([expect.stringContaining('secret of ann')])
  await erase('ann')
  await see(page, 'No message of this topic has this text.')

  await Promise.all([page.waitForResponse(/v1\/subscribe/), press(page, 'New messages as they arrive')])
  await mq.publish('people', 'secret of cy', { key: 'cy' })
  await expect.poll(() => rowsOf(page, 'New messages')).toHaveLength(1)
  await erase('cy')
  await see(page, 'Waiting for the next message')
})

test('an edit keeps the line ends of a payload, and a removed job or queue is no outage', async () => {
  const queue = mq.queue<string>('letters', { maxAttempts: 1 })
  const worker = queue.work((job) => (job.value.includes('Bob') ? job.value : job.fail('no name')))
  onTestFinished(() => worker.close())
  const { id } = await queue.add('Dear\r\n?\r\nBye\n')
  const page = await open(`jobs/${id}`)
  await press(page, 'Edit and retry')
  await page.getByRole('textbox', { name: 'Payload' }).fill('Dear\nBob\nBye\n')
  await change(page, 'Save and retry', 'Replace the payload')
  await expect.poll(() => ask(broker, `GET /v1/jobs?id=${id}`)).toMatchObject({ result: 'Dear\r\nBob\r\nBye\n' })

  await worker.close()
  for (const [path, removal, body] of [
    [`jobs/${id}`, 'PUT /v1/jobs/remove', { id }],
    ['queues/letters', 'DELETE /v1/groups?name=$queues/letters'],
  ] as const) {
    await page.goto(`${broker.httpUrl}/#/${path}`)
    await page.getByRole('button', { name: /^(Remove|Pause)$/ }).waitFor()
    await ask(broker, removal, {}, body)
    await page.locator('p.dim[role=alert]').waitFor()
    await expect.poll(() => page.locator('main :is(.old, .bad, button)').count()).toBe(0)
  }
})

test('Back keeps the filters of lists, and Enter in a filter keeps the focus', async () => {
  for (const [path, label] of [
    ['queues', 'Filter queues'],
    ['clients', 'Filter clients'],
    ['topics', 'Jump to a topic'],
  ] as const) {
    const page = await open(path)
    await fill(page, label, 'Sho')
    await follow(page, 'Policies')
    await page.getByRole('heading', { level: 1, name: /policies/i }).waitFor()
    await page.goBack()
    expect(await page.getByLabel(label).inputValue()).toBe('Sho')
  }
  for (const [path, label, sign] of [
    ['jobs', 'Filter jobs', 'Payload: nowhere'],
    ['messages', 'Key', 'No stored message matches.'],
  ] as const) {
    const page = await open(path)
    await fill(page, label, 'nowhere')
    await page.keyboard.press('Enter')
    await see(page, sign)
    await page.getByLabel(label, { exact: true }).and(page.locator(':focus')).waitFor()
  }
})

test('on an empty broker a newcomer enqueues the first job, and the worker that is shown runs it', async () => {
  await using empty = await BrokerProcess.start()
  const page = await openConsole(browser, empty.httpUrl)
  await follow(page, 'Begin with a job in a queue')
  await press(page, 'Enqueue the first job')
  await fill(page, 'Queue', "ann's mails")
  await page.getByRole('textbox', { name: 'Payload' }).fill('{"to": "ann"}')
  await change(page, 'Enqueue', "Enqueue this job in ann's mails?")
  const code = (await page.locator('pre', { hasText: 'connect(' }).textContent())!
  await expectAccessible(page)
  using project = new LinkedProject()
  const program = code.replace('gomq://127.0.0.1:9000', empty.url)
  const worker = new ExampleProcess([process.execPath, '--input-type=module', '-e', program], project.directory, {})
  onTestFinished(() => worker.signal('SIGKILL'))
  await worker.untilPrinted(["{ to: 'ann' }"], 60_000)
  await page.getByRole('table', { name: 'Workers' }).waitFor()
})
