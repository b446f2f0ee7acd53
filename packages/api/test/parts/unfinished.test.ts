import { expect, test } from 'vitest'
import { lostWorkText, unfinishedText } from '../../src/parts/unfinished.js'

const ofGroup = (group: string | null, count: number, running = 0) => ({ group, queue: null, count, running })

test('unfinished work is told with its queue or group, and with how much of it runs', () => {
  expect(unfinishedText([{ group: '$queues/q', queue: 'q', count: 27, running: 3 }, ofGroup(null, 1, 1)])).toBe(
    '27 unfinished jobs of the queue q (3 of them are running), 1 unfinished message of groups that you may not see (it is running)',
  )
  expect(unfinishedText(Array.from({ length: 12 }, (_, n) => ofGroup(`g${n}`, 2, 1)))).toMatch(
    /g9 \(1 of them is running\), 4 unfinished messages of other groups \(2 of them are running\)$/,
  )
})

test('a count that was cut short never says that nothing is lost', () => {
  expect(lostWorkText({ unfinished: [], isExact: true })).toBeUndefined()
  expect(lostWorkText({ unfinished: [], isExact: false })).toMatch('may be lost')
  expect(lostWorkText({ unfinished: [ofGroup('g', 2)], isExact: false })).toMatch(/^at least 2 unfinished messages/)
})
