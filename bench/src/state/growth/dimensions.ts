import type { GomqClient } from '@gomq/client'

/** The broker under test, and the ways to reach it. */
export interface Target {
  readonly mq: GomqClient
  /** Connects a client, which the caller closes. */
  visit(
    options: { readonly clientId: string } | { readonly username: string; readonly password: string },
  ): Promise<GomqClient>
  /** Connects a client that stays, and returns after a restart. */
  stay(): Promise<GomqClient>
  /** Adds a user, and returns its generated password. */
  addUser(name: string): Promise<string>
}

/** Something of which a broker may have many. */
export interface Dimension {
  readonly name: string
  /** The larger of the two sizes. */
  readonly count: number
  /** Creates the i-th entry. Returns an ordinary call that uses it. */
  create(target: Target, i: number): Promise<() => Promise<unknown>>
}

/** What the workload `growth` grows. */
export const DIMENSIONS: readonly Dimension[] = [
  { name: 'topics', count: 20_000, create: ({ mq }, i) => calledOnce(() => mq.publish(`orders/${i}`, i)) },
  {
    name: 'queues',
    count: 1_000,
    create({ mq }, i) {
      const queue = mq.queue(`customer-${i}`)
      queue.work(() => i)
      return calledOnce(async () => (await queue.add(i)).result())
    },
  },
  {
    name: 'groups',
    count: 1_000,
    async create({ mq }, i) {
      const subscription = await mq.subscribe(`orders/${i}`, { group: `billing-${i}` })
      const messages = subscription[Symbol.asyncIterator]()
      return async () => {
        await mq.publish(`orders/${i}`, i)
        await (await messages.next()).value!.ack()
      }
    },
  },
  {
    name: 'kept sessions',
    count: 2_000,
    create: ({ visit }, i) =>
      calledOnce(async () => {
        await using device = await visit({ clientId: `device-${i}` })
        await device.subscribe(`commands/${i}`, { name: 'commands' })
      }),
  },
  {
    name: 'retained values',
    count: 20_000,
    async create({ mq }, i) {
      await mq.publish(`state/${i}`, i, { retain: true })
      return async () => {
        for await (const message of await mq.subscribe(`state/${i}`, { retained: true })) return message
        throw new Error(`state/${i} has no retained value`)
      }
    },
  },
  {
    name: 'schedules',
    count: 2_000,
    create({ mq }, i) {
      let version = 0
      return calledOnce(() => mq.schedule(`report-${i}`, { cron: '0 2 1 * *' }, 'reports', version++))
    },
  },
  {
    name: 'users',
    count: 2_000,
    async create({ addUser, visit }, i) {
      const login = { username: `user-${i}`, password: await addUser(`user-${i}`) }
      return async () => {
        await using user = await visit(login)
        await user.publish('orders', i)
      }
    },
  },
  {
    name: 'connected workers',
    count: 4_000,
    async create({ mq, stay }) {
      await (await stay()).queue('emails').work(() => 'sent').ready
      return async () => (await mq.queue('emails').add('hello')).result()
    },
  },
]

async function calledOnce(call: () => Promise<unknown>): Promise<typeof call> {
  await call()
  return call
}
