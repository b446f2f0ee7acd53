import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { connect, type GomqClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import type { Browser, Page, Route } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, follow, press, rowsOf, see } from '../../support/clients/console-steps.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const MANUAL = new URL('../../../../docs/operating/security.md', import.meta.url)
const MARKUP = '<img src=x>'

let browser: Browser
let broker: BrokerProcess
let mq: GomqClient
const passwords = { ann: 'a long password', olga: '', rita: '' }

/** Runs gomqctl as the administrator. */
async function asAnn(line: string): Promise<string> {
  const env = { GOMQ_USERNAME: 'ann', GOMQ_PASSWORD: passwords.ann }
  const { code, stdout, stderr } = await gomqctl(broker, line.replaceAll("'", '').split(' '), { env })
  expect(code, stderr).toBe(0)
  return stdout.trim()
}

beforeAll(async () => {
  if (browserMissing !== undefined) return
  ;[browser, broker] = await Promise.all([
    launchBrowser(),
    BrokerProcess.start({ args: ['--environment', MARKUP, '--mqtt', '127.0.0.1:0'] }),
  ])
  const [password, all] = [passwords.ann, ['#']]
  await admin(broker.httpUrl).users.add('ann', { password, publish: all, subscribe: all, administer: all })
  const [role, user] = readFileSync(MANUAL, 'utf8').match(/(?<=ann\.txt ).* on-call.*/g)!
  await asAnn(role)
  passwords.olga = await asAnn(user!)
  passwords.rita = await asAnn('users add rita --generate --subscribe # --administer rita')
  mq = await connect(broker.url, { username: 'ann', password })
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await mq?.close()
  await browser?.close()
  await broker?.stop()
})

/** Signs in, by default as the manual's on-call user. */
async function open(path: string, user: keyof typeof passwords = 'olga'): Promise<Page> {
  const page = await openConsole(browser, `${broker.httpUrl}/#/${path}`)
  await page.getByLabel('Name', { exact: true }).fill(user)
  await page.getByLabel('Password').fill(passwords[user])
  await press(page, 'Sign in')
  await see(page, 'Sign out')
  // The next test shares the tab.
  await page.evaluate('sessionStorage.clear()')
  return page
}

async function filter(page: Page, by: string, text: string): Promise<void> {
  await page.getByLabel('Filter by').selectOption(by)
  await page.getByLabel('Filter jobs').fill(text)
  await press(page, 'Filter')
  await see(page, `${by}: ${text}`)
}

/** A queue with a dead job for each value, which is also the cause of its error. */
async function deadJobs(name: string, ...values: string[]) {
  const queue = mq.queue<string>(name, { maxAttempts: 1 })
  const jobs = await queue.addAll(values.map((value) => ({ value })))
  const worker = queue.work(({ value }) => Promise.reject(new TypeError('fetch failed', { cause: new Error(value) })))
  worker.on('dead', () => {})
  await queue.whenEmpty()
  await worker.close()
  return { queue, jobs, states: () => Promise.all(jobs.map(async (job) => (await job.status()).state)) }
}

const flowOf = async (page: Page) =>
  (await page.locator('.node').allInnerTexts()).map((text) => text.replace(/\s+/g, ' '))

test("on-call finds an order's job without knowing its queue, and sees its flow", async () => {
  const { jobs } = await deadJobs('shop/stock', 'sold out')
  const bill = await mq
    .queue('shop/bills')
    .add({ order: 1007, note: MARKUP }, { kind: MARKUP, after: jobs, onChildFailure: 'wait' })
  const label = await mq.queue('shop/labels').add({ order: 1008 }, { kind: 'print' })
  await mq.queue('shop/parcels').add(1, { kind: 'ship', after: [bill, label] })
  await mq.queue('payroll').add({ order: 1007 })
  const page = await open('')
  await follow(page, 'Jobs')
  await expect.poll(() => rowsOf(page)).toHaveLength(4)
  await filter(page, 'Payload', 'order 1007')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining(`shop/bills ${MARKUP}`)])
  await expectAccessible(page)
  expect(await page.getByRole('button', { name: /^Retry/ }).count()).toBe(0)
  await follow(page, bill.id)
  await expect
    .poll(() => flowOf(page))
    .toEqual([
      'Blocked ship shop/parcels',
      `Blocked ${MARKUP} shop/bills`,
      `Dead ${jobs[0]!.id} shop/stock`,
      'Queued print shop/labels',
    ])
  await expectAccessible(page)
})

test('on-call retries the jobs of one cause', async () => {
  const { states } = await deadJobs('shop/hooks', 'ECONNREFUSED', MARKUP, 'ECONNREFUSED')
  const page = await open('queues/shop%2Fhooks?state=dead')
  await see(page, `caused by Error: ${MARKUP}`)
  await follow(page, /^2 jobs .*ECONNREFUSED/)
  await change(page, 'Retry all that match', 'Retry 2 dead jobs with the error')
  await expect.poll(states).toEqual(['queued', 'dead', 'queued'])
})

test('on-call retries by payload, in one queue and then in all that the role covers', async () => {
  const queues = await Promise.all(
    ['shop/a', 'shop/b', 'shop/c', 'other'].map((name) => deadJobs(name, 'acme', 'globex')),
  )
  const page = await open('jobs?state=dead')
  await filter(page, 'Queue', 'shop/a')
  await filter(page, 'Payload', 'acme')
  await change(page, 'Retry all that match', 'Retry 1 dead job with “acme” in the payload in shop/a?')
  await see(page, 'No job matches.')
  await follow(page, 'Show all queues')
  await change(page, 'Retry all that match', 'Retry 2 dead jobs with “acme” in the payload in all queues?')
  await expect
    .poll(() => Promise.all(queues.map(({ states }) => states())))
    .toEqual([...Array(3).fill(['queued', 'dead']), ['dead', 'dead']])
})

test('on-call sees the slots that hung jobs take, and cancels one', async () => {
  const queue = mq.queue<number>('shop/reports')
  const aborted: number[] = []
  const worker = queue.work((job) => once(job.signal, 'abort').then(() => aborted.push(job.value)), { concurrency: 3 })
  onTestFinished(() => worker.close({ timeoutMs: 0 }))
  const [hung] = await queue.addAll([{ value: 1 }, { value: 2 }])
  const page = await open('queues/shop%2Freports?view=workers')
  await see(page, `${hostname()}, pid ${process.pid}`)
  await see(page, '2 of 3')
  worker.concurrency = 5
  await see(page, '2 of 5')
  await expectAccessible(page)
  await follow(page, 'Jobs')
  await follow(page, 'Running 2')
  await see(page, 'Cancel all running')
  await page.getByLabel(`Select job ${hung!.id}`).check()
  await change(page, 'Cancel 1 selected', 'Cancel 1 running job?')
  await expect.poll(() => aborted).toEqual([1])
})

test('on-call throttles a queue across a deployment', async () => {
  const deploy = (inWorkMax: number) => mq.queue('shop/imports', { inWorkMax }).work(() => {}).ready
  const stored = () => admin(mq).groups.get('$queues/shop/imports')
  await deploy(20)
  const page = await open('queues/shop%2Fimports')
  await follow(page, 'Settings')
  await page.getByLabel('Global concurrency').fill('2')
  await page.getByLabel('Rate limit').fill('5')
  await change(page, 'Save settings', 'from 20 to 2')
  await page.getByText(/Pinned by olga.*In the code: 20/).waitFor()
  await see(page, 'Without the pin: no limit')

  await deploy(30)
  await see(page, 'In the code: 30')
  expect((await stored()).inWorkMax).toBe(2)
  await expectAccessible(page)
  await change(page, 'Unpin: Concurrency', 'Return to 30?')
  await expect.poll(stored).toMatchObject({ inWorkMax: 30 })

  await page.getByLabel('Rate limit').fill('7')
  await page.getByLabel('Pin, so that').uncheck()
  await change(page, 'Save settings', 'from 5 to 7')
  await expect.poll(stored).toMatchObject({ rate: { count: 7 } })
  expect((await stored()).pins).toBeUndefined()

  await change(page, 'Pin: Concurrency', 'Pin it at 30')
  await see(page, 'Pinned by olga')
  await deploy(40)
  await see(page, 'In the code: 40')
  expect((await stored()).inWorkMax).toBe(30)
})

test('the banner and the title name the environment', async () => {
  const page = await open('queues')
  expect(await page.getByLabel('Environment').textContent()).toBe(MARKUP)
  await expect.poll(() => page.title()).toBe(`[${MARKUP}] Queues – GoMQ`)
})

test('on-call edits and retries a job', async () => {
  const { queue, jobs } = await deadJobs('shop/mails', 'ann@exmaple.com')
  const worker = queue.work(({ value }) => value)
  onTestFinished(() => worker.close())
  const page = await open(`jobs/${jobs[0]!.id}`)
  await press(page, 'Edit and retry')
  await page.getByRole('textbox', { name: 'Payload' }).fill('ann@example.com')
  await change(page, 'Save and retry', 'Replace the payload')
  await see(page, 'The job is retried')
  expect(await queue.job(jobs[0]!.id).result()).toBe('ann@example.com')
})

test('a search goes on by itself, shows its progress, and can be stopped and continued', async () => {
  await mq.queue('shop/hay').addAll(Array.from({ length: 1500 }, (_, at) => ({ value: at % 50 ? 'hay' : 'needle' })))
  const page = await open('jobs?queue=shop%2Fhay')
  const held: Route[] = []
  await page.route(/jobs\/list.*after=/, (route) => (held.push(route) > 1 ? route.continue() : undefined))
  await filter(page, 'Payload', 'needle')
  await see(page, 'Searched 500 of 1,500 jobs…')
  await expect.poll(() => held.length).toBe(1)
  await Promise.all([page.waitForEvent('requestfailed'), press(page, 'Stop')])
  await expectAccessible(page)
  expect([held.length, (await rowsOf(page)).length]).toEqual([1, 10])
  await press(page, 'Continue')
  await expect.poll(() => rowsOf(page)).toHaveLength(25)
  await press(page, 'Next page')
  await expect.poll(() => rowsOf(page)).toHaveLength(5)
})

test('No stops a change that is still being counted', async () => {
  const { states } = await deadJobs('shop/kept', 'umbrella')
  const page = await open('jobs?text=umbrella')
  await press(page, 'Remove all that match')
  await see(page, 'Remove 1 job')
  const held: Route[] = []
  await page.route(/dryRun/, (route) => held.push(route))
  await press(page, 'Yes')
  await expect.poll(() => held.length).toBe(1)
  await press(page, 'No')
  await held[0]!.continue()
  await page.getByRole('button', { name: 'Remove all that match', disabled: false }).waitFor()
  expect(await states()).toEqual(['dead'])
})

test('a user with fewer permissions is offered only what these allow', async () => {
  const [own, foreign] = await Promise.all([deadJobs('rita', 'initech'), deadJobs('foreign', 'initech')])
  const page = await open('jobs?text=initech', 'rita')
  expect(await page.getByLabel(`Select job ${foreign.jobs[0]!.id}`).isDisabled()).toBe(true)
  await page.getByLabel('Select this page').check()
  await see(page, 'Retry 1 selected')
  for (const [path, text] of Object.entries({
    [`jobs/${own.jobs[0]!.id}`]: 'Stack',
    'queues/rita': 'Retry all dead',
    'topics/news': 'No message',
    schedules: 'no schedules',
  })) {
    await Promise.all([page.waitForResponse(/users\/rights/), page.goto(`${broker.httpUrl}/#/${path}`)])
    await see(page, text)
    expect(await page.locator('main').textContent()).not.toMatch(/Edit and|Enqueue a|Publish a|Delete the|New schedule/)
  }
})

function device(clientId: string) {
  return connectMqtt(broker.mqttUrl, {
    clientId,
    username: 'ann',
    password: passwords.ann,
    reconnectPeriod: 0,
    keepalive: 0,
  })
}

async function openTopic(topic: string): Promise<Page> {
  const page = await open('')
  await follow(page, 'Topics')
  await page.getByLabel('Jump to a topic').fill(topic)
  await follow(page, 'Who gets this topic?')
  return page
}

test('on-call finds a stuck subscriber', async () => {
  await using audit = await connect(broker.url, { clientId: MARKUP, username: 'ann', password: passwords.ann })
  await audit.subscribe('shop/sales/#', { name: 'audit' })
  await asAnn('policy set shop/sales/# --max-age 7d --compact-by-topic')
  await mq.publish('shop/sales/eu', MARKUP, { retain: true })
  const page = await openTopic('shop/sales/eu')
  await expect
    .poll(() => rowsOf(page, 'Readers'))
    .toEqual([expect.stringMatching(/^client <img src=x> of ann \(audit\) shop\/sales\/# connected 0 1 [1-9]/)])
  const printed = await asAnn('topics why shop/sales/eu')
  expect(printed).toMatch(/\(audit\) +shop\/sales\/# +connected +0 +1 +[1-9]/)
  for (const fact of ['or of each topic without a key', `"${MARKUP}", at offset`]) {
    await see(page, fact)
    expect(printed).toContain(fact)
  }
  await expectAccessible(page)
  await follow(page, /\(audit\)/)
  await expect.poll(() => rowsOf(page, 'Durable subscriptions')).toEqual([expect.stringMatching(/ 0 1 [1-9].* yes$/)])
})

test('on-call finds the subscriber with a misspelt filter, in a topic that stores nothing', async () => {
  const display = await device('display')
  await display.subscribeAsync('Shop/doors/*')
  await display.publishAsync('shop/doors/front', 'open')
  const page = await openTopic('shop/doors/front')
  const printed = await asAnn('topics why shop/doors/front')
  for (const text of [
    'No subscription or group gets this topic.',
    'client display of ann',
    'the letter case differs; * and > are plain characters',
    'not stored unless retained',
  ]) {
    await see(page, text)
    expect(printed).toContain(text)
  }
  await expectAccessible(page)
})

test('on-call finds a sensor with a misspelt topic, its last value, and a hung clean session', async () => {
  const [sensor, dashboard] = [await device('sensor-17'), await device('dashboard')]
  await dashboard.subscribeAsync('shop/fridges/+/celsius', { qos: 1 })
  dashboard.handleMessage = () => {}
  await sensor.publishAsync('shop/fridges/fish/celcius', MARKUP)
  await sensor.publishAsync('payroll/ann', 'not for on-call')
  // The acknowledgement shows that the broker has handled the sensor's earlier messages.
  await sensor.publishAsync('shop/fridges/fish/raw', Buffer.of(0xff, 1), { qos: 1 })
  await mq.publishAll('shop/fridges/milk/celsius', ['4', '5', '6'])

  const page = await openTopic('shop/fridges/fish/celsius')
  await expect
    .poll(() => rowsOf(page, 'Similar topics'))
    .toEqual([expect.stringContaining(`fish/celcius the spelling differs client sensor-17 of ann ${MARKUP}`)])
  await expect
    .poll(() => rowsOf(page, 'Readers'))
    .toContainEqual(expect.stringMatching(/^client dashboard of ann \S+ connected 0 3 /))
  await expectAccessible(page)

  await follow(page, 'client sensor-17 of ann')
  await expect
    .poll(() => rowsOf(page, 'Recently published to'))
    .toEqual([expect.stringContaining(`celcius ${MARKUP}`), expect.stringContaining('raw 0xff01')])
  await expectAccessible(page)

  await follow(page, 'Topics')
  await page.getByLabel('Jump to a topic').fill('shop/fridges/fish/c')
  await expect
    .poll(() => page.locator('.tree li').allTextContents())
    .toEqual([expect.stringContaining(`celcius${MARKUP}not stored`)])
  await see(page, 'begin anew with each leader')
  await expectAccessible(page)

  for (const line of [
    'topics why shop/fridges/fish/celsius --live',
    'topics tree shop/fridges/fish --live',
    'clients topics sensor-17',
  ])
    expect(await asAnn(line)).toMatch(/fish\/celcius.*<img src=x>/)
})

test('on-call finds two devices that share an id', async () => {
  for (let i = 0; i < 3; i++) await device('scale')
  const page = await open('')
  await follow(page, 'Clients')
  await page.getByLabel('Filter clients').fill('scale')
  await expect
    .poll(() => rowsOf(page, 'Recent disconnects and refusals'))
    .toEqual([expect.stringMatching(/^scale ann MQTT .* same id from elsewhere .* 2 /)])
})
