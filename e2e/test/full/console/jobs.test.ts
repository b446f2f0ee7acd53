import { once } from 'node:events'
import { hostname } from 'node:os'
import { connect, type GomqClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, fill, follow, press, rowsOf, see } from '../../support/clients/console-steps.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const DAY_MS = 86_400_000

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

const open = (path = '', width?: number) => openConsole(browser, `${broker.httpUrl}/#/${path}`, width)

/** A queue with one job that is done, 3 dead ones of two kinds, one that runs, 30 queued ones and a delayed one. */
async function busyQueue(name: string) {
  const queue = mq.queue<{ order: number }, string>(name, { maxAttempts: 1 })
  const worker = queue.work(
    async function send(job) {
      if (job.kind === 'invoice') throw new Error(`status 503 for order ${job.value.order}`)
      if (job.kind === 'reminder') throw new Error('no such customer')
      if (job.kind !== 'report') return 'sent'
      job.progress(40)
      await once(job.signal, 'abort')
      return 'aborted'
    },
    { concurrency: 1 },
  )
  onTestFinished(() => worker.close({ timeoutMs: 0 }))
  const add = (order: number, kind: string, options = {}) =>
    queue.add({ order }, { kind, unique: `${name}-${kind}-${order}`, ...options })
  const done = await add(1, 'welcome')
  for (const [at, kind] of ['invoice', 'invoice', 'reminder'].entries()) await add(2 + at, kind)
  const running = await add(5, 'report', { tenant: 'acme' })
  await expect.poll(async () => (await running.status()).progress).toBe(40)
  // The worker may hold jobs ahead of its handler, unless the queue is paused.
  await queue.pause()
  await Promise.all(Array.from({ length: 30 }, (_, at) => add(100 + at, 'welcome')))
  const delayed = await add(6, 'welcome', { delayMs: DAY_MS })
  return { queue, add, done, running, delayed }
}

test('one click from the overview reports how many jobs wait, which is the oldest, what fails and what runs', async () => {
  const { running } = await busyQueue('mails')
  const page = await open()
  await follow(page, '30 queued jobs of mails')
  await expect.poll(() => rowsOf(page)).toHaveLength(25)
  expect((await rowsOf(page))[0]).toMatch(/^mails-welcome-100 [\da-f]{24} welcome \{"order":100\} \d+[ms].* Queued/)
  await press(page, 'Next page')
  await expect.poll(() => rowsOf(page)).toHaveLength(5)

  await follow(page, 'Overview')
  await follow(page, '3 dead jobs of mails')
  await page.getByRole('link', { name: /^1 job .*no such customer/ }).waitFor()
  await follow(page, /^2 jobs .*status 503/)
  await expect
    .poll(() => rowsOf(page))
    .toEqual([expect.stringContaining('status 503 for order 3'), expect.stringContaining('status 503 for order 2')])

  await follow(page, 'Overview')
  await follow(page, '1 running job of mails')
  await expect
    .poll(() => rowsOf(page))
    .toEqual([expect.stringMatching(new RegExp(`${running.id} report acme .* 1 Running 40 for \\d+[ms]`))])
})

// It comes before the tests that make groups.
test('a user of queues reads no word of groups and no shell command, and the disk leads to the jobs', async () => {
  const { queue, done, delayed } = await busyQueue('plain')
  await admin(broker.httpUrl).groups.set('$queues/plain', { tenants: { by: 'key' } })
  const [dead, queued] = await Promise.all([queue.find('plain-invoice-2'), queue.find('plain-welcome-100')])
  const page = await open()
  for (const [path, text] of Object.entries({
    '': 'status 503',
    queues: 'Last 5 min',
    'queues/plain': 'plain-welcome-129',
    'queues/plain?state=dead': 'status 503 for order …',
    'queues/plain?view=charts': 'Wait time',
    'queues/plain?view=tenants': 'Limits',
    'queues/plain?view=workers': /\d[sm] ago/,
    'queues/plain?view=settings': 'Max attempts',
    'queues/missing': /queue.*missing/,
    ...Object.fromEntries([done, delayed, dead!, queued!].map(({ id }) => [`jobs/${id}`, id])),
    disk: 'Job results',
  })) {
    await page.goto(`${broker.httpUrl}/#/${path}`)
    await see(page, text)
    expect(await page.locator('main').textContent(), path).not.toMatch(
      /\$queues|\$results|group|consumer|dead.letter|gomqctl/i,
    )
  }
  await page.getByRole('row', { name: 'Job results' }).getByRole('link', { name: 'Remove jobs' }).first().click()
  await page.waitForURL(/#\/queues\/\w+$/)
  await page.goBack()
  await follow(page, 'Run or remove them')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining('Delayed')])
})

test('a grouped error leads to its own jobs only, also if another error contains it', async () => {
  const queue = mq.queue<string>('grouped')
  const worker = queue.work((job) => job.fail(job.value))
  for (const error of ['timeout', 'timeout of the bank']) await (await queue.add(error)).result().catch(() => {})
  await worker.close()
  const page = await open('queues/grouped?state=dead')
  await follow(page, /^1 job .?timeout.?$/)
  await change(page, 'Remove all that match', 'Remove 1 dead job with the error “timeout” permanently?')
  await see(page, 'No job matches.')
  await follow(page, 'Clear')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining('timeout of the bank')])
})

test('a list goes back to its first page when its last page has become empty', async () => {
  await mq.queue<number>('paged').addAll(Array.from({ length: 27 }, (_, value) => ({ value })))
  const page = await open('queues/paged?state=queued')
  await press(page, 'Next page')
  await expect.poll(() => rowsOf(page)).toHaveLength(2)
  await page.getByLabel('Select this page').check()
  await change(page, 'Remove 2 selected', 'Remove 2 queued jobs permanently?')
  await expect.poll(() => rowsOf(page)).toHaveLength(25)
})

test('the search finds a job by its value, its unique name and its id', async () => {
  const { add } = await busyQueue('found')
  const job = await add(4711, 'welcome')
  for (const text of ['order 4711', 'found-welcome-4711', job.id]) {
    const page = await open()
    await page.getByLabel('Find', { exact: true }).fill(text)
    await page.keyboard.press('Enter')
    await follow(page, 'Job found-welcome-4711')
    await see(page, /It waits for .*pause/)
    await see(page, '"order": 4711')
  }
})

test('the dead jobs of one kind are retried, a delayed job is run, and only the queued ones are removed', async () => {
  const { queue, add, delayed } = await busyQueue('changed')
  const page = await open()
  await follow(page, '3 dead jobs of changed')
  await follow(page, 'invoice')
  await change(page, 'Retry all that match', 'Retry 2 dead jobs of kind invoice?')
  await see(page, 'No job matches.')
  expect(await queue.counts()).toMatchObject({ dead: 1, queued: 32 })

  await add(7, 'welcome', { delayMs: DAY_MS })
  await follow(page, 'Clear')
  await follow(page, 'Delayed 2')
  await page.getByLabel(`Select job ${delayed.id}`).check()
  await change(page, 'Run 1 selected now', 'Run 1 delayed job now?')
  await follow(page, 'Queued 33')

  await press(page, 'Remove all queued')
  await see(page, 'Remove 33 queued jobs permanently?')
  const later = await add(8, 'welcome')
  await press(page, 'Yes')
  await see(page, 'Removed: 33 jobs.')
  expect(await queue.counts()).toMatchObject({ queued: 1, delayed: 1, inWork: 1, done: 1, dead: 1 })
  expect((await later.status()).state).toBe('queued')
})

test('the page of a job has its result, its stacks, one button to cancel, and who has cancelled it', async () => {
  const { queue, done, running } = await busyQueue('shown')
  const page = await open(`jobs/${done.id}`)
  await see(page, 'Worker: shop-1')
  await see(page, /Done in [\d.]+ ?m?s/)
  expect(await page.locator('pre').allInnerTexts()).toEqual(['sent', '{\n  "order": 1\n}'])

  await page.goto(`${broker.httpUrl}/#/jobs/${(await queue.find('shown-invoice-2'))!.id}`)
  await page.getByText('Stack', { exact: true }).click()
  await see(page, /at .*send/)

  await page.goto(`${broker.httpUrl}/#/jobs/${running.id}`)
  await see(page, /Running for/)
  expect(await page.getByRole('button', { name: /Cancel/ }).count()).toBe(1)
  await change(page, 'Cancel', 'Cancel it, even if it is running?')
  await see(page, /Cancelled by .*127\.0\.0\.1/)
})

test('a parent shows its children by state, the open ones first', async () => {
  const pages = mq.queue<number>('pages')
  const parts = await pages.addAll(Array.from({ length: 40 }, (_, value) => ({ value })))
  const book = await mq.queue('books').add('the book', { after: parts, onChildFailure: 'run' })
  await Promise.all(parts.slice(0, -1).map((part) => part.cancel()))
  const page = await open('queues')
  await follow(page, '1 blocked job of books')
  await follow(page, book.id)
  await expect
    .poll(async () => (await rowsOf(page, 'Children'))[0])
    .toMatch(new RegExp(`^${parts[39]!.id} 39 .*Queued`))
  await follow(page, 'Cancelled 39')
  await expect.poll(async () => (await rowsOf(page, 'Children'))[0]).toContain('Cancelled')
})

test('a flow is cancelled from the page of its parent, and the job that ended last is listed first', async () => {
  const parts = await mq.queue('scenes').addAll([{ value: 1 }, { value: 2 }])
  const film = await mq.queue('films').add('the film', { after: parts, onChildFailure: 'wait' })
  await parts[1]!.cancel()
  const page = await open('queues')
  await follow(page, '1 blocked job of films')
  await follow(page, film.id)
  await see(page, `its child ${parts[1]!.id}`)
  await change(page, 'Cancel flow', 'Cancel it and its descendants')
  await see(page, 'The flow is cancelled.')
  await page.goto(`${broker.httpUrl}/#/queues/scenes?state=cancelled`)
  await expect.poll(async () => (await rowsOf(page))[0]).toContain(parts[0]!.id)
})

test('the retry of a dead parent counts its dead children, and the parent can be repeated', async () => {
  await using _ = mq.queue('scans').work((job) => job.fail('no paper'))
  const album = await mq.queue('albums').add('the album', { after: [await mq.queue('scans').add(1)] })
  await album.result().catch(() => {})
  const page = await open(`jobs/${album.id}`)
  await page.getByRole('button', { name: 'Repeat' }).waitFor()
  await change(page, 'Retry', '1 dead job of the queue scans would be queued')
  await see(page, 'The job is retried.')
})

test('a paused tenant is listed before 60 busier ones, and any other can be found', async () => {
  const imports = mq.queue<number>('imports', { tenants: true })
  const tenants = Array.from({ length: 120 }, (_, at) => `customer-${at % 60}`)
  await imports.addAll([...tenants, 'tiny', 'small'].map((tenant) => ({ value: 1, tenant })))
  await imports.setTenant('tiny', { isPaused: true })
  const page = await open('queues/imports')
  await follow(page, 'Tenants')
  await expect.poll(async () => (await rowsOf(page, 'Tenants'))[0]).toMatch(/^tiny .*is paused/)
  await page.getByLabel('Find a tenant').fill('smal')
  await follow(page, 'small')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining('small')])
})

test('a schedule shows how its runs ended, and leads to their jobs', async () => {
  const digests = mq.queue<string>('digests', { maxAttempts: 1 })
  const worker = digests.work((job) => job.fail('no recipients'))
  onTestFinished(() => worker.close())
  await digests.schedule('morning', { cron: '0 0 29 2 *' }, 'all')
  await digests.schedules.run('morning')
  await digests.add('later', { delayMs: DAY_MS })
  const page = await open('schedules')
  await see(page, 'There are no delayed messages.')
  await follow(page, /: dead$/)
  await see(page, 'no recipients')
})

test('one of many schedules is found by a part of its name', async () => {
  const syncs = mq.queue('syncs')
  onTestFinished(() => syncs.delete())
  const when = { cron: '0 0 29 2 *', spreadMs: 3_600_000 }
  await Promise.all(Array.from({ length: 150 }, (_, i) => syncs.schedule(`customer-${1000 + i}`, when)))
  const page = await open('schedules')
  await see(page, 'Next page')
  await fill(page, 'Filter schedules', '-1149')
  await expect.poll(() => rowsOf(page, 'Schedules')).toHaveLength(1)
  await see(page, 'syncs#customer-1149')
  await see(page, /spread over 1/)
})

test('the questions before a purge, a policy and a deletion say which unfinished work goes', async () => {
  await busyQueue('purged')
  const page = await open('queues/purged?view=settings')
  await press(page, 'Purge')
  await see(
    page,
    /queued jobs of the queue purged would be cancelled. 1 running job of the queue purged would be cancelled/,
  )
  await press(page, 'No')
  await press(page, 'Delete')
  await see(page, /Delete purged.*1 running job of the queue purged would be removed.* dead jobs? of the queue purged/)

  await admin(broker.httpUrl).groups.set('scanner', { filters: ['scans'] })
  for (let count = 0; count < 5; count++) await mq.publish('scans', count)
  await follow(page, 'Policies')
  await press(page, 'Add a policy')
  await page.getByLabel('Topics', { exact: true }).fill('scans')
  await page.getByLabel('Max messages').fill('2')
  await press(page, 'Preview')
  await see(
    page,
    '3 stored messages of scans would be removed. 3 unfinished messages of the group scanner would be lost.',
  )
  await page.goto(`${broker.httpUrl}/#/topics/scans`)
  await press(page, 'Delete the topic')
  await see(page, '5 unfinished messages of the group scanner would be lost.')
})

test('the page of a queue asks for one page of jobs, shows their text as text, and fits a phone', async () => {
  const { queue } = await busyQueue('narrow')
  await queue.add({ order: 9 }, { kind: '<b>a&b=c</b>', unique: 'x'.repeat(200) })
  const page = await open('queues/narrow', 360)
  const asked = new Set<string>()
  page.on('request', (request) => asked.add(new URL(request.url()).pathname))
  await follow(page, '<b>a&b=c</b>')
  await expect.poll(() => rowsOf(page)).toHaveLength(1)
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
  const lists = [...asked].filter((path) => path.startsWith('/v1/'))
  expect([
    '/v1/groups',
    '/v1/groups/stats',
    '/v1/troubles',
    '/v1/jobs/counts',
    '/v1/jobs/list',
    '/v1/sign-in',
    '/v1/users/rights',
  ]).toEqual(expect.arrayContaining(lists))
})

/** Moves the focus with the Tab key to a button, and presses Enter. */
async function pressByKeys(page: Page, name: string): Promise<void> {
  const button = page.getByRole('button', { name, exact: true, disabled: false })
  await button.waitFor()
  for (let tabs = 0; (await button.and(page.locator(':focus')).count()) === 0; tabs++) {
    expect(tabs, `the keyboard does not reach ${name}`).toBeLessThan(60)
    await page.keyboard.press('Tab')
  }
  await page.keyboard.press('Enter')
}

test('by keyboard, a dead job is mended and retried, and then repeated, with the types of its value', async () => {
  const value = { to: '<img src=x>', at: new Date(0), file: Uint8Array.of(1, 2) }
  const queue = mq.queue<typeof value>('mended', { maxAttempts: 2, retry: { delaysMs: [0] } })
  const sent: unknown[] = []
  const worker = queue.work(async (job) => {
    await job.log(`try ${job.attempt} for ${job.value.to}`)
    if (job.value.to !== 'ann') throw new Error('not sent', { cause: new Error('no such mailbox') })
    sent.push([{ ...job.value, file: [...job.value.file] }, job.kind, job.key])
  })
  onTestFinished(() => worker.close())
  const job = await queue.add(value, { kind: 'welcome', key: 'c7' })
  await expect(job.result()).rejects.toThrow()
  const page = await open(`jobs/${job.id}`)
  for (const attempt of [1, 2]) {
    const text = await page
      .getByRole('listitem')
      .filter({ hasText: `Attempt ${attempt} started` })
      .textContent()
    expect(text).toContain(`Worker: shop-1 on ${hostname()}, pid ${process.pid}`)
    expect(text).toMatch(new RegExp(`try ${attempt} for <img src=x>.*Failed after .*Caused by .*no such mailboxStack`))
  }

  await pressByKeys(page, 'Edit and retry')
  const text = await page.getByRole('textbox', { name: 'Payload' }).inputValue()
  await expectAccessible(page)
  await page.keyboard.press('ControlOrMeta+A')
  await page.keyboard.insertText(text.replace(value.to, 'ann'))
  for (const name of ['Save and retry', 'Yes', 'Repeat', 'Enqueue', 'Yes']) await pressByKeys(page, name)
  await expect.poll(() => sent).toEqual(Array(2).fill([{ to: 'ann', at: value.at, file: [1, 2] }, 'welcome', 'c7']))
})

test('the pages of a queue and of a new job say why it waits, and lead to the job that holds its key', async () => {
  const queue = mq.queue<unknown>('stuck', { retry: { delaysMs: [DAY_MS] } })
  const worker = queue.work(() => Promise.reject(new Error('the bank is closed')))
  onTestFinished(() => worker.close())
  const holder = await queue.add(1, { key: 'c7' })
  const page = await open('queues/stuck', 360)
  await pressByKeys(page, 'Enqueue a job')
  await page.getByRole('textbox', { name: 'Payload', exact: true }).fill('{"$date": "soon"}')
  await see(page, '"soon" is no $date')
  expect(await page.getByRole('button', { name: 'Enqueue', exact: true }).isDisabled()).toBe(true)
  await expectAccessible(page)
  await page.getByLabel('Type').selectOption('Text')
  await page.getByLabel('Key', { exact: true }).fill('c7')
  await change(page, 'Enqueue', 'Enqueue this job in stuck?')
  await see(page, /It waits for .*key/)
  await follow(page, 'stuck')
  await see(page, /1 job waits for .*key/)
  await expectAccessible(page)
  await follow(page, 'Open the blocking job')
  await see(page, `Job ${holder.id}`)
})

test('a time narrows the counts, the list and its changes, and a search keeps to the state', async () => {
  const queue = mq.queue<{ order: number }>('night')
  const early = await queue.add({ order: 1 })
  await early.cancel()
  const { at } = (await (await fetch(`${broker.httpUrl}/v1/jobs?id=${early.id}`)).json()) as { at: number }
  await expect.poll(Date.now).toBeGreaterThan(at + 50)
  const later = await queue.add({ order: 1 })
  const page = await open(`queues/night?since=${new Date(at + 1).toISOString()}`)
  await follow(page, 'All 1')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining(later.id)])
  await later.cancel()
  await follow(page, 'Cancelled 1')
  await change(page, 'Remove all that match', 'Remove 1 cancelled job from')
  await see(page, 'Removed: 1 job.')

  await page.getByLabel('Filter by').selectOption('From')
  await page.getByLabel('Filter jobs').fill('2020-01-01T22:00')
  await press(page, 'Filter')
  await expect.poll(() => rowsOf(page)).toHaveLength(1)
  await queue.add({ order: 1 })
  await page.getByLabel('Filter jobs').fill('"order": 1')
  await page.keyboard.press('Enter')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining('Cancelled')])
  await expectAccessible(page)
  await follow(page, 'Charts')
  await pressByKeys(page, '7 days')
  await expectAccessible(page)
})

test('a group that misses QoS 0 gets the settings for devices, and its topics are compacted by topic', async () => {
  const { groups } = admin(broker.httpUrl)
  await groups.set('meters', { filters: ['meters/+'], storeQos0: false })
  await mq.publish('meters/a', 1, { qos: 0 })
  const page = await open('groups/meters')
  await see(page, /has missed .* with QoS 0. To get such messages/)
  await page.getByLabel('Store QoS 0').selectOption('on')
  await page.getByLabel('Order by').selectOption('keyOrTopic')
  await change(page, 'Save settings', 'Store QoS 0: from off to on.')
  await see(page, 'The settings of meters are saved.')
  expect(await groups.get('meters')).toMatchObject({ storeQos0: true, orderBy: 'keyOrTopic' })

  await follow(page, 'Policies')
  await press(page, 'Add a policy')
  await page.getByLabel('Topics', { exact: true }).fill('meters/+')
  await page.getByLabel('Compact by topic').check()
  await page.getByRole('checkbox', { name: 'Only the last message of each key', checked: true }).waitFor()
  await change(page, 'Preview', 'or of each topic without a key')
  await page.getByRole('cell', { name: 'or of each topic without a key' }).waitFor()
})

test('a schedule adds jobs to a queue, whose settings are only those of queues', async () => {
  const page = await open('schedules')
  await press(page, 'New schedule')
  for (const [name, text] of Object.entries({ Name: 'tidy', Queue: 'chores', Kind: 'sweep', When: '1s' }))
    await page.getByRole('textbox', { name, exact: true }).fill(text)
  await expectAccessible(page)
  await change(page, 'Save', 'Enqueue a job in chores every 1s?')
  await expect.poll(async () => (await mq.queue('chores').page()).jobs[0]?.kind).toBe('sweep')
  await follow(page, 'chores')
  await follow(page, 'Settings')
  await page.getByLabel('Use tenants').selectOption('on')
  await page.getByLabel('Tenant concurrency').fill('2')
  await page.getByLabel('Keep dead jobs for: unit').selectOption('days')
  await page.getByLabel('Keep dead jobs for', { exact: true }).fill('7')
  expect(await page.getByLabel(/Order by|MQTT|QoS|Topics|per second/).count()).toBe(0)
  await change(
    page,
    'Save settings',
    'Tenant concurrency: from no limit to 2. Keep dead jobs for: from no limit to 7d.',
  )
  await see(page, 'The settings of chores are saved.')
  await expect.poll(() => page.getByLabel('Tenant concurrency').inputValue()).toBe('2')
  expect(await admin(broker.httpUrl).groups.get('$queues/chores')).toMatchObject({
    tenants: { inWorkMax: 2 },
    keep: { dead: { ms: 7 * DAY_MS } },
  })
})

test('eight jobs fit a laptop, and none moves under the pointer when jobs and reasons come and go', async () => {
  const queue = mq.queue<number>('steady')
  const jobs = await queue.addAll(Array.from({ length: 8 }, (_, value) => ({ value })))
  const page = await open('queues/steady')
  const last = page.getByRole('row', { name: jobs[0]!.id })
  const place = (await last.boundingBox())!
  expect(place.y + place.height).toBeLessThanOrEqual(768)
  await last.hover()
  await jobs[5]!.remove()
  await queue.add(8)
  const newest = await queue.add(9, { delayMs: DAY_MS })
  await see(page, 'the end of a delay')
  await see(page, newest.id)
  expect(await last.boundingBox()).toEqual(place)
  await page.mouse.move(0, 0)
  await expect.poll(async () => (await rowsOf(page))[0]).toContain(newest.id)
})

test('no queue of a narrow overview moves under the pointer when one gets into trouble', async () => {
  await mq.queue('yak').add(1)
  const { items } = (await (await fetch(`${broker.httpUrl}/v1/queues?after=y`)).json()) as { items: object[] }
  const stuck = (name: string) => ({ ...items[0], name, group: `$queues/${name}` })
  const queues: object[] = ['a', 'b', 'c'].map((name) => ({ ...stuck(name), waits: [] }))
  const page = await open('cluster')
  await page.route(/v1\/queues/, (route) => route.fulfill({ json: { items: queues } }))
  await page.route(/v1\/troubles/, (route) => route.fulfill({ json: { troubles: [], count: 0, isLimited: true } }))
  // In a page that is scrolled, the browser itself would keep the place.
  await page.setViewportSize({ width: 1199, height: 1200 })
  await follow(page, 'Overview')
  await see(page, 'Throughput')
  const last = page.getByRole('link', { name: 'c', exact: true })
  await see(page, 'No alerts')
  await see(page, /(client is|clients are) connected/)
  await last.hover()
  const place = await last.boundingBox()
  const tableTop = async () => (await page.getByRole('table', { name: 'Queues' }).boundingBox())!.y
  const heldTop = await tableTop()
  queues.splice(1, 2, stuck('b'), stuck('c'))
  await see(page, '2 queues need attention.')
  expect(await last.boundingBox()).toEqual(place)
  await page.mouse.move(0, 0)
  await expect.poll(async () => (await rowsOf(page, 'Queues')).map((row) => row[0])).toEqual(['b', 'c', 'a'])
  await expect.poll(tableTop).toBeGreaterThan(heldTop)
})

test('the buttons of a wait resume a tenant, raise its limit and run the retries', async () => {
  const queue = mq.queue<number>('advised', {
    tenants: { rate: { count: 1, perMs: 3_600_000 } },
    retry: { delaysMs: [DAY_MS] },
  })
  const tenant = '<i>a&b'
  await queue.addAll([1, 2].map((value) => ({ value, tenant })))
  await queue.setTenant(tenant, { isPaused: true })
  const worker = queue.work(({ attempt }) => {
    if (attempt === 1) throw new Error('<b>closed</b>')
  })
  onTestFinished(() => worker.close())
  const page = await open('queues/advised')

  await change(page, 'Resume the tenant', 'take these jobs again?')
  await follow(page, 'Change the limit')
  await page.getByLabel('Its rate limit').fill('')
  await change(page, 'Save limits', 'from 1 to no limit')
  await page.getByRole('main').getByRole('link', { name: 'Jobs', exact: true }).click()
  await see(page, /2 jobs wait for a retry after .*<b>closed/)
  await change(page, 'Retry now', 'Run 2 retrying jobs now?')
  await expect.poll(() => queue.counts()).toMatchObject({ done: 2 })
})

test('of 2,000 queues the stuck one comes first, and sorting and filtering cover all without a request for each', async () => {
  await mq.queue('zebra').add(1)
  const { items } = (await (await fetch(`${broker.httpUrl}/v1/queues?after=z`)).json()) as { items: object[] }
  const idle = Array.from({ length: 1999 }, (_, workers) => ({
    ...items[0],
    name: `q${workers}`,
    group: `$queues/q${workers}`,
    workers,
    waits: [],
  }))
  const page = await open('cluster')
  await page.route(/v1\/queues/, (route, request) =>
    route.fulfill({
      json: request.url().endsWith('after=a%26b')
        ? { items: [...idle.slice(1000), ...items] }
        : { items: idle.slice(0, 1000), next: 'a&b' },
    }),
  )
  await follow(page, 'Queues')
  const asked = new Set<string>()
  page.on('request', (request) => asked.add(request.url()))
  const first = async () => (await rowsOf(page, 'Queues'))[0]
  await expect.poll(first).toMatch(/^zebra Stuck 1 job waits for a worker to connect \d+[sm]/)
  await see(page, '50 of 2,000')
  await press(page, 'Workers')
  await expect.poll(first).toMatch(/^q1998 Idle/)
  await page.getByLabel('Filter queues').fill('Worker to')
  await expect.poll(() => rowsOf(page, 'Queues')).toEqual([expect.stringContaining('zebra')])
  expect(asked.size).toBeLessThan(10)
  await expectAccessible(page)
})

test('a job that is done says why its result is not stored', async () => {
  const queue = mq.queue('unstored')
  await using _ = queue.work(() => Symbol())
  const job = await queue.add(1)
  await job.result().catch(() => {})
  const page = await open(`jobs/${job.id}`)
  await see(page, 'Its result is not stored.')
  await see(page, 'result is a symbol')
})

test('a dead job shows its checkpoint, and can start over', async () => {
  const queue = mq.queue('resumed')
  const worker = queue.work((job) => job.saveCheckpoint({ nextRow: 230 }).then(() => job.fail('the bank is away')))
  const job = await queue.add(1)
  await job.result().catch(() => {})
  await worker.close()
  const page = await open(`jobs/${job.id}`)
  await see(page, /nextRow/)
  await change(page, 'Start over', 'Finished steps run again.')
  await expect.poll(() => job.status()).toMatchObject({ state: 'queued' })
  expect(await job.get()).not.toHaveProperty('checkpoint')
})

test("a job's page lists its steps in pages, as text, and retries from one", async () => {
  const [queue, child] = [mq.queue('stepped'), await mq.queue('asked').add(1)]
  await child.complete('yes')
  const worker = queue.work(async (job) => {
    await job.step('<b>load</b>', () => ({ html: '<i>long</i>'.repeat(99) }))
    await job.call('ask', child)
    await job.sleep('rest', 5)
    for (let i = 0; i < 27; i++) await job.step(`row ${i}`, () => i)
    await job.fail('the bank is away')
  })
  const job = await queue.add(1)
  await job.result().catch(() => {})
  await worker.close()
  const page = await open(`jobs/${job.id}`)
  await see(page, '<b>load</b>')
  await see(page, /<i>long<.i>.*…/)
  await see(page, 'Start over')
  expect(await page.getByRole('table', { name: 'Steps' }).getByRole('link').allTextContents()).toEqual([child.id])
  await expectAccessible(page)
  await press(page, 'Last page')
  await see(page, '26 to 30 of 30')
  await change(page, 'Retry from here: row 22', 'They run again.')
  await see(page, '<b>load</b>')
  expect([(await job.status()).state, (await job.steps()).length]).toEqual(['queued', 25])
})

test("a job's page shows its output live, as text", async () => {
  const job = await mq.queue('written').add(1)
  const page = await open(`jobs/${job.id}`)
  const worker = mq.queue('written').work(async (own) => {
    await own.write('<b>first</b> line\n')
    await see(page, /<b>first/)
    await own.write('second line')
  })
  await see(page, /first<.b> line\s+second line/)
  await expectAccessible(page)
  await worker.close()
})

test('a waiting job is completed with a result, after a confirmation', async () => {
  const job = await mq.queue('approvals').add(1, { delayMs: 3_600_000 })
  const page = await open(`jobs/${job.id}`)
  await page.getByRole('button', { name: 'Complete' }).click()
  await page.getByLabel('Result', { exact: true }).fill('9007199254740993')
  await see(page, 'Put long numbers in quotes.')
  await page.getByLabel('Result', { exact: true }).fill('{')
  await see(page, /not valid JSON/)
  await expectAccessible(page)
  await page.getByLabel('Result', { exact: true }).fill('{"approved": true}')
  await change(page, 'Mark as done', 'Its handler will not run.')
  expect(await job.result()).toEqual({ approved: true })
})
