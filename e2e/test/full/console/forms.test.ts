import { connect, type GomqClient } from '@gomq/client'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, fill, follow, press, rowsOf, see, seeAtField } from '../../support/clients/console-steps.js'
import { ask } from '../../support/clients/sign-on.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

let browser: Browser
let broker: BrokerProcess
let mq: GomqClient

beforeAll(async () => {
  if (browserMissing !== undefined) return
  ;[browser, broker] = await Promise.all([launchBrowser(), BrokerProcess.start()])
  mq = await connect(broker.url, { clientId: 'shop-1' })
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await mq?.close()
  await browser?.close()
  await broker?.stop()
})

const open = (path: string) => openConsole(browser, `${broker.httpUrl}/#/${path}`)
const stored = async (topic: string) => (await ask(broker, `GET /v1/messages?topic=${topic}`))['message_list']

test('the empty Topics page publishes a first, retained message, once for a double click and once for a double Enter', async () => {
  const page = await open('topics')
  await see(page, 'There is no topic yet.')
  await page.getByText('Publish a message').click()
  await fill(page, 'To the topic', 'lamps/#')
  await page.keyboard.press('Enter')
  await seeAtField(page, 'To the topic', 'holds a wildcard')
  await fill(page, 'To the topic', ' lamps/hall\u00a0')
  await page.getByRole('textbox', { name: 'Payload' }).fill(' on ')
  await page.getByLabel('Retain it').check()
  await page.getByRole('button', { name: 'Publish' }).dblclick({ delay: 60 })
  await see(page, 'Published as lamps/hall')
  await page.getByText('retained', { exact: true }).waitFor()
  expect(await stored('lamps/hall')).toMatchObject([{ value: ' on ', retain: true }])

  await fill(page, 'To the topic', 'lamps/yard')
  for (const _ of [1, 2]) await page.keyboard.press('Enter', { delay: 60 })
  await see(page, 'Published as lamps/yard')
  expect(await stored('lamps/yard')).toHaveLength(1)
})

test('only the timer of a notice hides it, even if the notice repeats the last one', async () => {
  const queue = mq.queue('noticed')
  await queue.add(1)
  await using page = await browser.newPage()
  // The test holds the timers of ten seconds, and counts them with negative ids.
  await page.addInitScript(`{
    const [set, clear] = [setTimeout, clearTimeout]
    let id = 0
    held = new Map()
    setTimeout = (run, ms) => (ms === 10_000 ? (held.set(--id, run), id) : set(run, ms))
    clearTimeout = (id) => held.delete(id) || clear(id)
  }`)
  await page.goto(`${broker.httpUrl}/#/queues/noticed`)
  for (const id of [-1, -2]) {
    await change(page, 'Pause', 'Stop starting jobs?')
    await expect.poll(() => page.evaluate('[...held.keys()]')).toEqual([id])
    await page.getByRole('button', { name: 'Resume', exact: true }).waitFor()
    await queue.resume()
  }
  await expect.poll(() => page.locator('.notice').textContent()).toContain('is paused')
  await page.evaluate('held.get(-2)()')
  await expect.poll(() => page.locator('.notice').textContent()).toBe('')
})

test('neither a double click nor a held key confirms a question', async () => {
  const queue = mq.queue('doubles')
  const job = await queue.add('x')
  const page = await open(`jobs/${job.id}`)
  const methods: string[] = []
  page.on('request', (request) => request.method() !== 'GET' && methods.push(request.url()))
  const centre = async (name: string) => {
    const box = (await page.getByRole('button', { name, exact: true }).boundingBox())!
    await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2)
  }
  await press(page, 'Cancel')
  await centre('Yes')
  await page.mouse.down({ clickCount: 2 })
  await page.mouse.up({ clickCount: 2 })
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'Cancel', exact: true }).dblclick({ delay: 100 })
  await page.locator('button:focus', { hasText: 'Yes' }).waitFor()
  await page.keyboard.press('Escape')
  await page.keyboard.down('Enter')
  await page.locator('button:focus', { hasText: 'Yes' }).waitFor()
  await page.keyboard.down('Enter')
  await page.keyboard.up('Enter')
  await page.waitForResponse(/v1\/jobs\?id=\w+&valueLength/)
  expect(methods.filter((url) => !url.includes('dryRun'))).toEqual([])
  expect((await job.status()).state).toBe('queued')
  await page.keyboard.press('Enter')
  await see(page, 'The job is cancelled.')
})

test('the keyboard alone enqueues a job with trimmed names, and completes it with a plain word', async () => {
  const queue = mq.queue('keys')
  await queue.add('first')
  const page = await open('queues/keys')
  const opener = page.getByRole('button', { name: 'Enqueue a job' })
  await opener.press('Enter')
  await page.locator('textarea:focus').waitFor()
  await page.keyboard.press('Escape')
  await opener.and(page.locator(':focus')).waitFor()
  await page.keyboard.press('Enter')
  await page.locator('textarea:focus').waitFor()
  for (const _ of ['Type', 'Kind']) await page.keyboard.press('Tab')
  await page.keyboard.type(' gift card ')
  await page.keyboard.press('Enter')
  await see(page, 'Enqueue this job in keys?')
  // An edit takes the question back.
  await fill(page, 'Tenant', ' acme ')
  await page.getByRole('button', { name: 'Yes' }).waitFor({ state: 'detached' })
  await page.getByRole('textbox', { name: 'Payload' }).press('Control+Enter')
  await page.locator('button:focus', { hasText: 'Yes' }).press('Enter')
  await page.getByRole('button', { name: 'Complete' }).press('Enter')
  await page.locator('input:focus').fill('approved')
  await page.keyboard.press('Enter')
  await see(page, 'Complete it with the text “approved” as its result?')
  await page.keyboard.press('Enter')
  await see(page, 'The job is done.')
  const job = await ask(broker, `GET /v1/jobs?id=${page.url().split('/').at(-1)}`)
  expect(job).toMatchObject({ kind: 'gift card', tenant: 'acme', result: 'approved' })
})

test('a refusal of the broker stands at its field, in the words of the form', async () => {
  await mq.queue('limits').add('x')
  const page = await open('queues/limits?view=settings')
  await fill(page, 'Max attempts', '5000')
  await press(page, 'Save settings')
  await seeAtField(page, 'Max attempts', 'Max attempts is 5000; it must be a whole number from 1 to 1000.')
  await fill(page, 'Max attempts', '5')
  await fill(page, 'Rate limit', '5')
  await fill(page, 'Rate burst', '10')
  await page.keyboard.press('Enter')
  await seeAtField(page, 'Rate burst', 'Rate burst is 10; it must be a whole number from 1 to 5')
  await expectAccessible(page)

  await follow(page, 'Schedules')
  await press(page, 'New schedule')
  await fill(page, 'Name', 'nightly')
  await page.keyboard.press('Enter')
  await seeAtField(page, 'Queue', 'Fill in this field.')
  await fill(page, 'Queue', 'limits')
  await fill(page, 'When', '0 2 *')
  await press(page, 'Save')
  await seeAtField(page, 'When', 'it needs five')

  await mq.queue('limits').schedule('nightly', { cron: '@yearly' }, 'kept')
  await fill(page, 'When', '0 2 * * *')
  await change(page, 'Save', 'Enqueue a job in limits')
  await seeAtField(page, 'Name', 'schedule has this name already')
  expect(await mq.queue('limits').schedules.list()).toMatchObject([{ settings: { cron: '@yearly' } }])
})

test('a tenant without work gets a quota, which is shown in words and with its use', async () => {
  const queue = mq.queue('plans', { tenants: {} })
  const worker = queue.work(() => {})
  onTestFinished(() => worker.close())
  await (await queue.add(1, { tenant: 'other' })).result()
  const page = await open('queues/plans?view=tenants')
  await fill(page, 'Find a tenant', ' acme ')
  await page.keyboard.press('Enter')
  await fill(page, 'Its rate limit', '100')
  await fill(page, 'Its rate burst', '100')
  await page.getByLabel('Its rate period: unit').selectOption('days')
  await change(page, 'Save limits', 'Its rate limit: from no limit to 100.')
  await see(page, 'The limits are saved.')
  for (const job of await queue.addAll([1, 2, 3].map((value) => ({ value, tenant: 'acme' })))) await job.result()
  await expect.poll(() => rowsOf(page, 'Tenants')).toEqual([expect.stringContaining('100 a day, all at once 3 of 100')])
})

test('an operator erases the messages of a key and one message, scrubs, and deletes what a client has left', async () => {
  for (const key of ['ann ', 'bo', 'ann ', 'ann']) await mq.publish('people', `about ${key}`, { key })
  const page = await open('topics/people')
  await press(page, 'Erase by key')
  await fill(page, 'The whole key', 'ann ')
  await change(page, 'Erase', /Erase the key "ann " permanently.* 2 messages of people would be erased/)
  await see(page, '2 messages of people are erased.')
  await page
    .getByRole('row', { name: /about bo/ })
    .getByRole('link')
    .click()
  await change(page, 'Erase', '1 message of people would be erased')
  await see(page, '1 message of people is erased.')
  expect(await stored('people')).toMatchObject([{ key: 'ann' }])
  await follow(page, 'Disk')
  await expect
    .poll(() => rowsOf(page, 'Erasures'))
    .toEqual([expect.stringMatching(/^people .* 1 0 done/), expect.stringMatching(/ 2 0 done/)])
  await change(page, 'Scrub now', 'Wipe removed messages')
  await see(page, 'The scrub has started.')

  const till = await connect(broker.url, { clientId: 'till-7' })
  await till.subscribe('people', { name: 'audit' })
  await till.close()
  await page.goto(`${broker.httpUrl}/#/clients/till-7`)
  await change(page, 'Delete: audit of till-7', 'Delete the subscription audit of till-7?')
  await see(page, 'The subscription audit is deleted.')
  expect((await ask(broker, 'GET /v1/subscriptions')).items).toEqual([])
})
