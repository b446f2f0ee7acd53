import { change, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { inParallel } from '../steps.js'
import type { WatchedBroker } from '../watched-broker.js'

const CREATED_AT_ONCE = 100
const CALLERS = 10

/** An ordinary call that uses one entity. */
type Use = () => Promise<unknown>

const adminPasswords = new WeakMap<WatchedBroker, Promise<string>>()

/** Things of which a broker may have many. */
export const ENTITIES: readonly Scenario[] = [
  many('queues with a worker', 1_000, 'await a result of each', async ({ mq, name }, i) => {
    const queue = mq.queue(`${name}/customer-${i}`)
    await queue.work(() => i).ready
    return async () => (await queue.add(i)).result()
  }),
  many('groups with a consumer', 1_000, 'deliver a message to each', async ({ mq, name }, i) => {
    const subscription = await mq.subscribe(`${name}/${i}`, { group: `${name}-${i}` })
    return async () => {
      await mq.publish(`${name}/${i}`, i)
      await (await subscription.next()).value!.ack()
    }
  }),
  many('kept sessions', 1_000, 'resume each', (stage, i) =>
    usedOnce(async () => {
      await using device = await stage.connect({ clientId: `${stage.name}-${i}` })
      await device.subscribe(`${stage.name}/${i}`, { name: 'commands' })
    }),
  ),
  many('retained values', 5_000, 'subscribe to each', async ({ mq, name }, i) => {
    await mq.publish(`${name}/${i}`, i, { retain: true })
    return async () => {
      await using subscription = await mq.subscribe(`${name}/${i}`, { retained: true })
      for await (const message of subscription) return message
      throw new Error(`${name}/${i} has no retained value`)
    }
  }),
  many('schedules', 2_000, 'change each', ({ queue }, i) => {
    let version = 0
    return usedOnce(() => queue.schedule(`report-${i}`, { cron: '0 2 1 * *' }, version++))
  }),
  many('users', 1_000, 'log in as each, and publish', async (stage, i) => {
    const username = `${stage.name}-${i}`
    const password = await addUser(stage, username)
    return async () => {
      await using user = await stage.connect({ username, password })
      await user.publish('orders', i)
    }
  }),
  many('connected workers', 500, 'await as many results', async (stage) => {
    const worker = stage.resources.use(await stage.connect())
    await worker.queue(stage.name).work(() => 'sent').ready
    return async () => (await stage.queue.add('hello')).result()
  }),
]

/** Creates the entities, uses each, and restarts the broker. */
function many(name: string, size: number, use: string, create: (stage: Stage, i: number) => Promise<Use>): Scenario {
  let uses: Use[] = []
  const createAll = async (stage: Stage) => {
    uses = []
    await inParallel(stage.size, CREATED_AT_ONCE, async (i) => uses.push(await create(stage, i)))
    return uses.length
  }
  const useAll = () => inParallel(uses.length, CALLERS, (i) => uses[i]!())
  const restart = async ({ broker }: Stage) => {
    await broker.restart()
    return useAll()
  }
  return {
    name,
    size,
    features: [
      change('Node.js', 'create', createAll),
      change('Node.js', use, useAll),
      change('Node.js', 'the same, with a start after kill -9', restart),
    ],
  }
}

async function usedOnce(use: Use): Promise<Use> {
  await use()
  return use
}

/** @returns the user's generated password */
async function addUser({ broker, http }: Stage, name: string): Promise<string> {
  const post = async (user: object, headers = {}) =>
    (await http.send<{ password: string }>('POST', '/v1/users', user, headers)).password
  const adminPassword = await adminPasswords.getOrInsertComputed(broker, () =>
    post({ name: 'admin', administer: ['#'], keepAnonymous: true }),
  )
  return post({ name, publish: ['orders'] }, { authorization: `Basic ${btoa(`admin:${adminPassword}`)}` })
}
