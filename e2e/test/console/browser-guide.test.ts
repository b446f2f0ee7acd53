import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser } from '../support/clients/browser.js'
import { blocksOf } from '../support/installing/doc-blocks.js'
import { readPage } from '../support/installing/doc-pages.js'
import { ExampleProcess } from '../support/installing/example-process.js'
import { LinkedProject } from '../support/installing/linked-project.js'
import { BrokerProcess } from '../support/processes/broker-process.js'

test("the guide's page shows each notice of its user once, across restarts of server and broker", async ({ skip }) => {
  skip(browserMissing !== undefined, browserMissing)
  await using broker = await BrokerProcess.start()
  await using browser = await launchBrowser()
  await using mq = await connect(broker.url)
  using project = new LinkedProject()
  const port = await freePort()
  const program = blocksOf(readPage('docs/guides/topics/browser.md'))[0]!
    .text.replace('3000', String(port))
    .replace('gomq://127.0.0.1:9000', broker.url)
  const serve = async () => {
    const server = new ExampleProcess([process.execPath, '--input-type=module', '-e', program], project.directory, {})
    onTestFinished(() => server.signal('SIGKILL'))
    await server.untilPrinted(['listening'], 30_000)
    return server
  }
  const page = await browser.newPage()
  const sent: string[] = []
  const notify = (text: string, qos: 0 | 1 = 1) => {
    sent.push(text)
    return mq.publish('notices/ann', text, { qos })
  }
  const expectAllShown = () => expect.poll(() => page.locator('li').allTextContents()).toEqual(sent)

  const first = await serve()
  expect((await fetch(`http://127.0.0.1:${port}/events`)).status).toBe(401)
  await mq.publish('notices/bob', 'private')
  await notify('<b>two\n\nlines</b>')
  await page.goto(`http://127.0.0.1:${port}/login`)
  await expectAllShown()
  await notify('not stored', 0)
  await expectAllShown()

  expect(await first.outcome(0)).toMatchObject({ stderr: '' })
  await notify('while the server was down')
  await serve()
  await expectAllShown()

  await broker.kill()
  await broker.restart()
  await notify('after the restart of the broker')
  await expectAllShown()
})
