import { type CrashHint, type GroupSettings, OUTCOMES, PacketType, START_PERMIT_MS } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { HeldMessage, Membership } from '../../../src/session/groups/membership.js'
import { PromptReports } from '../../../src/session/groups/prompt-reports.js'
import { StartReports } from '../../../src/session/groups/start-reports.js'
import { GROUP_DRAIN_MS_MAX, GROUP_QUEUED_MS_MAX } from '../../../src/session/limits.js'
import { dispatchOf, SETTINGS } from '../../harness/group-member.js'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { SessionPair } from '../../harness/session-pair.js'

/** A worker whose broker expects BEGIN. The test acts as the broker. */
class Story extends SessionPair {
  readonly membership: Membership
  #offset = 10

  constructor(settings: Partial<GroupSettings> = {}) {
    super()
    const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax: 100, bytesMax: 1_000_000 } as const
    this.membership = this.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), this.nowMs)
    this.connect()
    const { requestId, subscriptionId } = this.takeOnly(PacketType.JOIN)
    const answer = { settings: { ...SETTINGS, ...settings } }
    this.receive({ type: PacketType.JOINED, requestId, subscriptionId, ...answer })
  }

  /** Dispatches messages with the next offsets, and takes the first. */
  next({ attempt = 1, count = 1, afterCrash }: { attempt?: number; count?: number; afterCrash?: CrashHint } = {}) {
    const payload = batchAt(this.#offset, 't', ...Array<string>(count).fill('x'))
    this.receive({ ...dispatchOf(this.membership, this.#offset, attempt, payload), afterCrash })
    this.#offset += count
    return this.membership.take(this.nowMs)!
  }

  begin(message: HeldMessage) {
    return this.membership.begin(message, this.nowMs)
  }

  flushed<Type extends typeof PacketType.BEGIN | typeof PacketType.SETTLE | typeof PacketType.CREDIT>(type: Type) {
    this.session.flush(this.nowMs)
    return this.takeAll(type)
  }

  /** Answers the only BEGIN. */
  answer(late: number[] | null = null) {
    const [begin, ...others] = this.flushed(PacketType.BEGIN)
    expect(others).toEqual([])
    this.receive({ type: PacketType.SETTLED, requestId: begin!.requestId, late })
    return begin!
  }

  /** Lets time pass in steps of 100 ms. */
  live(ms: number, each: () => void = () => {}): void {
    for (let left = ms; left > 0; left -= 100) {
      this.session.handleTick((this.nowMs += 100))
      each()
    }
  }
}

test('a start is reported without waiting, unless the message is settled before the report leaves', () => {
  const story = new Story()
  const [slow, quick] = [story.next(), story.next()]
  expect([story.begin(slow), story.begin(quick)]).toEqual(['after a flush', 'after a flush'])
  story.membership.settle(quick, OUTCOMES.done)
  expect(story.flushed(PacketType.BEGIN)).toMatchObject([{ requestId: 0, messages: [10, 10, 11], isStored: false }])
})

test('of many starts in a row only those after a crash get a write of their own', () => {
  const story = new Story()
  const answers = Array.from({ length: 200 }, () => story.begin(story.next()))
  expect(answers.at(-1)).toBe('now')
  expect(story.begin(story.next({ afterCrash: 'unknown' }))).toBe('after a flush')
})

test('the last attempt begins when its start is stored', () => {
  const story = new Story({ maxAttempts: 3 })
  const message = story.next({ attempt: 3 })
  expect([story.begin(message), story.begin(message)]).toEqual(['later', 'later'])
  expect(story.answer().isStored).toBe(true)
  expect(story.begin(message)).toBe('now')
})

test('the last attempt of a suspect waits until the program has no other message', () => {
  const story = new Story({ maxAttempts: 2 })
  const other = story.next()
  story.begin(other)
  story.flushed(PacketType.BEGIN)
  story.begin(story.next({ attempt: 2, afterCrash: 'started' }))
  expect(story.flushed(PacketType.BEGIN)).toEqual([])
  story.membership.settle(other, OUTCOMES.done)
  expect(story.answer().messages).toEqual([11, 11, 12])
})

test('the last attempt of a suspect does not wait for a long job for ever', () => {
  const story = new Story({ maxAttempts: 2 })
  story.begin(story.next())
  story.begin(story.next({ attempt: 2, afterCrash: 'started' }))
  story.live(GROUP_DRAIN_MS_MAX - 100)
  expect(story.flushed(PacketType.BEGIN)).toMatchObject([{ isStored: false }])
  story.live(100)
  expect(story.answer().isStored).toBe(true)
})

test('a process that was stopped asks before it begins, also if it was stopped again before it read the answer', () => {
  const story = new Story({ ackTimeoutMs: 3000 })
  story.session.handleTick((story.nowMs += 5000))
  const message = story.next()
  expect(story.begin(message)).toBe('later')
  expect(story.answer().isStored).toBe(false)
  story.nowMs += 5000
  expect(story.begin(message)).toBe('later')
  story.answer([10, 11])
  expect(story.begin(message)).toBe('never')
})

test('a message that waits for the permission to begin is released when the connection ends', () => {
  const story = new Story({ maxAttempts: 1 })
  const message = story.next()
  story.begin(message)
  story.session.handleClosed()
  expect(story.begin(message)).toBe('never')
  expect(story.membership.outlivesConnection, 'a consumer that closes must still tell the broker').toBe(true)
  story.connect()
  expect(story.takeOnly(PacketType.JOIN)).toMatchObject({ claims: [], abandoned: [10, 1, 10, 11] })
})

test('a worker notices a silent connection well within ackTimeoutMs', () => {
  const story = new Story({ ackTimeoutMs: 6000 })
  story.begin(story.next())
  story.live(2900)
  expect(story.disconnects).toEqual([])
  story.live(300)
  expect(story.disconnects[0]).toMatchObject({ code: 'KEEP_ALIVE_TIMEOUT' })
})

test('in a group with priorities, messages that were fetched ahead go back even while the program takes others', () => {
  const story = new Story({ filters: ['t', 'urgent'], priorities: [0, 9] })
  story.next({ count: 50 })
  const takeOne = () => story.membership.take(story.nowMs + 50)
  takeOne()
  story.live(GROUP_QUEUED_MS_MAX, takeOne)
  expect(story.flushed(PacketType.SETTLE)).toMatchObject([
    { outcome: 'returned', messages: [10, 14, 60], isUnstarted: true },
  ])
})

test.each([true, false])(
  'a blocked process hears of a cancellation before it begins; a tick comes first: %s',
  (ticks) => {
    const story = new Story()
    const [cancelled, other] = [story.next(), story.next()]
    story.nowMs += 250
    if (ticks) story.session.handleTick(story.nowMs)
    expect([story.begin(cancelled), story.begin(other)]).toEqual(['later', 'later'])
    story.membership.handleCancelled([10, 11], [])
    story.answer()
    expect([story.begin(cancelled), story.begin(other)]).toEqual(['never', 'after a flush'])
    story.live(START_PERMIT_MS - 100)
    expect(story.begin(story.next())).toBe('after a flush')
  },
)

test('a process that is blocked in every turn still begins its messages', () => {
  const story = new Story()
  const message = story.next()
  story.nowMs += 300
  for (let turn = 0; turn < 2; turn++) {
    expect(story.begin(message)).toBe('later')
    story.session.flush(story.nowMs)
    story.nowMs += 300
    story.answer()
  }
  expect(story.begin(message)).toBe('after a flush')
})

test('a very fast worker writes for no single start, until it slows down', () => {
  const starts = new StartReports()
  const writes = (fromMs: number, perMs: number) =>
    Array.from({ length: 200 * perMs }).filter((_, i) => starts.takePromptReport(fromMs + i / perMs)).length
  writes(0, 16)
  expect([writes(200, 16), writes(510, 1)]).toEqual([0, 200])
})

test('a member that the broker has not answered for a second asks before it starts, also if it never stalled', () => {
  const story = new Story({ ackTimeoutMs: 30_000 })
  story.live(START_PERMIT_MS - 100)
  expect(story.begin(story.next())).toBe('after a flush')
  story.live(100)
  expect(story.begin(story.next())).toBe('later')
})

test('a member whose answers all take longer than its permit still works', () => {
  const story = new Story({ ackTimeoutMs: 30_000 })
  story.live(START_PERMIT_MS)
  const message = story.next()
  for (let round = 0; round < 3; round++) {
    expect(story.begin(message)).toBe('later')
    const [{ requestId } = { requestId: 0 }] = story.flushed(PacketType.BEGIN)
    story.live(START_PERMIT_MS + 200)
    story.receive({ type: PacketType.SETTLED, requestId, late: null })
  }
  expect(story.begin(message)).toBe('after a flush')
})

test('a recall takes back what has not started and what is on its way, and is confirmed', () => {
  const story = new Story()
  const { membership } = story
  membership.handleReaders(5)
  story.session.flush(story.nowMs)
  story.begin(story.next())
  const [spared, recalled] = [story.next(), story.next({ count: 2 })]
  const news = { requestId: 0, subscriptionId: membership.id, settings: SETTINGS, recalled: [10, 11, 12, 14] }
  membership.handleJoined({ type: PacketType.JOINED, ...news }, false)
  expect([story.begin(spared), story.begin(recalled), story.next()]).toEqual(['after a flush', 'never', undefined])
  story.session.flush(story.nowMs)
  expect(story.takeAll(PacketType.CREDIT).slice(-2)).toMatchObject([{ resetId: expect.any(Number) }, { recalls: 1 }])
})

test('a message that is put back takes the later ones with it', () => {
  const story = new Story()
  const [first, second, third] = [story.next(), story.next(), story.next()]
  story.membership.requeue(second)
  expect([first, second, third].map((each) => story.begin(each))).toEqual(['after a flush', 'never', 'never'])
})

test('a recall is not confirmed on the next connection, where it would count for a later one', () => {
  const { membership } = new Story()
  const news = { requestId: 0, subscriptionId: membership.id, settings: SETTINGS, recalled: [10, 11] }
  membership.handleJoined({ type: PacketType.JOINED, ...news }, false)
  membership.handleClosed([])
  expect(membership.takeObeyedRecalls()).toBe(0)
})

test('a member reports its last starts before it leaves', () => {
  const story = new Story()
  story.begin(story.next())
  story.session.leave(story.membership, new Outcome<void>(), story.nowMs)
  expect(story.takeAll(PacketType.BEGIN)).toMatchObject([{ messages: [10, 10, 11] }])
})

describe('a worker that has been idle for four seconds', () => {
  function idle(settings: Partial<GroupSettings> = {}) {
    const story = new Story(settings)
    story.membership.handleReaders(1)
    const { clockMs } = story.flushed(PacketType.CREDIT)[0]!
    story.live(4000)
    const begin = (sinceClockMs: number | null) => {
      story.receive({ ...dispatchOf(story.membership, 1, 1, batchAt(10, 't', 'x')), clockMs, sinceClockMs })
      return story.begin(story.membership.take(story.nowMs)!)
    }
    return { story, begin, clockMs }
  }

  test.each([
    ['starts a dispatch that is new', 4000, 'after a flush'],
    ['starts a dispatch that is less than a second old', 3020, 'after a flush'],
    ['asks if a fast clock of the broker may hide that a dispatch is a second old', 3010, 'later'],
    ['asks about a dispatch from the future', 4100, 'later'],
    ['asks about a dispatch without a time', null, 'later'],
  ])('%s', (_, sinceClockMs, answer) => {
    expect(idle().begin(sinceClockMs)).toBe(answer)
  })

  test.each([
    { sinceClockMs: 2000, rate: { count: 5, perMs: 1000 }, returned: 1 },
    { sinceClockMs: 3500, rate: { count: 5, perMs: 1000 }, returned: 0 },
    { sinceClockMs: 2000, rate: undefined, returned: 0 },
  ])('releases a dispatch of a rate that is over a second old, once: %j', ({ sinceClockMs, rate, returned }) => {
    const { story, clockMs } = idle(rate && { rate })
    const hand = (number: number) =>
      story.receive({ ...dispatchOf(story.membership, number, 1, batchAt(number, 't', 'x')), clockMs, sinceClockMs })
    hand(1)
    expect(story.flushed(PacketType.SETTLE).filter(({ isUnstarted }) => isUnstarted)).toHaveLength(returned)
    story.membership.handleRecalled()
    hand(2)
    expect(story.membership.take(story.nowMs)?.offset).toBe(1 + returned)
  })

  test('replaces its reading after a sleep, and does not trust the old one', () => {
    const { story, begin } = idle()
    story.session.handleSlept(story.nowMs)
    story.live(100)
    expect(story.flushed(PacketType.CREDIT)).toMatchObject([{ messages: 0, clockMs: story.nowMs }])
    expect(begin(4000)).toBe('later')
  })
})

test('many fast workers of a client write no more than one, and a slow one among them reports each start', () => {
  const ofClient = new PromptReports()
  const [slow, ...fast] = Array.from({ length: 33 }, () => new StartReports(ofClient))
  const writes = { slow: 0, fast: 0 }
  for (let ms = 0; ms < 400; ms += 2) {
    if (ms === 200) Object.assign(writes, { slow: 0, fast: 0 })
    writes.fast += fast.filter((starts) => starts.takePromptReport(ms)).length
    if (ms % 10 === 0) writes.slow += Number(slow!.takePromptReport(ms))
  }
  expect(writes).toEqual({ slow: 20, fast: 0 })
})

describe('while a busy broker has not answered whether messages may start', () => {
  /** A member whose permit has run out. It has asked about its first message, and two more are in its inbox. */
  function asking(settings: Partial<GroupSettings> = { priorities: [0, 1] }) {
    const story = new Story(settings)
    story.live(START_PERMIT_MS)
    const first = story.next({ count: 3 })
    expect(story.begin(first)).toBe('later')
    const [request] = story.flushed(PacketType.BEGIN)
    const answer = () => story.receive({ type: PacketType.SETTLED, requestId: request!.requestId, late: null })
    return { story, first, answer }
  }

  test('the fetched messages stay, and go back if they then wait for the program', () => {
    const { story, first, answer } = asking()
    story.live(2 * GROUP_QUEUED_MS_MAX)
    expect(story.flushed(PacketType.SETTLE)).toEqual([])
    answer()
    expect(story.begin(first)).toBe('after a flush')
    story.live(100)
    expect(story.flushed(PacketType.SETTLE)).toMatchObject([{ outcome: 'returned', messages: [10, 11, 13] }])
  })

  test('the fetched messages go back if the broker only has to store a start', () => {
    const { story } = asking({ maxAttempts: 1, maxInterruptions: 0 })
    story.live(100)
    expect(story.flushed(PacketType.SETTLE)).toMatchObject([{ outcome: 'returned', messages: [10, 11, 13] }])
  })

  test('later messages share the answer, and ask anew after it', () => {
    const { story, answer } = asking()
    const second = story.membership.take(story.nowMs)!
    expect(story.begin(second)).toBe('later')
    expect(story.flushed(PacketType.BEGIN)).toEqual([])
    answer()
    expect(second.start).toBe('allowed')
    story.nowMs += START_PERMIT_MS
    expect(story.begin(second)).toBe('later')
    expect(story.answer().messages).toEqual([10, 11, 12])
  })

  test('a message does not share a request from before a sleep', () => {
    const { story } = asking()
    story.membership.handleSlept()
    expect(story.begin(story.membership.take(story.nowMs)!)).toBe('later')
    expect(story.flushed(PacketType.BEGIN)).toMatchObject([{ messages: [10, 11, 12] }])
  })

  test('a message asks for itself if those before it have gone back', () => {
    const { story, first } = asking()
    story.membership.requeue(first)
    expect(story.begin(story.next())).toBe('later')
    expect(story.flushed(PacketType.BEGIN)).toMatchObject([{ messages: [13, 13, 14] }])
  })
})
