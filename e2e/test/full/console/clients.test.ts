import { connect } from '@gomq/client'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { follow, press, rowsOf, see } from '../../support/clients/console-steps.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const MARKUP = '<img src=x>/?#%'

let browser: Browser
let broker: BrokerProcess

beforeAll(async () => {
  if (browserMissing !== undefined) return
  ;[browser, broker] = await Promise.all([launchBrowser(), BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })])
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(async () => {
  await browser?.close()
  await broker?.stop()
})

test('the page Clients and the search field find an absent device, and two that share an id', async () => {
  const device = (clientId: string, url = broker.mqttUrl) => connectMqtt(url, { clientId, reconnectPeriod: 0 })
  const page = await openConsole(browser, `${broker.httpUrl}/#/clients`)
  const history = () => rowsOf(page, 'Recent disconnects and refusals')
  for (const id of ['x'.repeat(120), 'till-77']) (await device(id)).stream.destroy()
  await device(MARKUP)
  await (await device(MARKUP, broker.httpUrl.replace('http', 'ws'))).subscribeAsync(['prices/#', '$share/tills/sales'])
  await expect.poll(history).toHaveLength(3)
  await expectAccessible(page)
  await page.getByLabel('Filter clients').fill('IMG')
  await expect.poll(history).toEqual([expect.stringContaining('same id from elsewhere')])
  await page.getByRole('link', { name: MARKUP }).first().click()
  for (const text of [`Client ${MARKUP}`, 'prices/#', 'Worker of', 'MQTT/WebSocket']) await see(page, text)
  expect(await page.locator('main img').count()).toBe(0)
  await expectAccessible(page)
  await page.getByLabel('Find', { exact: true }).fill('till-7')
  await page.keyboard.press('Enter')
  await follow(page, 'Client till-77')
  await expect.poll(history).toEqual([expect.stringContaining('connection lost')])
  const { stdout } = await gomqctl(broker, ['clients', '--contains', 'till'])
  expect(stdout).toMatch(/^till-77\tno\tmqtt\t127.0.0.1:\d+\t1\t0\t\S+\tlost\n$/)
})

test('the overview leads to a device that keeps dropping, whose page shows its will and disconnects it', async () => {
  const will = { topic: 'lamps/7/state', payload: Buffer.from('offline'), qos: 1, retain: false } as const
  const lamp = () => connectMqtt(broker.mqttUrl, { clientId: 'lamp-7', reconnectPeriod: 0, keepalive: 600, will })
  for (let i = 0; i < 3; i++) await lamp()
  await (await lamp()).subscribeAsync('lamps/7/set', { qos: 1 })
  const page = await openConsole(browser, broker.httpUrl)
  await see(page, 'Keeps dropping')
  await expectAccessible(page)
  await follow(page, 'lamp-7')
  await see(page, 'offline to lamps/7/state, QoS 1')
  await expect.poll(() => page.locator('main h2').allTextContents()).toContain('Subscriptions')
  expect(await page.locator('main .empty').count()).toBe(0)
  await press(page, 'Disconnect')
  await see(page, 'This triggers its will.')
  await expectAccessible(page)
  await press(page, 'Yes')
  for (const text of ['Not connected.', 'Disconnected: by an operator']) await see(page, text)
})

test('the search goes on by itself, and can be stopped and continued', async () => {
  await gomqctl(broker, ['-t', 'orders', '-q', '1', 'pub', 'order-1007'])
  const page = await openConsole(browser, broker.httpUrl)
  let requests = 0
  await page.route(/messages\/search.*match=whole/, (route) =>
    route.fulfill({ json: { items: [], since: 0, next: 1e6 - ++requests } }),
  )
  await page.getByLabel('Find', { exact: true }).fill('order-1007')
  await page.keyboard.press('Enter')
  await expect.poll(() => requests).toBeGreaterThan(2)
  await press(page, 'Stop')
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await press(page, 'Search further back')
  await expect.poll(() => rowsOf(page, 'Messages')).toEqual([expect.stringContaining('order-1007')])
})

test('Enter saves the settings of a queue, and a filter says Error once', async () => {
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close())
  await mq.queue('mail').add('x')
  const page = await openConsole(browser, `${broker.httpUrl}/#/queues/mail?error=Error:+full`)
  expect(await page.locator('.chip').textContent()).toBe('Error: full')
  await follow(page, 'Settings')
  await page.locator('.settings input').first().fill('7')
  await page.keyboard.press('Enter')
  await see(page, 'Save?')
  await page.keyboard.press('Enter')
  await see(page, 'The settings of mail are saved.')
})

test('a fleet without jobs sees its readers, retained values, charts and troubles', async () => {
  await using fleet = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  for (const line of ['-t lamps/state -q 1 pub --retain 1 lit', 'groups set meters readings --store-qos0 off'])
    await gomqctl(fleet, line.split(' '))
  await fleet.restart()
  const device = (clientId: string) => connectMqtt(fleet.mqttUrl, { clientId, reconnectPeriod: 0 })
  const lamp = await device('lamp')
  await lamp.subscribeAsync('lamps/#')
  for (const topic of ['readings', '$own']) await lamp.publishAsync(topic, '7')
  const page = await openConsole(browser, fleet.httpUrl)
  for (const id of ['cam-a', 'cam-b', 'cam-c']) {
    ;(await device(id)).stream.destroy()
    await expect.poll(async () => (await gomqctl(fleet, ['clients', 'history'])).stdout).toContain(id)
  }
  for (const text of ['some clients and groups need attention', 'Misses QoS 0 messages: meters', 'refused: lamp'])
    await see(page, text)
  await expect
    .poll(() => page.locator('.chart h2').allTextContents())
    .toEqual(['Messages', 'Connections', 'Disk space'])
  await expectAccessible(page)
  await follow(page, 'a client at 127.0.0.1 (changing ids)')
  await expect
    .poll(() => rowsOf(page, 'Recent disconnects and refusals'))
    .toContainEqual(expect.stringContaining('last of 3 ids'))
  await follow(page, 'Topics')
  await expect
    .poll(() => page.locator('.tree .tree li').allTextContents())
    .toEqual([expect.stringMatching(/^stateretainedlit1 message.*ago1 reader$/)])
  await expectAccessible(page)
})

test('the page of clients lists a connected device once, and sorts numbers by their value', async () => {
  await using fleet = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const device = (id: number) =>
    connectMqtt(fleet.mqttUrl, { clientId: `till-${id}`, clean: false, reconnectPeriod: 0 })
  for (const id of [10, 2, 1]) await device(id)
  await (await device(3)).endAsync()
  const page = await openConsole(browser, `${fleet.httpUrl}/#/clients`)
  const idsOf = async (table: string) => (await rowsOf(page, table)).map((row) => /till-\d+/.exec(row)![0])
  await expect.poll(() => idsOf('Connected clients')).toEqual(['till-1', 'till-2', 'till-10'])
  await expect.poll(() => idsOf('Sessions of absent clients')).toEqual(['till-3'])
})
