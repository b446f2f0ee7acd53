import { DeliveredRecords, type GroupSettingsPart, type Packet, PacketType, type SettleOutcome } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { GroupBench, type Handed } from '../../support/group-bench.js'

/** Longest time until a client reconnects: shorter than the time after which the group gives its messages to others. */
const OFFLINE_MS_MAX = 1_000

/** A settlement that the client has sent, and that the broker has not answered. */
interface Said {
  requestId: number
  readonly messages: readonly Handed[]
  readonly outcome: SettleOutcome
}

/** A member that stays alive over many connections. */
interface Client {
  readonly member: number
  connectionId: number
  state: 'offline' | 'joining' | 'joined'
  offlineSinceMs: number
  readonly held: Map<number, Handed>
  said: Said[]
}

/** Members of a group, whose connections and whose broker are lost at any time. */
class Story {
  readonly #bench = new GroupBench({ groupReturnMs: 2_000 })
  readonly #random: SeededRandom
  readonly #settings: GroupSettingsPart
  readonly #clients: Client[]
  /** How often clients have reported a message as failed. */
  readonly #failures = new Map<number, number>()
  readonly #done = new Set<number>()
  /**
   * Messages that a client had given up when the broker crashed before it answered. Some of these failures may not
   * count.
   */
  readonly #doubtful = new Set<number>()
  #lastConnectionId = 0

  constructor(seed: number, settings: GroupSettingsPart) {
    this.#random = new SeededRandom(seed)
    this.#settings = { filters: ['jobs/#', 'jobs/fast'], maxAttempts: 1000, ...settings }
    // The clients send heartbeats.
    this.#bench.silentMs = 0
    this.#clients = [1, 2, 3].map((member) => ({
      ...{ member, connectionId: 0, state: 'offline', offlineSinceMs: 0, held: new Map(), said: [] },
    }))
    for (const client of this.#clients) {
      this.#join(client, this.#settings)
      this.#bench.commitAll()
      this.#read(client)
    }
  }

  step(): void {
    const bench = this.#bench
    const client = this.#clients[this.#below(3)]!
    const what = this.#below(100)
    if (what < 20) {
      const keys = [`k${this.#below(3)}`, `k${this.#below(3)}`]
      bench.publishFrom(this.#below(2) === 0 ? 'jobs/slow' : 'jobs/fast', ['x', 'y'], { keys })
    } else if (what < 50) this.#settleSome(client)
    else if (what < 58) this.#lose(client)
    else if (what < 61) {
      bench.crash()
      for (const each of this.#clients) {
        for (const { outcome, messages } of each.said)
          if (outcome !== 'done') for (const { offset } of messages) this.#doubtful.add(offset)
        this.#goOffline(each)
      }
    } else if (what < 64) bench.engine.commands.groups.pause('g', this.#below(2) === 0, bench.nowMs)
    else if (what < 67)
      bench.engine.commands.groups.put('g', { maxAttempts: 500 + this.#below(400) }, undefined, bench.nowMs)
    else if (what < 70) bench.engine.commands.groups.retryNow('g', this.#failures.keys(), bench.nowMs)
    else if (what < 83) this.#passWithoutCommits(this.#below(300))
    else bench.pass(this.#below(300))
    if (this.#below(3) > 0) bench.commitAll()
    for (const each of this.#clients) {
      const isLate = bench.nowMs - each.offlineSinceMs > OFFLINE_MS_MAX - 300
      if (each.state === 'offline' && (isLate || this.#below(4) === 0)) this.#join(each)
      this.#read(each)
    }
  }

  #below(end: number): number {
    return Math.floor(this.#random.next() * end)
  }

  #join(client: Client, settings?: GroupSettingsPart): void {
    client.connectionId = ++this.#lastConnectionId
    client.state = 'joining'
    this.#bench.connect(client.connectionId, `c${client.connectionId}`)
    const saidOf = (isDone: boolean) =>
      client.said.filter(({ outcome }) => (outcome === 'done') === isDone).flatMap(({ messages }) => messages)
    const claims = { claims: [...client.held.values()], done: saidOf(true), abandoned: saidOf(false) }
    this.#bench.sendJoin(client.connectionId, 'g', {
      ...{ member: client.member, settings: settings ?? {}, messages: 0, ...(settings === undefined && claims) },
    })
  }

  /** Breaks the connection. The broker may not notice it. */
  #lose(client: Client): void {
    if (client.state === 'offline') return
    if (this.#below(3) > 0) this.#bench.cut(client.connectionId)
    this.#goOffline(client)
  }

  #goOffline(client: Client): void {
    client.state = 'offline'
    client.offlineSinceMs = this.#bench.nowMs
  }

  #settleSome(client: Client): void {
    const messages = [...client.held.values()].filter(() => this.#below(2) === 0)
    if (client.state !== 'joined' || messages.length === 0) return
    const outcome = (['done', 'done', 'retry', 'returned'] as const)[this.#below(4)]!
    for (const { offset } of messages) {
      client.held.delete(offset)
      if (outcome === 'done') this.#done.add(offset)
      if (outcome === 'retry') this.#failures.set(offset, (this.#failures.get(offset) ?? 0) + 1)
    }
    const said = { requestId: 0, messages, outcome }
    client.said.push(said)
    this.#say(client, said)
    if (this.#below(4) === 0) return this.#lose(client)
    this.#read(client)
    this.#bench.credit(client.connectionId, messages.length)
  }

  #say({ connectionId }: Client, said: Said): void {
    const delayMs = said.outcome === 'retry' ? 200 * this.#below(3) : null
    said.requestId = this.#bench.sendSettle(connectionId, said.messages, said.outcome, { delayMs })
  }

  #passWithoutCommits(ms: number): void {
    for (let passedMs = 0; passedMs < ms; passedMs += 20) {
      this.#bench.nowMs += 20
      this.#bench.engine.handleTick(this.#bench.nowMs)
      this.#bench.answerRead()
    }
  }

  #read(client: Client): void {
    if (client.state !== 'offline')
      for (const packet of this.#bench.take(client.connectionId)) this.#handle(client, packet)
  }

  #handle(client: Client, packet: Packet): void {
    if (packet.type === PacketType.JOINED) {
      expect(packet.lost ?? [], 'messages that a living member has lost').toEqual([])
      if (packet.requestId === 0) return
      client.state = 'joined'
      for (const said of client.said) this.#say(client, said)
      this.#bench.credit(client.connectionId, 3)
    } else if (packet.type === PacketType.SETTLED) {
      expect(packet.late ?? [], 'messages that were settled too late').toEqual([])
      client.said = client.said.filter(({ requestId }) => requestId !== packet.requestId)
    } else if (packet.type === PacketType.DISPATCH) {
      const { subscriptionId, dispatchId, attempt } = packet
      const records = DeliveredRecords.ofPacket(packet, crc32, inflate)
      for (let i = 0; i < records.count; i++) {
        const offset = records.offsetAt(i)
        expect(this.#done.has(offset), `message ${offset} is done`).toBe(false)
        for (const { held } of this.#clients) expect(held.has(offset), `message ${offset} is in work`).toBe(false)
        const counted = 1 + (this.#failures.get(offset) ?? 0)
        if (this.#doubtful.has(offset)) expect(attempt, `attempt of message ${offset}`).toBeLessThanOrEqual(counted)
        else expect(attempt, `attempt of message ${offset}`).toBe(counted)
        client.held.set(offset, {
          ...{ subscriptionId, dispatchId, attempt, offset },
          topic: '',
          text: '',
          headers: null,
        })
      }
    } else expect(packet.type, 'an error').not.toBe(PacketType.ERROR)
  }
}

test.each<GroupSettingsPart>([{}, { orderBy: 'key' }, { priorities: [0, 9] }])(
  'no message is started twice while its member lives, whatever becomes of connections and the broker: %j',
  (settings) => {
    for (let seed = 0; seed < 20; seed++) {
      const story = new Story(seed, settings)
      for (let step = 0; step < 150; step++) story.step()
    }
  },
)
