import { createHmac, randomBytes } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import mqtt, { type MqttClient } from 'mqtt'
import { expect, onTestFinished, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { ExampleProcess } from '../../support/installing/example-process.js'
import { LinkedProject } from '../../support/installing/linked-project.js'
import { ProbedBroker } from '../../support/processes/probed-broker.js'
import { until } from '../../support/until.js'

const PAGES = isLong ? 10_000 : 500
const PAGES_AT_ONCE = 100
/** The memory that holds so many connections according to docs/operating/sizing.md. */
const MEMORY_MIB = isLong ? 640 : 256
const SECRET = randomBytes(32)
const PATIENT = { reconnectPeriod: 0, connectTimeout: 60_000, keepalive: 600 }

/**
 * Adds jobs between two signals, and prints how long the slowest `add` took. It has its own process, because the test's
 * is busy with the pages.
 */
const ADDER = `
import { once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { connect } from 'gomq'
const mq = await connect(process.env.BROKER, { username: '${ROOT.name}', password: '${ROOT.password}', connectTimeoutMs: 60_000 })
const mails = mq.queue('mails')
for (let i = 0; i < 100; i++) await mails.add(i)
const begun = once(process, 'SIGUSR2')
console.log('ready')
await begun
let [isOver, slowestMs] = [false, 0]
process.once('SIGUSR2', () => (isOver = true))
console.log('adding')
while (!isOver) {
  const sentMs = performance.now()
  await mails.add('mail')
  slowestMs = Math.max(slowestMs, performance.now() - sentMs)
  await setTimeout(2)
}
console.log(slowestMs)
await mq.close()`

test(`${PAGES} pages with tokens fit the memory of MQTT clients, leave room for a stored user, and expire together beside adds`, async () => {
  using project = new LinkedProject()
  const keys = join(project.directory, 'keys.json')
  const key = { kty: 'oct', alg: 'HS256', role: 'page', k: SECRET.toString('base64url') }
  writeFileSync(keys, JSON.stringify({ keys: [key] }))
  // The pages and the adder take all connections.
  await using broker = await ProbedBroker.start({
    args: [
      ...['--mqtt', '127.0.0.1:0', '--jwt-keys', keys],
      ...['--memory-bytes', `${MEMORY_MIB * 2 ** 20}`, '--connections-max', `${PAGES + 1}`],
    ],
    nodeArgs: [`--max-old-space-size=${MEMORY_MIB / 2}`],
  })
  const { httpUrl, url } = broker.process
  const webSocketUrl = `${httpUrl.replace('http', 'ws')}/mqtt`
  await addUser(httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  const password = await addUser(httpUrl, { name: 'shop', subscribe: ['notices/#'] }, ROOT)
  const role = { name: 'page', subscribe: ['notices/%u/#'], publish: ['presence/%u'] }
  const headers = { authorization: authorizationOf(ROOT), 'content-type': 'application/json' }
  await fetch(`${httpUrl}/v1/roles`, { method: 'PUT', headers, body: JSON.stringify(role) })
  const adder = new ExampleProcess([process.execPath, '--input-type=module', '-e', ADDER], project.directory, {
    BROKER: url,
  })
  onTestFinished(() => adder.signal('SIGKILL'))
  await adder.untilPrinted(['ready'], 60_000)

  const pages = new Set<MqttClient>()
  const closeAll = () => Promise.all([...pages].map((page) => page.endAsync()))
  onTestFinished(() => pages.forEach((page) => void page.end(true)))
  const openAll = async (expiresAtMs: number) => {
    let next = 0
    const open = async () => {
      while (next < PAGES) {
        const page = await openPage(webSocketUrl, next++, expiresAtMs)
        if (page.connected) pages.add(page.once('close', () => pages.delete(page)))
      }
    }
    const outcomes = await Promise.allSettled(Array.from({ length: PAGES_AT_ONCE }, open))
    for (const outcome of outcomes) if (outcome.status === 'rejected' && Date.now() < expiresAtMs) throw outcome.reason
  }

  const emptyBytes = await broker.usedBytes()
  const beganMs = Date.now()
  await openAll(beganMs + 3_600_000)
  const openMs = Date.now() - beganMs
  expect(pages.size).toBe(PAGES)
  const pageBytes = Math.round(((await broker.usedBytes()) - emptyBytes) / PAGES)
  await expect(openPage(webSocketUrl, PAGES, beganMs + 3_600_000)).rejects.toThrow()
  await expect.poll(() => broker.process.stderr).toContain(`${PAGES + 1} is the limit`)
  const shop = await mqtt.connectAsync(webSocketUrl, {
    ...PATIENT,
    username: 'shop',
    password,
    clean: false,
    clientId: 'shop',
  })
  expect(await shop.subscribeAsync('notices/#', { qos: 1 })).toMatchObject([{ qos: 1 }])
  await shop.endAsync()

  // The pages return with tokens that expire in the same second. A machine that is too slow for it gets more time.
  let expiresAtMs = 0
  for (let withinMs = openMs + 2000; expiresAtMs < Date.now() + 500; withinMs *= 2) {
    await closeAll()
    expiresAtMs = Math.ceil((Date.now() + withinMs) / 1000) * 1000
    await openAll(expiresAtMs)
  }
  expect(pages.size).toBe(PAGES)
  await until('the expiry is near', async () => Date.now() > expiresAtMs - 1000)
  broker.watch()
  adder.signal('SIGUSR2')
  await adder.untilPrinted(['adding'], 60_000)
  await until('all pages are closed', async () => pages.size === 0)
  const closedMs = Date.now() - expiresAtMs
  await until('the broker has only the adder', async () => {
    const summary = await fetch(`${httpUrl}/v1/clients/summary`, { headers })
    return ((await summary.json()) as { connected: number }).connected === 1
  })
  adder.signal('SIGUSR2')
  const { stdout, ...outcome } = await adder.outcome(60_000)
  expect(outcome).toEqual({ code: 0, stderr: '' })
  const slowestMs = Number(stdout.trim().split('\n').at(-1))
  console.log(
    `${PAGES} pages connected in ${openMs} ms, with ${pageBytes} bytes each; broker at most ${Math.round(broker.process.rssMaxMiB)} MiB; ` +
      `all closed ${closedMs} ms after their expiry; slowest add ${Math.round(slowestMs)} ms; longest hold of the event loop ${Math.round(broker.heldMs)} ms`,
  )
  expect(broker.process.rssMaxMiB).toBeLessThan(MEMORY_MIB)
  if (isLong) expect(slowestMs).toBeLessThan(50)
})

/** Connects and subscribes as the page of the guide does. */
async function openPage(url: string, index: number, expiresAtMs: number): Promise<MqttClient> {
  const user = `user-${index}`
  const signed = [{ alg: 'HS256' }, { sub: user, aud: 'gomq', exp: Math.floor(expiresAtMs / 1000) }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const password = `${signed}.${createHmac('sha256', SECRET).update(signed).digest('base64url')}`
  const options = {
    ...{ ...PATIENT, username: 'jwt', password, clientId: `${index}`.padStart(36, '0'), clean: false },
    properties: { sessionExpiryInterval: 60 },
    will: { topic: `presence/${user}`, payload: Buffer.from('left'), qos: 1, properties: { willDelayInterval: 10 } },
  } as const
  const page = await mqtt.connectAsync(url, { ...options, protocolVersion: 5 }, false)
  await page.on('error', () => undefined).subscribeAsync(`notices/${user}/#`, { qos: 1 })
  return page
}
