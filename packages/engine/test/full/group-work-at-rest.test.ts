import type { GroupSettingsPart } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { eachSeed } from '../support/each-seed.js'
import { GroupBench, type Handed, texts } from '../support/group-bench.js'

// A group at rest gets no event. So a message that it could deliver then would wait until somebody publishes another.

const TOPICS = ['jobs/a', 'jobs/b', 'jobs/c']

test('a message is delivered when the earlier ones of its key were deleted with their topic, in a group with priorities', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: TOPICS, priorities: [0, 0, 9], orderBy: 'key' } })
  bench.publishFrom('jobs/a', ['deleted'], { keys: ['k'] })
  bench.publishFrom('jobs/b', ['next'], { keys: ['k'] })
  const first = bench.takeHanded(1)
  bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs/a', nowMs))

  bench.settle(1, first, 'retry', { delayMs: 0 })

  expect(texts(bench.takeHanded(1))).toEqual(['next'])
})

test('a group at rest has no message that a member could take', () => {
  eachSeed(process.env['GOMQ_LONG'] ? 5000 : 100, play)
})

function play(seed: number): void {
  const random = new SeededRandom(seed)
  const bench = new GroupBench({ groupMessagesPerTurn: random.pick([3, 1000]) })
  const settings: GroupSettingsPart = {
    filters: TOPICS,
    priorities: TOPICS.map(() => random.pick([0, 0, 5, 9])),
    orderBy: random.pick(['key', 'key', 'none'] as const),
    maxAttempts: 3,
    inWorkMax: random.pick([0, 0, 4]),
  }
  bench.command(({ groups }, nowMs) => groups.put('g', settings, undefined, nowMs))
  const members = new Map<number, Handed[]>()
  let joined = 0

  const join = () => {
    const sure = random.pick(TOPICS)
    const filters = TOPICS.filter((topic) => topic === sure || random.chance(0.5))
    bench.join(++joined, 'g', { settings: {}, filters, messages: 4, member: joined, consumer: 'worker' })
    members.set(joined, [])
  }
  const publish = () => {
    const keys = Array.from({ length: 1 + random.below(3) }, () => `k${random.below(3)}`)
    bench.publishFrom(random.pick(TOPICS), keys, { keys, ...(random.chance(0.3) && { ttlMs: 500 }) })
  }
  const settle = (id: number) => {
    const messages = members.get(id)!.splice(0, 1 + random.below(3))
    if (messages.length === 0) return
    // Without new credit, the report is the last event.
    bench.credit(id, messages.length)
    const outcome = random.pick(['done', 'retry', 'retry', 'dead', 'returned'] as const)
    bench.sendSettle(id, messages, outcome, { delayMs: random.pick([0, 400]) })
  }
  const remove = (id: number) => {
    const held = members.get(id)!
    if (held.length > 0) bench.sendBegin(id, held.slice(0, 2))
    members.delete(id)
    if (random.chance(0.5)) bench.cut(id)
    else bench.sendLeave(id)
  }
  const crash = () => {
    bench.crash()
    members.clear()
  }

  for (let step = 0; step < 120; step++) {
    const choice = random.below(100)
    const id = random.pick([...members.keys()])
    if (choice < 30) publish()
    else if (id === undefined || choice < 38) join()
    else if (choice < 68) settle(id)
    else if (choice < 78) remove(id)
    else if (choice < 90) bench.pass(random.pick([100, 600, 3000, 10_000]))
    else if (choice < 96) bench.command(({ policies }, nowMs) => policies.deleteTopic(random.pick(TOPICS), nowMs))
    else if (choice < 98) bench.clean()
    else crash()
    bench.commitAll()
    for (const [each, held] of members) held.push(...bench.takeHanded(each))

    for (const each of members.keys()) bench.credit(each, 0)
    bench.commitAll()
    expect([...members.keys()].flatMap((each) => bench.takeHanded(each))).toEqual([])
  }
}
