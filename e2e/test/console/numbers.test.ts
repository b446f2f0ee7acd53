import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { browserMissing, launchBrowser } from '../support/clients/browser.js'
import { gomqctl } from '../support/clients/gomqctl.js'
import { DemoProcess } from '../support/processes/demo-process.js'

describe('numbers, groups and schedules in the console of the demo', () => {
  let demo: DemoProcess
  let browser: Awaited<ReturnType<typeof launchBrowser>>
  let page: Awaited<ReturnType<typeof browser.newPage>>
  let broker: ReturnType<typeof admin>

  beforeEach((context) => {
    if (browserMissing !== undefined) context.skip(browserMissing)
  })
  beforeAll(async () => {
    if (browserMissing !== undefined) return
    demo = await DemoProcess.start()
    browser = await launchBrowser()
    page = await browser.newPage()
    broker = admin(demo.httpUrl)
    await broker.groups.set('archive', { filters: ['scans/#'] })
    await broker.policies.set('scans/#', { isAckedRemoved: true })
    await using mq = await connect(demo.url)
    for (const topic of ['scans/a', 'scans/a', 'scans/b']) await mq.publish(topic, new Uint8Array(512 * 1024))
  })
  afterAll(async () => {
    await browser?.close()
    await demo?.stop()
  })

  const open = (path: string) => page.goto(`${demo.httpUrl}/#/${path}`)
  const change = async (name: string) => {
    await page.getByRole('button', { name, exact: true }).click()
    await page.getByRole('button', { name: 'Yes' }).click()
  }

  test('a branch of the topics shows its sums', async () => {
    await open('topics')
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
    await open('disk')
    const row = page.getByRole('row', { name: /group archive.*scans\/a and 1 more.*1\.5 MiB/ })
    await row.getByRole('link', { name: /purge/ }).click()
    await page.locator('.chart', { hasText: 'Lag' }).locator('b', { hasText: '3' }).waitFor()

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
    await page.getByText('Purged: 3 messages.').waitFor()
    await change('Delete')
    await page.getByRole('heading', { name: 'Consumer groups' }).waitFor()
    await expect(broker.groups.get('archive')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  })

  test('a schedule is made, shown, edited and deleted', async () => {
    await using mq = await connect(demo.url)
    await mq.publish('jobs/later', 'soon', { delayMs: 86_400_000 })
    await open('schedules')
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
    await page.getByRole('cell', { name: '0 2 * * * Europe/Berlin' }).waitFor()
    const stored = await fetch(`${demo.httpUrl}/v1/schedules?name=tidy&message=true`)
    expect(await stored.json()).toMatchObject({ items: [{ message: { value: { a: 1 }, encoding: 'json' } }] })

    await change('Delete: tidy')
    await page.getByText('tidy is deleted.').waitFor()
    await expect(broker.schedules.get('tidy')).rejects.toMatchObject({ code: 'NO_SUCH_SCHEDULE' })
  })
})
