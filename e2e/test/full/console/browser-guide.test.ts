import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser } from '../../support/clients/browser.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { nginxMissing, startNginx } from '../../support/processes/nginx-process.js'

const MISSING = browserMissing ?? nginxMissing

const PROGRAMS = blocksOf(readPage('docs/guides/topics/browser.md'))
  .map(({ text }) => text)
  .filter((text) => text.includes('createServer'))

test("the guide's page shows each notice of its user once, across restarts of server and broker", async ({ skip }) => {
  skip(MISSING !== undefined, MISSING)
  await using broker = await BrokerProcess.start()
  await using browser = await launchBrowser()
  await using mq = await connect(broker.url)
  const { origin, serve } = await serverOf(PROGRAMS[0]!, broker)
  const page = await browser.newPage()
  const sent: string[] = []
  const notify = (text: string, qos: 0 | 1 = 1) => {
    sent.push(text)
    return mq.publish('notices/ann', text, { qos })
  }
  const expectAllShown = () => expect.poll(() => page.locator('li').allTextContents()).toEqual(sent)

  const first = await serve()
  expect((await fetch(`${origin}/events`)).status).toBe(401)
  await mq.publish('notices/bob', 'private')
  await notify('<b>two\n\nlines</b>')
  await page.goto(`${origin}/login`)
  await expectAllShown()
  await notify('not stored', 0)
  await expectAllShown()

  const refused = page.waitForResponse((answer) => answer.status() === 502)
  expect(await first.outcome(0)).toMatchObject({ stderr: '' })
  await refused
  await mq.publish('notices/ann', 2n ** 60n)
  await notify('while the server was down')
  const second = await serve()
  await expectAllShown()
  await expect.poll(() => second.stderr).toContain('skipped a message')

  await broker.kill()
  await broker.restart()
  await notify('after the restart of the broker')
  await expectAllShown()

  await second.outcome(0)
  await using empty = await BrokerProcess.start()
  await using other = await connect(empty.url)
  sent.push('from a shorter log')
  await other.publish('notices/ann', sent.at(-1))
  await serve(empty)
  await expectAllShown()
})

test("the guide's page shows the exact output of a job across a reload, a retry and a restart", async ({ skip }) => {
  skip(MISSING !== undefined, MISSING)
  await using broker = await BrokerProcess.start()
  await using browser = await launchBrowser()
  await using mq = await connect(broker.url)
  const { text } = blocksOf(readPage('docs/guides/queues/output.md'))[0]!
  // The handler writes a word for each signal, and its first attempt fails at the third.
  const step = `await once(process, 'SIGUSR2'); if (job.attempt === 1 && word === 'arrives') throw new Error('failed')`
  const stepwise = text.replace('await setTimeout(300)', `console.log(job.attempt + word); ${step}`)
  const { origin, serve } = await serverOf(
    `import { once } from 'node:events'\n${stepwise}process.on('SIGUSR2', () => {})`,
    broker,
  )
  const [server, page] = [await serve(), await browser.newPage()]
  const expectShown = (shown: string) => expect.poll(() => page.locator('p').textContent()).toBe(shown)
  const advance = async (waitingAt: string, shown: string) => {
    await server.untilPrinted([waitingAt], 30_000)
    server.signal('SIGUSR2')
    await expectShown(shown)
  }
  await page.context().addCookies([{ name: 'session', value: 'demo', url: origin }])
  await page.goto(`${origin}/ask`)
  await advance('1This', 'This ')
  await page.reload()
  await advance('1answer', 'This answer ')
  await advance('1arrives', '')
  await advance('2This', 'This ')
  await broker.kill()
  await Promise.all([advance('2answer', 'This answer '), broker.restart()])
  await advance('2arrives', 'This answer arrives ')
  await advance('2slowly', 'This answer arrives slowly ')
  await expect.poll(() => page.title()).toBe('done')
  const { id } = await mq.queue('answers').add({ user: 'bob' })
  expect((await page.request.get(`${origin}/output?job=${id}`)).status()).toBe(404)
})

test("the guide's page of output starts again after its proxy has answered 502", async ({ skip }) => {
  skip(MISSING !== undefined, MISSING)
  await using broker = await BrokerProcess.start()
  await using browser = await launchBrowser()
  await using mq = await connect(broker.url)
  const text = blocksOf(readPage('docs/guides/queues/output.md'))[0]!.text
  const stalling = text.replace('await setTimeout(300)', "if (word === 'arrives') await new Promise(() => {})")
  const { origin, serve } = await serverOf(stalling, broker)
  const [first, page] = [await serve(), await browser.newPage()]
  await page.goto(`${origin}/login`)
  await expect.poll(() => page.locator('p').textContent()).toBe('This answer ')
  await Promise.all([page.waitForResponse((answer) => answer.status() === 502), first.outcome(0)])
  await mq.queue('answers').job(new URL(page.url()).searchParams.get('job')!).cancel()
  await serve()
  await expect.poll(() => page.title()).toBe('cancelled')
  expect(await page.locator('p').textContent()).toBe('This answer ')
})

test("the guide's page follows only its user's job, across restarts of broker and server", async ({ skip }) => {
  skip(MISSING !== undefined, MISSING)
  await using broker = await BrokerProcess.start()
  await using browser = await launchBrowser()
  await using mq = await connect(broker.url)
  const videos = mq.queue('videos')
  // The handler takes each step when the page has shown the last one.
  const stepwise = PROGRAMS[1]!.replace('setTimeout(200)', "EventEmitter.once(process, 'SIGUSR2')")
  const { origin, serve } = await serverOf(stepwise, broker)
  const first = await serve()
  const page = await browser.newPage()
  const expectProgress = (percent: number) =>
    expect.poll(() => page.locator('progress').getAttribute('value')).toBe(String(percent))
  const expectEnd = (type: string) => expect.poll(() => page.locator('output').textContent()).toBe(type)

  await page.goto(`${origin}/login`)
  const bobs = await videos.add('private.mov', { tenant: 'bob', delayMs: 3_600_000 })
  expect((await fetch(`${origin}/jobs/${bobs.id}`)).status).toBe(401)
  for (const id of [bobs.id, 'unknown']) expect((await page.request.get(`${origin}/jobs/${id}`)).status()).toBe(404)

  await page.getByRole('button').click()
  for (let percent = 10; percent <= 100; percent += 10) {
    await expectProgress(percent)
    if (percent === 100) await broker.kill()
    first.signal('SIGUSR2')
  }
  await broker.restart()
  await expectEnd('completed')

  const [added] = await Promise.all([page.waitForResponse(`${origin}/jobs`), page.getByRole('button').click()])
  await expectProgress(10)
  await first.outcome(0)
  await videos.job(await added.text()).cancel()
  await serve()
  await expectEnd('cancelled')
})

/** Prepares a program of the guide for this broker, behind nginx on its defaults. Each call of `serve` starts it. */
async function serverOf(text: string, broker: BrokerProcess) {
  const project = new LinkedProject()
  onTestFinished(() => project[Symbol.dispose]())
  const port = await freePort()
  const nginx = await startNginx(`location / { proxy_pass http://127.0.0.1:${port}; }`)
  onTestFinished(async () => nginx[Symbol.asyncDispose]())
  const serve = async ({ url } = broker) => {
    const program = text.replace('3000', String(port)).replace('gomq://127.0.0.1:9000', url)
    const server = new ExampleProcess([process.execPath, '--input-type=module', '-e', program], project.directory, {})
    onTestFinished(() => server.signal('SIGKILL'))
    await server.untilPrinted(['listening'], 30_000)
    return server
  }
  return { origin: nginx.url, serve }
}
