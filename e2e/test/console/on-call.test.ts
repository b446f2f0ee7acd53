import { connect } from '@gomq/client'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser } from '../support/clients/browser.js'
import { DemoProcess } from '../support/processes/demo-process.js'
import { nginxMissing, startNginx } from '../support/processes/nginx-process.js'

let browser: Browser
let demo: DemoProcess

beforeAll(async () => {
  if (browserMissing === undefined) [browser, demo] = await Promise.all([launchBrowser(), DemoProcess.start()])
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await browser?.close()
  await demo?.stop()
})

async function open(url: string): Promise<Page> {
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  await page.goto(url)
  return page
}

/** Makes a group with a dead letter for each error. */
async function failWith(group: string, errors: readonly string[]): Promise<void> {
  await using mq = await connect(demo.url)
  await mq.publishAll(group, errors)
  let dead = 0
  const worker = mq.worker(group, { group, from: 'earliest', maxAttempts: 1 }, ({ text }) => {
    throw new Error(text)
  })
  worker.on('dead', () => dead++)
  await expect.poll(() => dead).toBe(errors.length)
}

test('the dead letters of one kind of error are discarded, and the others stay', async () => {
  await failWith('payments', ['order 1: status 400', 'order 22: status 400', 'order 3: status 503'])
  const page = await open(`${demo.httpUrl}/#/groups/payments`)
  await page.getByRole('button', { name: /^Discard.*status 400/ }).click()
  await page.getByText('Discard 2 dead letters permanently?').waitFor()
  await page.getByRole('button', { name: 'Yes' }).click()
  await page.getByText('2 dead letters are discarded.').waitFor()
  await expect.poll(() => page.locator('section q').allInnerTexts()).toEqual(['Error: order 3: status 503'])
})

test('the search finds words with exact matches first, names, filters and offsets', async () => {
  await using mq = await connect(demo.url)
  const { offset } = await mq.publish('parcels', 'parcel-7', { qos: 1 })
  const similar = Array.from({ length: 60 }, (_, at) => `parcel-7${at}`)
  await mq.publishAll('parcels', similar)
  const page = await open(demo.httpUrl)
  const find = async (text: string) => {
    await page.getByLabel('Find', { exact: true }).fill(text)
    await page.keyboard.press('Enter')
  }
  const link = (name: string | RegExp) => page.getByRole('link', { name }).first().waitFor()
  await find('parcel 7')
  const values = async () => (await page.locator('td.wide').allInnerTexts()).slice(0, 2)
  await expect.poll(values).toEqual(['parcel-7', 'parcel-759'])
  await find('invoic')
  await link('Topic shop/invoices')
  await find('Mailing')
  await link('Group mailing')
  await find('sales')
  await link('Schedule shop/reports#sales-report')
  await find('fridges/#')
  await link(/^fridges\/.* \d/)
  const printed = offset!.toLocaleString('en')
  await find(printed)
  await link(`Message ${printed} of parcels`)
  await find(`parcels ${printed}`)
  await page.waitForURL(`**/messages/parcels/${offset}`)
})

test('behind plain nginx with compression the console shows and changes things, and events arrive', async ({
  skip,
}) => {
  skip(nginxMissing !== undefined, nginxMissing)
  await using nginx = await startNginx(`gzip on; gzip_types *; gzip_proxied any;
    location /with/ { proxy_pass ${demo.httpUrl}/; }
    location /without { proxy_pass ${demo.httpUrl}/; }`)
  for (const path of ['with', 'without']) {
    await failWith(path, ['no luck'])
    const page = await open(`${nginx.url}/${path}#/groups/${path}`)
    const discarding = page.waitForRequest(/discard/)
    await page.getByRole('button', { name: /^Discard/ }).click()
    // Under a host name without TLS, only this header tells the broker that the page is its own.
    expect((await discarding).headers()['x-requested-with']).toBe('gomq-console')
    await page.getByRole('button', { name: 'Yes' }).click()
    await page.getByText('1 dead letter is discarded.').waitFor()
  }

  const stream = await fetch(`${nginx.url}/with/v1/subscribe?topic=live`)
  expect(stream.headers.get('cache-control')).toContain('no-transform')
  const publish = (headers: Record<string, string>) =>
    fetch(`${nginx.url}/with/pub`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', ...headers },
      body: JSON.stringify({ topic: 'live', body: 'hello' }),
    })
  expect((await publish({ origin: 'http://foreign.example' })).status).toBe(403)
  await publish({})
  let events = ''
  for await (const text of stream.body!.pipeThrough(new TextDecoderStream())) {
    events += text
    if (events.includes('hello')) break
  }
  expect(events).toContain('hello')
})
