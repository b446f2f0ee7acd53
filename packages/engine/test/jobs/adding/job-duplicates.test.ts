import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { JobBench, type NewJob } from '../../support/job-bench.js'

/** Adds jobs. @returns each duplicate as its number and that of the earlier job, or else the error's code */
function duplicatesOf(bench: JobBench, ...jobs: NewJob[]): string[] | string {
  const answer = bench.add(...jobs)
  if (answer?.type !== PacketType.TRANSACTED) return answer?.type === PacketType.ERROR ? answer.code : 'no answer'
  const numbers = (answer.knownJobs ?? []).map((id) => (id === '' ? 'none' : Number.parseInt(id, 16)))
  return numbers.flatMap((number, i) => (i % 2 === 0 ? `${number}=${numbers[i + 1]}` : []))
}

/** Two children and their parent, numbered from `first` on. */
function flow(first: number, parent: Partial<NewJob> = { name: 'n' }): NewJob[] {
  return [{ number: first }, { number: first + 1 }, { number: first + 2, after: [first, first + 1], ...parent }]
}

test.each([{ name: 'n' }, { dedupeId: 'd' }])(
  'a flow that repeats %j stores nothing, also in one transaction',
  (same) => {
    const bench = new JobBench()
    expect(duplicatesOf(bench, ...flow(1, same), ...flow(11, same))).toEqual(['11=1', '12=2', '13=3'])
    expect(duplicatesOf(bench, ...flow(21, same))).toEqual(['21=1', '22=2', '23=3'])
    expect(bench.state.jobs.count).toBe(3)
  },
)

test('a child of a duplicate is stored if a new job needs it, and a new parent waits for the earlier flow', () => {
  const bench = new JobBench()
  bench.add(...flow(1))
  expect(duplicatesOf(bench, ...flow(11), { number: 14, after: [12, 13] })).toEqual(['11=1', '13=3'])
  expect(bench.status(12)).toBe('queued')
  const named = [
    { number: 21, name: 'c' },
    { number: 22, after: [21], name: 'n' },
    { number: 23, name: 'c' },
  ]
  expect(duplicatesOf(bench, ...named)).toEqual(['22=3', '23=21'])
  expect(bench.status(21)).toBe('queued')
})

test('a child stands for no job if the earlier flow has another shape', () => {
  const bench = new JobBench()
  bench.add(...flow(1))
  expect(duplicatesOf(bench, { number: 11 }, { number: 12, after: [11], name: 'n' })).toEqual(['11=none', '12=3'])
  expect(duplicatesOf(bench, { number: 21, topic: 'jobs/b' }, ...flow(21).slice(1))).toEqual([
    '21=none',
    '22=2',
    '23=3',
  ])
})

test('a parent is refused if the end of a child that is a duplicate cannot be known', () => {
  const bench = new JobBench()
  bench.work(1)
  bench.add({ number: 1, dedupeId: 'd', keepMs: 1_000 })
  bench.settle(1, bench.takeHanded(1), 'done')
  const again = (first: number) => [
    { number: first, dedupeId: 'd' },
    { number: first + 1, after: [first] },
  ]
  bench.pass(5_000)
  expect(duplicatesOf(bench, ...again(11))).toBe('NO_SUCH_JOB')
  expect(bench.status(12)).toBe('NO_SUCH_JOB')
  expect(duplicatesOf(bench, again(21)[0]!)).toEqual(['21=none'])
})
