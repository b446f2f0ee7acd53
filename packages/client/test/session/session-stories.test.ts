import { type Offset, type Packet, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { PublishAck } from '../../src/session/publishing/publish-batch.js'
import type { SubscriptionState } from '../../src/session/subscribing/subscription-state.js'
import { message } from '../harness/messages.js'
import { ScriptedBroker } from '../harness/scripted-broker.js'
import { DEAF, DURABLE, drain, SessionPair } from '../harness/session-pair.js'

const NAMES = new Map<number, string>(Object.entries(PacketType).map(([name, type]) => [type, name]))

/** A packet as text: its name and the most important fields. */
function inWords(packet: Packet): string {
  const left = [
    ...['versionMin', 'versionMax', 'features', 'namespace', 'authMethod', 'authData', 'brokerVersion'],
    ...['instance', 'attempt'],
  ]
  const fields = Object.entries(packet)
    .filter(([name]) => name !== 'type' && !left.includes(name))
    .map(([name, value]) => {
      if (value instanceof Uint8Array) return `${name}=${value.byteLength}B`
      return `${name}=${typeof value === 'object' ? JSON.stringify(value) : value}`
    })
  return `${NAMES.get(packet.type)} ${fields.join(' ')}`.trimEnd()
}

/** Connects a client with a scripted broker, and writes down every packet and what the application sees. */
class Story {
  readonly pair = new SessionPair()
  readonly broker = new ScriptedBroker()
  readonly lines: string[] = []

  constructor() {
    this.open()
  }

  say(line: string): void {
    this.lines.push(`# ${line}`)
  }

  open(): void {
    this.pair.session.handleOpen(this.pair.nowMs)
    this.run()
  }

  lose(): void {
    this.say('the connection is lost')
    this.pair.take()
    this.pair.session.handleClosed()
    this.broker.handleClosed()
  }

  receive(...packets: Packet[]): void {
    for (const packet of packets) {
      this.lines.push(`< ${inWords(packet)}`)
      this.pair.session.handlePacket(packet, this.pair.nowMs)
    }
    this.run()
  }

  /** @param answers  whether the broker answers */
  run(answers = true): void {
    for (;;) {
      this.pair.session.flush(this.pair.nowMs)
      const packets = this.pair.take()
      if (packets.length === 0) return
      for (const packet of packets) {
        this.lines.push(`> ${inWords(packet)}`)
        for (const answer of answers ? this.broker.handle(packet) : []) {
          this.lines.push(`< ${inWords(answer)}`)
          this.pair.session.handlePacket(answer, this.pair.nowMs)
        }
      }
    }
  }

  publish(text: string): void {
    const reported = (what: string) => this.lines.push(`  publish '${text}': ${what}`)
    const waiter = {
      resolve: (ack: PublishAck) => void reported(`offset ${ack.offset}, ${ack.durability}`),
      reject: (error: Error) => void reported(String(error)),
    }
    this.pair.session.publish(message('t/a', text), waiter, this.pair.nowMs)
  }

  subscribe(): SubscriptionState {
    const waiter = {
      resolve: () => void this.lines.push('  subscribed'),
      reject: (error: Error) => void this.lines.push(`  subscribe: ${error}`),
    }
    const listener = {
      ...DEAF,
      handleMissed: (from: Offset, to: Offset) => void this.lines.push(`  missed ${from} to ${to}`),
    }
    const state = this.pair.session.subscribe(DURABLE, listener, waiter, this.pair.nowMs)
    this.run()
    return state
  }

  read(state: SubscriptionState): void {
    for (const [offset, text] of drain(state)) this.lines.push(`  message ${offset} '${text}'`)
  }

  ack(state: SubscriptionState, offset: number): void {
    state.ack(offset as never)?.onSettled((error) => this.lines.push(`  ack ${offset}: ${error ?? 'done'}`))
  }

  async matches(name: string): Promise<void> {
    await expect(`${this.lines.join('\n')}\n`).toMatchFileSnapshot(`../golden/${name}.txt`)
  }
}

test('connect', async () => {
  const story = new Story()
  await story.matches('connect')
})

test('publish: the first message is sent at once, the others together', async () => {
  const story = new Story()
  for (const text of ['one', 'two', 'three']) story.publish(text)
  story.run()
  await story.matches('publish')
})

test('reconnect: unanswered messages are sent again and stored once', async () => {
  const story = new Story()
  story.publish('one')
  story.say('the broker stores it and the answer is lost')
  story.pair.session.flush(story.pair.nowMs)
  for (const packet of story.pair.take()) story.broker.handle(packet)
  story.lose()
  story.publish('two')
  story.open()
  story.say(`stored: ${story.broker.model.stored.map((each) => each.text)}`)
  await story.matches('reconnect-with-resend')
})

test('durable resume: no message arrives twice, and an unanswered acknowledgement is repeated', async () => {
  const story = new Story()
  const state = story.subscribe()
  story.receive(...story.broker.append('t/a', 'x', 'y', 'z'))
  story.read(state)
  story.ack(state, 0)
  story.run(false)
  story.lose()
  story.open()
  story.read(state)
  story.receive(...story.broker.append('t/a', 'new'))
  story.read(state)
  await story.matches('durable-resume')
})

test('overtaken by retention: the missed range is reported, and the subscription continues after it', async () => {
  const story = new Story()
  const state = story.subscribe()
  story.receive(...story.broker.append('t/a', 'x'))
  story.read(state)
  story.broker.append('t/a', 'gone')
  story.say('the broker stores another, which is gone before it is delivered')
  story.receive({ type: PacketType.MISSED, subscriptionId: state.id, from: 1 as Offset, to: 20 as Offset })
  story.receive(...story.broker.append('t/a', 'y'))
  story.read(state)
  await story.matches('missed')
})

test('expelled by a take-over: everything ends with the reason', async () => {
  const story = new Story()
  const state = story.subscribe()
  story.publish('late')
  story.receive({
    type: PacketType.DISCONNECT,
    code: 'SESSION_TAKEN_OVER',
    message: 'another connection uses the client id',
  })
  const error = story.pair.expelled[0]!
  story.pair.session.end(error, error)
  story.say(`the subscription ended: ${state.end}`)
  await story.matches('expelled-by-take-over')
})
