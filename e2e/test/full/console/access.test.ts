import { connect } from '@gomq/client'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { change, fill, follow, press, rowsOf, see, seeAtField, signIn } from '../../support/clients/console-steps.js'
import { AS_ROOT, ask } from '../../support/clients/sign-on.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

let browser: Browser

beforeAll(async () => {
  if (browserMissing === undefined) browser = await launchBrowser()
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(() => browser?.close())

const BO = { name: 'bo', password: 'battery staple' }

async function signedIn(broker: BrokerProcess, path: string, user: typeof BO = ROOT): Promise<Page> {
  const page = await openConsole(browser, `${broker.httpUrl}/#/${path}`)
  await signIn(page, user)
  return page
}

async function withRoot(): Promise<BrokerProcess> {
  const broker = await BrokerProcess.start()
  await addUser(broker.httpUrl, { ...ROOT, publish: ['#'], administer: ['#'] })
  return broker
}

async function givePassword(page: Page, password: string = ROOT.password): Promise<void> {
  await fill(page, 'Your own password', password)
  await page.keyboard.press('Enter')
}

/** Returns a function that lists the refusals which the page has shown since this call, however briefly. */
async function watchFlashes(page: Page): Promise<() => Promise<string[]>> {
  await page.evaluate(`window.flashes = []
    new MutationObserver(() => flashes.push(...(/Sign in to GoMQ|without a login cannot/.exec(document.body.textContent) ?? [])))
      .observe(document.body, { childList: true, subtree: true, characterData: true })`)
  return () => page.evaluate('flashes')
}

const secretOf = async (page: Page, hasText: string) =>
  (await page.getByRole('status').filter({ hasText }).locator('code').textContent())!

const statusAs = async (broker: BrokerProcess, name: string, password: string) =>
  (await ask(broker, 'GET /v1/users', { authorization: authorizationOf({ name, password }) })).status

test('the first user chooses a password and is signed in, and clients without a login can be kept', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const page = await openConsole(browser, `${broker.httpUrl}/#/users`)
  await page.waitForResponse(/users\/anonymous/)
  await fill(page, 'Name', ' root ')
  await press(page, 'Add')
  await seeAtField(page, 'Password', 'Fill in this field.')
  await fill(page, 'Password', ` ${ROOT.password}`)
  await press(page, 'Add')
  await seeAtField(page, 'Password', 'Password begins or ends with a space')
  await fill(page, 'Password', ROOT.password)
  await press(page, 'Add')
  await see(page, 'All clients without a login (1 connected now) are disconnected.')
  await page.getByLabel('Keep clients without a login').check()
  const flashes = await watchFlashes(page)
  await change(page, 'Add', 'Add root as an administrator?')
  await see(page, 'root is added.')
  await page.waitForResponse(/v1\/clients\?/)
  expect(await flashes()).toEqual([])
  await press(page, 'Remove: anonymous')
  await mq.publish('jobs', 'still connected')
  await givePassword(page)
  await see(page, 'Remove anonymous? Its clients (1 connected now) are disconnected')
  await press(page, 'Yes')
  await see(page, 'anonymous is removed.')
  expect((await ask(broker, 'GET /v1/users')).status).toBe(401)
})

test('an administrator sets up a team: a role, its user, a change of both, and a token', async () => {
  await using broker = await withRoot()
  const page = await signedIn(broker, 'roles')
  await press(page, 'Add a role')
  await fill(page, 'Name', 'billing')
  await fill(page, 'May publish', 'orders/#/paid')
  await fill(page, 'May not use', '"orders/top secret"')
  await page.keyboard.press('Enter')
  await givePassword(page, 'a wrong one')
  await see(page, 'The password is wrong.')
  await expectAccessible(page)
  await givePassword(page)
  await seeAtField(page, 'May publish', 'must be the whole last level')
  await fill(page, 'May publish', 'orders/#, "mail')
  await press(page, 'Add')
  await seeAtField(page, 'May publish', 'A closing quote is missing.')
  await fill(page, 'May publish', 'orders/#, mail')
  await change(page, 'Add', 'Its users may publish orders/#, mail; not use "orders/top secret".')
  await see(page, 'The role billing is saved.')
  await press(page, 'Add a role')
  await fill(page, 'Name', 'billing')
  await press(page, 'Add')
  await seeAtField(page, 'Name', 'There is a role "billing" already')

  await follow(page, 'Users')
  await press(page, 'Add a user')
  await fill(page, 'Name', 'root')
  await page.getByLabel('billing').check()
  await change(page, 'Add', 'has the role billing')
  await seeAtField(page, 'Name', 'There is a user "root" already')
  await fill(page, 'Name', 'shop')
  await expectAccessible(page)
  await change(page, 'Add', 'Add shop?')
  const first = await secretOf(page, 'The password of shop')
  await press(page, 'I have saved it')
  await using shop = await connect(broker.url, { username: 'shop', password: first })
  await shop.publish('orders/eu', 1)
  await expect(shop.publish('orders/top secret', 1)).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })

  await press(page, 'Edit: shop')
  await page.getByLabel('monitor').check()
  await ask(broker, 'PUT /v1/users', AS_ROOT, { name: 'shop', roles: [] })
  await press(page, 'Save')
  await see(page, 'The user "shop" was changed meanwhile')
  await ask(broker, 'PUT /v1/users', AS_ROOT, { name: 'shop', roles: ['billing'], administer: ['mail'] })
  await expect.poll(async () => (await rowsOf(page, 'Users'))[1]).toContain('billing administer mail')

  await press(page, 'Edit: shop')
  await expect.poll(() => page.getByLabel('monitor').isChecked()).toBe(false)
  await page.getByLabel('Logs in with').selectOption('a generated password')
  await fill(page, 'Accept the old one for', '1h')
  await fill(page, 'May subscribe', 'stock/#')
  await change(page, 'Save', 'or with the old one for 1h')
  const second = await secretOf(page, 'The password of shop')
  expect([await statusAs(broker, 'shop', first), await statusAs(broker, 'shop', second)]).toEqual([200, 200])
  await expect.poll(async () => (await rowsOf(page, 'Users'))[1]).toMatch(/works until .* billing subscribe stock/)

  await follow(page, 'Roles')
  await press(page, 'Edit: billing')
  await fill(page, 'May publish', 'orders/#')
  await ask(broker, 'PUT /v1/roles', AS_ROOT, { name: 'billing', publish: ['mail'] })
  await press(page, 'Save')
  await see(page, 'The role "billing" was changed meanwhile')
  await expect.poll(() => rowsOf(page, 'Roles')).toEqual([expect.stringContaining('publish mail')])
  await press(page, 'Edit: billing')
  await expect.poll(() => page.getByLabel('May publish', { exact: true }).inputValue()).toBe('mail')
  await fill(page, 'May publish', 'orders/#')
  await change(page, 'Save', 'Change the role billing?')
  await see(page, 'The role billing is saved.')
  expect((await ask(broker, 'GET /v1/roles', AS_ROOT)).items).toEqual([
    { name: 'billing', publish: ['orders/#'], subscribe: [], administer: [], deny: ['orders/top secret'] },
  ])
  await change(page, 'Remove: billing', /Remove the role billing\? .*user/)
  await see(page, 'There are no roles')
  await page.locator('h1:focus').waitFor()

  await follow(page, 'Tokens')
  await press(page, 'Make a token')
  await fill(page, 'Name', 'deploy')
  await fill(page, 'For the user', 'shop')
  await fill(page, 'Expires in', '90 days')
  await change(page, 'Make', 'Make a token with the permissions of shop? It expires in 90d.')
  const bearer = { authorization: `Bearer ${await secretOf(page, 'The token deploy of shop is gomq')}` }
  await expectAccessible(page)
  expect((await ask(broker, 'GET /v1/users', bearer)).items).toMatchObject([{ name: 'shop' }])
  await change(page, 'Revoke: deploy of shop', 'Revoke the token deploy of shop?')
  await see(page, 'The token deploy is revoked.')
  expect((await ask(broker, 'GET /v1/users', bearer)).status).toBe(401)
})

test('a user without permissions has only the controls for their own password and tokens', async () => {
  await using broker = await withRoot()
  await addUser(broker.httpUrl, { ...BO, subscribe: ['#'] }, ROOT)
  await ask(broker, 'POST /v1/publish', AS_ROOT, { topic: 'news', body: 'hello' })
  const page = await signedIn(broker, 'users', BO)
  await press(page, 'Change your password')
  await fill(page, 'New password', 'a better one')
  await fill(page, 'The same again', 'a batter one')
  await press(page, 'Change')
  await givePassword(page, BO.password)
  await seeAtField(page, 'The same again', 'The two passwords differ.')
  await fill(page, 'The same again', 'a better one')
  const flashes = await watchFlashes(page)
  await change(page, 'Change', 'Change your password?')
  await expect.poll(async () => (await ask(broker, 'GET /v1/tokens', AS_ROOT)).items).toHaveLength(1)
  await see(page, 'Your password is changed.')
  expect(await flashes()).toEqual([])
  expect([await statusAs(broker, 'bo', BO.password), await statusAs(broker, 'bo', 'a better one')]).toEqual([401, 200])

  for (const [path, text, buttons] of [
    ['users', 'You see only your own.', ['Change your password']],
    ['roles', 'You see only your own.', []],
    ['tokens', 'this session', ['Make a token', 'Revoke']],
    ['policies', 'There are no policies.', []],
    ['disk', 'Counted at', []],
    ['topics/news', 'hello', ['Stored messages', 'New messages as they arrive']],
  ] as const) {
    await page.goto(`${broker.httpUrl}/#/${path}`)
    await Promise.all([page.waitForResponse(/users\/rights/), page.reload()])
    await see(page, text)
    await expect
      .poll(() => page.locator('main').locator('button, summary').allInnerTexts(), { message: path })
      .toEqual(buttons)
    expect(await page.getByRole('link', { name: 'Cluster' }).count()).toBe(0)
  }
})

test('nothing of a user stays after a sign-out, although the broker hangs', async () => {
  await using broker = await withRoot()
  await addUser(broker.httpUrl, BO, ROOT)
  const page = await signedIn(broker, 'users')
  await press(page, 'Add a user')
  await fill(page, 'Name', 'shop')
  await press(page, 'Add')
  await givePassword(page)
  await press(page, 'Yes')
  const password = await secretOf(page, 'The password of shop')
  await page.goto(`${broker.httpUrl}/#/jobs?text=shop`)
  await page.route(/v1\/tokens\?/, () => {})
  await press(page, 'Sign out')
  const expectClean = async () => {
    expect(await page.content()).not.toContain(password)
    expect(`${page.url()} ${await page.locator('body').textContent()}`).not.toContain('shop')
  }
  await see(page, 'Sign in to GoMQ')
  await expectClean()
  await page.unroute(/v1\/tokens\?/)
  await signIn(page, BO)
  await follow(page, 'Tokens')
  await expectClean()
  await press(page, 'Make a token')
  await fill(page, 'Name', 'mine')
  await press(page, 'Make')
  await page.getByLabel('Your own password').waitFor()
  expect(await page.getByText('is wrong').count()).toBe(0)
})

test('a visitor without a login is offered no first user, and a producer finds its own jobs and enqueues', async () => {
  await using broker = await BrokerProcess.start()
  await addUser(broker.httpUrl, { ...ROOT, publish: ['#'], administer: ['#'], keepAnonymous: true })
  await addUser(broker.httpUrl, { ...BO, publish: ['mails'] }, ROOT)
  await ask(broker, 'POST /v1/jobs', AS_ROOT, { queue: 'mails', body: 'of root' })
  const page = await openConsole(browser, `${broker.httpUrl}/#/users`)
  await see(page, 'A visitor without a login cannot change users.')
  expect(await page.locator('main button').count()).toBe(0)
  await press(page, 'Sign in')
  await signIn(page, BO)
  await page.getByRole('button', { name: 'Sign out' }).waitFor()
  await page.goto(`${broker.httpUrl}/#/queues/mails`)
  await press(page, 'Enqueue a job')
  await change(page, 'Enqueue', 'Enqueue this job in mails?')
  await follow(page, 'mails')
  await see(page, 'You may enqueue jobs here')
  await expect.poll(() => rowsOf(page)).toEqual([expect.stringContaining('{}')])
})
