import { createHmac } from 'node:crypto'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { connect as today } from '@gomq/client'
import mqtt, { type MqttClient } from 'mqtt'
import { expect, onTestFinished } from 'vitest'
import { AS_ROOT, ask } from '../clients/sign-on.js'
import { addUser, ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import { temporaryDirectory } from '../temporary-directory.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

const SECRET = Buffer.from('a secret of 32 bytes, for tests only')

/**
 * Creates MQTT sessions of the users of signed tokens, each with a queued message. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSignedSessions(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<{ writtenAtMs: number }> {
  await acceptTokens(broker)
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  await ask(broker, 'PUT /v1/roles', AS_ROOT, { name: 'page', subscribe: ['notices/%u'] })
  const mq = await connect(broker.url, { username: ROOT.name, password: ROOT.password })
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    const { page } = await openPage(broker, half, Date.now())
    await page.subscribeAsync(`notices/${half}`, { qos: 1 })
    await page.endAsync()
    await mq.publish(`notices/${half}`, `for ${half}`, { qos: 1 })
  })
  return { writtenAtMs }
}

/** Checks that each user of {@link leaveSignedSessions} gets the own session, although all have one client id. */
export async function expectSignedSessions(broker: HostedBroker, left: { writtenAtMs: number }): Promise<void> {
  await acceptTokens(broker)
  expect(await openPage(broker, 'stranger', left.writtenAtMs)).toMatchObject({ hasSession: false })
  for (const half of HALVES) {
    const { hasSession, notices } = await openPage(broker, half, left.writtenAtMs)
    expect(hasSession, half).toBe(true)
    await expect.poll(() => notices).toEqual([`for ${half}`])
  }
}

async function acceptTokens(broker: BrokerProcess | HostedBroker): Promise<void> {
  const file = join(temporaryDirectory(), 'keys.json')
  const key = { kty: 'oct', alg: 'HS256', role: 'page', k: SECRET.toString('base64url') }
  writeFileSync(file, JSON.stringify({ keys: [key] }), { mode: 0o600 })
  await broker.restart({ args: [...broker.args, '--mqtt', '127.0.0.1:0', '--jwt-keys', file] })
}

async function openPage(
  broker: RunningBroker,
  user: string,
  nowMs: number,
): Promise<{ page: MqttClient; hasSession: boolean; notices: string[] }> {
  const signed = [{ alg: 'HS256' }, { sub: user, aud: 'gomq', exp: Math.floor((nowMs + HOUR_MS) / 1000) }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.')
  const password = `${signed}.${createHmac('sha256', SECRET).update(signed).digest('base64url')}`
  const page = mqtt.connect(broker.mqttUrl, {
    ...{ protocolVersion: 5, username: 'jwt', password, clientId: 'tab', clean: false, reconnectPeriod: 0 },
    properties: { sessionExpiryInterval: 86_400 },
  })
  onTestFinished(() => void page.end(true))
  const notices: string[] = []
  page.on('message', (_, payload) => notices.push(String(payload)))
  const hasSession = await new Promise<boolean>((resolve, reject) =>
    page.on('error', reject).once('connect', ({ sessionPresent }) => resolve(sessionPresent)),
  )
  return { page, hasSession, notices }
}
