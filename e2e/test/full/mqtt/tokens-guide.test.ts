import { execSync } from 'node:child_process'
import { join } from 'node:path'
import { connect, type GomqClient } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { missing, pathOf } from '@gomq/test-support/node'
import mqtt from 'mqtt'
import type { BrowserContext, Page } from 'playwright-core'
import { expect, onTestFinished, test } from 'vitest'
import { browserMissing, launchBrowser } from '../../support/clients/browser.js'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { blocksOf, commandsOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

const MISSING = browserMissing ?? missing('pyjwt')
const [SETUP, APPLICATION, PAGE, PYTHON, ADD_KEY, REMOVE_KEY] = blocksOf(readPage('docs/guides/topics/tokens.md'))
/** In place of the guide's hour. */
const TOKEN_SEC = 5
const EXPIRIES = 3

/** A program of the guide. It prints each message, and `closed` when a connection ends. */
interface Reader {
  readonly user: string
  lines(): readonly string[]
  /** Ends the program without a DISCONNECT. */
  kill(): Promise<unknown>
}

skipWithoutEtcd()

test("the guide's page and its Paho client get each QoS 1 message once and cause no false will, over expiries and a leader kill", async ({
  skip,
}) => {
  skip(MISSING !== undefined, MISSING)
  using project = new LinkedProject()
  makeKeys(project)
  const { origin } = await startApplication(project, await freePort(), `${TOKEN_SEC}s`)
  await using cluster = await ClusterProcesses.start({
    args: [
      ...['--mqtt', '127.0.0.1:0', '--lease-ms', '30000'],
      ...['--jwt-keys', join(project.directory, 'keys.json'), '--websocket-origins', origin],
    ],
  })
  const leader = await cluster.leader()
  const door = cluster.others(leader)[0]!
  await addUserAndRole(leader)
  await using mq = await connect(cluster.urls, { username: ROOT.name, password: ROOT.password })
  const presence = await watchPresence(mq)
  const wills = () => presence.filter((line) => !line.endsWith(' here'))

  await using browser = await launchBrowser()
  const readers = [await openPage(await browser.newContext(), origin, door), startPaho(project, door)]
  await until('both have subscribed', async () => {
    expect(readers.flatMap((reader) => reader.lines()).filter((line) => line !== 'closed')).toEqual([])
    return (await noticeSubscriptions(door)).length === readers.length
  })
  const notices = readers.map((reader) => new Notices(reader, mq, door))
  await Promise.all(
    notices.map(async (each) => {
      for (let expiry = 0; expiry < EXPIRIES; expiry++) {
        await each.exchange()
        await each.untilClosed()
        await each.exchange()
      }
    }),
  )
  const history = await list<{ user: string; reason: string; count: number }>(door, 'clients/history')
  for (const { user } of readers) {
    const expiries = history.filter((entry) => entry.user === `page:${user}` && entry.reason === 'expired')
    expect(expiries.reduce((sum, { count }) => sum + count, 0)).toBeGreaterThanOrEqual(EXPIRIES)
  }
  // Acknowledgements are appended when the pending batch has committed, so they are stored after two more commits.
  for (const _ of [1, 2]) await mq.publish('commits', '', { qos: 1 })
  await leader.kill()
  await Promise.all(notices.map((each) => each.exchange()))
  expect(new Set(presence)).toEqual(new Set(['presence/ann here', 'presence/bob here']))

  await Promise.all(readers.map((reader) => reader.kill()))
  await expect.poll(() => list(door, 'sessions')).toMatchObject(readers.map(() => ({ hasWill: false })))
  await mq.publish('presence/test', 'ended')
  await until('all wills are read', async () => wills().includes('presence/test ended'))
  expect(wills().toSorted()).toEqual(['presence/ann left', 'presence/bob left', 'presence/test ended'])

  // The new leader refuses the name of a stored user, too.
  await addUser(door.httpUrl, { name: 'ann' }, ROOT)
  const password = await (await fetch(`${origin}/token`)).text()
  const login = mqtt.connectAsync(door.mqttUrl, { username: 'jwt', password, protocolVersion: 5, reconnectPeriod: 0 })
  await expect(login).rejects.toMatchObject({ code: 0x86 })
  expect(JSON.stringify(await list(door, 'clients/history'))).toContain('is the name of a stored user')
})

test("the guide's page keeps its session over a reload and a change of the key, and is here while a tab is open", async ({
  skip,
}) => {
  skip(browserMissing !== undefined, browserMissing)
  using project = new LinkedProject()
  makeKeys(project)
  const port = await freePort()
  const { origin, server } = await startApplication(project, port)
  await using broker = await BrokerProcess.start({
    args: ['--mqtt', '127.0.0.1:0', '--jwt-keys', join(project.directory, 'keys.json'), '--websocket-origins', origin],
  })
  await addUserAndRole(broker)
  await using mq = await connect(broker.url, { username: ROOT.name, password: ROOT.password })
  const presence = await watchPresence(mq)
  await using browser = await launchBrowser()
  const context = await browser.newContext()
  const reader = await openPage(context, origin, broker)
  const notices = new Notices(reader, mq, broker)
  await until('the page has subscribed', async () => (await noticeSubscriptions(broker)).length === 1)
  await notices.exchange()
  // A second session would send its will after the delay.
  const sessions = async () => (await list<{ clientId: string }>(broker, 'sessions')).map(({ clientId }) => clientId)
  const first = await sessions()
  expect(first).toHaveLength(1)

  await reader.page.reload()
  await notices.exchange()
  expect(await sessions()).toEqual(first)

  const changeKeys = async ({ text }: { text: string }) => {
    const changes = () => broker.stderr.split('new keys of --jwt-keys').length
    const before = changes()
    execSync(text, { cwd: project.directory })
    process.kill(broker.pid, 'SIGHUP')
    await until('the broker has read the keys', async () => changes() > before)
  }
  await changeKeys(ADD_KEY!)
  await reader.page.reload()
  await notices.exchange()
  await server.outcome(0)
  await startApplication(project, port)
  await changeKeys(REMOVE_KEY!)
  await expect.poll(async () => JSON.stringify(await list(broker, 'clients/history'))).toContain('was removed from')
  await notices.exchange()
  expect(await sessions()).toEqual(first)
  expect(new Set(presence)).toEqual(new Set(['presence/ann here']))

  // Like a duplicated tab, this one starts with a copy of the session storage.
  const [second] = await Promise.all([context.waitForEvent('page'), reader.page.evaluate('void open(location.href)')])
  await until('the second tab has its own session', async () => (await sessions()).length === 2)
  await second.close()
  await expect.poll(() => presence.slice(-2)).toEqual(['presence/ann left', 'presence/ann here'])
})

function makeKeys({ directory }: LinkedProject): void {
  for (const { text } of commandsOf(SETUP!)) if (!text.startsWith('gomq')) execSync(text, { cwd: directory })
}

/** Adds an administrator, who runs the guide's command for the role. */
async function addUserAndRole(broker: BrokerProcess): Promise<void> {
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  const [, ...args] = commandsOf(SETUP!)[0]!.text.replaceAll("'", '').split(' ')
  const env = { GOMQ_USERNAME: ROOT.name, GOMQ_PASSWORD: ROOT.password }
  expect(await gomqctl(broker, args, { env })).toMatchObject({ code: 0 })
}

/** Returns a list that grows by each message about presence. */
async function watchPresence(mq: GomqClient): Promise<string[]> {
  const lines: string[] = []
  const subscription = await mq.subscribe('presence/#', { from: 'earliest' })
  void (async () => {
    for await (const { topic, value } of subscription) lines.push(`${topic} ${value}`)
  })()
  return lines
}

async function noticeSubscriptions(door: BrokerProcess) {
  const all = await list<{ user: string; filters: string[]; position: number; unacked: number }>(door, 'subscriptions')
  return all.filter(({ filters }) => filters.some((filter) => filter.startsWith('notices/')))
}

/** Sends notices to one reader, and checks what it prints. */
class Notices {
  readonly #reader: Reader
  readonly #mq: GomqClient
  readonly #door: BrokerProcess
  #sent = 0
  #checkedLines = 0

  constructor(reader: Reader, mq: GomqClient, door: BrokerProcess) {
    this.#reader = reader
    this.#mq = mq
    this.#door = door
  }

  /** Publishes some messages, and expects just these by the time that the broker has their acknowledgements. */
  async exchange(): Promise<void> {
    const { user } = this.#reader
    const topic = `notices/${user}/parcels`
    const values = Array.from({ length: 25 }, () => `${this.#sent++}`)
    const { offset } = (await Promise.all(values.map((value) => this.#mq.publish(topic, value, { qos: 1 })))).at(-1)!
    const expected = values.map((value) => `${topic} ${value}`)
    await until(`${user} has acknowledged the notices`, async () => {
      const all = await noticeSubscriptions(this.#door)
      const isAcknowledged = all.some(
        (one) => one.user === `page:${user}` && one.position > offset && one.unacked === 0,
      )
      return isAcknowledged && this.#newLines().includes(expected.at(-1)!)
    })
    const lines = this.#newLines()
    this.#checkedLines += lines.length
    const messages = lines.filter((line) => line !== 'closed')
    // On a stalled machine a token can expire while messages are in flight. QoS 1 then repeats them.
    const wasCut = lines.lastIndexOf('closed') > lines.indexOf(messages[0]!)
    expect(wasCut ? [...new Set(messages)] : messages).toEqual(expected)
  }

  untilClosed(): Promise<void> {
    return until(`the token of ${this.#reader.user} expires`, async () => this.#newLines().includes('closed'))
  }

  #newLines(): string[] {
    return this.#reader.lines().slice(this.#checkedLines)
  }
}

/** The items of a list of the HTTP API; none while the cluster has no leader. */
async function list<Item>({ httpUrl }: BrokerProcess, path: string): Promise<Item[]> {
  const answer = await fetch(`${httpUrl}/v1/${path}`, { headers: { authorization: authorizationOf(ROOT) } })
  return ((await answer.json()) as { items?: Item[] }).items ?? []
}

/** Starts the guide's `/token` in an application that also serves MQTT.js. */
async function startApplication({ directory }: LinkedProject, port: number, lifetime = '1h') {
  const program = `import express from 'express'
    const app = express().use('/mqtt', express.static('node_modules/mqtt/dist'))
    app.get('/', (_, response) => response.send('<script type="module" src="/page.js"></script>'))
    const requireLogin = (request, _, next) => ((request.user = { id: 'ann' }), next())
    ${APPLICATION!.text.replace("'1h'", `'${lifetime}'`)}
    app.listen(${port}, '127.0.0.1', () => console.log('listening'))`
  const server = new ExampleProcess([process.execPath, '--input-type=module', '-e', program], directory, {})
  onTestFinished(() => server.signal('SIGKILL'))
  await server.untilPrinted(['listening'], 60_000)
  expect(server.stderr).toBe('')
  return { origin: `http://127.0.0.1:${port}`, server }
}

/** Opens the guide's page. `/token` fails in two ways when the page loads, and again at the first expiry. */
async function openPage(
  context: BrowserContext,
  origin: string,
  door: BrokerProcess,
): Promise<Reader & { page: Page }> {
  const page = await context.newPage()
  const lines: string[] = []
  page.on('console', (message) => message.type() === 'log' && lines.push(message.text()))
  page.on('pageerror', (error) => lines.push(error.message))
  let requests = 0
  await page.route('**/token', (route) => {
    const step = requests < 6 ? requests++ % 3 : 2
    return step === 0 ? route.abort() : step === 1 ? route.fulfill({ status: 502, body: 'down' }) : route.continue()
  })
  const script = PAGE!.text
    .replace("from 'mqtt'", "from '/mqtt/mqtt.esm.js'")
    .replace('wss://mq.example', door.httpUrl.replace('http', 'ws'))
    .replace('client.subscribe', "client.on('close', () => console.log('closed'))\n$&")
  await context.route('**/page.js', (route) => route.fulfill({ contentType: 'text/javascript', body: script }))
  await page.goto(origin)
  return { page, user: 'ann', lines: () => lines, kill: () => page.close() }
}

function startPaho({ directory }: LinkedProject, door: BrokerProcess): Reader {
  const text = PYTHON!.text
    .replaceAll('ann', 'bob')
    .replace('3600', String(TOKEN_SEC))
    .replace('1883', new URL(door.mqttUrl).port)
    .replace('on_disconnect = renew', 'on_disconnect = lambda *args: (print("closed"), renew(*args))')
  // Printed to stderr, so that an exception shows among the lines.
  const program = `import sys\nsys.stdout = sys.stderr\n${text}`
  const python = new ExampleProcess([pathOf('pyjwt')!, '-u', '-W', 'ignore', '-c', program], directory, {})
  onTestFinished(() => python.signal('SIGKILL'))
  return { user: 'bob', lines: () => python.stderr.split('\n').slice(0, -1), kill: () => python.outcome(0) }
}
