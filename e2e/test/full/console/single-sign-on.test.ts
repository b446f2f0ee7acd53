import { missing } from '@gomq/test-support/node'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser } from '../../support/clients/browser.js'
import { AS_ROOT, addRootAndRole, ask, person } from '../../support/clients/sign-on.js'
import { ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { nginxMissing, startNginx } from '../../support/processes/nginx-process.js'
import { TestProvider } from '../../support/processes/test-provider.js'

let browser: Browser
let provider: TestProvider
let broker: BrokerProcess

beforeAll(async () => {
  provider = await TestProvider.start()
  broker = await BrokerProcess.start({ env: provider.env })
  await addRootAndRole(broker)
  if (browserMissing === undefined) browser = await launchBrowser()
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await browser?.close()
  provider[Symbol.dispose]()
  await broker[Symbol.asyncDispose]()
})

/** Opens a link into the console, in a tab without cookies. */
async function open(url: string, link = 'users'): Promise<Page> {
  provider.register([url])
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  await page.goto(`${url}/#/${link}`)
  return page
}

const click = (page: Page, name = 'Single sign-on') => page.getByRole('button', { name }).click()

async function expectSignIn(url: string): Promise<Page> {
  provider.person = person('ann')
  const page = await open(url)
  // A follower answers like this until it knows the new token.
  await page.route('**/version', (route) => route.fulfill({ status: 401 }))
  await click(page)
  await page.getByText('Single sign-on cannot change users.').waitFor()
  expect(page.url()).toBe(`${url}/#/users`)
  return page
}

test('a person signs in at the provider, arrives at the link, and signs out', async () => {
  const page = await expectSignIn(broker.httpUrl)
  await click(page, 'Sign out')
  await page.getByRole('button', { name: 'Single sign-on' }).waitFor()
  await expect.poll(async () => (await ask(broker, 'GET /v1/tokens', AS_ROOT)).items).toEqual([])
  await expectAccessible(page)
})

test('two tabs sign in at once, and neither a reload nor an old answer of the provider disturbs them', async () => {
  provider.register([broker.httpUrl])
  provider.person = person('ann')
  await using context = await browser.newContext()
  const tabs = [await context.newPage(), await context.newPage()]
  const started = new Map<Page, string>()
  for (const tab of tabs) {
    await tab.route(`${provider.issuer}/**`, (route) => route.fulfill({ contentType: 'text/html', body: 'Log in' }))
    await tab.goto(broker.httpUrl)
    await click(tab)
    await tab.waitForURL(`${provider.issuer}/**`)
    started.set(tab, tab.url())
  }
  for (const [tab, url] of started) {
    const answer = await provider.visit(url)
    await tab.goto(answer)
    await tab.getByRole('button', { name: 'Sign out' }).waitFor()
    await tab.reload()
    await tab.goto(answer)
    await click(tab, 'Sign out')
    await tab.getByRole('button', { name: 'Single sign-on' }).waitFor()
    expect(await tab.getByText('started no sign-in').count()).toBe(0)
  }
})

test('a person signs in under the path of a proxy', async ({ skip }) => {
  skip(nginxMissing !== undefined, nginxMissing)
  await using nginx = await startNginx(`location /gomq/ { proxy_pass ${broker.httpUrl}/; }`)
  await expectSignIn(`${nginx.url}/gomq`)
})

test('a person signs in through a follower', async ({ skip }) => {
  skip(missing('etcd') !== undefined, missing('etcd'))
  await using cluster = await ClusterProcesses.start({ env: provider.env })
  const leader = await cluster.leader()
  await addRootAndRole(leader)
  await expectSignIn(cluster.others(leader)[0]!.httpUrl)
})

test('the page shows refusals, and takes a password while the provider hangs', async () => {
  // Until the hanging request times out, later sign-ins at the same broker share it.
  await using broker = await BrokerProcess.start({ env: provider.env })
  await addRootAndRole(broker)
  const page = await open(broker.httpUrl)
  const alerted = (hasText: string) => page.getByRole('alert').filter({ hasText }).waitFor()
  provider.person = 'denied'
  await click(page)
  await alerted('access_denied')
  expect(page.url()).toBe(`${broker.httpUrl}/#/users`)
  await page.goto(`${broker.httpUrl}/?code=foreign&state=foreign#/users`)
  await alerted('started no sign-in')

  provider.faults['/.well-known/openid-configuration'] = () => {}
  await click(page)
  await page.getByLabel('Name').fill(ROOT.name)
  await page.getByLabel('Password').fill(ROOT.password)
  expect(await page.getByRole('button', { name: 'Sign in' }).isEnabled()).toBe(true)
  await click(page, 'Sign in')
  await page.getByRole('button', { name: 'Add a user' }).waitFor()
})

test('beside the user anonymous the console offers to sign in, and shows a refusal', async () => {
  await using own = await BrokerProcess.start({ env: provider.env })
  await addRootAndRole(own, { keepAnonymous: true })
  const page = await open(own.httpUrl, '')
  await page.getByRole('navigation').getByRole('button', { name: 'Sign in' }).click()
  provider.person = 'denied'
  await click(page)
  await page.getByRole('alert').filter({ hasText: 'access_denied' }).waitFor()
  provider.person = person('ann')
  await click(page)
  await page.getByRole('navigation').getByText('ann@example.com').waitFor()
})

test('a sign-out that cannot revoke its token names that token', async () => {
  const page = await expectSignIn(broker.httpUrl)
  await page.route(/\/v1\/tokens/, (route) =>
    route.request().method() === 'DELETE' ? route.abort() : route.continue(),
  )
  await click(page, 'Sign out')
  const warning = await page.getByRole('alert').filter({ hasText: 'could not be revoked' }).textContent()
  const { items } = await ask(broker, 'GET /v1/tokens', AS_ROOT)
  expect(items!.filter(({ name }) => warning!.includes(`"${name}"`))).toHaveLength(1)
  expect(await page.evaluate("sessionStorage.getItem('gomq-session')")).toBeNull()
})
