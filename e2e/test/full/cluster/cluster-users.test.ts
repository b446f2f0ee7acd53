import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqError } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { rounds, seed } from '../../support/campaign.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { type ClusterAnswer, ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

const USERS = 8
const GONE = 'gone'

/** What is known about a user from the answers of the brokers. */
interface Known {
  /** The topic that the user may publish to, or {@link GONE}. After a lost answer there are several possibilities. */
  possible: readonly string[]
  /** Undefined if the answer with the password was lost. */
  password: string | undefined
}

/** Sends a request as root. Returns undefined if it is unknown whether the request took effect. */
async function ask(broker: BrokerProcess, method: string, path: string, body?: object) {
  try {
    const answer = await fetch(`${broker.httpUrl}${path}`, {
      method,
      headers: { authorization: authorizationOf(ROOT), ...(body && { 'content-type': 'application/json' }) },
      ...(body && { body: JSON.stringify(body) }),
      signal: AbortSignal.timeout(10_000),
    })
    const json = (await answer.json()) as Record<string, unknown>
    return answer.status < 500 && json['code'] !== 'OUTCOME_UNKNOWN' ? { status: answer.status, json } : undefined
  } catch {
    return undefined
  }
}

/** Waits until one of the brokers gives an answer that `isFit` accepts. */
async function answerOf<T>(brokers: readonly BrokerProcess[], path: string, isFit: (json: T) => boolean): Promise<T> {
  for (const untilMs = Date.now() + 60_000; Date.now() < untilMs; await delay(100))
    for (const broker of brokers) {
      const answer = await ask(broker, 'GET', path)
      if (answer?.status === 200 && isFit(answer.json as T)) return answer.json as T
    }
  throw new Error(
    `no broker gives a fit answer to ${path}; they said:\n${brokers.map(({ stderr }) => stderr).join('\n')}`,
  )
}

/** Adds, changes or removes a user, and updates `known` according to the answer. */
async function change(broker: BrokerProcess, name: string, known: Known, random: SeededRandom): Promise<void> {
  const topic = `t/${random.below(1_000_000)}`
  const isThere = known.possible.at(-1) !== GONE
  const isRemoved = isThere && random.chance(0.3)
  const answer = isRemoved
    ? await ask(broker, 'DELETE', `/v1/users?name=${name}`)
    : await ask(broker, isThere ? 'PUT' : 'POST', '/v1/users', { name, publish: [topic] })
  const wanted = isRemoved ? GONE : topic
  if (answer === undefined) {
    known.possible = [...known.possible, wanted]
    if (!isThere) known.password = undefined
  } else if (answer.status === 200) {
    known.possible = [wanted]
    if (!isThere) known.password = answer.json['password'] as string
  } else {
    // The broker may only refuse the change if an earlier answer was lost.
    expect(known.possible.length, JSON.stringify(answer)).toBeGreaterThan(1)
    known.possible = answer.status === 404 ? [GONE] : known.possible.filter((each) => each !== GONE)
  }
}

test('a user change that was acknowledged survives kill -9 of the leader', async () => {
  const random = new SeededRandom(seed)
  await using cluster = await ClusterProcesses.start()
  await addUser((await cluster.leader()).httpUrl, { ...ROOT, administer: ['#'] })
  const users = Array.from({ length: USERS }, (): Known => ({ possible: [GONE], password: undefined }))
  for (let round = 0; round < rounds(20); round++) {
    const isSettled = ({ brokers }: ClusterAnswer) => brokers.every(({ isInSync }) => isInSync)
    const { leaderId } = await answerOf<ClusterAnswer>(cluster.brokers, '/v1/cluster', isSettled)
    const leader = cluster.brokers[Number(leaderId!.slice(1)) - 1]!
    const others = cluster.others(leader)
    let isKilled = false
    const changing = Promise.all(
      users.map(async (known, i) => {
        // Makes one more change after the kill, for the next leader.
        for (let isLast = false; !isLast;) {
          isLast = isKilled
          await change(others[i % 2]!, `u${i}`, known, random)
        }
      }),
    )
    await delay(300 + random.below(500))
    await leader.kill()
    isKilled = true
    await changing

    const { items } = await answerOf<{ items: { name: string; publish: string[] }[] }>(others, '/v1/users', () => true)
    for (const [i, { possible, password }] of users.entries()) {
      const topic = items.find(({ name }) => name === `u${i}`)?.publish[0] ?? GONE
      expect(possible, `u${i} in round ${round} of seed ${seed}`).toContain(topic)
      users[i]!.possible = [topic]
      if (password === undefined) continue
      const login = { username: `u${i}`, password }
      const urls = others.map(({ url }) => url)
      if (topic === GONE) await expect(connect(urls, login)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
      else {
        await using client = await connect(urls, login)
        await client.publish(topic, 'm', { qos: 1 })
        const refusal = client.publish('other', 'm', { qos: 1 }).catch(({ code }: GomqError) => code)
        expect(await refusal).toBe('NOT_AUTHORIZED')
      }
    }
    await leader.restart()
  }
})
