import { ACK_RANGES_MAX, type Offset, PacketType, type SettleOutcome } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GroupBench, type Handed, type JoinOptions, texts } from '../../support/group-bench.js'

const KEY = 4711
const options: JoinOptions = { member: KEY, messages: 5 }

/** The JOINED packets that a connection got since the last call. Other packets are discarded. */
function joined(bench: GroupBench, connectionId: number) {
  return bench.take(connectionId).flatMap((packet) => (packet.type === PacketType.JOINED ? [packet] : []))
}

/** A member with one message, whose connection the test can close. */
function withLostMember(settings = {}, messages = 5) {
  const bench = new GroupBench({ groupReturnMs: 2000 })
  bench.join(1, 'g', { ...options, messages, settings: { filters: ['jobs/#'], ...settings } })
  bench.publishFrom('jobs/a', ['a'])
  const handed = bench.takeHanded(1)
  expect(texts(handed)).toEqual(['a'])
  return { bench, handed }
}

/** Advances the time in small steps, and commits everything after each. */
function live(bench: GroupBench, ms: number): void {
  for (let left = ms; left > 0; left -= 100) {
    bench.pass(Math.min(left, 100))
    bench.commitAll()
  }
}

function settled(
  bench: GroupBench,
  id: number,
  messages: readonly Handed[],
  outcome?: SettleOutcome,
  delayMs?: number,
) {
  bench.settle(id, messages, outcome, delayMs === undefined ? {} : { delayMs })
  return bench.takeSettled(id).map(({ late }) => late)
}

describe('a member whose connection is lost', () => {
  test('keeps its messages when it returns, and can settle them', () => {
    const { bench, handed } = withLostMember()
    bench.lose(1)
    bench.join(2, 'g', { member: 2 })
    live(bench, 7_000)
    bench.join(3, 'g', { ...options, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ isKept: true, lost: null }])
    live(bench, 20_000)
    expect(bench.takeHanded(2)).toEqual([])
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test('keeps them if it returns before the broker has noticed the loss, also without a client id', () => {
    const { bench, handed } = withLostMember()
    bench.join(3, 'g', { ...options, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    expect(bench.closed.has(1)).toBe(true)
    bench.lose(1)
    bench.join(2, 'g', { member: 2 })
    live(bench, 20_000)
    expect(bench.takeHanded(2)).toEqual([])
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test('loses them to another member after eight seconds, and they count as a failed attempt', () => {
    const { bench, handed } = withLostMember()
    bench.lose(1)
    bench.join(2, 'g')
    live(bench, 7_900)
    expect(bench.takeHanded(2)).toEqual([])
    live(bench, 200)
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'a', attempt: 2 }])
    bench.join(3, 'g', { ...options, claims: handed })
    const { offset } = handed[0]!
    expect(joined(bench, 3)).toMatchObject([{ lost: [offset, offset + 1] }])
    expect(settled(bench, 3, handed)).toEqual([[offset, offset + 1]])
  })

  test.each(['this leader', 'the next leader'])('learns from %s that another member has finished them', (leader) => {
    const { bench, handed } = withLostMember()
    live(bench, 500)
    if (leader === 'this leader') bench.lose(1)
    else bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, leader === 'this leader' ? 9_000 : 46_000)
    expect(settled(bench, 2, bench.takeHanded(2))).toEqual([null])
    bench.join(3, 'g', { ...options, claims: handed })
    const { offset } = handed[0]!
    expect(joined(bench, 3)).toMatchObject([{ lost: [offset, offset + 1] }])
    expect(settled(bench, 3, handed)).toEqual([[offset, offset + 1]])
  })

  test.each([{}, { filters: ['jobs/#', 'urgent'], priorities: [0, 5] }])(
    'brings back no finished messages when it returns too late, with the settings %j',
    (settings) => {
      const { bench, handed } = withLostMember(settings)
      expect(settled(bench, 1, handed)).toEqual([null])
      bench.publishFrom('jobs/a', ['b'])
      const late = bench.takeHanded(1)
      bench.join(2, 'g', { settings: { filters: ['jobs/#'], ...settings } })
      bench.lose(1)
      live(bench, 9_000)
      const again = bench.takeHanded(2)
      expect(texts(again)).toEqual(['b'])
      expect(settled(bench, 2, again)).toEqual([null])
      bench.join(3, 'g', { ...options, settings: {}, claims: late })
      const [{ offset }] = late as [Handed]
      expect(joined(bench, 3)).toMatchObject([{ lost: [offset, offset + 1] }])
      live(bench, 1_000)
      expect([...bench.takeHanded(2), ...bench.takeHanded(3)]).toEqual([])
    },
  )

  /** A member returns and claims a message on which another member has failed with the same attempt number. */
  function afterFailureOfOther(hasOtherReturned: boolean) {
    const { bench, handed } = withLostMember()
    bench.publishFrom('jobs/a', ['b'])
    const late = bench.takeHanded(1)
    bench.lose(1)
    bench.join(2, 'g', { member: 2 })
    live(bench, 8_100)
    // The first member may not have started `b`, so `b` has not failed.
    const [first, second] = bench.takeHanded(2) as [Handed, Handed]
    expect(second).toMatchObject({ text: 'b', attempt: 1 })
    if (hasOtherReturned) {
      bench.publishFrom('jobs/a', ['c'])
      // Settling the later message `c` shows that the second member has started `b`.
      expect(settled(bench, 2, bench.takeHanded(2))).toEqual([null])
      bench.lose(2)
      bench.join(4, 'g', { member: 4, messages: 1 })
      live(bench, 8_100)
      expect(texts(bench.takeHanded(4))).toEqual(['a'])
      bench.join(5, 'g', { member: 2, claims: [first, second] })
    }
    expect(settled(bench, hasOtherReturned ? 5 : 2, [second], 'retry', 60_000)).toEqual([null])
    bench.join(3, 'g', { ...options, claims: [...handed, ...late] })
    expect(joined(bench, 3)).toMatchObject([{ lost: [first.offset, first.offset + 1] }])
    return { bench, late }
  }

  test.each([false, true])(
    'gets a message back that another one has failed on, and both failures count (the other had been lost, too: %s)',
    (hasOtherReturned) => {
      const { bench, late } = afterFailureOfOther(hasOtherReturned)
      expect(settled(bench, 3, late, 'retry', 0)).toEqual([null])
      live(bench, 1_000)
      const again = [2, 3, 4, 5].flatMap((connectionId) => bench.takeHanded(connectionId))
      expect(again.filter(({ text }) => text === 'b')).toMatchObject([{ attempt: 3 }])
    },
  )

  test('keeps a message that another one has failed on over a crash of the broker', () => {
    const { bench, late } = afterFailureOfOther(false)
    live(bench, 500)
    bench.crash()
    bench.join(4, 'g', { ...options, claims: late })
    expect(joined(bench, 4)).toMatchObject([{ lost: null }])
    expect(settled(bench, 4, late)).toEqual([null])
  })

  test('gets a message back that no other one has taken meanwhile, and its absence does not count as a failure', () => {
    const { bench, handed } = withLostMember()
    bench.publishFrom('jobs/a', ['b', 'c'])
    const [second, third] = bench.takeHanded(1) as [Handed, Handed]
    handed.push(second)
    // Settling the third message shows that the member has started the earlier ones, too.
    expect(settled(bench, 1, [third])).toEqual([null])
    bench.lose(1)
    bench.join(2, 'g', { member: 2, messages: 1 })
    live(bench, 8_100)
    expect(texts(bench.takeHanded(2))).toEqual(['a'])
    bench.join(3, 'g', { ...options, claims: handed })
    expect(settled(bench, 3, handed.slice(1), 'retry')).toEqual([null])
    live(bench, 60_000)
    expect(bench.takeHanded(3)).toMatchObject([{ text: 'b', attempt: 2 }])
  })

  test('loses them in time without another member too, and gets them back if it returns later', () => {
    const { bench, handed } = withLostMember()
    bench.lose(1)
    live(bench, 8_100)
    expect(bench.state.groups.get('g')!.failed.of(handed[0]!.offset)).toHaveLength(1)
    live(bench, 60_000)
    bench.join(3, 'g', { ...options, claims: handed })
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test('keeps them for the whole ackTimeoutMs if its process was busy, because it could not reconnect earlier', () => {
    const { bench } = withLostMember()
    live(bench, 10_000)
    bench.lose(1)
    bench.join(2, 'g')
    live(bench, 19_900)
    expect(bench.takeHanded(2)).toEqual([])
    live(bench, 200)
    expect(texts(bench.takeHanded(2))).toEqual(['a'])
  })

  test('keeps them for at least a second, however small ackTimeoutMs is', () => {
    const { bench, handed } = withLostMember({ ackTimeoutMs: 100 })
    bench.join(2, 'g', { member: 2, settings: {} })
    bench.lose(1)
    live(bench, 900)
    bench.join(3, 'g', { ...options, settings: {}, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    expect(bench.takeHanded(2)).toEqual([])
  })

  test('releases messages that it does not claim, and no attempt counts', () => {
    const { bench } = withLostMember()
    bench.publishFrom('jobs/a', ['b'])
    const [b] = bench.takeHanded(1)
    bench.lose(1)
    bench.join(3, 'g', { ...options, claims: [b!] })
    expect(bench.takeHanded(3)).toMatchObject([{ text: 'a', attempt: 1 }])
    expect(settled(bench, 3, [b!])).toEqual([null])
  })

  test('may settle them again if the answer was lost', () => {
    const { bench, handed } = withLostMember()
    bench.sendSettle(1, handed)
    bench.lose(1)
    bench.commitAll()
    bench.join(3, 'g', { ...options, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    expect(settled(bench, 3, handed)).toEqual([null])
    expect(bench.takeHanded(3)).toEqual([])
  })
})

test('a member may settle a message again although less urgent messages before it were not delivered yet', () => {
  const bench = new GroupBench()
  const settings = { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] }
  bench.publishFrom('jobs/slow', ['s'])
  bench.publishFrom('jobs/fast', ['f'])
  bench.join(1, 'g', { ...options, settings, messages: 1 })
  const handed = bench.takeHanded(1)
  expect(texts(handed)).toEqual(['f'])
  bench.sendSettle(1, handed)
  bench.lose(1)
  bench.commitAll()
  bench.join(3, 'g', { ...options, settings: {}, messages: 0, claims: handed })
  expect(joined(bench, 3)).toMatchObject([{ lost: null }])
  expect(settled(bench, 3, handed)).toEqual([null])
})

test('time also counts while the group is paused and a member is away for too long', () => {
  const { bench } = withLostMember({ ackTimeoutMs: 1_000 })
  bench.engine.commands.groups.pause('g', true, bench.nowMs)
  bench.join(2, 'g')
  bench.lose(1)
  live(bench, 5_000)
  expect(bench.takeHanded(2)).toEqual([])
  bench.command(({ groups }, nowMs) => groups.pause('g', false, nowMs))
  expect(texts(bench.takeHanded(2))).toEqual(['a'])
})

describe('after a crash of the broker', () => {
  test('a member keeps a message that it has had for a while, even if other members return first', () => {
    const { bench, handed } = withLostMember()
    live(bench, 500)
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, 25_000)
    expect(bench.takeHanded(2)).toEqual([])
    bench.join(3, 'g', { ...options, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    live(bench, 25_000)
    expect(bench.takeHanded(2)).toEqual([])
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test('a member keeps every message that it has had for a while, also those that arrived at nearly the same time', () => {
    const { bench } = withLostMember()
    bench.pass(10)
    bench.publishFrom('jobs/a', ['b'])
    expect(texts(bench.takeHanded(1))).toEqual(['b'])
    live(bench, 500)
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, 25_000)
    expect(bench.takeHanded(2)).toEqual([])
  })

  test('a member also keeps its message with an unusual ackTimeoutMs', () => {
    const { bench, handed } = withLostMember({ ackTimeoutMs: 30_001 })
    live(bench, 500)
    bench.crash()
    bench.join(3, 'g', { ...options, settings: {}, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    bench.sendSettle(3, handed, 'retry', { delayMs: 0 })
    live(bench, 2_500)
    expect(bench.takeHanded(3)).toMatchObject([{ attempt: 2 }])
  })

  test('a member that had lost its connection earlier keeps its message, however long the work takes', () => {
    const { bench, handed } = withLostMember()
    bench.silentMs = 0
    live(bench, 14_500)
    bench.lose(1)
    live(bench, 2_000)
    bench.join(3, 'g', { ...options, claims: handed })
    live(bench, 60_000)
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, 25_000)
    expect(bench.takeHanded(2)).toEqual([])
  })

  test('a member that does not return loses its message, and the attempt counts', () => {
    const { bench } = withLostMember()
    live(bench, 500)
    bench.crash()
    bench.join(2, 'g')
    live(bench, 30_000)
    expect(bench.takeHanded(2)).toEqual([])
    live(bench, 15_500)
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'a', attempt: 2 }])
  })

  test('a member keeps its last attempt, even if the broker was down for longer than the message may wait', () => {
    const { bench, handed } = withLostMember({ maxAttempts: 1 })
    live(bench, 500)
    bench.nowMs += 60_000
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, 500)
    bench.join(3, 'g', { ...options, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    live(bench, 2_000)
    expect(settled(bench, 3, handed)).toEqual([null])
    expect(bench.stored('dead/g')).toEqual([])
  })

  test('a message that is allowed one attempt becomes a dead letter if its member does not return', () => {
    const { bench } = withLostMember({ maxAttempts: 1 })
    live(bench, 500)
    bench.crash()
    bench.join(2, 'g')
    live(bench, 46_000)
    expect(bench.takeHanded(2)).toEqual([])
    expect(texts(bench.stored('dead/g'))).toEqual(['a'])
  })

  test('a member keeps a message that is not named in the log yet if it returns within two seconds', () => {
    const { bench, handed } = withLostMember()
    bench.publishFrom('jobs/a', ['b', 'c'])
    const [b, c] = bench.takeHanded(1)
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, 1_500)
    expect(bench.takeHanded(2)).toEqual([])
    bench.join(3, 'g', { ...options, messages: 0, claims: [...handed, c!] })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    live(bench, 1_000)
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'b', attempt: 1, offset: b!.offset }])
    expect(settled(bench, 3, [...handed, c!])).toEqual([null])
    bench.crash()
    bench.join(4, 'g')
    live(bench, 46_000)
    expect(texts(bench.takeHanded(4))).toEqual(['b'])
  })

  test('a member keeps a message that no other member has received, however late it returns', () => {
    const { bench, handed } = withLostMember()
    bench.crash()
    bench.join(2, 'g', { member: 2, messages: 0 })
    bench.publishFrom('jobs/a', ['b'])
    live(bench, 10_000)
    bench.join(3, 'g', { ...options, claims: handed })
    const [answer] = joined(bench, 3)
    expect(answer).toMatchObject({ lost: null })
    bench.credit(2, 5)
    live(bench, 5_000)
    expect(texts([...bench.takeHanded(2), ...bench.takeHanded(3)])).not.toContain('a')
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test('a member keeps messages that the group was about to deliver, but has not delivered to another one', () => {
    const { bench, handed } = withLostMember()
    bench.publishFrom('jobs/a', ['b', 'c'])
    const [b, c] = bench.takeHanded(1)
    bench.settle(1, handed)
    bench.crash()
    bench.join(2, 'g', { member: 2, messages: 1 })
    live(bench, 30_500)
    expect(texts(bench.takeHanded(2))).toEqual(['b'])
    bench.join(3, 'g', { ...options, messages: 0, claims: [b!, c!] })
    expect(joined(bench, 3)).toMatchObject([{ lost: [b!.offset, b!.offset + 1] }])
    expect(settled(bench, 3, [c!])).toEqual([null])
  })

  test("a member has two seconds to return, from the opening of the broker's ports and not from its election", () => {
    const { bench, handed } = withLostMember()
    bench.crash()
    live(bench, 4_000)
    bench.engine.handleListening(bench.nowMs)
    bench.join(2, 'g', { member: 2 })
    live(bench, 1_500)
    bench.join(3, 'g', { ...options, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    live(bench, 2_500)
    expect(bench.takeHanded(2)).toEqual([])
  })

  test('a member also keeps its messages if priorities have different positions', () => {
    const bench = new GroupBench({ groupReturnMs: 2000 })
    const settings = { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] }
    bench.publishFrom('jobs/slow', ['s1', 's2'])
    bench.publishFrom('jobs/fast', ['f1', 'f2'])
    bench.join(1, 'g', { ...options, settings, messages: 1 })
    expect(bench.sendSettle(1, bench.takeHanded(1))).toBeGreaterThan(0)
    bench.commitAll()
    bench.credit(1, 2)
    const handed = bench.takeHanded(1)
    expect(texts(handed)).toEqual(['f2', 's1'])
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    bench.join(3, 'g', { ...options, messages: 0, claims: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    live(bench, 2_500)
    expect(texts(bench.takeHanded(2))).toEqual(['s2'])
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test('urgent messages are delivered before less urgent new ones, although a member claims an urgent one', () => {
    const bench = new GroupBench({ groupReturnMs: 2000 })
    const settings = { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] }
    bench.publishFrom('jobs/slow', ['s1', 's2'])
    bench.publishFrom('jobs/fast', ['f1'])
    bench.join(1, 'g', { ...options, settings, messages: 1 })
    const handed = bench.takeHanded(1)
    expect(texts(handed)).toEqual(['f1'])
    live(bench, 500)
    bench.crash()
    bench.join(2, 'g', { member: 2, settings, messages: 0 })
    bench.join(3, 'g', { ...options, settings: {}, messages: 0, claims: handed })
    bench.publishFrom('jobs/fast', ['f2'])
    bench.credit(2, 1)
    live(bench, 2_500)
    expect(texts(bench.takeHanded(2))).toEqual(['f2'])
  })

  test('messages that were settled are done, whether or not the member got the answer', () => {
    const { bench, handed } = withLostMember()
    bench.settle(1, handed)
    bench.crash()
    bench.join(3, 'g', { ...options, claims: [], done: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    expect(settled(bench, 3, handed)).toEqual([null])
  })

  test.each([true, false])('a member learns whether its attempt counts as failed: %s', (hasCommitted) => {
    const { bench, handed } = withLostMember({}, 1)
    bench.sendSettle(1, handed, 'retry', { delayMs: 0 })
    if (hasCommitted) bench.commitAll()
    bench.crash()
    bench.join(2, 'g', { member: 2 })
    live(bench, 30_500)
    expect(bench.takeHanded(2)).toMatchObject([{ attempt: hasCommitted ? 2 : 1 }])
    bench.join(3, 'g', { ...options, messages: 0, claims: [], abandoned: handed })
    const { offset } = handed[0]!
    expect(settled(bench, 3, handed, 'retry')).toEqual([hasCommitted ? null : [offset, offset + 1]])
  })

  test.each(['retry', 'dead'] as const)('a report is late if the message has expired without it: %s', (outcome) => {
    const bench = new GroupBench({ groupReturnMs: 2_000 })
    bench.join(1, 'g', { member: KEY, settings: { filters: ['jobs/#'], ackTimeoutMs: 5_000 } })
    bench.publishFrom('jobs/a', ['a', 'b'], { ttlMs: 1_000 })
    const b = bench.takeHanded(1)[1]!
    bench.cut(1)
    bench.join(2, 'g', { member: 2, settings: {} })
    live(bench, 20_000)
    expect(bench.stored('dead/g'), 'only the first one counts as started').toMatchObject([{ text: 'a' }])
    bench.crash()
    bench.join(3, 'g', { ...options, claims: [], abandoned: [b] })
    expect(settled(bench, 3, [b], outcome)).toEqual([[b.offset, b.offset + 1]])
  })

  test.each([true, false])('a failure is not late if the next attempt is done; committed: %s', (hasCommitted) => {
    const { bench, handed } = withLostMember({}, 1)
    bench.join(2, 'g', { member: 2 })
    bench.sendSettle(1, handed, 'retry', { delayMs: 0 })
    bench.answerRead()
    const again = bench.takeHanded(2)
    if (hasCommitted) bench.settle(2, again)
    // Time must pass. Otherwise the failure would seem to have happened under the next leader.
    bench.nowMs += 1
    bench.crash()
    bench.join(4, 'g', { member: 2, claims: [], done: again })
    expect(settled(bench, 4, again)).toEqual([null])
    bench.join(3, 'g', { ...options, claims: [], abandoned: handed })
    expect(settled(bench, 3, handed, 'retry')).toEqual([null])
  })

  test('a failed attempt of a member that has returned counts once', () => {
    const { bench, handed } = withLostMember()
    live(bench, 500)
    bench.crash()
    bench.join(3, 'g', { ...options, claims: handed })
    bench.sendSettle(3, handed, 'retry', { delayMs: 0 })
    live(bench, 2_500)
    expect(bench.takeHanded(3)).toMatchObject([{ text: 'a', attempt: 2 }])
  })

  test('a member keeps a message that it has received again, even if its earlier failure had not committed', () => {
    const { bench, handed } = withLostMember()
    bench.sendSettle(1, handed, 'retry', { delayMs: 0 })
    bench.answerRead()
    const again = bench.takeHanded(1)
    expect(again).toMatchObject([{ attempt: 2 }])
    bench.crash()
    bench.join(3, 'g', { ...options, claims: again, abandoned: handed })
    expect(joined(bench, 3)).toMatchObject([{ lost: null }])
    expect(settled(bench, 3, handed, 'retry')).toEqual([null])
    live(bench, 2_500)
    expect(bench.takeHanded(3)).toEqual([])
    bench.sendSettle(3, again, 'retry', { delayMs: 0 })
    live(bench, 100)
    expect(bench.takeHanded(3)).toMatchObject([{ attempt: 3 }])
  })

  test.each(['retry', 'returned'] as const)(
    'a member keeps a message that another one has given up before: %s',
    (outcome) => {
      for (const isFirst of [true, false]) {
        const { bench, handed } = withLostMember({}, 1)
        bench.join(2, 'g', { member: 2 })
        bench.sendSettle(1, handed, outcome, { delayMs: 0 })
        bench.answerRead()
        const again = bench.takeHanded(2)
        expect(again).toHaveLength(1)
        bench.crash()
        const comeBack = () => bench.join(3, 'g', { ...options, messages: 0, claims: [], abandoned: handed })
        if (isFirst) comeBack()
        bench.join(4, 'g', { member: 2, claims: again })
        if (!isFirst) comeBack()
        expect([...joined(bench, 3), ...joined(bench, 4)]).toMatchObject([{ lost: null }, { lost: null }])
        bench.settle(3, handed, outcome, { delayMs: 0 })
        expect(bench.takeSettled(3)).toMatchObject([{ late: null }])
        live(bench, 2_500)
        expect(bench.takeHanded(4), 'it is with this member').toEqual([])
        expect(settled(bench, 4, again)).toEqual([null])
      }
    },
  )

  test.each([[[0, 1]], [[1, 0]]])('the failures of two members count, whichever of them returns first: %j', (order) => {
    const { bench, handed } = withLostMember({}, 1)
    bench.join(2, 'g', { member: 2, messages: 1 })
    bench.sendSettle(1, handed, 'retry', { delayMs: 0 })
    bench.answerRead()
    const again = bench.takeHanded(2)
    expect(again).toMatchObject([{ attempt: 2 }])
    bench.crash()
    const members = [
      { member: KEY, abandoned: handed },
      { member: 2, abandoned: again },
    ]
    for (const i of order) bench.join(3 + i, 'g', { ...members[i]!, messages: 0, claims: [] })
    for (const i of order) expect(settled(bench, 3 + i, members[i]!.abandoned, 'retry')).toEqual([null])
    bench.join(5, 'g')
    live(bench, 60_000)
    expect(bench.takeHanded(5)).toMatchObject([{ attempt: 3 }])
  })

  test('the failure of a member counts, even if the one that released the message before returns later', () => {
    const { bench, handed } = withLostMember({}, 1)
    bench.join(2, 'g', { member: 2, messages: 1 })
    bench.sendSettle(1, handed, 'returned')
    bench.answerRead()
    const again = bench.takeHanded(2)
    expect(again).toMatchObject([{ attempt: 1 }])
    bench.crash()
    bench.join(3, 'g', { member: 2, messages: 0, claims: [], abandoned: again })
    expect(settled(bench, 3, again, 'retry')).toEqual([null])
    bench.join(4, 'g', { member: KEY, messages: 0, claims: [], abandoned: handed })
    expect(settled(bench, 4, handed, 'returned')).toEqual([null])
    bench.join(5, 'g')
    live(bench, 60_000)
    expect(bench.takeHanded(5)).toMatchObject([{ attempt: 2 }])
  })

  test('a member keeps a message whose earlier failure has not committed yet', () => {
    const { bench, handed } = withLostMember({}, 1)
    bench.join(2, 'g', { member: 2 })
    bench.sendSettle(1, handed, 'retry', { delayMs: 0 })
    bench.answerRead()
    const again = bench.takeHanded(2)
    bench.crash()
    bench.join(3, 'g', { ...options, messages: 0, claims: [], abandoned: handed })
    bench.connect(4, 'c4')
    bench.sendSettle(3, handed, 'retry', { delayMs: 500 })
    bench.sendJoin(4, 'g', { member: 2, settings: {}, claims: again })
    expect(joined(bench, 4)).toMatchObject([{ lost: null }])
    live(bench, 2_500)
    expect(settled(bench, 4, again)).toEqual([null])
  })

  test('a member learns of all messages that it has lost, even if one packet cannot name them', () => {
    const { bench, handed } = withLostMember()
    bench.crash()
    const unknown = (from: number) =>
      Array.from({ length: ACK_RANGES_MAX }, (_, i) => ({ ...handed[0]!, offset: from + 2 * i }))
    bench.join(3, 'g', { ...options, claims: unknown(1_000_000), done: unknown(2_000_000) })
    expect(joined(bench, 3).map(({ lost }) => lost!.length / 2)).toEqual([ACK_RANGES_MAX, ACK_RANGES_MAX])
  })

  test('a claim for a message that another member has, or that does not exist, is refused', () => {
    const { bench, handed } = withLostMember()
    live(bench, 500)
    bench.crash()
    bench.join(3, 'g', { ...options, claims: handed })
    bench.join(4, 'g', { member: 4, claims: [handed[0]!, { ...handed[0]!, offset: 1_000_000 }] })
    const { offset } = handed[0]!
    expect(joined(bench, 4)).toMatchObject([{ lost: [offset, offset + 1, 1_000_000, 1_000_001] }])
  })
})

test('a broker that stops keeps messages for the members that have them', () => {
  const { bench, handed } = withLostMember()
  bench.engine.shutdown(bench.nowMs)
  bench.commitAll()
  bench.crash()
  bench.join(2, 'g')
  live(bench, 25_000)
  expect(bench.takeHanded(2)).toEqual([])
  bench.join(3, 'g', { ...options, claims: handed })
  expect(settled(bench, 3, handed)).toEqual([null])
})

test('an attempt counts once, even if the member has had the message again for long before the failure commits', () => {
  const { bench, handed } = withLostMember()
  bench.sendSettle(1, handed, 'retry', { delayMs: 0 })
  bench.answerRead()
  const again = bench.takeHanded(1)
  expect(again).toMatchObject([{ attempt: 2 }])
  bench.nowMs += 500
  bench.engine.handleTick(bench.nowMs)
  bench.commitAll()
  live(bench, 500)
  bench.settle(1, again, 'retry', { delayMs: 0 })
  expect(bench.takeHanded(1)).toMatchObject([{ attempt: 3 }])
})

test('a member that is silent for too long learns which messages it has lost', () => {
  const { bench, handed } = withLostMember({ ackTimeoutMs: 5_000 })
  live(bench, 7_000)
  const { offset } = handed[0]!
  expect(joined(bench, 1)).toMatchObject([{ requestId: 0, lost: [offset, offset + 1] }])
})

test('a member that returns late does not affect a group that was moved back', () => {
  const { bench, handed } = withLostMember()
  bench.settle(1, handed)
  bench.lose(1)
  bench.join(2, 'g', { member: 2 })
  live(bench, 10_000)
  bench.leave(2)
  bench.command(({ groups }, nowMs) => groups.seek('g', handed[0]!.offset as Offset, nowMs))
  bench.join(3, 'g', { ...options, claims: [], done: handed })
  live(bench, 1000)
  expect(texts(bench.takeHanded(3))).toEqual(['a'])
})

test('a member that returns to the next leader does not affect a group that was moved back before', () => {
  const { bench, handed } = withLostMember()
  bench.settle(1, handed)
  bench.crash()
  bench.command(({ groups }, nowMs) => groups.seek('g', handed[0]!.offset as Offset, nowMs))
  bench.join(3, 'g', { ...options, claims: [], done: handed })
  live(bench, 3000)
  expect(texts(bench.takeHanded(3))).toEqual(['a'])
})

test('a member may be silent for a second, however small ackTimeoutMs is', () => {
  const { bench, handed } = withLostMember({ ackTimeoutMs: 100 })
  live(bench, 900)
  expect(settled(bench, 1, handed)).toEqual([null])
})

test('silence counts from the last delivery to a member', () => {
  const bench = new GroupBench()
  const settings = { filters: ['jobs/#'], ackTimeoutMs: 5_000 }
  bench.join(1, 'g', { settings, messages: 2 })
  live(bench, 60_000)
  bench.publishFrom('jobs/a', ['a'])
  bench.join(2, 'g', { settings })
  live(bench, 4_000)
  expect(bench.takeHanded(2)).toEqual([])
})

test('members learn of changed settings, and have the new time from then on', () => {
  const { bench } = withLostMember({ ackTimeoutMs: 60_000 })
  live(bench, 10_000)
  bench.command(({ groups }, nowMs) => groups.put('g', { ackTimeoutMs: 2_000 }, undefined, nowMs))
  expect(joined(bench, 1)).toMatchObject([{ requestId: 0, settings: { ackTimeoutMs: 2_000 }, lost: null }])
  live(bench, 1_500)
  expect(joined(bench, 1)).toEqual([])
})

test('the connection of a member with messages is not closed before ackTimeoutMs has passed', () => {
  const bench = new GroupBench()
  bench.connect(1, 'c1', { keepAliveSec: 2 })
  bench.sendJoin(1, 'g', options)
  bench.publishFrom('jobs/a', ['a'])
  live(bench, 25_000)
  expect(bench.closed.has(1)).toBe(false)
  live(bench, 20_000)
  expect(bench.closed.has(1)).toBe(true)
})
