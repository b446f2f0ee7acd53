import { SeededRandom } from '@gomq/protocol/testing'
import type { MqttWire } from '@gomq/test-support/mqtt'
import type { Packet } from 'mqtt-packet'
import { describe, expect, test } from 'vitest'
import { MqttBroker } from '../../harness/mqtt-broker.js'

const STEPS = 200
const seeds = Array.from({ length: process.env['GOMQ_LONG'] ? 200 : 4 }, (_, i) => i + 1)
/** The greatest packet id that a client uses. It is small, so that packet ids are soon used again. */
const PACKET_ID_MAX = 15

const turns = async (count: number) => {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve))
}

interface Outgoing {
  readonly messageId: number
  readonly payload: string
  readonly qos: 1 | 2
  isReceived: boolean
}

interface Habits {
  /** Whether the client sometimes starts a new session, or lets its session end with the connection. */
  readonly isForgetful: boolean
  /** The QoS values that the client picks from when it subscribes. */
  readonly grantedQos: readonly (1 | 2)[]
}

/**
 * A client that publishes and subscribes over many connections, with either protocol version. It keeps its session
 * state as the specification requires.
 */
class RestlessClient {
  /** How often the application received each message. */
  readonly got: Map<string, number> = new Map()
  /** All published messages, except those that the client discarded before the broker had received them. */
  readonly published: Set<string> = new Set()
  readonly #name: string
  readonly #random: SeededRandom
  readonly #habits: Habits
  #wire: MqttWire | undefined
  #version: 4 | 5 = 4
  #receiveMaximum = 0xffff
  #count = 0
  #lastId = 0
  #outgoing: Outgoing[] = []
  /** Packet ids of received QoS 2 messages for which PUBREL has not arrived yet. */
  readonly #received = new Set<number>()
  #answers: { readonly cmd: 'puback' | 'pubrec' | 'pubcomp'; readonly messageId: number }[] = []
  /** Packet ids of messages received on this connection whose acknowledgement is not complete. */
  readonly #unfinished = new Set<number>()

  constructor(name: string, random: SeededRandom, habits: Habits) {
    this.#name = name
    this.#random = random
    this.#habits = habits
  }

  get isConnected(): boolean {
    return this.#wire !== undefined
  }

  /** Whether all published messages are fully acknowledged. */
  get isIdle(): boolean {
    return this.#outgoing.length === 0
  }

  /** Connects. An existing connection is taken over. */
  async connect(bench: MqttBroker): Promise<void> {
    const { isForgetful } = this.#habits
    const chance = (share: number) => this.#random.next() < share
    this.#version = chance(0.5) ? 4 : 5
    this.#receiveMaximum = this.#version === 4 || chance(0.3) ? 0xffff : 1 + this.#random.below(4)
    this.#answers = []
    this.#unfinished.clear()
    const clean = isForgetful && chance(0.3)
    const sessionExpiryInterval = isForgetful && chance(0.3) ? 0 : 3600
    const properties = { sessionExpiryInterval, receiveMaximum: this.#receiveMaximum }
    const wire = bench.client(this.#version)
    const answer = await wire.connect(this.#name, { clean, ...(this.#version === 5 && { properties }) })
    expect(answer).toMatch(clean ? /^connack 0$/ : /^connack 0( session)?$/)
    this.#wire = wire
    if (answer === 'connack 0') this.#forget()
    for (const message of this.#outgoing)
      if (message.isReceived) wire.say({ cmd: 'pubrel', messageId: message.messageId })
      else this.#send(message, true)
  }

  /** Drops the connection, for example because the broker has crashed. */
  lose(): void {
    this.#wire?.break()
    this.#wire = undefined
  }

  /** Disconnects with DISCONNECT. */
  leave(): void {
    this.#wire?.say({ cmd: 'disconnect' })
    this.#wire = undefined
  }

  /** Publishes one more message, unless too many are in flight. */
  publish(): void {
    if (this.#wire === undefined || this.#outgoing.length > PACKET_ID_MAX / 2) return
    do this.#lastId = (this.#lastId % PACKET_ID_MAX) + 1
    while (this.#outgoing.some(({ messageId }) => messageId === this.#lastId))
    const qos = this.#random.next() < 0.3 ? 1 : 2
    const payload = `${qos}-${this.#name}-${this.#count++}`
    const message = { messageId: this.#lastId, payload, qos, isReceived: false } as const
    this.published.add(payload)
    this.#outgoing.push({ ...message })
    this.#send(message, false)
  }

  /** Subscribes for the first time or again, with random options if the version has them. */
  subscribe(filters: readonly string[]): void {
    const { grantedQos } = this.#habits
    const random = this.#random
    const options = this.#version === 5 ? { rap: random.next() < 0.5, nl: false, rh: random.below(3) } : {}
    const isNumbered = this.#version === 5 && random.next() < 0.5
    const subscriptions = filters.map((topic) => {
      return { topic, qos: grantedQos[random.below(grantedQos.length)]!, ...options }
    })
    const properties = { subscriptionIdentifier: 1 + random.below(3) }
    this.#wire?.say({
      cmd: 'subscribe',
      messageId: 100,
      subscriptions,
      ...(isNumbered && { properties }),
    } as Packet)
  }

  /** Sends the outstanding acknowledgements in order, until `isOver` returns true. */
  answer(isOver: () => boolean): void {
    while (this.#wire !== undefined && this.#answers.length > 0 && !isOver()) {
      const packet = this.#answers.shift()!
      if (packet.cmd !== 'pubrec') this.#unfinished.delete(packet.messageId)
      this.#wire.say(packet)
    }
  }

  /** Handles all received packets, and returns their number. */
  hear(): number {
    const count = this.#wire?.heard.length ?? 0
    while (this.#wire !== undefined && this.#wire.heard.length > 0) {
      const words = this.#wire.heard.shift()!
      if (words === '(closed)' || words.startsWith('disconnect')) this.lose()
      else this.#handle(words)
    }
    return count
  }

  #handle(words: string): void {
    const [cmd, id] = words.split(' ')
    const messageId = Number(id)
    if (cmd === 'suback') expect(words).toMatch(/^suback 100:( [12])+$/)
    else if (cmd === 'pubrel') {
      this.#received.delete(messageId)
      this.#answers.push({ cmd: 'pubcomp', messageId })
    } else if (cmd === 'puback' || cmd === 'pubrec' || cmd === 'pubcomp') this.#handleAnswer(words, cmd, messageId)
    else this.#handleMessage(words)
  }

  #handleAnswer(words: string, cmd: 'puback' | 'pubrec' | 'pubcomp', messageId: number): void {
    const message = this.#outgoing.find((each) => each.messageId === messageId)
    expect(message, `${words} is for a message on its way`).toBeDefined()
    expect(words, 'nothing is refused').toBe(`${cmd} ${messageId}`)
    if (cmd === 'pubrec') {
      message!.isReceived = true
      this.#wire!.say({ cmd: 'pubrel', messageId })
    } else this.#outgoing = this.#outgoing.filter((each) => each !== message)
  }

  #handleMessage(words: string): void {
    const [, payload, qos, id] = /^t\/\d (\S+) q(\d)(?: again)? id (\d+)/.exec(words)!
    const messageId = Number(id)
    this.#unfinished.add(messageId)
    expect(this.#unfinished.size, 'messages on their way at a time').toBeLessThanOrEqual(this.#receiveMaximum)
    this.#answers.push({ cmd: qos === '2' ? 'pubrec' : 'puback', messageId })
    if (qos === '2' && this.#received.has(messageId)) return
    if (qos === '2') this.#received.add(messageId)
    this.got.set(payload!, (this.got.get(payload!) ?? 0) + 1)
  }

  /** Discards the client's session state and restarts its packet ids, because the broker has no session for it. */
  #forget(): void {
    for (const { payload, isReceived } of this.#outgoing) if (!isReceived) this.published.delete(payload)
    this.#outgoing = []
    this.#received.clear()
    this.#lastId = 0
  }

  #send({ messageId, payload, qos }: Outgoing, dup: boolean): void {
    const topic = `t/${messageId % 2}`
    this.#wire!.say({ cmd: 'publish', topic, payload, qos, messageId, dup, retain: false })
  }
}

describe.each(seeds)('seed %i', (seed) => {
  test('each QoS 2 message is delivered once, and each QoS 1 message at least once, whatever happens to connections, versions, sessions and the broker', async () => {
    const random = new SeededRandom(seed)
    const chance = (share: number) => random.next() < share
    const bench = await MqttBroker.open(seed % 3 === 0 ? {} : { snapshotIntervalBytes: 4096, segmentBytes: 65_536 })
    const isMixed = seed % 4 === 0
    const grantedQos = isMixed ? ([1, 2] as const) : ([2] as const)
    const subscribers = ['a', 'b'].map((name) => new RestlessClient(name, random, { isForgetful: false, grantedQos }))
    const clients = [...subscribers, new RestlessClient('c', random, { isForgetful: true, grantedQos })]
    const filters = seed % 2 === 0 ? ['t/#'] : ['t/#', 't/1']
    const connectAll = async () => {
      for (const client of clients) if (!client.isConnected) await client.connect(bench)
    }
    await connectAll()
    for (const subscriber of subscribers) subscriber.subscribe(filters)
    await turns(30)
    for (let step = 0; step < STEPS; step++) {
      const client = clients[random.below(clients.length)]!
      if (!client.isConnected && chance(0.5)) await client.connect(bench)
      const choice = random.below(100)
      if (choice < 40) for (let i = random.below(4); i > 0; i--) client.publish()
      else if (choice < 80) client.answer(() => chance(0.3))
      else if (choice < 85) client.lose()
      else if (choice < 87) client.leave()
      else if (choice < 89) await client.connect(bench)
      else if (choice < 91) {
        for (const each of clients) each.lose()
        await bench.crash()
      } else if (choice < 94 && subscribers.includes(client)) client.subscribe(filters)
      await turns(random.below(4))
      for (const each of clients) each.hear()
    }

    const missing = () => {
      const published = clients.flatMap((client) => [...client.published])
      return subscribers.flatMap(({ got }) => published.filter((payload) => !got.has(payload)))
    }
    let isQuiet = false
    for (let round = 0; round < 300 && !(isQuiet && missing().length === 0); round++) {
      await connectAll()
      for (const client of clients) client.answer(() => false)
      await turns(60)
      isQuiet = clients.reduce((heard, client) => heard + client.hear(), 0) === 0
    }
    expect([missing(), clients.every(({ isIdle }) => isIdle)]).toEqual([[], true])
    const doubled = subscribers.flatMap(({ got }) =>
      [...got].filter(([payload, times]) => payload.startsWith('2') && times > 1),
    )
    if (!isMixed) expect(doubled).toEqual([])

    // The sessions must be empty now: after a reconnect, no message may arrive again.
    for (const client of clients) client.lose()
    await connectAll()
    await turns(60)
    expect(clients.map((client) => client.hear())).toEqual([0, 0, 0])
    await bench.broker.crash()
  })
})
