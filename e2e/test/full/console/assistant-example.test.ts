import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient } from '@gomq/client'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser } from '../../support/clients/browser.js'
import { AssistantSite } from '../../support/processes/assistant-site.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { nginxMissing } from '../../support/processes/nginx-process.js'

/** By default nginx ends a response that is silent for 60 seconds. */
const LONG_WAIT_MS = 63_000
const HOUR_MS = 3_600_000
/** What each start of a turn prepays. */
const COST_PER_JOB = 100
/** Makes a prompt of about 1,000 tokens. */
const PADDING = 'w'.repeat(4_000)
const COUNTED = Array.from({ length: 60 }, (_, index) => index + 1).join(' ')
const DONE = 'That is all done.'

const refunded = (order: number) => `Let me see to order ${order}.Order ${order} is refunded.`
const echo = (question: string, earlier: number) => `You wrote "${question}". I remember ${earlier} earlier messages.`

describe('the assistant behind nginx', () => {
  const missing = browserMissing ?? nginxMissing
  let browser: Browser
  let broker: BrokerProcess
  let mq: GomqClient
  let site: AssistantSite
  /** A user whose turn waits while the other tests run. */
  let patient: { page: Page; streams: string[]; waited: Promise<void> }

  beforeEach(({ skip }) => skip(missing !== undefined, missing))

  beforeAll(async () => {
    if (missing !== undefined) return
    browser = await launchBrowser()
    broker = await BrokerProcess.start()
    mq = await connect(broker.url)
    site = await AssistantSite.start(broker.url)

    const page = await newUser(browser, site)
    const streams: string[] = []
    page.on('request', (request) => request.resourceType() === 'eventsource' && streams.push(request.url()))
    await ask(page, 'Refund order 1')
    await approvalOf(page, 1).waitFor()
    patient = { page, streams, waited: delay(LONG_WAIT_MS, undefined, { ref: false }) }
  })

  afterAll(async () => {
    for (const each of [browser, site, mq, broker]) await each?.[Symbol.asyncDispose]()
  })

  /** Opens the chat for one test, which fails if the page throws. */
  async function openChat(where = site): Promise<Page> {
    const page = await newUser(browser, where)
    const errors: Error[] = []
    page.on('pageerror', (error) => errors.push(error))
    onTestFinished(async () => {
      await page.close()
      expect(errors).toEqual([])
    })
    return page
  }

  test('a reload shows finished, running and waiting turns once', async () => {
    const page = await openChat()
    const found = `Let me see to order 10.Order 10 is on its way.${DONE}`
    await ask(page, 'Where is order 10?')
    await expectAnswers(page, [found])
    await ask(page, 'Count')
    await ask(page, 'Refund order 11')
    await page.getByText('1 2 3').waitFor()
    await page.reload()
    await approvalOf(page, 11).waitFor()
    await page.reload()
    await approvalOf(page, 11).waitFor()
    await expectAccessible(page)
    await decide(page, 11, 'Approve')
    await expectAnswers(page, [found, COUNTED, refunded(11) + DONE])
  })

  test('a 429 and a broken stream repeat no text, no refund and no message of the history', async () => {
    const page = await openChat()
    const id = await ask(page, 'Refund order 20, even if you are busy and flaky')
    await decide(page, 20, 'Approve')
    await expectAnswers(page, [refunded(20) + DONE])
    expect(await turnOf(mq, id).get()).toMatchObject({ state: 'done', attempt: 2 })

    await ask(page, 'Thanks')
    await expectAnswers(page, [refunded(20) + DONE, echo('Thanks', 4)])
    expect(refundsOf(site, 20)).toBe(1)
  })

  test("a turn charges its tokens to its user's budget", async () => {
    const page = await openChat()
    const id = await ask(page, PADDING)
    await turnOf(mq, id).result()
    // The reply repeats the question. The estimate alone is lower.
    expect(await usedFor(mq, id)).toBeGreaterThan(2_000)
  })

  test.for(['unknown', 'NaN'])('a reply whose usage is %s charges an estimate', async (usage) => {
    const id = await ask(await openChat(), JSON.stringify({ usage, PADDING }))
    await turnOf(mq, id).result()
    expect(await usedFor(mq, id)).toBeGreaterThan(1_600)
    expect(await usedFor(mq, id)).toBeLessThan(2_000)
  })

  test('a turn that is cancelled while it streams has charged its prompt', async () => {
    const page = await openChat()
    const id = await ask(page, `Hello ${'word '.repeat(800)}`)
    await page.locator('.answer', { hasText: 'You wrote' }).waitFor()
    expect(await turnOf(mq, id).cancel()).toBe(true)
    await expect.poll(() => usedFor(mq, id)).toBeGreaterThan(800)
  })

  test.for(['seconds', 'a date'])('a 429 pauses the queue for a Retry-After with %s', async (form) => {
    const [page, turns] = [await openChat(), turnsOf(mq)]
    const earliestMs = Date.now() + HOUR_MS - 1_000
    const retryAfter = form === 'seconds' ? '3600' : new Date(Date.now() + HOUR_MS).toUTCString()
    const question = JSON.stringify({ refusals: 1, retryAfter, PADDING })
    const id = await ask(page, question)
    await expect.poll(() => turnOf(mq, id).status()).toMatchObject({ state: 'delayed' })
    const dueMs = (await turnOf(mq, id).status()).at!.getTime()
    expect(dueMs).toBeGreaterThan(earliestMs)
    expect(dueMs).toBeLessThan(Date.now() + HOUR_MS + 1_000)
    expect(await turns.isPaused()).toBe(true)
    expect(await usedFor(mq, id)).toBeLessThanOrEqual(COST_PER_JOB)

    await ask(page, 'Thanks')
    await page.reload()
    await expect.poll(() => page.locator('[aria-busy=true] .question').allTextContents()).toEqual([question, 'Thanks'])
    await turns.resume()
    await turnOf(mq, id).runNow()
    await expectAnswers(page, [echo(question, 0), echo('Thanks', 2)])
    expect(await turnOf(mq, id).get()).toMatchObject({ attempt: 1 })
  })

  test.for([undefined, 'soon'])('a 429 whose Retry-After is %s uses no attempt', async (retryAfter) => {
    const [page, question] = [await openChat(), JSON.stringify({ refusals: 1, retryAfter })]
    const id = await ask(page, question)
    await expectAnswers(page, [echo(question, 0)])
    expect(await turnOf(mq, id).get()).toMatchObject({ attempt: 1 })
  })

  test('a turn that is always refused fails, and pauses the queue no more', async () => {
    const page = await openChat()
    const turn = turnOf(mq, await ask(page, JSON.stringify({ refusals: 100, retryAfter: '3600' })))
    for (let pauses = 0; pauses < 12; pauses++) {
      await expect.poll(() => turn.status()).toMatchObject({ state: 'delayed' })
      await turnsOf(mq).resume()
      await turn.runNow()
    }
    await expectAnswers(page, ['This answer is incomplete.'])
    expect(await turnsOf(mq).isPaused()).toBe(false)
  })

  test('the page says that a turn waits for the budget, until it goes on', async () => {
    const page = await openChat()
    const { tenant } = await turnOf(mq, await ask(page, 'Hello')).get()
    const budgetOf = (count: number) => ({ rate: { count, burst: count, perMs: HOUR_MS, costPerJob: COST_PER_JOB } })
    await turnsOf(mq).setTenant(tenant!, budgetOf(1_000))
    await ask(page, PADDING)
    await ask(page, 'Thanks')
    const notice = page.getByRole('status').filter({ hasText: 'You have used up your budget' })
    await notice.waitFor()
    await turnsOf(mq).setTenant(tenant!, budgetOf(100_000))
    await expectAnswers(page, [echo('Hello', 0), echo(PADDING, 2), echo('Thanks', 4)])
    await notice.waitFor({ state: 'detached' })
  })

  test('a second click on an approval does not approve the next one', async () => {
    const page = await openChat()
    await ask(page, 'Refund orders 30 and 31')
    const url = await decide(page, 30, 'Approve')
    await approvalOf(page, 31).waitFor()
    expect((await page.request.post(url)).status()).toBe(409)

    await decide(page, 31, 'Refuse')
    await expectAnswers(page, [`${refunded(30)}Let me see to order 31.The user did not approve.${DONE}`])
    expect([refundsOf(site, 30), refundsOf(site, 31)]).toEqual([1, 0])
  })

  test('the second of two quick turns starts when the first has finished', async () => {
    const [page, other] = [await openChat(), await openChat()]
    await ask(page, 'Refund orders 40 and 41')
    const second = await ask(page, 'Thanks')
    await decide(page, 40, 'Approve')
    await approvalOf(page, 41).waitFor()
    // This later turn shows that the worker was free.
    await ask(other, 'Hello')
    await expectAnswers(other, [echo('Hello', 0)])
    expect(await turnOf(mq, second).get()).toMatchObject({ state: 'queued', attempt: 0 })

    await page.reload()
    await decide(page, 41, 'Approve')
    await expectAnswers(page, [refunded(40) + refunded(41) + DONE, echo('Thanks', 6)])
  })

  test("a user can neither read another user's turn nor decide their approval", async () => {
    const [page, other] = [await openChat(), await openChat()]
    const turn = await ask(page, 'Refund order 50')
    const url = await decide(page, 50, 'Refuse')
    expect((await other.request.post(url)).status()).toBe(404)
    for (const id of [turn, 'unknown', ''])
      expect((await other.request.get(`${site.url}/output?id=${id}`)).status()).toBe(404)
    expect(await (await other.request.get(`${site.url}/turns`)).json()).toEqual([])
    // A user's own turn is not an approval.
    expect((await page.request.post(`${site.url}/approvals?id=${turn}&decision=approved`)).status()).toBe(404)
  })

  test('text stays text, and a conversation may be larger than a checkpoint', async () => {
    const page = await openChat()
    const question = `<b>${'a'.repeat(20_000)}</b>`
    for (let turn = 0; turn < 3; turn++) await ask(page, question)
    const answers = [0, 2, 4].map((earlier) => echo(question, earlier))
    await expectAnswers(page, answers)
    await page.reload()
    await expectAnswers(page, answers)
    expect(await page.locator('b').count()).toBe(0)
  })

  test('a conversation goes on after a turn was cancelled at its tool call', async () => {
    const page = await openChat()
    const id = await ask(page, 'Refund order 60')
    await untilSuspended(broker, id)
    await turnOf(mq, id).cancel({ children: true })
    await ask(page, 'Hello')
    await expectAnswers(page, ['Let me see to order 60.This answer is incomplete.', echo('Hello', 3)])
  })

  test('a running and a waiting turn survive a crash of broker and server', async () => {
    await using ownBroker = await BrokerProcess.start()
    await using ownSite = await AssistantSite.start(ownBroker.url)
    const [waiting, running] = [await openChat(ownSite), await openChat(ownSite)]
    await untilSuspended(ownBroker, await ask(waiting, 'Refund order 70'))
    await approvalOf(waiting, 70).waitFor()
    await ask(running, 'Count')
    await running.getByText('1 2 3').waitFor()

    await Promise.all([ownBroker.kill(), ownSite.stopServer('SIGKILL'), untilStream(waiting, 502)])
    await ownBroker.restart()
    await Promise.all([ownSite.startServer(), untilStream(waiting, 200)])
    await decide(waiting, 70, 'Approve')
    await expectAnswers(waiting, [refunded(70) + DONE])
    await ask(running, 'Thanks')
    await expectAnswers(running, [COUNTED, echo('Thanks', 2)])
    expect(refundsOf(ownSite, 70)).toBe(1)
  })

  test('with its own broker, the example stops at Ctrl-C and goes on at its next start', async () => {
    await using ownSite = await AssistantSite.start()
    const page = await openChat(ownSite)
    await ask(page, 'Refund order 80')
    await approvalOf(page, 80).waitFor()
    const [exitCode] = await Promise.all([ownSite.stopServer('SIGINT'), untilStream(page, 502)])
    expect(exitCode).toBe(0)
    await Promise.all([ownSite.startServer(), untilStream(page, 200)])
    await decide(page, 80, 'Approve')
    await expectAnswers(page, [refunded(80) + DONE])
  })

  test("one stream lasts through a wait that is longer than nginx's timeout", async () => {
    const { page, streams, waited } = patient
    await waited
    await decide(page, 1, 'Approve')
    await expectAnswers(page, [refunded(1) + DONE])
    expect(streams).toHaveLength(1)
  })
})

/** Opens the chat without a cookie, which makes a new user. */
async function newUser(browser: Browser, { url }: AssistantSite): Promise<Page> {
  const page = await browser.newPage()
  page.setDefaultTimeout(100_000)
  await page.goto(url)
  return page
}

/** Sends a question. @returns the id of its turn */
async function ask(page: Page, question: string): Promise<string> {
  await page.getByRole('textbox').fill(question)
  const [response] = await Promise.all([untilPosted(page), page.keyboard.press('Enter')])
  return (await response.json()).id
}

/** Clicks a button of the approval for this order. @returns the URL that the page has called */
async function decide(page: Page, order: number, name: 'Approve' | 'Refuse'): Promise<string> {
  const [response] = await Promise.all([
    untilPosted(page),
    approvalOf(page, order).getByRole('button', { name }).click(),
  ])
  expect(response.status()).toBe(204)
  return response.url()
}

/** Waits until all turns have finished, with exactly these answers. */
async function expectAnswers(page: Page, answers: string[]): Promise<void> {
  await expect.poll(() => page.locator('article:not([aria-busy=true]) .answer').allTextContents()).toEqual(answers)
  expect(await page.locator('article').count()).toBe(answers.length)
}

function approvalOf(page: Page, order: number) {
  return page.locator('.approval', { hasText: `Refund order ${order}?` })
}

function untilPosted(page: Page) {
  return page.waitForResponse((response) => response.request().method() === 'POST')
}

/** Waits until a request for a stream gets this status. After a 502 an EventSource does not reconnect. */
function untilStream(page: Page, status: number) {
  return page.waitForResponse((response) => response.url().includes('/output') && response.status() === status)
}

/** The page shows an approval shortly before its turn is suspended. */
async function untilSuspended({ url }: BrokerProcess, id: string): Promise<void> {
  await using mq = await connect(url)
  await expect.poll(async () => (await turnOf(mq, id).get()).state).toBe('blocked')
}

function turnsOf(mq: GomqClient) {
  return mq.queue('assistant/turns')
}

function turnOf(mq: GomqClient, id: string) {
  return turnsOf(mq).job(id)
}

/** The tokens that the user of this turn has used. */
async function usedFor(mq: GomqClient, id: string): Promise<number | undefined> {
  const { tenant } = await turnOf(mq, id).get()
  return (await turnsOf(mq).tenants({ tenant: tenant! }))[0]?.used
}

function refundsOf({ printed }: AssistantSite, order: number): number {
  return printed.filter((line) => line.startsWith(`refunded order ${order} `)).length
}
