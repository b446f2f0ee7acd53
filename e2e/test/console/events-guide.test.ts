import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser } from '../support/clients/browser.js'
import { blocksOf } from '../support/installing/doc-blocks.js'
import { readPage } from '../support/installing/doc-pages.js'
import { LinkedProject } from '../support/installing/linked-project.js'
import { embeddedBroker } from '../support/processes/embedded-broker.js'

test('the server in the guide on events shows the progress and the end of a job in a browser', async ({ skip }) => {
  skip(browserMissing !== undefined, browserMissing)
  const [broker, browser] = await Promise.all([embeddedBroker(), launchBrowser()])
  onTestFinished(() => browser.close())
  const { directory } = new LinkedProject()
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  // The handler takes each step when the page has shown the last one.
  const program = blocksOf(readPage('docs/guides/queues/events.md'))
    .at(-1)!
    .text.replace('gomq://127.0.0.1:9000', broker.url)
    .replace('setTimeout(200)', "EventEmitter.once(process.stdin, 'data')")
  const server = spawn(process.execPath, ['--input-type=module', '-e', program], {
    cwd: directory,
    stdio: ['pipe', 'pipe', 'inherit'],
  })
  onTestFinished(() => void server.kill('SIGKILL'))
  const page = await browser.newPage()
  await page.goto(String(await once(server.stdout, 'data')).trim())
  await page.getByRole('button').click()
  for (let percent = 10; percent <= 100; percent += 10) {
    await expect.poll(() => page.locator('progress').getAttribute('value')).toBe(String(percent))
    server.stdin.write('\n')
  }
  await expect.poll(() => page.locator('output').textContent()).toBe('completed')
})
