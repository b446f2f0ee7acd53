import { connect, type GomqClient } from '@gomq/client'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { fill, follow, press, rowsOf, see } from '../../support/clients/console-steps.js'
import { gate } from '../../support/clients/job-world.js'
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

test('jobs are filtered by id and by key, and the counts above the list follow its filters', async () => {
  const queue = mq.queue('parcels')
  const [first] = await queue.addAll([
    { value: 'say "hi"', kind: 'small', key: 'ann' },
    { value: `"long" ${'x'.repeat(200)}`, kind: 'small', key: 'anna' },
    { value: 'ann', kind: 'large' },
  ])
  const page = await open('jobs?kind=small')
  await page.getByRole('link', { name: 'Queued 2' }).waitFor()
  await expect
    .poll(() => rowsOf(page))
    .toEqual([expect.stringContaining(' "long" xx'), expect.stringContaining(' say "hi" ')])
  await page.goto(`${broker.httpUrl}/#/queues/parcels?kind=large`)
  await page.getByRole('link', { name: 'Queued 1' }).waitFor()
  for (const [by, text] of [
    ['Id', ` ${first!.id} `],
    ['Key', 'ann'],
  ] as const) {
    await follow(page, 'Clear')
    await page.getByRole('link', { name: 'Queued 3' }).waitFor()
    await page.getByLabel('Filter by').selectOption(by)
    await fill(page, 'Filter jobs', text)
    await page.keyboard.press('Enter')
    await page.getByRole('link', { name: 'Queued –' }).waitFor()
    await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining(first!.id)])
    await press(page, 'Cancel all that match')
    await see(page, `Cancel 1 job with the ${by.toLowerCase()} ${text.trim()}?`)
  }
  await press(page, 'Yes')
  await see(page, 'Cancelled: 1 job.')
  await follow(page, new RegExp(first!.id))
  expect(await page.locator('pre').textContent()).toBe('say "hi"')
})

test('Back from a job returns to its page of the list, and to its row', async () => {
  const jobs = await mq.queue('many').addAll(Array.from({ length: 60 }, (_, value) => ({ value })))
  const page = await open('queues/many?state=queued')
  await press(page, 'Next page')
  const link = page.getByRole('link', { name: jobs[48]!.id })
  await link.scrollIntoViewIfNeeded()
  const scrolled = await page.evaluate('scrollY')
  expect(scrolled).toBeGreaterThan(0)
  await link.click()
  await see(page, 'What happened')
  await page.goBack()
  await link.and(page.locator(':focus')).waitFor()
  await expect.poll(() => page.evaluate('scrollY')).toBe(scrolled)
})

test('the list of stored messages has no gap after a search further back', async () => {
  const publish = (from: number, length: number) =>
    mq.publishAll(
      'ticks',
      Array.from({ length }, (_, at) => `tick ${from + at} "`),
    )
  const numbers = async () => (await rowsOf(page, 'Messages')).map((row) => Number(/tick (\d+) "/.exec(row)![1]))
  await publish(0, 120)
  const page = await open('topics/ticks')
  await press(page, 'Search further back')
  await see(page, 'New messages are not added')
  await publish(120, 20)
  await press(page, 'Search further back')
  await expect.poll(numbers).toEqual(Array.from({ length: 120 }, (_, at) => 119 - at))
  await press(page, 'Show the newest')
  await expect.poll(numbers).toEqual(Array.from({ length: 50 }, (_, at) => 139 - at))
})

test('the output of a job follows its end, until the user scrolls up', async () => {
  const queue = mq.queue('talks')
  const steps = [gate(), gate(), gate()]
  const worker = queue.work(async (job) => {
    for (const [at, { opened }] of steps.entries()) {
      await opened
      await job.write(`part ${at}\n`.repeat(100))
    }
  })
  onTestFinished(() => worker.close({ timeoutMs: 0 }))
  const page = await open(`jobs/${(await queue.add('talk')).id}`)
  const output = page.locator('pre', { hasText: 'part 0' })
  for (const at of [0, 1]) {
    steps[at]!.open()
    await see(page, `part ${at}`)
    expect(await output.evaluate((pre) => pre.scrollHeight - pre.scrollTop - pre.clientHeight)).toBeLessThan(2)
  }
  await output.evaluate((pre) => pre.scrollTo(0, 50))
  steps[2]!.open()
  await see(page, 'part 2')
  expect(await output.evaluate((pre) => pre.scrollTop)).toBe(50)
})

test('a job that has suspended shows both runs, and the list says why its dead child stays', async () => {
  const steps = mq.queue('steps', { maxAttempts: 1 })
  const trips = mq.queue('trips')
  const workers = [
    steps.work((job) => (job.value === 'bad' ? job.fail('no seat') : undefined)),
    trips.work(async (job) => {
      if (job.checkpoint === undefined)
        await job.suspend({ children: [{ queue: 'steps', value: 'good' }], checkpoint: 'booked' })
    }),
  ]
  onTestFinished(async () => void (await Promise.all(workers.map((worker) => worker.close()))))
  const trip = await trips.add('rome')
  await trip.result()
  const page = await open(`jobs/${trip.id}`)
  await see(page, 'Attempt 1 resumed.')
  expect((await page.locator('ol').textContent())!.replace(/\s+/g, ' ')).toMatch(
    /Attempt 1 started\..*Worker: shop-1.*Suspended after .*Attempt 1 resumed\..*Worker: shop-1.*Done/,
  )
  expect(await trip.logs()).toEqual([])

  const bad = await steps.add('bad')
  const late = await steps.add('good', { delayMs: 3_600_000 })
  await trips.add('oslo', { after: [bad, late], onChildFailure: 'run' })
  await page.goto(`${broker.httpUrl}/#/queues/steps?state=dead`)
  await press(page, 'Remove all dead')
  await see(page, /1 dead job .*parent/)
})

test('the list of groups shows a pause, also that of a consumer', async () => {
  await ask(broker, 'PUT /v1/groups', {}, { name: 'by-hand', filters: ['calls'], isPaused: true })
  const worker = mq.worker('calls', { group: 'by-code', from: 'earliest' }, (message) =>
    message.postpone(600_000, { wholeGroup: true }),
  )
  onTestFinished(() => worker.close())
  await mq.publish('calls', 1)
  const page = await open('groups')
  await expect
    .poll(async () => (await rowsOf(page, 'Consumer groups')).map((row) => row.split(' ', 2).join(' ')))
    .toEqual(['by-code paused', 'by-hand paused'])
})
