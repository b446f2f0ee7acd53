import { missing } from '@gomq/test-support/node'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { browserMissing, launchBrowser, openConsole } from '../../support/clients/browser.js'
import { CertificateAuthority } from '../../support/clients/certificates.js'
import { change, fill, follow, press, rowsOf, see, signIn } from '../../support/clients/console-steps.js'
import { AS_ROOT, ask } from '../../support/clients/sign-on.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'

let browser: Browser

beforeAll(async () => {
  if (browserMissing === undefined) browser = await launchBrowser()
})
beforeEach(({ skip }) => skip(browserMissing !== undefined, browserMissing))
afterAll(() => browser?.close())

test('a session and an open question outlive the leader, and a sign-in without a majority names that cause', async ({
  skip,
}) => {
  skip(missing('etcd') !== undefined, missing('etcd'))
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  await cluster.settled()
  const [follower, third] = cluster.others(leader)
  await addUser(leader.httpUrl, { ...ROOT, publish: ['#'], administer: ['#'] })
  await ask(leader, 'POST /v1/jobs', AS_ROOT, { queue: 'mails', body: 'first' })
  const page = await openConsole(browser, `${follower!.httpUrl}/#/queues/mails`)
  await signIn(page, ROOT)
  await press(page, 'Enqueue a job')
  await press(page, 'Enqueue')
  await see(page, 'Enqueue this job in mails?')
  await leader.kill()
  // The follower holds a request for a while, and a further Yes is safe.
  const confirmed = async () => {
    await page
      .getByRole('button', { name: 'Yes', disabled: false })
      .click({ timeout: 1000 })
      .catch(() => {})
    return page.url()
  }
  await expect.poll(confirmed, { timeout: 60_000 }).toMatch(/#\/jobs\//)
  await follow(page, 'Jobs')
  await expect.poll(() => rowsOf(page)).toHaveLength(2)
  await follow(page, 'Cluster')
  await page.getByRole('cell', { name: 'gone' }).waitFor()
  await press(page, 'Resize')
  await fill(page, 'Replicas', '2')
  await change(page, 'Save', 'Change the number of replicas from 3 to 2?')
  await see(page, 'The number of replicas is 2.')

  await Promise.all([page.waitForResponse(/v1\/tokens/), press(page, 'Sign out')])
  await third!.kill()
  await signIn(page, ROOT)
  await see(page, /You cannot sign in now, .*majority/)
})

test('the open pages of a queue and a topic go on under a new leader, and say when there is no majority', async ({
  skip,
}) => {
  skip(missing('etcd') !== undefined, missing('etcd'))
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  await cluster.settled()
  const [follower, third] = cluster.others(leader)
  const send = async (body: string) => {
    await ask(follower!, 'POST /v1/jobs', {}, { queue: 'mails', body })
    await ask(follower!, 'POST /pub', {}, { topic: 'news', body })
  }
  await send('before')
  const queue = await openConsole(browser, `${follower!.httpUrl}/#/queues/mails`)
  await using topic = await browser.newPage()
  await topic.goto(`${follower!.httpUrl}/#/topics/news`)
  const pages = [queue, topic]
  for (const page of pages) await page.getByRole('table').getByText('before').first().waitFor()
  await leader.kill()
  await cluster.leader()
  await send('after')
  for (const page of pages) {
    for (const text of ['after', 'before']) await page.getByRole('table').getByText(text).first().waitFor()
    await expect.poll(() => page.getByRole('alert').allInnerTexts(), { timeout: 60_000 }).toEqual([])
  }

  await third!.kill()
  await follow(queue, 'Cluster')
  await see(queue, /is elected, but stores nothing|There is no leader/)
  const gone = async () => (await rowsOf(queue, 'Brokers')).filter((row) => row.includes('gone'))
  await expect.poll(gone, { timeout: 60_000 }).toEqual(Array(2).fill(expect.stringContaining('gone no')))
})

test('over TLS the first user signs in, publishes, and sees the message arrive', async () => {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  await using broker = await BrokerProcess.start({ args: ['--tls-cert', cert, '--tls-key', key] })
  await using context = await browser.newContext({ ignoreHTTPSErrors: true })
  const page = await context.newPage()
  const protocols = new Set<string>()
  page.on('request', (request) => protocols.add(new URL(request.url()).protocol))
  await page.goto(`${broker.httpUrl}/#/users`)
  await fill(page, 'Name', ROOT.name)
  await fill(page, 'Password', ROOT.password)
  await change(page, 'Add', 'Add root as an administrator?')
  await page.getByRole('button', { name: 'Sign out' }).waitFor()
  await page.goto(`${broker.httpUrl}/#/topics/news`)
  await Promise.all([page.waitForResponse(/v1\/subscribe/), press(page, 'New messages as they arrive')])
  await page.getByText('Publish a message').click()
  await page.getByRole('textbox', { name: 'Payload' }).fill('sealed')
  await press(page, 'Publish')
  await page.getByRole('table', { name: 'New messages' }).getByText('sealed').waitFor()
  expect([...protocols]).toEqual(['https:'])
})
