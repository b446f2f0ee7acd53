import { type GomqError, GROUP_DEFAULTS, OUTCOMES, PacketType, type TransactedPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { HeldMessage, Membership } from '../../../src/session/groups/membership.js'
import { dispatchOf, SETTINGS } from '../../harness/group-member.js'
import { Outcome, message as publishRequest } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { SessionPair } from '../../harness/session-pair.js'

/** A client that works on messages of a group. The test acts as the broker. */
class Story extends SessionPair {
  readonly membership: Membership

  constructor() {
    super()
    const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax: 100, bytesMax: 1_000_000 } as const
    this.membership = this.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), 1000)
    this.join()
  }

  /** Connects and joins. @returns the member key and the claims in JOIN */
  join(answer: { lost?: number[] } = {}) {
    this.connect()
    const join = this.takeOnly(PacketType.JOIN)
    const { requestId, subscriptionId } = join
    this.receive({ type: PacketType.JOINED, requestId, subscriptionId, settings: SETTINGS, ...answer })
    this.session.flush(this.nowMs)
    return { member: join.member, claims: join.claims, abandoned: join.abandoned, done: join.done }
  }

  /** Delivers messages to the client. */
  dispatch(dispatchId: number, attempt: number, offset: number, count: number): void {
    const payload = batchAt(offset, 't', ...Array<string>(count).fill('x'))
    this.receive(dispatchOf(this.membership, dispatchId, attempt, payload))
  }

  /** Lets the application take messages of one delivery. */
  work(dispatchId: number, attempt: number, offset: number, count: number): HeldMessage[] {
    this.dispatch(dispatchId, attempt, offset, count)
    return Array.from({ length: count }, () => this.membership.advance(this.nowMs)!)
  }

  /** The SETTLE packets since the last call. */
  said() {
    this.session.flush(this.nowMs)
    return this.takeAll(PacketType.SETTLE)
  }
}

test('a member that reconnects claims the messages that the application works on, and repeats unanswered settlements', () => {
  const story = new Story()
  const [a, b, c] = story.work(1, 1, 10, 3)
  const [d] = story.work(2, 4, 20, 1)
  story.membership.settle(a!, OUTCOMES.done)
  expect(story.said()).toHaveLength(1)
  story.session.handleClosed()
  story.membership.settle(d!, { kind: 'retry', delayMs: 5, reason: 'no' })
  const { member, ...claims } = story.join()
  expect(member).toBeGreaterThan(0)
  expect(claims).toEqual({ claims: [1, 1, 11, 13], abandoned: [2, 4, 20, 21], done: [1, 1, 10, 11] })
  expect(story.said()).toMatchObject([
    { outcome: 'done', messages: [1, 10, 11] },
    { outcome: 'retry', messages: [2, 20, 21], delayMs: 5, reason: 'no' },
  ])
  story.membership.settle(b!, OUTCOMES.done)
  story.membership.settle(c!, OUTCOMES.done)
  expect(story.said()).toMatchObject([{ outcome: 'done', messages: [1, 11, 13] }])
  story.session.handleClosed()
  expect(story.join().member, 'the key stays').toBe(member)
})

test('a member that reconnects releases messages that the application has not started, so that they need not wait for it', () => {
  const story = new Story()
  story.dispatch(1, 1, 10, 3)
  story.membership.advance(story.nowMs)
  story.session.handleClosed()
  expect(story.join()).toMatchObject({ claims: [1, 1, 10, 11], abandoned: [1, 1, 11, 13] })
  expect(story.said()).toMatchObject([{ outcome: 'returned', messages: [1, 11, 13], isUnstarted: true }])
})

test('a message that the group has given to another member is lost, and the application learns it', () => {
  const story = new Story()
  const [a, b] = story.work(1, 1, 10, 2)
  const lost: GomqError[] = []
  a!.onLost = (error) => lost.push(error)
  story.session.handleClosed()
  expect(lost).toEqual([])
  story.join({ lost: [10, 11] })
  expect(lost).toMatchObject([{ code: 'MESSAGE_REASSIGNED' }])
  expect(story.membership.settle(a!, OUTCOMES.done)).toBeUndefined()
  expect(story.membership.settle(b!, OUTCOMES.done)).toBeDefined()
})

test('the group can take back a message, and change its settings, at any time', () => {
  const story = new Story()
  const [a] = story.work(1, 1, 10, 2)
  const settings = { ...SETTINGS, ackTimeoutMs: 5_000 }
  const { id } = story.membership
  story.receive({ type: PacketType.JOINED, requestId: 0, subscriptionId: id, settings, lost: [10, 11] })
  expect(story.membership.settings?.ackTimeoutMs).toBe(5_000)
  expect(a!.lostBy).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect(story.membership.isWorking).toBe(true)
})

/** The member finishes a message and leaves while it has no connection. */
function leaveWhileAway(story: Story): Outcome<void> {
  const [a] = story.work(1, 1, 10, 1)
  story.session.handleClosed()
  story.membership.settle(a!, OUTCOMES.done)
  const left = new Outcome<void>()
  story.session.leave(story.membership, left, story.nowMs)
  return left
}

test('a member that leaves without a connection first reports on the next one which messages are done', () => {
  const story = new Story()
  const left = leaveWhileAway(story)
  expect(left.isSettled).toBe(false)
  story.join()
  const [settle] = story.said()
  expect(settle).toMatchObject({ outcome: 'done', messages: [1, 10, 11] })
  story.receive({ type: PacketType.SETTLED, requestId: settle!.requestId, late: null })
  const leave = story.takeOnly(PacketType.UNSUBSCRIBE)
  story.receive({ type: PacketType.UNSUBACK, requestId: leave.requestId })
  expect(left.isSettled).toBe(true)
})

test('a member that leaves reports its finished messages for as long as the broker keeps them', () => {
  const story = new Story()
  const [a] = story.work(1, 1, 10, 1)
  story.membership.settle(a!, OUTCOMES.done)
  const [settle] = story.said()
  // The leader of a cluster steps down, and then ends the connection.
  story.refuse(settle!, 'NOT_LEADER')
  const left = new Outcome<void>()
  story.session.leave(story.membership, left, story.nowMs)
  story.session.handleClosed()
  story.nowMs += GROUP_DEFAULTS.ackTimeoutMs - 1
  story.session.handleTick(story.nowMs)
  expect(left.isSettled).toBe(false)
  expect(story.join().done).toEqual([1, 1, 10, 11])
  expect(story.said()).toMatchObject([{ outcome: 'done', messages: [1, 10, 11] }])
  story.session.handleClosed()
  story.nowMs += 1
  story.session.handleTick(story.nowMs)
  expect(left.isSettled).toBe(true)
})

test('a member that leaves does not create its group again if an operator has removed it', () => {
  const story = new Story()
  const left = leaveWhileAway(story)
  story.connect()
  story.refuse(story.takeOnly(PacketType.JOIN), 'NO_SUCH_GROUP')
  expect(story.take()).toEqual([])
  expect(left.isSettled).toBe(true)
  expect(story.membership.end, 'its loops end normally').toBeNull()
})

test('a member leaves at once if the broker refuses the outcome of its last message', () => {
  const story = new Story()
  const [a] = story.work(1, 1, 10, 1)
  story.membership.settle(a!, OUTCOMES.done)
  const [settle] = story.said()
  const left = new Outcome<void>()
  story.session.leave(story.membership, left, story.nowMs)
  story.refuse(settle!, 'NO_SUCH_SUBSCRIPTION')
  const leave = story.takeOnly(PacketType.UNSUBSCRIBE)
  expect(leave.subscriptionId).toBe(story.membership.id)
  story.refuse(leave, 'NO_SUCH_SUBSCRIPTION')
  expect(left.isSettled).toBe(true)
})

test('a message that arrives after the member has stopped is released at once, while the application finishes its messages', () => {
  const story = new Story()
  const [a] = story.work(1, 1, 10, 1)
  story.membership.leave()
  expect(story.work(2, 1, 20, 2)).toEqual([undefined, undefined])
  expect(story.said()).toMatchObject([{ outcome: 'returned', messages: [2, 20, 22] }])
  story.membership.settle(a!, OUTCOMES.done)
  expect(story.said()).toMatchObject([{ outcome: 'done', messages: [1, 10, 11] }])
})

test('after a long computation the member begins no message that the group may have given to others', () => {
  const story = new Story()

  story.session.handleTick(story.nowMs)
  story.dispatch(1, 1, 10, 2)
  expect(story.membership.advance(story.nowMs)).toMatchObject({ offset: 10 })
  story.nowMs += SETTINGS.ackTimeoutMs
  expect(story.membership.advance(story.nowMs)).toBeUndefined()
  expect(story.said()).toMatchObject([{ outcome: 'returned', messages: [1, 11, 12] }])
  story.session.handleTick(story.nowMs)
  story.dispatch(2, 1, 20, 2)
  expect(story.membership.advance(story.nowMs)).toMatchObject({ offset: 20 })
})

test('a member asks for no message while a long job runs, so that no message waits behind it', () => {
  const story = new Story()
  story.membership.handleReaders(1)
  const credits = () => {
    story.session.flush(story.nowMs)
    return story.takeAll(PacketType.CREDIT).map(({ messages }) => messages)
  }
  expect(credits()).toEqual([1])
  for (let dispatchId = 1; dispatchId < 5; dispatchId++) {
    const [job] = story.work(dispatchId, 1, 10 * dispatchId, 1)
    story.membership.handleReaders(0)
    story.nowMs += 2_000
    expect(credits()).toEqual([])
    story.membership.settle(job!, OUTCOMES.done)
    story.membership.handleReaders(1)
    expect(credits()).toEqual([1])
  }
})

/** A transaction of a client that has the message at offset 10, and the packets that the client sends. */
function transacting() {
  const story = new Story()
  const [message] = story.work(1, 1, 10, 1)
  const outcome = new Outcome<TransactedPacket>()
  const commit = () =>
    story.session.transact([batchAt(0, 'a', 'x')], [story.membership.transacted(message!)], outcome, story.nowMs)
  const sent = () => story.takeAll(PacketType.TRANSACT)
  return { story, message: message!, outcome, commit, sent }
}

const ACKS = [{ messages: [1, 10, 11] }]

test('a transaction that is committed without a connection waits for the next one', () => {
  const { story, outcome, commit, sent } = transacting()
  story.session.handleClosed()
  commit()
  expect([outcome.isSettled, sent()]).toEqual([false, []])
  const { session } = story
  story.connect()
  session.flush(story.nowMs)
  // The transaction waits until the client has joined.
  const join = story.takeOnly(PacketType.JOIN)
  expect(join.done, 'the message is still here').toEqual([1, 1, 10, 11])

  const { requestId, subscriptionId } = join
  story.receive({ type: PacketType.JOINED, requestId, subscriptionId, settings: SETTINGS })
  session.flush(story.nowMs)
  const [transact] = sent()
  expect(transact).toMatchObject({ acks: ACKS, isRepeated: null })
  story.receive({ type: PacketType.TRANSACTED, requestId: transact!.requestId, baseOffsets: [12], epoch: 1 })
  expect(outcome.value).toMatchObject({ baseOffsets: [12] })
})

test('a transaction whose answer was lost is sent again as a repetition', () => {
  const { story, outcome, commit, sent } = transacting()
  commit()
  expect(sent()).toMatchObject([{ acks: ACKS, isRepeated: null }])
  story.session.handleClosed()
  expect(story.join()).toMatchObject({ claims: [], done: [1, 1, 10, 11] })
  const [again] = sent()
  expect(again).toMatchObject({ acks: ACKS, isRepeated: true })
  story.refuse(again!, 'OUTCOME_UNKNOWN')
  expect(outcome.error).toMatchObject({ code: 'OUTCOME_UNKNOWN' })
})

test('a transaction fails if its message is lost, or if the client does not reconnect while the group keeps the message', () => {
  const { story, outcome, commit, sent } = transacting()
  story.session.handleClosed()
  commit()
  story.join({ lost: [10, 11] })
  expect([outcome.error, sent()]).toMatchObject([{ code: 'MESSAGE_REASSIGNED' }, []])

  const other = transacting()
  other.story.session.handleClosed()
  other.commit()
  other.story.session.handleTick(1000 + SETTINGS.ackTimeoutMs - 1)
  expect(other.outcome.isSettled).toBe(false)
  other.story.session.handleTick(1000 + SETTINGS.ackTimeoutMs)
  expect(other.outcome.error).toMatchObject({ code: 'CONNECTION_LOST' })
})

test('a publish waits for an earlier transaction with its topic, and so does a transaction, also over a reconnect', () => {
  const story = new Story()
  const [message] = story.work(1, 1, 10, 1)
  const transact = (done: HeldMessage[]) => {
    const acked = done.map((each) => story.membership.transacted(each))
    story.session.transact([batchAt(0, 'events', 'x')], acked, new Outcome<TransactedPacket>(), story.nowMs)
  }
  transact([message!])
  story.takeOnly(PacketType.TRANSACT)
  story.session.handleClosed()
  transact([])
  story.session.publish(publishRequest('events', 'later'), new Outcome(), story.nowMs)
  story.join()
  const sent = story.takeAll(PacketType.TRANSACT)
  expect(sent.map(({ acks }) => acks.length)).toEqual([1, 0])
  for (const { requestId } of sent) {
    story.session.flush(story.nowMs)
    expect(story.takeAll(PacketType.PUBLISH)).toEqual([])
    story.receive({ type: PacketType.TRANSACTED, requestId, baseOffsets: [], epoch: 1, durability: 'synced' })
  }
  story.session.flush(story.nowMs)
  expect(story.takeAll(PacketType.PUBLISH)).toHaveLength(1)
})

test('a member that takes no more messages does not create its deleted group again', () => {
  const story = new Story()
  story.work(1, 1, 10, 1)
  story.session.handleClosed()
  story.membership.leave()
  story.connect()
  const { requestId } = story.takeOnly(PacketType.JOIN)
  story.receive({ type: PacketType.ERROR, requestId, code: 'NO_SUCH_GROUP', message: 'none' })
  expect([story.takeAll(PacketType.JOIN), story.membership.end]).toEqual([[], null])
})
