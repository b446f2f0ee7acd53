import { type ChartSpan, QueueCharts } from '@gomq/engine'
import { expect, test } from 'vitest'
import { GroupHistories } from '../../src/measuring/group-histories.js'
import { chartsOf } from '../../src/measuring/stored-charts.js'

const [MINUTE_MS, DAY] = [60_000, 1440]

/** Times are in minutes. A sample has 60 done jobs, which each waited 20 ms and ran 5 ms. */
function bench() {
  const [charts, recent] = [new QueueCharts((name) => name !== 'gone'), new GroupHistories()]
  let end = 0
  const sample = (at: number, name = 'q', offset = end++) =>
    charts.apply(
      { kind: 'queuesSampled', atMs: at * MINUTE_MS, samples: [[name, 7, [120, 60, 6, 0, 60, 1200, 60, 300]]] },
      offset,
    )
  const read = (span: ChartSpan, at: number) => chartsOf(charts, 'q', span, at * MINUTE_MS, recent.of('q'))
  return { charts, recent, sample, read }
}

test('a step without a sample has no work and the same backlog, and a record counts once', () => {
  const { sample, read } = bench()
  sample(10.5)
  sample(10.5, 'q', 0)
  expect(read('1h', 12.5).series).toMatchObject({
    ...{ addedPerSec: [2, 0], donePerSec: [1, 0], failedPerSec: [0.1, 0] },
    ...{ lag: [7, 7], waitMs: [20, null], runMs: [5, null] },
  })
})

test('eight busy days leave a week, with the same rate in the step that is not over', () => {
  const { charts, sample, read } = bench()
  for (let at = 0.5; at < 8 * DAY + 2; at++) sample(at)
  for (const [span, count] of Object.entries({ '1h': 60, '24h': 288, '7d': 168 }) as [ChartSpan, number][]) {
    expect(charts.stepsOf('q', span)).toHaveLength(count)
    for (const at of [1.75, 2.25]) expect(read(span, 8 * DAY + at).series.donePerSec).toEqual(Array(count).fill(1))
  }
})

test('a sample from a clock that is a month ahead hides no other', () => {
  const { sample, read } = bench()
  for (const at of [10, 30 * DAY, 11, 10]) sample(at)
  expect(read('1h', 12).series.donePerSec).toEqual([2, 1])
})

test('the hour has the stored minutes until this broker leads, and then its own samples', () => {
  const { recent, sample, read } = bench()
  for (const at of [9.5, 10.25, 11.5]) sample(at)
  recent.namesAmong(['q'])
  const counts = { dispatched: 0, done: 0, failed: 0, dead: 0, failedBeforeDone: 0, workMs: 0 }
  for (const atMs of [630_000, 700_000]) recent.add('q', atMs, counts, 3)
  expect(read('1h', 12)).toMatchObject({ times: [600_000, 629_999, 630_000, 700_000], series: { lag: [7, 7, 3, 3] } })
})

test('200 queues have charts, and one that is deleted or idle for a week frees capacity', () => {
  const { charts, sample } = bench()
  const has = (...names: string[]) => names.map((name) => charts.lastOf(name) !== undefined)
  sample(1, 'gone')
  for (let at = 0; at <= 200; at++) sample(1 + at, `q${at}`)
  expect(has('gone', 'q199', 'q200')).toEqual([false, true, false])
  sample(7 * DAY + 2, 'q200')
  charts.apply({ kind: 'forgetGroup', name: 'q1' }, 1000)
  expect(has('q0', 'q1', 'q2', 'q200')).toEqual([false, false, true, true])
})

test('the first seconds of a new queue are in its charts, and only once', () => {
  const { recent, sample, read } = bench()
  recent.namesAmong(['q'])
  recent.begin('q', 620_000)
  recent.add('q', 630_000, { dispatched: 300, done: 0, failed: 300, dead: 0, failedBeforeDone: 0, workMs: 0 }, 0)
  expect(read('1h', 10.5).series.failedPerSec).toEqual([30])
  sample(10.75)
  expect(read('1h', 11).series.failedPerSec).toEqual([30])
})
