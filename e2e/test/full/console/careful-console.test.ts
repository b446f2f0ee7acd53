import { connect } from '@gomq/client'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { gate } from '../../support/clients/job-world.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { DemoProcess } from '../../support/processes/demo-process.js'

let browser: Browser
let demo: DemoProcess

beforeAll(async () => {
  if (browserMissing === undefined) [browser, demo] = await Promise.all([launchBrowser(), DemoProcess.start()])
})
beforeEach((context) => {
  if (browserMissing !== undefined) context.skip(browserMissing)
})
afterAll(async () => {
  await browser?.close()
  await demo?.stop()
})

const open = (url: string) => openConsole(browser, url)
const press = (page: Page, name: string | RegExp) => page.getByRole('button', { name, exact: true }).click()
const see = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor()
const ofDemo = async <Answer>(path: string) => (await (await fetch(demo.httpUrl + path)).json()) as Answer
const stored = async (topic: string) =>
  (await ofDemo<{ message_list: unknown[] }>(`/v1/messages?topic=${topic}`)).message_list

describe('with the demo', () => {
  test('a chart shows a value with its time and zone, and a filter can be watched', async () => {
    const page = await open(demo.httpUrl)
    const disk = page.getByRole('slider', { name: 'Disk space over time' })
    await disk.locator('canvas').waitFor()
    // A key may come before the library of charts.
    const library = gate()
    await page.route('**/plot.js*', (route) => library.opened.then(() => route.continue()), { times: 1 })
    await page.reload({ waitUntil: 'commit' })
    await disk.press('ArrowRight')
    library.open()
    await disk.locator('canvas').waitFor()
    await see(page, /iB at [\d:]+ UTC/)
    await see(page, /Published [\d.,]+\/s/)
    // The demo's first alerts appear above the chart.
    const hovered = async () => {
      await page.getByRole('slider', { name: 'Messages over time' }).locator('.u-over').hover()
      return page.getByText(/Delivered [\d.,]+\/s at [\d:]+ UTC/).count()
    }
    await expect.poll(hovered).toBeGreaterThan(0)

    await page.goto(`${demo.httpUrl}/#/topics/shop%2Finvoices`)
    await press(page, 'New messages as they arrive')
    await page.getByLabel('Watch a filter').fill('fridges/#')
    await page.keyboard.press('Enter')
    await page
      .getByRole('link', { name: /^fridges\/\w+\/\w+ \d/ })
      .last()
      .click()
    await see(page, /^Published( by .*)?\.|Published by/)
  })

  test('a second Yes after a lost answer does not run a schedule twice', async () => {
    await using mq = await connect(demo.url)
    await mq.schedule('once', { cron: '0 0 29 2 *' }, 'runs', 'x')
    const page = await open(`${demo.httpUrl}/#/schedules`)
    await page.route('**/schedules/run', (route) => route.fetch().then(() => route.abort()), { times: 1 })
    await press(page, 'Run now: once')
    await press(page, 'Yes')
    await see(page, 'The broker did not answer')
    await press(page, 'Yes')
    await see(page, 'once has run')
    expect(await stored('runs')).toHaveLength(1)
  })

  test('a message is published once although its answer is lost, is copied, and its topic is deleted', async () => {
    const page = await open(`${demo.httpUrl}/#/topics/tried`)
    await page.getByText('Publish a message').click()
    await page.getByLabel('Key', { exact: true }).fill('a\u202eb')
    await page.getByRole('textbox', { name: 'Payload' }).fill('{"id": 9007199254740993}')
    await page.getByLabel('As a JSON value').check()
    await page.route('**/v1/publish', (route) => route.fetch().then(() => route.abort()), { times: 1 })
    await press(page, 'Publish')
    await see(page, 'The broker did not answer')
    await press(page, 'Publish')
    await page.getByRole('status').getByRole('link').click()
    await see(page, 'a<U+202E>b')
    await page.getByText('Publish a copy').click()
    await press(page, 'Publish')
    await see(page, 'Published as')
    const message = { key: 'a\u202eb', value: { id: '9007199254740993' } }
    expect(await stored('tried')).toMatchObject([message, message])

    await page.getByRole('link', { name: 'tried', exact: true }).click()
    await press(page, 'Delete the topic')
    await see(page, 'Delete all messages of tried')
    await using mq = await connect(demo.url)
    await mq.publish('tried', 'one more')
    await press(page, 'Yes')
    await see(page, 'The number has grown')
    expect(await stored('tried')).toHaveLength(3)
    await press(page, 'Yes')
    await see(page, 'tried is deleted.')
    expect(await stored('tried')).toEqual([])
  })

  test('a failure shows its stack, and a change keeps to what its question named', async () => {
    await using mq = await connect(demo.url, { clientId: 'refunder' })
    mq.worker('refunds', { group: 'refunding', from: 'earliest', maxAttempts: 1 }, function refund() {
      throw new Error('the bank does not answer')
    })
    const { offset } = await mq.publish('refunds', 'first')
    const page = await open(`${demo.httpUrl}/#/messages/refunds/${offset}`)
    await page.getByText('Stack', { exact: true }).click()
    await see(page, /at .*refund/)

    await page.getByRole('link', { name: 'refunding' }).click()
    await press(page, /^Discard/)
    await see(page, 'Discard 1 dead letter')
    await mq.publish('refunds', 'second')
    await see(page, '2 messages')
    await press(page, 'Yes')
    await see(page, /1 dead letter is discarded|The number has grown/)
    expect((await ofDemo<{ items: { dead: number }[] }>('/v1/groups?name=refunding')).items[0]!.dead).toBeGreaterThan(0)
    expect(await ofDemo('/v1/clients')).toMatchObject({
      items: expect.arrayContaining([expect.objectContaining({ clientId: 'refunder', consumers: 1 })]),
    })
  })

  test('a policy takes amounts as people type them, is edited, and says what it replaces', async () => {
    const page = await open(`${demo.httpUrl}/#/policies`)
    await press(page, 'Add a policy')
    await page.getByLabel('Topics', { exact: true }).fill('logs/#')
    await page.getByLabel('Keep for').fill('7 days')
    await press(page, 'Preview')
    await press(page, 'Yes')
    await press(page, 'Edit: logs/#')
    expect(await page.getByLabel('Keep for').inputValue()).toBe('7d')
    await page.getByLabel('Max messages').fill('10,00')
    await see(page, 'Write it like 10,000.')
    expect(await page.getByRole('button', { name: 'Preview' }).isDisabled()).toBe(true)
    await page.getByLabel('Max messages').fill('10,000')
    await press(page, 'Preview')
    await see(page, 'logs/# will keep 7d, 10,000 messages. This replaces the policy that keeps 7d.')

    await page.reload()
    await press(page, 'Add a policy')
    await page.getByLabel('Topics', { exact: true }).fill('logs/#')
    await press(page, 'Preview')
    await see(page, 'These topics have a policy already.')
  })
})

describe('with an empty broker', () => {
  test('the overview shows a first command, and reports a frozen broker and of a group that only fails', async () => {
    await using broker = await BrokerProcess.start()
    const page = await open(broker.httpUrl)
    await see(page, `curl ${broker.httpUrl}/v1/publish`)
    await see(page, 'All is well.')
    process.kill(broker.pid, 'SIGSTOP')
    await page.getByRole('heading', { name: 'The broker does not answer.' }).waitFor()
    await see(page, 'These numbers are out of date')
    await expectAccessible(page)
    process.kill(broker.pid, 'SIGCONT')
    await page.getByText('These numbers are out of date').waitFor({ state: 'detached' })

    await using mq = await connect(broker.url)
    mq.worker<string>('jobs', { group: 'failing', from: 'earliest', retry: { delaysMs: [600_000] } }, ({ value }) => {
      if (value === 'bad') throw new Error('the database is down')
    })
    await mq.publishAll('jobs', ['bad', 'bad', 'bad'])
    await see(page, 'its last 3 attempts have all failed')
    await mq.publish('jobs', 'good')
    await see(page, 'All is well.')
  })

  test('the live view fills the gap of a restart', async () => {
    await using broker = await BrokerProcess.start()
    await using mq = await connect(broker.url)
    const page = await open(`${broker.httpUrl}/#/topics/jobs`)
    await Promise.all([page.waitForResponse(/v1\/subscribe/), press(page, 'New messages as they arrive')])
    await mq.publish('jobs', 'job-1')
    await page.getByRole('table', { name: 'New messages' }).getByRole('cell', { name: 'job-1' }).waitFor()
    await page.route(/v1\/subscribe/, (route) => route.abort())
    await broker.restart()
    await see(page, 'cannot be reached')
    await mq.publish('jobs', 'job-2')
    await page.unroute(/v1\/subscribe/)
    await page.getByRole('table', { name: 'New messages' }).getByRole('cell', { name: 'job-2' }).waitFor()
    await see(page, 'Stored messages were recovered')
    await page.getByText('cannot be reached').waitFor({ state: 'detached' })
  })
})
