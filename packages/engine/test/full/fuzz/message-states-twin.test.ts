import { nextOffsetOf, topicOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { GroupBench, type Handed } from '../../support/group-bench.js'

const STEPS_MAX = 250
const TOPICS = ['jobs/a', 'jobs/b'] as const

/** A published message in the test's own record. */
interface Published {
  readonly topic: string
  /** The offset after its batch. */
  readonly end: number
  readonly expires: boolean
  /** Whether the message may be missing: it was removed, or the group lost its topic, before any consumer had it. */
  isExcused: boolean
}

test('a message is always done or dead in the end after a consumer has failed on it, whatever retention, time and operators do', async () => {
  await fc.assert(fc.property(fc.noBias(fc.nat()), fc.noBias(fc.integer({ min: 1, max: STEPS_MAX })), run), {
    numRuns: process.env['GOMQ_LONG'] ? 3000 : 30,
  })
})

/** Runs `steps` steps of the program of a seed. */
function run(seed: number, steps: number): void {
  const random = new SeededRandom(seed)
  const bench = new GroupBench({ groupMessagesPerTurn: 3 })
  const published = new Map<number, Published>()
  const done = new Set<number>()
  /** Messages that a consumer has reported as done without getting an answer. */
  const unanswered = new Set<number>()
  /** Messages that a consumer has reported as failed, and for which it got an answer. */
  const failed = new Set<number>()
  /** Messages that consumers had when the floor moved above them. */
  const passed = new Set<number>()
  /** Messages that members have received from this leader. Before there is a record, only the leader knows this. */
  const handed = new Set<number>()
  const held = new Map<number, Handed>()
  const saying = new Map<number, { readonly isDone: boolean; readonly messages: readonly Handed[] }>()
  let filters: readonly string[] = TOPICS
  let member = 0
  let looked = 0

  const join = () => {
    bench.join(++member, 'g', { settings: member === 1 ? { filters: [...TOPICS], ...SETTINGS } : {}, messages: 8 })
  }
  const excuse = (may: (message: Published, offset: number) => boolean) => {
    for (const [offset, message] of published) if (may(message, offset)) message.isExcused = true
  }
  const look = () => {
    for (const batch of bench.dataBatches()) {
      const topic = topicOf(batch)
      const end = nextOffsetOf(batch)
      if (end <= looked || end > bench.highWatermark || !TOPICS.includes(topic as never)) continue
      for (const { offset, text } of bench.stored(topic).filter(({ offset }) => offset >= looked && offset < end))
        if (!published.has(offset))
          published.set(offset, { topic, end, expires: text.startsWith('e'), isExcused: !filters.includes(topic) })
    }
    looked = bench.highWatermark
    for (const { requestId } of bench.takeSettled(member)) {
      const said = saying.get(requestId)
      for (const { offset } of said?.messages ?? []) (said!.isDone ? done : failed).add(offset)
      saying.delete(requestId)
    }
    for (const message of bench.takeHanded(member)) {
      expect(done.has(message.offset), `${message.offset} comes again after it was done`).toBe(false)
      held.set(message.offset, message)
      handed.add(message.offset)
    }
  }
  const settle = (share: number, outcome: 'done' | 'retry' | 'dead' | 'returned') => {
    const messages = [...held.values()].filter(() => random.next() < share)
    if (messages.length === 0) return
    for (const { offset } of messages) held.delete(offset)
    const requestId = bench.sendSettle(member, messages, outcome, { delayMs: random.pick([null, 0, 400]) })
    if (outcome !== 'returned') saying.set(requestId, { isDone: outcome === 'done', messages })
    bench.credit(member, messages.length)
  }
  const changeTopics = (...next: string[]) => {
    look()
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: next }, undefined, nowMs))
    filters = next
    excuse(({ topic }) => !next.includes(topic))
  }
  /** Removes a member that holds messages, and lets another one join. */
  const replace = (end: () => void) => {
    look()
    end()
    held.clear()
    for (const { isDone, messages } of saying.values())
      if (isDone) for (const { offset } of messages) unanswered.add(offset)
    saying.clear()
    join()
  }

  bench.putPolicy('jobs/a', { maxCount: 1 })
  bench.putPolicy('jobs/b', { isAckedRemoved: true })
  join()
  for (let step = 0; step < steps; step++) {
    const choice = random.below(100)
    if (choice < 30) {
      // Long values fill the memory for messages that a group reads ahead.
      const expires = random.chance(0.4)
      const text = expires ? 'e'.padEnd(random.pick([1, 6000]), '.') : 'm'
      const values = Array.from({ length: 1 + random.below(4) }, () => text)
      bench.publishFrom(random.pick([...TOPICS, 'other']), values, expires ? { ttlMs: 500 } : {})
    } else if (choice < 55) settle(0.6, random.pick(['done', 'done', 'retry', 'retry', 'dead', 'returned']))
    else if (choice < 68) bench.pass(random.below(700))
    else if (choice < 78) {
      look()
      const floor = random.chance(0.5) ? bench.highWatermark : random.below(bench.highWatermark)
      // Messages that were dispatched must be kept, although the floor is above them now.
      for (const offset of handed) passed.add(offset)
      excuse(({ topic, end }, offset) => topic === 'jobs/a' && end <= floor && !passed.has(offset))
      bench.survey(['jobs/a', floor])
      if (random.chance(0.7)) bench.commitAll()
      if (random.chance(0.5)) bench.clean()
    } else if (choice < 86) {
      bench.commitAll()
      bench.clean()
    } else if (choice < 90) changeTopics(...random.pick([[...TOPICS], ['jobs/a'], ['jobs/b']]))
    else if (choice < 93) {
      replace(() => bench.crash())
      handed.clear()
    } else if (choice < 97) replace(() => (random.chance(0.5) ? bench.cut(member) : bench.sendLeave(member)))
    else {
      const dead = bench.engine.listing.deadOf('g', 0, 5).map(({ offset }) => offset)
      bench.engine.commands.groups.redrive('g', dead, bench.nowMs)
    }
    if (random.chance(0.7)) bench.commitAll()
    look()
  }

  // At the end, members finish all remaining messages.
  bench.commitAll()
  changeTopics(...TOPICS)
  const isOver = () => {
    const { lag, inWork, waiting } = bench.engine.listing.group('g')!
    return lag + inWork + waiting === 0
  }
  for (let round = 0; round < 1000 && !(isOver() && held.size === 0); round++) {
    settle(1, 'done')
    bench.pass(50)
    look()
  }
  expect(isOver(), 'the group has come to its end').toBe(true)
  const dead = new Set<number>(bench.engine.listing.deadOf('g', 0, 100_000).map(({ offset }) => offset))
  const isEnded = (offset: number) => done.has(offset) || dead.has(offset) || unanswered.has(offset)
  const mayVanish = ({ isExcused, expires }: Published) => isExcused || expires
  const lost = [...published].filter(
    ([offset, message]) => !isEnded(offset) && (failed.has(offset) || !mayVanish(message)),
  )
  expect(lost).toEqual([])
}

const SETTINGS = { maxAttempts: 3, retry: { delaysMs: [200] } }
