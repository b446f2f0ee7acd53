import type { Offset } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { GroupChange } from '../../src/groups/operating/group-commands.js'
import { SEEK_KEPT_RETRIES_MAX } from '../../src/limits.js'
import { packedWait } from '../../src/state/groups/waits.js'
import { GroupBench, type Handed, type JoinOptions, texts } from '../support/group-bench.js'
import { JobBench } from '../support/job-bench.js'

const WORKER: JoinOptions = { settings: {}, returnsRevoked: true }
const LATER = { delayMs: 60_000 }

const seek = (bench: GroupBench, position: number) =>
  bench.command(({ groups }, nowMs) => groups.seek('g', position as Offset, nowMs))

function grouped(settings: GroupChange = {}, worker = WORKER): JobBench {
  const bench = new JobBench({ groupReturnMs: 2_000 })
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'], ...settings }, undefined, nowMs))
  bench.work(1, worker)
  return bench
}

/** Worker 1 holds the messages `a`, `b` and `c`. */
function holding(settings?: GroupChange) {
  const bench = grouped(settings)
  for (const text of ['a', 'b', 'c']) bench.publishFrom('jobs/a', [text])
  const [a, b, c] = bench.takeHanded(1) as [Handed, Handed, Handed]
  return { bench, a, b, c }
}

/** The text and attempt of each message that the worker has got since the last call. It finishes them. */
function finish(bench: GroupBench, connectionId = 1): string[] {
  const handed = bench.takeHanded(connectionId)
  if (handed.length > 0) bench.settle(connectionId, handed)
  return handed.map(({ text, attempt }) => `${text}${attempt}`)
}

describe('a seek back', () => {
  test.each(['no restart', 'a restart', 'a snapshot'])(
    'keeps the count and the time of an earlier retry, and a later one starts anew, with %s',
    (restart) => {
      const { bench, a, b, c } = holding()
      bench.settle(1, [b])
      bench.settle(1, [a, c], 'retry', LATER)
      seek(bench, c.offset)
      expect(finish(bench)).toEqual(['c1'])
      expect(bench.state.groups.get('g')!.cancelled.has(a.offset)).toBe(false)
      if (restart === 'a snapshot') bench.takeSnapshot()
      if (restart !== 'no restart') {
        bench.crash()
        bench.work(1, WORKER)
      }
      bench.pass(50_000)
      expect(finish(bench)).toEqual([])
      bench.pass(11_000)
      expect(finish(bench)).toEqual(['a2'])
    },
  )

  test('goes by outcomes that have not committed', () => {
    const { bench, a, b, c } = holding()
    bench.sendBegin(1, [a, b, c])
    bench.pass(3_000)
    bench.sendSettle(1, [a, c], 'retry', LATER)
    bench.sendSettle(1, [b])
    seek(bench, c.offset)
    expect(finish(bench)).toEqual(['c1'])
    bench.pass(61_000)
    expect(finish(bench)).toEqual(['a2'])
  })

  test('leaves a message dead whose letter has not committed', () => {
    const { bench, a, b, c } = holding()
    bench.settle(1, [b, c])
    bench.sendSettle(1, [a], 'dead')
    const isWritten = () => bench.controlRecords().some((each) => each.kind === 'groupProgress' && each.dead.length > 0)
    for (let step = 0; step < 10 && !isWritten(); step++)
      if (bench.reads.length > 0) bench.answerRead()
      else bench.commit(1)
    expect([isWritten(), bench.state.groups.get('g')!.dead.size]).toEqual([true, 0])
    const letter = bench.stored('dead/g')[0]!.offset
    seek(bench, c.offset)
    expect([finish(bench), bench.state.groups.get('g')!.dead.get(a.offset)]).toEqual([['c1'], letter])
  })

  test('does not undo a purge that has not committed', () => {
    const { bench, a, b, c } = holding()
    bench.settle(1, [a, b, c], 'retry', LATER)
    bench.engine.commands.groups.purge('g', bench.nowMs)
    seek(bench, c.offset)
    expect([finish(bench), bench.state.groups.get('g')!.waiting.size]).toEqual([['c1'], 0])
  })

  test('keeps the messages that no record lists yet', () => {
    const { bench, a, b, c } = holding()
    seek(bench, c.offset)
    bench.settle(1, [a, b, c], 'returned')
    expect(finish(bench).sort()).toEqual(['a1', 'b1', 'c1'])
  })

  test.each([false, true])('dispatches an earlier message again when its handler has ended (lease: %s)', (isLeased) => {
    const { bench, a, b, c } = holding()
    bench.settle(1, [b, c])
    if (isLeased) {
      bench.sendBegin(1, [a])
      bench.pass(3_000)
    }
    seek(bench, c.offset)
    expect(finish(bench)).toEqual(['c1'])
    bench.settle(1, [a])
    expect(finish(bench)).toEqual(['a1'])
  })

  test('does not count the attempt that it interrupts, but the failures before', () => {
    const { bench, a, b, c } = holding()
    bench.settle(1, [b, c])
    bench.settle(1, [a], 'retry', { delayMs: 1 })
    bench.pass(1_000)
    const again = bench.takeHanded(1)
    bench.sendBegin(1, again)
    bench.pass(3_000)
    seek(bench, c.offset)
    bench.settle(1, again, 'returned')
    expect(finish(bench).sort()).toEqual(['a2', 'c1'])
  })

  test('keeps the order of a key, also if the handler ends before the group has reached its message', () => {
    const bench = grouped({ orderBy: 'key' })
    for (const text of ['a', 'b', 'c']) bench.publishFrom('jobs/a', [text], { keys: ['k'] })
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 1 })
    bench.pass(1_000)
    const running = bench.takeHanded(1)
    bench.sendBegin(1, running)
    bench.pass(3_000)
    bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs))
    seek(bench, bench.stored('jobs/a')[2]!.offset)
    bench.pass(100)
    bench.settle(1, running, 'returned')
    bench.command(({ groups }, nowMs) => groups.pause('g', false, nowMs))
    expect([finish(bench), finish(bench), finish(bench)]).toEqual([['a2'], ['b1'], ['c1']])
  })

  test('keeps the order of a key behind a retry', () => {
    const bench = grouped({ orderBy: 'key' })
    for (const text of ['a', 'b']) bench.publishFrom('jobs/a', [text], { keys: ['k'] })
    bench.settle(1, bench.takeHanded(1), 'retry', LATER)
    seek(bench, bench.stored('jobs/a')[1]!.offset)
    expect(finish(bench)).toEqual([])
    bench.pass(61_000)
    expect([finish(bench), finish(bench)]).toEqual([['a2'], ['b1']])
  })

  test.each([true, false])('cancels no earlier job, and revives no cancelled one (committed: %s)', (isCommitted) => {
    const bench = grouped()
    for (const number of [1, 2, 3, 4]) bench.add({ number })
    const [waits, runs, cancelled, last] = bench.takeHanded(1) as [Handed, Handed, Handed, Handed]
    bench.sendBegin(1, [waits, runs, cancelled, last])
    bench.settle(1, [waits], 'retry', LATER)
    bench.settle(1, [last])
    bench.sendAsk(3, 'cancel')
    if (isCommitted) bench.commitAll()
    seek(bench, last.offset)
    const restored = bench.controlRecords().flatMap((each, i, all) => (all[i - 1]?.kind === 'seekGroup' ? [each] : []))
    expect(restored.at(-1)).toMatchObject({ opened: [runs.offset, runs.offset + 1] })
    expect(bench.state.jobs.ofGroup('g')!.skippedBefore).toBe(0)
    bench.settle(1, [runs, cancelled], 'returned')
    bench.pass(1_000)
    const offsets = bench.takeHanded(1).map(({ offset }) => offset)
    expect(offsets.sort((x, y) => x - y)).toEqual([runs.offset, last.offset])
    expect([1, 2, 3].map((number) => bench.status(number)?.startsWith('cancelled'))).toEqual([false, false, true])
  })

  test('for one priority keeps all retries, and skips the new jobs of a priority that is behind', () => {
    const bench = grouped({ filters: ['jobs/a', 'jobs/b'], priorities: [0, 5] }, { ...WORKER, messages: 0 })
    bench.add({ number: 1, topic: 'jobs/a' })
    bench.add({ number: 2, topic: 'jobs/b' })
    bench.add({ number: 3, topic: 'jobs/b' })
    bench.work(2, { ...WORKER, messages: 2 })
    const [waits, last] = bench.takeHanded(2) as [Handed, Handed]
    bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs))
    bench.settle(2, [waits, last], 'retry', LATER)
    seek(bench, last.offset)
    bench.pass(3_000)
    expect([bench.status(1), bench.state.groups.get('g')!.waiting.has(waits.offset)]).toEqual([
      'cancelled: its group was purged, or moved past it',
      true,
    ])
  })

  test('keeps the retries of a tenant that is ahead of the position of its group', () => {
    const bench = grouped({ tenants: { by: 'key', inWorkMax: 1 } })
    for (const key of ['slow', 'slow', 'x', 'y']) bench.publishFrom('jobs/a', [key], { keys: [key] })
    const [, x, y] = bench.takeHanded(1) as [Handed, Handed, Handed]
    bench.settle(1, [x, y], 'retry', LATER)
    expect(bench.state.groups.get('g')!.positions[0]).toBeLessThan(x.offset)
    seek(bench, y.offset)
    expect(bench.state.groups.get('g')!.waiting.has(x.offset)).toBe(true)
  })

  test(`keeps ${SEEK_KEPT_RETRIES_MAX} retries, and is refused with more`, () => {
    const bench = new GroupBench()
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'] }, undefined, nowMs))
    const from = bench.logEnd
    for (let i = 0; i < SEEK_KEPT_RETRIES_MAX + 10; i += 1_000) bench.publishFrom('jobs/a', Array(1_000).fill('x'))
    seek(bench, bench.logEnd)
    const { waiting } = bench.state.groups.get('g')!
    for (let i = 0; i <= SEEK_KEPT_RETRIES_MAX; i++) waiting.set(from + i, packedWait(1, bench.nowMs + 3_600_000))
    const end = from + SEEK_KEPT_RETRIES_MAX
    expect(() => seek(bench, end + 1)).toThrow(expect.objectContaining({ code: 'LIMIT_EXCEEDED' }))
    seek(bench, end)
    bench.crash()
    expect(bench.state.groups.get('g')!.waiting.size).toBe(SEEK_KEPT_RETRIES_MAX)
  })
})

test('a seek to the end drops the retries of a group that has read everything', () => {
  const { bench, a, b, c } = holding()
  bench.settle(1, [a, b, c], 'retry', LATER)
  bench.publishFrom('jobs/a', ['d'])
  expect(texts(bench.takeHanded(1))).toEqual(['d'])
  seek(bench, bench.highWatermark)
  expect(bench.state.groups.get('g')!.waiting.size).toBe(0)
})
