import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { browserMissing, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { DemoProcess } from '../../support/processes/demo-process.js'
import { nginxMissing, startNginx } from '../../support/processes/nginx-process.js'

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

const open = (url: string) => openConsole(browser, url)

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

describe('numbers, groups and schedules in the console of the demo', () => {
  let page: Page
  let broker: ReturnType<typeof admin>

  beforeAll(async () => {
    if (browserMissing !== undefined) return
    broker = admin(demo.httpUrl)
    await broker.groups.set('archive', { filters: ['scans/#'] })
    await broker.policies.set('scans/#', { isAckedRemoved: true })
    await using mq = await connect(demo.url)
    for (const topic of ['scans/a', 'scans/a', 'scans/b']) await mq.publish(topic, new Uint8Array(512 * 1024))
  })

  const visit = async (path: string) => {
    page = await open(`${demo.httpUrl}/#/${path}`)
  }
  const change = async (name: string) => {
    await page.getByRole('button', { name, exact: true }).click()
    const yes = page.getByRole('button', { name: 'Yes' })
    await yes.click()
    // A poll may show the result before the answer to the change has closed its confirmation.
    await yes.waitFor({ state: 'detached' })
  }

  test('a branch of the topics shows its sums', async () => {
    await visit('topics')
    const branch = page.locator('.tree div', { has: page.getByRole('button', { name: 'scans/' }) })
    expect(await branch.textContent()).toMatch(/3 messages1\.5 MiB.*ago.*scans\/#archive/)
  })

  test('gomqctl and the admin client have the same numbers', async () => {
    const [largest] = (await broker.topics.disk({ top: 1 })).keepers
    expect(largest).toMatchObject({ keeper: 'group', name: 'archive', topics: 2 })
    expect((await broker.topics.tree('scans/').next()).value).toMatchObject({ topic: 'scans/a', own: { messages: 2 } })
    const target = { tcp: new URL(demo.url).host }
    expect((await gomqctl(target, ['disk', '--sum', '--top', '1'])).stdout).toBe(
      `${largest!.bytes}\tscans/a\tgroup\tarchive\tgomqctl groups purge archive --dry-run\n`,
    )
    expect((await gomqctl(target, ['topics', 'tree'])).stdout).toContain(`scans/\t2\t3\t${largest!.bytes}\t`)
  })

  test('the page of the disk leads to the group that fills it, which is changed, purged and deleted', async () => {
    await visit('disk')
    const row = page.getByRole('row', { name: /group archive.*scans\/a and 1 more.*1\.5 MiB/ })
    await row.getByRole('link', { name: /purge/ }).click()
    await page.locator('.chart', { hasText: 'Lag' }).locator('b', { hasText: '3' }).waitFor()

    await page.getByLabel('Backoff').selectOption('a list')
    await page.getByLabel('Retry after').fill('5s, 1 minute')
    await broker.groups.set('archive', { maxAttempts: 4 })
    await change('Save settings')
    await page.getByText('The settings of archive are saved.').waitFor()
    expect(await broker.groups.get('archive')).toMatchObject({ retry: { delaysMs: [5000, 60_000] }, maxAttempts: 4 })

    await expect.poll(() => page.getByLabel('Max attempts').inputValue()).toBe('4')
    await page.getByLabel('Max attempts').fill('5')
    await page.getByRole('button', { name: 'Save settings' }).click()
    await page.getByText(/Max attempts: from \d+ to 5/).waitFor()
    // The page does not learn of the other change by polling before the answer.
    await new Promise((held) => page.route(/v1\/groups\?name=archive/, held, { times: 1 }))
    await broker.groups.set('archive', { maxAttempts: 50 })
    await page.getByRole('button', { name: 'Yes' }).click()
    await page.getByText('Max attempts was changed to 50 meanwhile.').waitFor()
    expect(await broker.groups.get('archive')).toMatchObject({ maxAttempts: 50 })
    await page.reload()

    await change('Purge')
    await page.getByText(/is purged. 3 unfinished messages of the group .* are skipped/).waitFor()
    await change('Delete')
    await page.getByRole('heading', { name: 'Consumer groups' }).waitFor()
    await expect(broker.groups.get('archive')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  })

  test('the throughput of the overview has the attempts of the shop', async () => {
    await visit('')
    await page.locator('.chart', { hasText: /Done [1-9].*\/min/ }).waitFor()
    await page
      .getByRole('img', { name: /^Done [1-9]/ })
      .first()
      .waitFor()
  })

  test('a schedule is made, shown, edited and deleted', async () => {
    await using mq = await connect(demo.url)
    await mq.publish('jobs/later', 'soon', { delayMs: 86_400_000 })
    await visit('schedules')
    await page.getByRole('table', { name: 'Due next' }).waitFor()
    await page.getByRole('button', { name: 'New schedule' }).click()
    await page.getByLabel('Each run').selectOption('publishes a message')
    for (const [label, text] of Object.entries({
      Name: 'tidy',
      Topic: 'jobs/tidy',
      When: '2 hours',
      Payload: '{"a":1}',
    }))
      await page.getByRole('textbox', { name: label, exact: true }).fill(text)
    await page.getByLabel('JSON').check()
    await change('Save')

    await page.getByRole('button', { name: 'Open: tidy' }).click()
    await page.getByRole('heading', { name: 'tidy, to jobs/tidy' }).waitFor()
    expect(JSON.parse(await page.getByRole('textbox', { name: 'Payload' }).inputValue())).toEqual({ a: 1 })
    await page.getByLabel('When').fill('0 2 * * *')
    await page.getByLabel('Time zone').fill('Europe/Berlin')
    await change('Save')
    await page.getByRole('cell', { name: '0 2 * * * Europe/Berlin' }).first().waitFor()
    const stored = await fetch(`${demo.httpUrl}/v1/schedules?name=tidy&message=true`)
    expect(await stored.json()).toMatchObject({ items: [{ message: { value: { a: 1 }, encoding: 'json' } }] })
    await page
      .getByRole('cell', { name: /Pinned.*: its times/ })
      .first()
      .waitFor()
    await change('Unpin: tidy')
    await page.getByRole('cell', { name: 'every 2h', exact: true }).first().waitFor()

    await change('Delete: tidy')
    await page.getByText('tidy is deleted.').waitFor()
    await expect(broker.schedules.get('tidy')).rejects.toMatchObject({ code: 'NO_SUCH_SCHEDULE' })
  })
})
