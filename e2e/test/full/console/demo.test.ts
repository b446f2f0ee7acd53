import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test, vi } from 'vitest'
import { browserMissing, hurry, launchBrowser } from '../../support/clients/browser.js'
import { finish } from '../../support/installing/packed-project.js'
import { DEMO_MAIN, DemoProcess } from '../../support/processes/demo-process.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** `GOMQ_UPDATE_DOCS=1 npm test -- console/demo` makes the pictures of the README and the docs. */
const MAKES_PICTURES = process.env['GOMQ_UPDATE_DOCS'] !== undefined
const PICTURES = fileURLToPath(new URL('../../../../docs/operating/pictures/', import.meta.url))
/** How long the shop works before the pictures, so that the charts have lines. */
const BEFORE_PICTURES_MS = 5 * 60_000
if (MAKES_PICTURES) vi.setConfig({ testTimeout: 2 * BEFORE_PICTURES_MS })

test('the demo avoids a taken port, has a shop at work, and leaves nothing behind after Ctrl-C', async () => {
  const taken = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void taken.close())
  await once(taken, 'listening')
  const { port } = taken.address() as AddressInfo
  const TMPDIR = temporaryDirectory()
  await using demo = await DemoProcess.start(['--http-port', `${port}`], { TMPDIR })
  expect(demo.stdout).toContain(`Port ${port} is not available`)
  expect(await (await fetch(demo.httpUrl)).text()).toContain('GoMQ')
  expect(readdirSync(TMPDIR)).toHaveLength(1)

  {
    await using mq = await connect(demo.url)
    expect((await mq.schedules.list()).map(({ name }) => name)).toContain('shop/reports#sales-report')
    await expect
      .poll(
        async () =>
          (
            await mq
              .queue('shop/parcels')
              .jobs({ states: ['done'] })
              .next()
          ).value,
      )
      .toMatchObject({ result: { label: expect.stringMatching(/^parcel-\d+$/) } })
    expect((await mq.queue('shop/reminders').counts()).delayed).toBeGreaterThan(0)
    const statesWithoutJobs = async () => {
      const counts = await Promise.all(
        ['exports', 'webhooks', 'reminders'].map((name) => mq.queue(`shop/${name}`).counts()),
      )
      return Object.keys(counts[0]!).filter((state) => counts.every((one) => one[state as keyof typeof one] === 0))
    }
    await expect.poll(statesWithoutJobs).toEqual([])
    await expect
      .poll(() => admin(mq).topics.why('fridges/fish/celsius'))
      .toMatchObject({
        readers: expect.arrayContaining([
          expect.objectContaining({ name: 'cooling' }),
          expect.objectContaining({ clientId: 'fridge-logger', unacked: expect.toSatisfy((count) => count > 3) }),
          expect.objectContaining({ clientId: 'fridge-dashboard' }),
        ]),
        nearMatches: [{ clientId: 'fridge-display' }],
      })
    await expect
      .poll(() => admin(mq).topics.why('fridges/meat/celsius'))
      .toMatchObject({ live: null, nearTopics: [{ publishers: [{ clientId: 'sensor-meat' }] }] })
    await expect
      .poll(async () => (await fetch(`${demo.httpUrl}/v1/clients/history?clientId=scale`)).text())
      .toContain('same-id')
    const seen = new Set<string>()
    for await (const { topic, headers } of await mq.subscribe(['fridges/fish/+', 'dead/#'], { from: 'earliest' })) {
      seen.add(/\d{3}/.exec(String(headers?.['dead-cause']))?.[0] ?? topic)
      if (seen.size === 3) break
    }
    expect([...seen].sort()).toEqual(['452', '550', 'fridges/fish/celsius'])
  }

  expect(await demo.stop()).toBe(0)
  expect(demo.stderr).toBe('')
  expect(readdirSync(TMPDIR)).toEqual([])
})

test.each([
  [['--http-port', 'eighty'], "A port is a number from 0 to 65535, not 'eighty'"],
  [['--http-port', '9000'], 'Port 9000 is named twice'],
  [['--port', '1'], 'Usage: npm run demo'],
])('the demo refuses %j', async (args, message) => {
  expect(await finish(process.execPath, [DEMO_MAIN, ...args], temporaryDirectory())).toMatchObject({
    code: 64,
    stderr: expect.stringContaining(message),
  })
})

test('the steps of docs/operating/console.md lead to dead jobs, to a parent and to the failed mail of order-1007', async (context) => {
  if (browserMissing !== undefined) context.skip(browserMissing)
  await using demo = await DemoProcess.start()
  await using browser = await launchBrowser()
  const page = await browser.newPage({ viewport: { width: 1366, height: 900 }, locale: 'en-GB', timezoneId: 'UTC' })
  // On a busy machine the demo takes long to have its first dead letters.
  page.setDefaultTimeout(100_000)
  const picture = async (name: string, height: number) => {
    if (!MAKES_PICTURES) return
    await page.mouse.move(0, 0)
    await delay(1000)
    await page.screenshot({ path: `${PICTURES}${name}.png`, clip: { x: 0, y: 0, width: 1366, height } })
  }
  await (MAKES_PICTURES ? delay(BEFORE_PICTURES_MS) : hurry(page))

  await page.goto(demo.httpUrl)
  await page.getByRole('heading', { name: /queues?\b.* groups? .*need attention/ }).waitFor()
  await page.getByText(/is full|no such domain/).waitFor()
  await page
    .getByText(/status \d+:|inventory/)
    .first()
    .waitFor()
  await picture('console-overview', 768)

  await page.getByRole('link', { name: 'Queues', exact: true }).click()
  await page.getByRole('button', { name: /^In trouble [1-9]/ }).waitFor()
  await page
    .getByRole('img', { name: /^Done .*, failed/ })
    .first()
    .waitFor()
  await picture('console-queues', 330)

  await page.getByRole('link', { name: /dead jobs? of shop\/webhooks/ }).click()
  await page.getByRole('link', { name: /^\d+ jobs? .*status 410/ }).waitFor()
  await page.getByRole('button', { name: 'Retry all dead' }).waitFor()
  await picture('console-queue', 768)

  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('link', { name: /blocked jobs? of shop\/exports/ }).click()
  await page
    .getByRole('link', { name: /^catalogue-\d+ / })
    .first()
    .click()
  await page.getByRole('table', { name: 'Children' }).getByRole('progressbar').first().waitFor()
  await picture('console-job', 860)

  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('link', { name: 'mailing' }).first().click()
  await page.getByText('no such domain').first().waitFor()
  await page.getByText('is full').first().waitFor()
  await picture('console-group', 720)

  await page.getByLabel('Find', { exact: true }).fill('order-1007')
  await page.keyboard.press('Enter')
  await page.getByRole('link', { name: /^shop\/invoices \d/ }).click()
  await page.getByText(/Attempts 1 to 3 failed.*is full/).waitFor()
  await page.getByRole('button', { name: 'Redrive' }).waitFor()
  await picture('console-message', 480)

  await page.getByRole('button', { name: 'Redrive' }).click()
  await page.getByRole('button', { name: 'Yes' }).click()
  await page.getByText('bookkeeping and mailing are done with it.').waitFor()
})
