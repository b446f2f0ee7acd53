import { connect, type GomqClient } from '@gomq/client'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, see } from '../../support/clients/console-steps.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const DAY_MS = 86_400_000
const rate = { count: 100_000, perMs: DAY_MS, burst: 100_000, costPerJob: 250 }

let browser: Browser
let broker: BrokerProcess
let mq: GomqClient

beforeAll(async () => {
  if (browserMissing !== undefined) return
  ;[browser, broker] = await Promise.all([launchBrowser(), BrokerProcess.start()])
  mq = await connect(broker.url)
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await mq?.close()
  await browser?.close()
  await broker?.stop()
})

const open = (path: string, width?: number) => openConsole(browser, `${broker.httpUrl}/#/${path}`, width)

/** A queue in which each of these tenants has used up its budget, and has a job that waits. */
async function spentQueue(name: string, tenants: readonly string[]) {
  const queue = mq.queue<number>(name, { rate: { ...rate, count: 10_000_000, burst: 10_000_000 }, tenants: { rate } })
  const worker = queue.work((job) => job.charge(job.value))
  onTestFinished(() => worker.close())
  for (const tenant of tenants) await (await queue.add(120_000, { tenant })).result()
  return await queue.addAll(tenants.map((tenant) => ({ value: 300, tenant })))
}

test('at 1,280 px the box of waits shows two budgets whole', async () => {
  await spentQueue('wide', ['northwind-traders', 'contoso-pharmaceuticals'])
  const page = await open('queues/wide', 1280)
  const box = page.getByRole('region', { name: 'Why jobs wait' })
  await box.getByText('contoso').waitFor()
  expect(await box.evaluate((element) => element.scrollHeight - element.clientHeight)).toBe(0)
})

test('an operator resets what a tenant and the queue have used, and a rate without a cost inherits it', async () => {
  const [waiting] = await spentQueue('plans', ['acme'])
  const page = await open('queues/plans?view=tenants&tenant=acme')
  await change(page, 'Reset usage', 'Discard what this tenant has used')
  await see(page, 'The usage is reset from 120,000 to 0.')
  await waiting!.result()
  await page.getByLabel('Its rate cost per job').fill('')
  await change(page, 'Save limits', 'Yes')
  await see(page, 'The limits are saved.')
  await page.reload()
  await expect.poll(() => page.getByLabel('Its rate cost per job').inputValue()).toBe('250')
  await page.getByRole('link', { name: 'Settings' }).click()
  await page.getByRole('button', { name: 'Save settings' }).waitFor()
  await change(page, 'Reset usage', 'Discard what plans has used')
  await see(page, 'The usage is reset from 120,300 to 0.')
})
