import { once } from 'node:events'
import { type ConnectOptions, type GroupMessage, connect as today } from '@gomq/client'
import mqtt, { type IClientOptions } from 'mqtt'
import { expect, vi } from 'vitest'
import { authorizationOf, ROOT } from '../clients/users.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { RunningBroker } from './hosted-broker.js'

/** The `connect` of any release. */
type Connect = typeof today

export const AS_ROOT: ConnectOptions = { username: ROOT.name, password: ROOT.password }
const PHONE: IClientOptions = { clientId: 'phone', clean: false, reconnectPeriod: 0 }
const TASKS = Array.from({ length: 10 }, (_, i) => i)

/**
 * Creates a group in which tasks 0 to 2 are done, task 3 has a result from a transaction, and task 4 has failed
 * permanently. The member disconnects while it holds the other tasks.
 */
export async function useGroup({ url }: RunningBroker, connect: Connect = today): Promise<void> {
  await using mq = await connect(url)
  const tasks = await mq.subscribe('tasks', { group: 'crew', from: 'earliest', maxAttempts: 1 })
  // One at a time: a slow client gives back what it has fetched ahead, so a later task may pass an earlier one.
  const take = async (task: number): Promise<GroupMessage> => {
    await mq.publish('tasks', task)
    const message: GroupMessage = (await tasks.next()).value!
    expect(message.value).toBe(task)
    return message
  }
  for (let i = 0; i < 3; i++) await (await take(i)).ack()
  await mq
    .transaction()
    .publish('results', 'of 3')
    .ack(await take(3))
    .commit()
  const failing = await take(4)
  await mq.publishAll('tasks', TASKS.slice(5))
  await failing.nack({ reason: 'no tools' })
}

/** Creates an MQTT session with three queued messages. */
export async function useMqtt({ url, mqttUrl }: RunningBroker, connect: Connect = today): Promise<void> {
  const phone = mqtt.connect(mqttUrl, PHONE)
  await once(phone as unknown as NodeJS.EventEmitter, 'connect')
  await phone.subscribeAsync('bells/#', { qos: 2 })
  await phone.endAsync()
  await using mq = await connect(url)
  for (const text of ['one', 'two', 'three']) await mq.publish('bells/door', text, { qos: 2 })
}

/** What operators see of the group and the session. It must be the same on every copy of the data. */
export async function newUsesOf({ httpUrl }: RunningBroker): Promise<unknown> {
  const get = async (path: string) => {
    const answer = await fetch(httpUrl + path, { headers: { authorization: authorizationOf(ROOT) } })
    expect(answer.status, path).toBe(200)
    return (await answer.json()) as { items: Record<string, unknown>[] }
  }
  const [groups, dead, users, subscriptions] = await Promise.all(
    ['/v1/groups', '/v1/groups/dead?name=crew', '/v1/users', '/v1/subscriptions'].map(get),
  )
  return {
    groups: groups!.items.map(({ name, maxAttempts }) => [name, maxAttempts]),
    dead: dead!.items.map(({ offset, topic }) => [offset, topic]),
    users: users!.items.map(({ name }) => name),
    subscriptions: subscriptions!.items.map(({ clientId, name, filters }) => [clientId, name, filters]),
  }
}

/** Resumes the group and the session, with new messages too. None may be missing, and none may arrive again. */
export async function finishNewUses({ url, mqttUrl, httpUrl }: RunningBroker): Promise<void> {
  const texts: string[] = []
  const phone = mqtt.connect(mqttUrl, { ...PHONE, ...AS_ROOT } as IClientOptions)
  phone.on('message', (_, payload) => void texts.push(payload.toString()))
  await using mq = await today(url, AS_ROOT)
  await mq.publishAll('tasks', [10, 11, 12])
  const done: unknown[] = []
  const tasks = await mq.subscribe('tasks', { group: 'crew' })
  for await (const task of tasks) {
    done.push(task.value)
    await task.ack()
    if (done.length === 8) break
  }
  expect(done.sort((a, b) => Number(a) - Number(b))).toEqual([...TASKS.slice(5), 10, 11, 12])
  const crew = await fetch(`${httpUrl}/v1/groups?name=crew`, { headers: { authorization: authorizationOf(ROOT) } })
  expect(await crew.json()).toMatchObject({ items: [{ lag: 0 }] })
  const results: unknown[] = []
  for await (const { value } of await mq.subscribe(['results', 'dead/crew'], { from: 'earliest', untilEnd: true }))
    results.push(value)
  expect(results).toEqual(['of 3', 4])
  await vi.waitFor(() => expect(texts).toEqual(['one', 'two', 'three']))
  await phone.endAsync()
}

/** The state that {@link leaveUses} created, as operators saw it. */
export interface LeftUses {
  /** Wall-clock time of the broker that wrote the data. */
  readonly writtenAtMs: number
  readonly answers: Readonly<Record<string, unknown>>
  readonly token: string
}

const STATES = ['/v1/groups', '/v1/groups/dead?name=crew', '/v1/users', '/v1/roles', '/v1/subscriptions']

/**
 * Creates groups in every state, dead letters, a transaction, an MQTT session with queued messages, users, a role and a
 * token.
 * @param connect  from the release that writes the data
 */
export async function leaveUses(broker: BrokerProcess, connect: Connect): Promise<LeftUses> {
  const ask = async (method: string, path: string, body: object, as: typeof ROOT | null = ROOT) => {
    const answer = await fetch(broker.httpUrl + path, {
      method,
      headers: { 'content-type': 'application/json', ...(as && { authorization: authorizationOf(as) }) },
      body: JSON.stringify(body),
    })
    const text = await answer.text()
    expect(answer.ok, `${path}: ${text}`).toBe(true)
    return JSON.parse(text) as Record<string, unknown>
  }
  await useGroup(broker, connect)
  await useMqtt(broker, connect)
  await using mq = await connect(broker.url)
  await mq.publishAll('parts', TASKS, { key: 'one key' })
  const failing = await mq.subscribe('parts', { group: 'retrying', from: 'earliest', retry: { delaysMs: [3_600_000] } })
  await (await failing.next()).value!.nack({ reason: 'later' })
  await mq.subscribe('parts', { group: 'ordered', from: 'earliest', orderBy: 'key', priorities: { parts: 5 } })
  const working = await mq.subscribe('parts', { group: 'working', from: 'earliest' })
  await working.next()
  await ask('PUT', '/v1/groups', { name: 'paused', filters: ['parts'], isPaused: true }, null)
  await ask('POST', '/v1/users', { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] }, null)
  await ask('PUT', '/v1/roles', { name: 'reads', subscribe: ['results'] })
  await ask('POST', '/v1/users', { name: 'reader', roles: ['reads'] })
  const { token } = await ask('POST', '/v1/tokens', { name: 'ci', user: 'reader' })
  return { writtenAtMs: Date.now(), answers: await answersTo(broker), token: token as string }
}

/** Checks that a broker still has the state that {@link leaveUses} created, and continues to use all of it. */
export async function expectUses(broker: RunningBroker, { answers, token }: LeftUses): Promise<void> {
  const now = await answersTo(broker)
  const then = JSON.parse(JSON.stringify(answers, withoutMoment))
  for (const path of STATES) expect(now[path], path).toMatchObject(then[path])
  const read = await fetch(`${broker.httpUrl}/v1/messages?topic=results`, {
    headers: { authorization: `Bearer ${token}` },
  })
  expect(await read.json()).toMatchObject({ message_list: [{ value: 'of 3' }] })
  await finishNewUses(broker)
}

async function answersTo({ httpUrl }: RunningBroker): Promise<Record<string, unknown>> {
  const headers = { authorization: authorizationOf(ROOT) }
  const answers = STATES.map(async (path) => {
    const answer = (await (await fetch(httpUrl + path, { headers })).json()) as object
    return [path, JSON.parse(JSON.stringify(answer, withoutMoment))]
  })
  return Object.fromEntries(await Promise.all(answers))
}

/** Omits fields that change over time or when consumers leave. */
function withoutMoment(name: string, value: unknown): unknown {
  const isOfConsumers = /^(connected|attached|members|consumers|inWork|waiting|failedInRow)$/.test(name)
  return isOfConsumers || /^(lag|lagMin|isLagExact|position|.*(At|AtMs|Sec|Since))$/.test(name) ? undefined : value
}
