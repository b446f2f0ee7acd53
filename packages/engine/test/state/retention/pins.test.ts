import { nextOffsetOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { PinningMap, Pins } from '../../../src/state/retention/pins.js'
import { GroupBench, type Handed } from '../../support/group-bench.js'

test('an offset is pinned if any of the maps contains it, whatever is added and removed, also during a removal in steps', () => {
  const random = new SeededRandom(1)
  let isAsked = false
  const pins = new Pins()
  pins.useTurns({ perTurn: 5, wake: () => (isAsked = true) })
  const maps = [new PinningMap(pins), new PinningMap(pins), new PinningMap(pins)]
  const near = () => random.pick([0, 1000, 5_000_000_000]) + random.below(60)
  let portions = 0
  for (let step = 0; step < 5000; step++) {
    const map = random.pick(maps)
    const choice = random.next()
    if (choice < 0.01) map.clear()
    else if (choice < 0.02) map.take(near(), near())
    else if (choice < 0.5) map.set(near(), step)
    else map.delete(near())
    const pinned = new Set(maps.flatMap((each) => [...each.keys()]))
    const walked = new Set(pins.offsets())
    expect([...pinned].filter((at) => !walked.has(at as never))).toEqual([])
    if (isAsked && random.chance(0.2)) {
      isAsked = false
      pins.handleTurn()
      portions++
    }
    if (!isAsked) expect([pins.count, new Set(pins.offsets())]).toEqual([pinned.size, pinned])
  }
  expect(portions).toBeGreaterThan(100)
})

/**
 * A group whose consumer has received `a` to `d`, in two batches. The policy then allows the removal of the whole log.
 */
function overtaken(settle: (bench: GroupBench, handed: readonly Handed[]) => void): GroupBench {
  const bench = new GroupBench()
  bench.putPolicy('jobs/a')
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', ['a', 'b'])
  bench.publishFrom('jobs/a', ['c', 'd'])
  settle(bench, bench.takeHanded(1))
  bench.commitAll()
  bench.raise(['jobs/a', bench.logEnd])
  return bench
}

const left = (bench: GroupBench) => {
  bench.clean()
  return bench.stored('jobs/a').map(({ text }) => text)
}
const pinnedIn = (bench: GroupBench) => [...bench.engine.pinnedOffsets().offsets].length

describe('a message of a group that its policy could remove', () => {
  test('stays while it waits for a retry, without the rest of its batch, and is removed when it is done', () => {
    const bench = overtaken((group, [a, b, c, d]) => {
      group.sendSettle(1, [a!, b!, d!])
      group.sendSettle(1, [c!], 'retry', { delayMs: 60_000 })
    })
    expect(left(bench)).toEqual(['c'])
    bench.crash()
    bench.join(2, 'g')
    bench.pass(60_000)
    const again = bench.takeHanded(2)
    expect(again).toMatchObject([{ text: 'c', attempt: 2 }])
    bench.settle(2, again)
    expect([left(bench), pinnedIn(bench)]).toEqual([[], 0])
  })

  test('stays while it is dead, so that it can be delivered again', () => {
    const bench = overtaken((group, [a, ...others]) => {
      group.sendSettle(1, [a!], 'dead')
      group.sendSettle(1, others)
    })
    expect(left(bench)).toEqual(['a'])
    // A snapshot contains the pinned offsets, too.
    const entries = [...bench.engine.snapshotEntries()]
    const restored = new GroupBench()
    for (const entry of entries) restored.engine.restoreEntry(entry)
    expect([...restored.engine.pinnedOffsets().offsets]).toEqual([...bench.engine.pinnedOffsets().offsets])
    const [dead] = bench.engine.listing.deadOf('g', 0, 10)
    bench.command(({ groups }, nowMs) => groups.redrive('g', [dead!.offset], nowMs))
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a' }])
  })

  test('is removed with its group', () => {
    const bench = overtaken((group, handed) => group.sendSettle(1, handed, 'dead'))
    // Each dead message has its letter.
    expect(pinnedIn(bench)).toBe(8)
    bench.sendLeave(1)
    bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
    expect([left(bench), pinnedIn(bench)]).toEqual([[], 0])
  })

  test('is removed when its topic is deleted, also after a restart from a snapshot, and the group skips it', () => {
    const bench = overtaken((group, handed) => group.sendSettle(1, handed, 'retry', { delayMs: 60_000 }))
    expect(left(bench)).toEqual(['a', 'b', 'c', 'd'])
    bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs/a', nowMs))
    const restored = new GroupBench()
    for (const entry of bench.engine.snapshotEntries()) restored.engine.restoreEntry(entry)
    const [first] = bench.dataBatches()
    const { rules } = restored.engine.retentionRules()
    expect(rules[0]!.deletedBefore).toBeGreaterThanOrEqual(nextOffsetOf(first!))
    expect(left(bench)).toEqual([])
    bench.pass(60_000)
    expect([bench.takeHanded(1), pinnedIn(bench)]).toEqual([[], 0])
    bench.publishFrom('jobs/a', ['new'])
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'new' }])
  })
})
