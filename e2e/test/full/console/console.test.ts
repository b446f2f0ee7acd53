import { connect } from '@gomq/client'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { browserMissing, hurry, launchBrowser } from '../../support/clients/browser.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

let browser: Browser
let broker: BrokerProcess

beforeAll(async () => {
  if (browserMissing !== undefined) return
  ;[browser, broker] = await Promise.all([launchBrowser(), BrokerProcess.start()])
})
afterAll(async () => {
  await browser?.close()
  await broker?.stop()
})

/** Opens the console. The test fails if the page reports an error or requests something from another host. */
async function open(path = ''): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1180, height: 760 }, locale: 'en-GB', timezoneId: 'UTC' })
  await hurry(page)
  const troubles: string[] = []
  page.on('pageerror', (error) => troubles.push(String(error)))
  page.on('console', (line) => line.type() === 'error' && troubles.push(line.text()))
  page.on('request', (request) => {
    if (!request.url().startsWith(broker.httpUrl) && !request.url().startsWith('data:')) troubles.push(request.url())
  })
  onTestFinished(async () => {
    await page.close()
    expect(troubles).toEqual([])
  })
  await page.goto(`${broker.httpUrl}/${path}`)
  return page
}

test('a new user finds out why an order is not processed, has it tried again and sees that it is done', async (context) => {
  if (browserMissing !== undefined) context.skip(browserMissing)
  const mq = await connect(broker.url, { clientId: 'shop-1' })
  onTestFinished(() => mq.close())
  let isBankUp = false
  const group = { group: 'billing', from: 'earliest', maxAttempts: 3, retry: { delaysMs: [0] } } as const
  mq.worker('orders/#', group, async () => {
    if (!isBankUp) throw new Error('the bank does not answer')
  })
  mq.worker('orders/#', { group: 'audit', from: 'earliest' }, async () => {})
  const { offset } = await mq.publish('orders/eu', { id: 7, total: 12.5 }, { qos: 1, key: 'order-7' })

  const page = await open()
  await page.getByRole('heading', { name: 'One group needs attention.' }).waitFor()
  await page.getByText('the bank does not answer').waitFor()
  await page.locator('.chart canvas').first().waitFor()

  await page.getByLabel('Find', { exact: true }).fill('order-7')
  await page.keyboard.press('Enter')
  await page.getByRole('link', { name: `orders/eu ${offset}` }).click()
  await page.getByText('billing has made it a dead letter, audit is done with it.').waitFor()
  await page.getByText('Published by shop-1.').waitFor()
  await page.getByText('Attempts 1 to 3 failed at shop-1: Error: the bank does not answer').waitFor()

  isBankUp = true
  await page.getByRole('button', { name: 'Redrive' }).click()
  await page.getByText('Redrive 1 dead letter?').waitFor()
  await page.getByRole('button', { name: 'Yes' }).click()
  await page.getByText('audit and billing are done with it.').waitFor()
  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('heading', { name: 'All is well.' }).waitFor()
})

test('the overview leads to refused MQTT messages', async (context) => {
  if (browserMissing !== undefined) context.skip(browserMissing)
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close())
  await mq.publish('dead/mqtt/refused', 'the beginning of a picture')
  const page = await open()
  await page.getByRole('link', { name: 'dead/mqtt/refused' }).click()
  await page.getByRole('table', { name: 'Messages' }).getByText('the beginning of a picture').waitFor()
})
