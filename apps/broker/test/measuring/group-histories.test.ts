import { expect, test } from 'vitest'
import { GroupHistories } from '../../src/measuring/group-histories.js'
import { JobTotals } from '../../src/measuring/job-measures.js'

const counts = (done: number, failed = 0) => ({
  dispatched: done + failed,
  done,
  failed,
  dead: 0,
  failedBeforeDone: 0,
  workMs: 30 * done,
})

test('rates are the growth of the counts, and are not known for the first sample or after the counts begin anew', () => {
  const histories = new GroupHistories()
  histories.namesAmong(['g'])
  histories.add('g', 10_000, counts(500), 7)
  histories.add('g', 20_000, counts(520, 1), 8)
  histories.add('g', 30_000, counts(520, 1), 9)
  histories.add('g', 40_000, counts(3), 0)
  expect(histories.of('g').series).toMatchObject({
    donePerSec: [null, 2, 0, null],
    failedPerSec: [null, 0.1, 0, null],
    workMs: [null, 30, null, null],
    lag: [7, 8, 9, 0],
  })
})

test('the day has a sample for each five minutes, with the means of all jobs in it, and no more than 288', () => {
  const [histories, jobs] = [new GroupHistories(), new JobTotals()]
  histories.namesAmong(['g'])
  for (let sample = 1; sample <= 9_001; sample++) {
    jobs.added += 20
    jobs.waited.observe(sample % 2 === 0 ? 1 : 5, sample % 2 === 0 ? 3 : 1)
    jobs.ran.observe(0.25)
    histories.add('g', 10_000 * sample, counts(0), 0, jobs)
  }
  const [hour, day] = [histories.of('g', '1h'), histories.of('g', '24h')]
  expect([hour.times.length, day.times.length, day.times[1]! - day.times[0]!]).toEqual([360, 288, 300_000])
  expect(hour.series.waitMs.slice(-2)).toEqual([1000, 5000])
  expect([day.series.addedPerSec.at(-1), day.series.waitMs.at(-1), day.series.runMs.at(-1)]).toEqual([2, 2000, 250])
})

test('of 10,000 groups 200 are recorded, among them those that were asked for', () => {
  const histories = new GroupHistories()
  const all = Array.from({ length: 10_000 }, (_, at) => `g${at}`)
  expect(histories.namesAmong(all)).toHaveLength(200)
  histories.of('g0')
  histories.of('g9999')
  const names = histories.namesAmong(all)
  expect(names).toHaveLength(200)
  expect(names).toEqual(expect.arrayContaining(['g0', 'g9999']))
})

test('a list gets the rates of five minutes, and starts no history', () => {
  const histories = new GroupHistories()
  histories.namesAmong(['g'])
  for (let step = 1; step <= 40; step++) histories.add('g', 10_000 * step, counts(20 * step, step), 0)
  expect(histories.recentOf('g', 400_000)).toEqual({ donePerSec: Array(30).fill(2), failedPerSec: Array(30).fill(0.1) })
  expect(histories.recentOf('other', 400_000)).toBeUndefined()
  expect(histories.namesAmong([])).toEqual(['g'])
})
