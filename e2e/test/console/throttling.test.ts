import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { browserMissing, expectAccessible, launchBrowser, openConsole } from '../support/clients/browser.js'
import { addUser, ROOT } from '../support/clients/users.js'
import { BrokerProcess } from '../support/processes/broker-process.js'

test.skipIf(browserMissing)('on-call throttles a queue across a deployment, and sees the environment', async () => {
  const browser = await launchBrowser()
  onTestFinished(() => browser.close())
  await using broker = await BrokerProcess.start({ args: ['--environment', 'production <b>eu</b>'] })
  const [all, { password }] = [['#'], ROOT]
  await addUser(broker.httpUrl, { ...ROOT, publish: all, subscribe: all, administer: all })
  await addUser(
    broker.httpUrl,
    { name: 'olga', password, roles: ['monitor'], subscribe: ['shop/#'], administer: ['shop/#'] },
    ROOT,
  )
  await using mq = await connect(broker.url, { username: ROOT.name, password })
  const deploy = (inWorkMax: number) => mq.queue('shop/imports', { inWorkMax }).work(() => {}).ready
  const stored = () => admin(mq).groups.get('$queues/shop/imports')
  await deploy(20)

  const page = await openConsole(browser, `${broker.httpUrl}/#/queues`)
  const change = async (name: string) => {
    await page.getByRole('button', { name }).click()
    await page.getByRole('button', { name: 'Yes' }).click()
  }
  await page.getByLabel('Name').fill('olga')
  await page.getByLabel('Password').fill(password)
  await page.keyboard.press('Enter')
  expect(await page.getByLabel('Environment').textContent()).toBe('production <b>eu</b>')
  await page.getByRole('link', { name: 'imports' }).first().click()
  await page.getByRole('link', { name: 'Settings' }).click()
  await expect.poll(() => page.title()).toContain('[production <b>eu</b>] ')
  await page.getByLabel('Global concurrency').fill('2')
  await page.getByLabel('Rate limit').fill('5')
  await change('Save settings')
  await page.getByText(/Pinned by olga.*In the code: 20/).waitFor()
  await page.getByText('Without the pin: no limit').waitFor()

  await deploy(30)
  await page.getByText('In the code: 30').waitFor()
  expect((await stored()).inWorkMax).toBe(2)
  await expectAccessible(page)
  await change('Unpin: Concurrency')
  await expect.poll(stored).toMatchObject({ inWorkMax: 30 })

  await page.getByLabel('Rate limit').fill('7')
  await page.getByLabel('Pin, so that').uncheck()
  await change('Save settings')
  await expect.poll(stored).toMatchObject({ rate: { count: 7 } })
  expect((await stored()).pins).toBeUndefined()
})
