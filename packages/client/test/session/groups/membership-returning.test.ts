import {
  type GomqError,
  GROUP_DEFAULTS,
  GROUPS_FEATURE,
  type JoinPacket,
  type Packet,
  PacketType,
  type TransactedPacket,
} from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { HeldMessage, Membership } from '../../../src/session/groups/membership.js'
import { Outcome } from '../../harness/messages.js'
import { batchAt, connack } from '../../harness/scripted-broker.js'
import { SessionPair } from '../../harness/session-pair.js'

const SETTINGS = { ...GROUP_DEFAULTS, filters: ['t'], priorities: [0], deadLetterTopic: 'dead/g' }

/** A client that works on messages of a group. The test acts as the broker. */
class Story {
  readonly pair: SessionPair = new SessionPair()
  readonly membership: Membership
  nowMs = 1000

  constructor() {
    const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax: 100, bytesMax: 1_000_000 } as const
    this.membership = this.pair.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), 1000)
    this.connect()
  }

  /** Connects and joins. @returns the member key and the claims in JOIN */
  connect(answer: { isKept?: boolean; lost?: number[] } = { isKept: true }) {
    const { session } = this.pair
    session.handleOpen(this.nowMs)
    this.answer(connack({ features: [GROUPS_FEATURE] }))
    const join = this.pair.take().find(({ type }) => type === PacketType.JOIN)
    if (join?.type !== PacketType.JOIN) return expect.fail('the client did not join')
    const { requestId, subscriptionId } = join
    this.answer({ type: PacketType.JOINED, requestId, subscriptionId, settings: SETTINGS, ...answer })
    session.flush(this.nowMs)
    return { member: join.member, claims: join.claims, givenUp: join.givenUp, done: join.done }
  }

  answer(packet: object): void {
    this.pair.session.handlePacket(packet as Packet, this.nowMs)
  }

  /** Lets the application take messages of one delivery. */
  take(handout: number, attempt: number, offset: number, count: number): HeldMessage[] {
    const payload = batchAt(offset, 't', ...Array<string>(count).fill('x'))
    const part = { handout, attempt, header: null, ranges: null, payload }
    this.answer({ type: PacketType.HANDOUT, subscriptionId: this.membership.id, ...part })
    return Array.from({ length: count }, () => this.membership.advance(this.nowMs)!)
  }

  /** The SETTLE packets since the last call. */
  said() {
    this.pair.session.flush(this.nowMs)
    return this.pair.take().flatMap((packet) => (packet.type === PacketType.SETTLE ? [packet] : []))
  }
}

test('a member that reconnects claims the messages that the application works on, and repeats unanswered settlements', () => {
  const story = new Story()
  const [a, b, c] = story.take(1, 1, 10, 3)
  const [d] = story.take(2, 4, 20, 1)
  story.membership.settle(a!, 'done')
  expect(story.said()).toHaveLength(1)
  story.pair.session.handleClosed()
  story.membership.settle(d!, 'retry', { delayMs: 5, reason: 'no' })
  const { member, ...claims } = story.connect()
  expect(member).toBeGreaterThan(0)
  expect(claims).toEqual({ claims: [1, 1, 11, 13], givenUp: [2, 4, 20, 21], done: [1, 1, 10, 11] })
  expect(story.said()).toMatchObject([
    { outcome: 'done', messages: [1, 10, 11] },
    { outcome: 'retry', messages: [2, 20, 21], delayMs: 5, reason: 'no' },
  ])
  story.membership.settle(b!, 'done')
  story.membership.settle(c!, 'done')
  expect(story.said()).toMatchObject([{ outcome: 'done', messages: [1, 11, 13] }])
  story.pair.session.handleClosed()
  expect(story.connect().member, 'the key stays').toBe(member)
})

test('a member that reconnects gives back messages that the application has not begun, so that they need not wait for it', () => {
  const story = new Story()
  const payload = batchAt(10, 't', 'a', 'b', 'c')
  const part = { handout: 1, attempt: 1, header: null, ranges: null, payload }
  story.answer({ type: PacketType.HANDOUT, subscriptionId: story.membership.id, ...part })
  story.membership.advance(story.nowMs)
  story.pair.session.handleClosed()
  expect(story.connect()).toMatchObject({ claims: [1, 1, 10, 11], givenUp: [1, 1, 11, 13] })
  expect(story.said()).toMatchObject([{ outcome: 'returned', messages: [1, 11, 13] }])
})

test('a message that the group has given to another member is lost, and the application learns it', () => {
  const story = new Story()
  const [a, b] = story.take(1, 1, 10, 2)
  const lost: GomqError[] = []
  a!.onLost = (error) => lost.push(error)
  story.pair.session.handleClosed()
  expect(lost).toEqual([])
  story.connect({ isKept: true, lost: [10, 11] })
  expect(lost).toMatchObject([{ code: 'MESSAGE_REASSIGNED' }])
  expect(story.membership.settle(a!, 'done')).toBeUndefined()
  expect(story.membership.settle(b!, 'done')).toBeDefined()
})

test('the group can take back a message, and change its settings, at any time', () => {
  const story = new Story()
  const [a] = story.take(1, 1, 10, 2)
  const settings = { ...SETTINGS, ackTimeoutMs: 5_000 }
  const { id } = story.membership
  story.answer({ type: PacketType.JOINED, requestId: 0, subscriptionId: id, settings, isKept: true, lost: [10, 11] })
  expect(story.membership.settings?.ackTimeoutMs).toBe(5_000)
  expect(a!.lostBy).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect(story.membership.isWorking).toBe(true)
})

test('with an older broker, which keeps no messages for members, all are lost with the connection', () => {
  const story = new Story()
  story.pair.session.handleClosed()
  story.connect({})
  const [a] = story.take(1, 1, 10, 1)
  story.pair.session.handleClosed()
  expect(a!.lostBy).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect(story.connect({}).claims).toEqual([])
})

/** The member finishes a message and leaves while it has no connection. */
function leaveWhileAway(story: Story): Outcome<void> {
  const [a] = story.take(1, 1, 10, 1)
  story.pair.session.handleClosed()
  story.membership.settle(a!, 'done')
  const left = new Outcome<void>()
  story.pair.session.leave(story.membership, left, story.nowMs)
  return left
}

test('a member that leaves without a connection first reports on the next one which messages are done', () => {
  const story = new Story()
  const left = leaveWhileAway(story)
  expect(left.isSettled).toBe(false)
  story.connect()
  const [settle] = story.said()
  expect(settle).toMatchObject({ outcome: 'done', messages: [1, 10, 11] })
  story.answer({ type: PacketType.SETTLED, requestId: settle!.requestId, late: null })
  const leave = story.pair.take().find(({ type }) => type === PacketType.UNSUBSCRIBE) as Packet & { requestId: number }
  story.answer({ type: PacketType.UNSUBACK, requestId: leave.requestId })
  expect(left.isSettled).toBe(true)
})

test('a member that leaves reports its finished messages for as long as the broker keeps them', () => {
  const story = new Story()
  const [a] = story.take(1, 1, 10, 1)
  story.membership.settle(a!, 'done')
  const [settle] = story.said()
  // The leader of a cluster steps down, and then ends the connection.
  story.answer({ type: PacketType.ERROR, requestId: settle!.requestId, code: 'NOT_LEADER', message: 'no' })
  const left = new Outcome<void>()
  story.pair.session.leave(story.membership, left, story.nowMs)
  story.pair.session.handleClosed()
  story.nowMs += GROUP_DEFAULTS.ackTimeoutMs - 1
  story.pair.session.handleTick(story.nowMs)
  expect(left.isSettled).toBe(false)
  expect(story.connect().done).toEqual([1, 1, 10, 11])
  expect(story.said()).toMatchObject([{ outcome: 'done', messages: [1, 10, 11] }])
  story.pair.session.handleClosed()
  story.nowMs += 1
  story.pair.session.handleTick(story.nowMs)
  expect(left.isSettled).toBe(true)
})

test('a member that leaves does not create its group again if an operator has removed it', () => {
  const story = new Story()
  const left = leaveWhileAway(story)
  story.pair.session.handleOpen(story.nowMs)
  story.answer(connack({ features: [GROUPS_FEATURE] }))
  const join = story.pair.take().find(({ type }) => type === PacketType.JOIN) as JoinPacket
  story.answer({ type: PacketType.ERROR, requestId: join.requestId, code: 'NO_SUCH_GROUP', message: 'removed' })
  expect(story.pair.take()).toEqual([])
  expect(left.isSettled).toBe(true)
  expect(story.membership.end, 'its loops end normally').toBeNull()
})

test('a member leaves at once if the broker refuses the outcome of its last message', () => {
  const story = new Story()
  const [a] = story.take(1, 1, 10, 1)
  story.membership.settle(a!, 'done')
  const [settle] = story.said()
  const left = new Outcome<void>()
  story.pair.session.leave(story.membership, left, story.nowMs)
  const refusal = { code: 'NO_SUCH_SUBSCRIPTION', message: 'there is none' }
  story.answer({ type: PacketType.ERROR, requestId: settle!.requestId, ...refusal })
  const [leave] = story.pair.take()
  expect(leave).toMatchObject({ type: PacketType.UNSUBSCRIBE, subscriptionId: story.membership.id })
  story.answer({ type: PacketType.ERROR, requestId: (leave as JoinPacket).requestId, ...refusal })
  expect(left.isSettled).toBe(true)
})

test('a message that arrives after the member has stopped is given back at once, while the application finishes its messages', () => {
  const story = new Story()
  const [a] = story.take(1, 1, 10, 1)
  story.membership.leave()
  expect(story.take(2, 1, 20, 2)).toEqual([undefined, undefined])
  expect(story.said()).toMatchObject([{ outcome: 'returned', messages: [2, 20, 22] }])
  story.membership.settle(a!, 'done')
  expect(story.said()).toMatchObject([{ outcome: 'done', messages: [1, 10, 11] }])
})

test('after a long computation the member begins no message that the group may have given to others', () => {
  const story = new Story()
  const handOut = (handout: number, offset: number) => {
    const part = { handout, attempt: 1, header: null, ranges: null, payload: batchAt(offset, 't', 'x', 'x') }
    story.answer({ type: PacketType.HANDOUT, subscriptionId: story.membership.id, ...part })
  }
  story.pair.session.handleTick(story.nowMs)
  handOut(1, 10)
  expect(story.membership.advance(story.nowMs)).toMatchObject({ offset: 10 })
  story.nowMs += SETTINGS.ackTimeoutMs
  expect(story.membership.advance(story.nowMs)).toBeUndefined()
  expect(story.said()).toMatchObject([{ outcome: 'returned', messages: [1, 11, 12] }])
  story.pair.session.handleTick(story.nowMs)
  handOut(2, 20)
  expect(story.membership.advance(story.nowMs)).toMatchObject({ offset: 20 })
})

test('a member asks for no message while a long job runs, so that no message waits behind it', () => {
  const story = new Story()
  story.membership.handleReaders(1)
  const credits = () => {
    story.pair.session.flush(story.nowMs)
    return story.pair.take().flatMap((packet) => (packet.type === PacketType.CREDIT ? [packet.messages] : []))
  }
  expect(credits()).toEqual([1])
  for (let handout = 1; handout < 5; handout++) {
    const [job] = story.take(handout, 1, 10 * handout, 1)
    story.membership.handleReaders(0)
    story.nowMs += 2_000
    expect(credits()).toEqual([])
    story.membership.settle(job!, 'done')
    story.membership.handleReaders(1)
    expect(credits()).toEqual([1])
  }
})

/** A transaction of a client that has the message at offset 10, and the packets that the client sends. */
function transacting() {
  const story = new Story()
  const [message] = story.take(1, 1, 10, 1)
  const outcome = new Outcome<TransactedPacket>()
  const commit = () =>
    story.pair.session.transact([batchAt(0, 'a', 'x')], [story.membership.transacted(message!)], outcome, story.nowMs)
  const sent = () => story.pair.take().flatMap((packet) => (packet.type === PacketType.TRANSACT ? [packet] : []))
  return { story, message: message!, outcome, commit, sent }
}

const ACKS = [{ messages: [1, 10, 11] }]

test('a transaction that is committed without a connection waits for the next one', () => {
  const { story, outcome, commit, sent } = transacting()
  story.pair.session.handleClosed()
  commit()
  expect([outcome.isSettled, sent()]).toEqual([false, []])
  const { session } = story.pair
  session.handleOpen(story.nowMs)
  story.answer(connack({ features: [GROUPS_FEATURE] }))
  session.flush(story.nowMs)
  const packets = story.pair.take()
  const join = packets.find(({ type }) => type === PacketType.JOIN) as JoinPacket
  expect(join.done, 'the message is still here').toEqual([1, 1, 10, 11])
  expect(packets.some(({ type }) => type === PacketType.TRANSACT)).toBe(false)
  const { requestId, subscriptionId } = join
  story.answer({ type: PacketType.JOINED, requestId, subscriptionId, settings: SETTINGS, isKept: true })
  session.flush(story.nowMs)
  const [transact] = sent()
  expect(transact).toMatchObject({ acks: ACKS, isRepeated: null })
  story.answer({ type: PacketType.TRANSACTED, requestId: transact!.requestId, baseOffsets: [12], epoch: 1 })
  expect(outcome.value).toMatchObject({ baseOffsets: [12] })
})

test('a transaction whose answer was lost is sent again as a repetition', () => {
  const { story, outcome, commit, sent } = transacting()
  commit()
  expect(sent()).toMatchObject([{ acks: ACKS, isRepeated: null }])
  story.pair.session.handleClosed()
  expect(story.connect()).toMatchObject({ claims: [], done: [1, 1, 10, 11] })
  const [again] = sent()
  expect(again).toMatchObject({ acks: ACKS, isRepeated: true })
  story.answer({ type: PacketType.ERROR, requestId: again!.requestId, code: 'OUTCOME_UNKNOWN', message: '' })
  expect(outcome.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' })
})

test('a transaction fails if its message is lost, or if the client does not reconnect while the group keeps the message', () => {
  const { story, outcome, commit, sent } = transacting()
  story.pair.session.handleClosed()
  commit()
  story.connect({ isKept: true, lost: [10, 11] })
  expect([outcome.error, sent()]).toMatchObject([{ code: 'MESSAGE_REASSIGNED' }, []])

  const other = transacting()
  other.story.pair.session.handleClosed()
  other.commit()
  other.story.pair.session.handleTick(1000 + SETTINGS.ackTimeoutMs - 1)
  expect(other.outcome.isSettled).toBe(false)
  other.story.pair.session.handleTick(1000 + SETTINGS.ackTimeoutMs)
  expect(other.outcome.error).toMatchObject({ code: 'CONNECTION_LOST' })
})
