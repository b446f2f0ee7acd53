import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { ColdReads } from '../../src/reading/cold-reads.js'
import { settle } from '../support/open-sim-log.js'

/** A read that runs until the test calls `end`. */
function slowRead(): { run: () => Promise<string>; end: () => void; started: () => boolean } {
  let end = () => {}
  let started = false
  const gate = new Promise<void>((resolve) => (end = resolve))
  return {
    run: async () => {
      started = true
      await gate
      return 'read'
    },
    end: () => end(),
    started: () => started,
  }
}

describe('cold reads', () => {
  test('never exceed the limit of simultaneous reads, even if one begins when another ends', async () => {
    const random = new SeededRandom(5)
    const reads = new ColdReads(2)
    let running = 0
    let most = 0
    const all: Promise<void>[] = []
    for (let i = 0; i < 500; i++) {
      all.push(
        reads.run(async () => {
          most = Math.max(most, ++running)
          for (let turns = random.below(4); turns > 0; turns--) await Promise.resolve()
          running--
        }),
      )
      for (let turns = random.below(6); turns > 0; turns--) await Promise.resolve()
    }
    await Promise.all(all)
    expect(most).toBe(2)
  })

  test('are served in order, and a failed one also frees space', async () => {
    const reads = new ColdReads(1)
    const order: number[] = []
    const failed = reads.run(() => Promise.reject(new Error('no')))
    const others = [1, 2, 3].map((n) => reads.run(async () => void order.push(n)))
    await expect(failed).rejects.toThrow('no')
    await Promise.all(others)
    expect(order).toEqual([1, 2, 3])
  })

  test('wait during a task that must run alone, which waits for reads under way', async () => {
    const reads = new ColdReads(2)
    const first = slowRead()
    const later = slowRead()
    const running = reads.run(first.run)
    let isAlone = false
    let leave = () => {}
    const alone = reads.alone(async () => {
      isAlone = true
      await new Promise<void>((resolve) => (leave = resolve))
      isAlone = false
    })
    const waiting = reads.run(later.run)
    await settle()
    expect([isAlone, later.started()]).toEqual([false, false])
    first.end()
    await running
    await settle()
    expect([isAlone, later.started()]).toEqual([true, false])
    leave()
    await alone
    await settle()
    expect(later.started()).toBe(true)
    later.end()
    expect(await waiting).toBe('read')
  })
})
