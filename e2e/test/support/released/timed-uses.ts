import { readdirSync } from 'node:fs'
import { type GomqClient, connect as today } from '@gomq/client'
import { expect, vi } from 'vitest'
import { gomqctl } from '../clients/gomqctl.js'
import { addUser, authorizationOf, ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { AS_ROOT } from './new-uses.js'

/** The `connect` of any release from 0.3.0 on. */
type Connect = typeof today

const HOUR_MS = 3_600_000
const PAYMENT = { dedupeId: 'payment-7', dedupeMs: 24 * HOUR_MS }
const CHANGE = { dedupeId: 'shop-7', delayMs: HOUR_MS, replace: true }
const CLERK = { name: 'clerk', password: 'the password of the clerk' }
/** Checking a password takes long on a busy machine. */
const PATIENT = { connectTimeoutMs: 60_000 }
const STATES = ['/v1/delayed?topic=reminders', '/v1/delayed?topic=index', '/v1/schedules', '/v1/users', '/v1/roles']

/** The state that {@link leaveTimedUses} created. */
export interface LeftTimedUses {
  /** Wall-clock time of the broker that wrote the data. */
  readonly writtenAtMs: number
  /** Answers of that broker, by path. */
  readonly answers: Readonly<Record<string, object>>
  /** Offset of the message with an id. */
  readonly payment: number
}

/**
 * Creates what came with feature level 3: delayed messages, schedules, ids, a lease, a postponed job and deny rules.
 * One half is in a snapshot and the other in the log behind it. Then kills the broker while the lease is held.
 * @param connect  from the release that writes the data
 */
export async function leaveTimedUses(broker: BrokerProcess, connect: Connect): Promise<LeftTimedUses> {
  await addUser(broker.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const mq = await connect(broker.url, AS_ROOT)
  const { offset: payment } = await mq.publish('payments', 'first', PAYMENT)
  await mq.publish('reminders', 'in an hour', { delayMs: HOUR_MS })
  await mq.publish('reminders', 'in a year', { delayMs: 365 * 24 * HOUR_MS })
  await mq.publish('index', 'replaced', CHANGE)
  await mq.schedule('report', { everyMs: 2 * HOUR_MS }, 'reports', { pages: 3 })
  const role = { name: 'staff', publish: ['files/#'], subscribe: ['files/#'], deny: ['files/secret'] }
  await fetch(`${broker.httpUrl}/v1/roles`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json', authorization: authorizationOf(ROOT) },
    body: JSON.stringify(role),
  })
  await mq.publish('padding', '.'.repeat(100_000))
  await vi.waitFor(
    () => expect(readdirSync(broker.dataDirectory, { recursive: true }).join()).toMatch(/snapshot.*\d/),
    20_000,
  )

  const { offset: cancelled } = await mq.publish('reminders', 'cancelled', { delayMs: HOUR_MS })
  await mq.delayed('reminders').cancel(cancelled)
  await mq.publish('reminders', 'in two hours', { delayMs: 2 * HOUR_MS })
  await mq.publish('index', 'the last change', CHANGE)
  await mq.schedule('paused', { cron: '0 * * * *', timeZone: 'Europe/Berlin' }, 'reports', 'never')
  await mq.schedules.pause('paused')
  await addUser(broker.httpUrl, { ...CLERK, roles: ['staff'], deny: ['files/private'] }, ROOT)
  for (const topic of ['files/secret', 'files/private', 'files/open']) await mq.publish(topic, topic)
  await mq.publishAll('jobs', ['postponed', 'leased'])
  const jobs = await mq.subscribe('jobs', { group: 'slow', from: 'earliest', ackTimeoutMs: HOUR_MS })
  await (await jobs.next()).value!.postpone(HOUR_MS)
  const { offset: leased } = (await jobs.next()).value!
  // A lease is in the log as a first failure of the message.
  await vi.waitFor(async () => expect(await controlRecordsOf(broker)).toContain(`[${leased},1,`), 20_000)

  const left = { writtenAtMs: Date.now(), answers: await answersOf(broker), payment }
  await broker.kill()
  await mq.close({ timeoutMs: 1 }).catch(() => {})
  return left
}

/**
 * Checks that a broker, started soon after the data was written, has the state that {@link leaveTimedUses}
 * created. Then restarts it three hours later, and checks that it does what has become due.
 */
export async function expectTimedUses(broker: HostedBroker, left: LeftTimedUses): Promise<void> {
  expect(await answersOf(broker)).toMatchObject(left.answers)
  await using clerk = await today(broker.url, { username: CLERK.name, password: CLERK.password, ...PATIENT })
  expect(await valuesOf(clerk, 'files/#')).toEqual(['files/open'])
  for (const topic of ['files/secret', 'files/private'])
    await expect(clerk.publish(topic, 'x')).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })

  await using mq = await today(broker.url, { ...AS_ROOT, ...PATIENT })
  expect(await mq.publish('payments', 'again', PAYMENT)).toMatchObject({ isDuplicate: true, offset: left.payment })
  for (const topic of ['reminders', 'index', 'reports']) expect(await valuesOf(mq, topic), topic).toEqual([])
  await mq.publish('jobs', 'new')
  const early = await mq.subscribe('jobs', { group: 'slow' })
  const { value: first } = await early.next()
  expect(first!.value, 'the older jobs are not due').toBe('new')
  await first!.ack()
  await early.close()

  await broker.pass()
  await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
  await vi.waitFor(async () => {
    expect(await valuesOf(mq, 'reminders')).toEqual(['in an hour', 'in two hours'])
    expect(await valuesOf(mq, 'index')).toEqual(['the last change'])
    expect(await valuesOf(mq, 'reports')).toEqual([{ pages: 3 }])
  }, 20_000)
  const attempts: Record<string, number> = {}
  for await (const job of await mq.subscribe('jobs', { group: 'slow' })) {
    attempts[job.text] = job.attempt
    await job.ack()
    if (Object.keys(attempts).length === 2) break
  }
  expect(attempts, 'only a lease that ran out counts as a failure').toEqual({ postponed: 1, leased: 2 })
}

async function valuesOf(mq: GomqClient, filter: string): Promise<unknown[]> {
  const values: unknown[] = []
  for await (const { value } of await mq.subscribe(filter, { from: 'earliest', untilEnd: true })) values.push(value)
  return values
}

async function controlRecordsOf(broker: RunningBroker): Promise<string> {
  return (await gomqctl(broker, ['log', 'dump', broker.dataDirectory, '--live', '--control', '--json'])).stdout
}

async function answersOf({ httpUrl }: RunningBroker): Promise<Record<string, object>> {
  const answers = STATES.map(async (path) => {
    const answer = await fetch(httpUrl + path, { headers: { authorization: authorizationOf(ROOT) } })
    expect(answer.status, path).toBe(200)
    return [path, await answer.json()]
  })
  return Object.fromEntries(await Promise.all(answers))
}
