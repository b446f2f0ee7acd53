import {
  DeliveredRecords,
  type ErrorCode,
  epoch,
  GomqError,
  jobTopicOf,
  type Offset,
  type ScheduleSettingsPart,
  stampLeader,
  topicOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../src/access/authorizer.js'
import { Principal } from '../../src/access/principal.js'
import { RECORDS_PER_BATCH, SCHEDULES_READ_PER_TURN } from '../../src/limits.js'
import { type ControlRecord, encodeControlBatch } from '../../src/state/control-record.js'
import type { Schedule } from '../../src/state/delays/schedules.js'
import { type BatchShape, batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'
import { QUEUE, QueueBench } from '../support/queue-bench.js'

const MINUTE_MS = 60_000
const HOUR_MS = 60 * MINUTE_MS
const DAY_MS = 24 * HOUR_MS

/** Allows everyone to publish to every topic. */
const anywhere = () => undefined

/** The start of a day, so that run times are easy to read. */
const START_MS = 100 * DAY_MS

class ScheduleBench extends EngineBench {
  override nowMs: number = START_MS

  /** Creates or replaces a schedule. Nothing commits. */
  put(name: string, settings: ScheduleSettingsPart, value = 'go', shape: BatchShape = {}): void {
    const message = batchOf('jobs/report', [value], { qos: 1, ...shape })
    this.engine.commands.schedules.put({ name, settings, message }, undefined, anywhere, this.nowMs)
  }

  /** Like `put`, but everything commits. */
  keep(...args: Parameters<ScheduleBench['put']>): Schedule {
    this.put(...args)
    this.commitAll()
    return this.schedule(args[0])!
  }

  schedule(name: string): Schedule | undefined {
    return this.engine.listing.schedule(name)
  }

  /** Values of the messages in the log, each with its headers. */
  runs(): { value: string; headers: Record<string, unknown>; key: unknown }[] {
    return this.dataBatches().flatMap((batch) => {
      expect(topicOf(batch)).toBe('jobs/report')
      const records = DeliveredRecords.ofBatch(batch, crc32)
      return Array.from({ length: records.count }, (_, i) => {
        const { value, headers, key } = records.record(i)
        return { value: new TextDecoder().decode(value), headers: { ...headers }, key }
      })
    })
  }

  /** When each run was due, in minutes since the start of the bench. */
  runMinutes(): number[] {
    return this.runs().map(({ headers }) => (Date.parse(String(headers['schedule-time'])) - START_MS) / MINUTE_MS)
  }

  refusalOf(run: () => void): ErrorCode | undefined {
    try {
      run()
    } catch (error) {
      if (error instanceof GomqError) return error.code
      throw error
    }
    return undefined
  }
}

test('if twenty processes create the same schedule at once, there is one, and it runs once each time', () => {
  const b = new ScheduleBench()
  for (let i = 0; i < 20; i++) b.put('nightly', { cron: '@hourly' })
  b.commitAll()
  b.crash()
  for (let i = 0; i < 20; i++) b.put('nightly', { cron: '@hourly' })
  b.pass(3 * HOUR_MS)
  expect(b.controlRecords().filter(({ kind }) => kind === 'schedule')).toHaveLength(1)
  expect(b.runMinutes()).toEqual([60, 120, 180])
  expect(b.runs()[0]).toEqual({
    value: 'go',
    key: 'nightly',
    headers: { 'schedule-name': 'nightly', 'schedule-time': new Date(START_MS + HOUR_MS).toISOString() },
  })
})

test('a new interval, expression or message applies to the next run', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS })
  b.pass(30 * MINUTE_MS)
  b.keep('s', { everyMs: 10 * MINUTE_MS })
  b.pass(10 * MINUTE_MS)
  b.keep('s', { everyMs: 10 * MINUTE_MS }, 'other')
  b.pass(10 * MINUTE_MS)
  b.keep('s', { cron: '@hourly' }, 'other')
  b.pass(HOUR_MS)
  expect(b.runMinutes()).toEqual([40, 50, 60])
  expect(b.runs().map(({ value }) => value)).toEqual(['go', 'other', 'other'])
})

test('a schedule that is removed and created again at once runs', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: MINUTE_MS })
  b.engine.commands.schedules.remove('s', anywhere, b.nowMs)
  b.put('s', { everyMs: MINUTE_MS })
  b.pass(MINUTE_MS)
  expect(b.runs()).toHaveLength(1)
  b.engine.commands.schedules.remove('s', anywhere, b.nowMs)
  b.pass(HOUR_MS)
  expect(b.runs()).toHaveLength(1)
  expect(b.schedule('s')).toBeUndefined()
})

test('a schedule that is set while the second of two removals is pending exists afterwards', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: MINUTE_MS })
  b.engine.commands.schedules.remove('s', anywhere, b.nowMs)
  b.put('s', { everyMs: MINUTE_MS })
  b.engine.commands.schedules.remove('s', anywhere, b.nowMs)
  b.commit(b.log.length - 1)
  expect(b.keep('s', { everyMs: MINUTE_MS })).toBeDefined()
})

test('deployments that are more frequent than the interval do not stop a schedule, even if its message changes', () => {
  const b = new ScheduleBench()
  for (let i = 0; i < 30; i++) {
    b.keep('s', { everyMs: 5 * MINUTE_MS }, `build ${i}`)
    b.pass(MINUTE_MS)
  }
  expect(b.runMinutes()).toEqual([5, 10, 15, 20, 25, 30])
})

test('a schedule that is set again while a run is being stored has no second run', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: MINUTE_MS })
  b.nowMs += MINUTE_MS
  b.engine.handleTick(b.nowMs)
  b.put('s', { everyMs: MINUTE_MS }, 'other')
  b.engine.handleTick(b.nowMs)
  b.commitAll()
  expect(b.runMinutes()).toEqual([1])
  b.pass(MINUTE_MS)
  expect(b.runs().map(({ value }) => value)).toEqual(['go', 'other'])
})

test('a crash during a run loses and repeats nothing', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: MINUTE_MS })
  b.nowMs += MINUTE_MS
  b.engine.handleTick(b.nowMs)
  // Only the message has reached the disk. It belongs to an atomic unit, which commits as a whole or not at all.
  b.commit(b.log.length - 1)
  expect(b.runs()).toHaveLength(1)
  b.crash()
  b.pass(MINUTE_MS)
  expect(b.runMinutes()).toEqual([1, 2])
})

test.each([
  ['last' as const, [3]],
  ['skip' as const, []],
  ['all' as const, [1, 2, 3]],
])('runs of three hours without a broker, missed: %s', (missed, hours) => {
  const b = new ScheduleBench()
  b.keep('s', { cron: '@hourly', missed })
  b.nowMs += 3 * HOUR_MS + 5 * MINUTE_MS
  b.crash()
  b.pass(0)
  expect(b.runMinutes()).toEqual(hours.map((hour) => 60 * hour))
  const since = missed === 'last' ? new Date(START_MS + HOUR_MS).toISOString() : undefined
  expect(b.runs()[0]?.headers['schedule-missed-since']).toBe(since)
  expect(b.state.schedules.runs.of('s')[0]!.skipReason).toBe(missed === 'skip' ? 'missed' : undefined)
  b.pass(HOUR_MS)
  expect(b.runMinutes().at(-1)).toBe(240)
})

test.each([
  { missed: 'last', hasWorker: false, jobs: 1 },
  { missed: 'skip', hasWorker: false, jobs: 1 },
  { missed: 'all', hasWorker: false, jobs: 5 },
  { missed: 'last', hasWorker: true, jobs: 5 },
] as const)('five runs of a queue leave $jobs jobs: %j', ({ missed, hasWorker, jobs }) => {
  const b = new QueueBench()
  if (hasWorker) b.work(1, { settings: {}, messages: 0 }, QUEUE)
  const wanted = { name: 's', settings: { everyMs: 1000, missed }, message: batchOf(jobTopicOf(QUEUE, {}), ['go']) }
  b.command(({ schedules }, nowMs) => schedules.put(wanted, undefined, anywhere, nowMs))
  b.pass(5500)
  expect(b.state.jobs.openCount).toBe(jobs)
  expect(b.state.schedules.runs.of('s').flatMap(({ skipReason }) => skipReason ?? [])).toEqual(
    Array(5 - jobs).fill('noWorker'),
  )
})

test.each([false, true])(
  'a schedule that 0.12.0 has stored adds each run until it is set again; snapshot: %s',
  (snaps) => {
    const wanted = { name: 's', settings: { everyMs: 1000 }, message: batchOf(jobTopicOf(QUEUE, {}), ['go']) }
    const put = (bench: QueueBench) =>
      bench.command(({ schedules }, nowMs) => schedules.put(wanted, undefined, anywhere, nowMs))
    const first = new QueueBench()
    put(first)
    const record: ControlRecord = { kind: 'schedule', ...first.state.schedules.get('s')!, awaitsWorkers: undefined }
    const batch = encodeControlBatch([record], first.nowMs, crc32)
    stampLeader(batch, 0 as Offset, epoch(0), first.nowMs)
    const b = new QueueBench({ log: [batch] })
    const jobsAfterRestart = () => {
      if (snaps) b.takeSnapshot()
      b.crash()
      b.pass(3000)
      return b.state.jobs.openCount
    }
    expect(jobsAfterRestart()).toBe(3)
    put(b)
    expect(jobsAfterRestart()).toBe(3)
    expect(b.state.schedules.get('s')).not.toHaveProperty('runCount')
  },
)

test('each run of a queue becomes a job while an HTTP worker has a lease', () => {
  const b = new QueueBench()
  const wanted = { name: 's', settings: { everyMs: 1000 }, message: batchOf(jobTopicOf(QUEUE, {}), ['go']) }
  b.command(({ schedules }, nowMs) => schedules.put(wanted, undefined, anywhere, nowMs))
  b.pass(1500)
  const worker = { principal: new Principal(allowAll, { user: null }), remote: 'worker' }
  const request = { ...worker, messagesMax: 1, bytesMax: 1e6, waitMs: 0, leaseMs: MINUTE_MS }
  b.engine.commands.taking.take(QUEUE, request, b.nowMs, () => {})
  b.pass(4000)
  expect(b.state.jobs.openCount).toBe(5)
})

test('a run that is late by a moment happens, with its planned time', () => {
  const b = new ScheduleBench()
  b.keep('s', { cron: '@daily', missed: 'skip' })
  b.nowMs += DAY_MS + 20_000
  b.crash()
  b.pass(0)
  expect(b.runMinutes()).toEqual([24 * 60])
})

test('after ten thousand missed runs one or a thousand are made up for, and the schedule continues', () => {
  const b = new ScheduleBench()
  b.keep('one', { cron: '* * * * *' })
  b.keep('all', { everyMs: MINUTE_MS, missed: 'all' })
  b.nowMs += 10_000 * MINUTE_MS
  b.crash()
  b.pass(0)
  const names = () => b.runs().map(({ headers }) => headers['schedule-name'])
  expect(names().filter((name) => name === 'one')).toHaveLength(1)
  expect(names().filter((name) => name === 'all')).toHaveLength(1001)
  b.pass(MINUTE_MS)
  expect(names()).toHaveLength(1004)
})

test('a schedule that was paused for a month continues without its missed runs', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS, missed: 'all' })
  b.engine.commands.schedules.pause('s', anywhere, b.nowMs)
  b.pass(DAY_MS)
  // Setting the schedule again, as a deployment does, does not resume it.
  b.keep('s', { everyMs: HOUR_MS, missed: 'all' }, 'other')
  b.nowMs += 29 * DAY_MS
  b.crash()
  b.pass(5 * MINUTE_MS)
  expect(b.runs()).toEqual([])
  b.engine.commands.schedules.resume('s', anywhere, b.nowMs)
  b.pass(HOUR_MS)
  expect(b.runMinutes()).toEqual([(30 * 24 + 1) * 60])
})

test('a new leader whose clock is an hour slow repeats no run', () => {
  const b = new ScheduleBench()
  b.keep('a', { cron: '@hourly' })
  b.pass(2 * HOUR_MS)
  b.nowMs -= HOUR_MS
  b.crash()
  b.pass(2 * HOUR_MS)
  expect(b.runMinutes()).toEqual([60, 120, 180])
})

test.each([
  { shift: -60, at: 30, minutes: [1380, 2820] },
  { shift: -60, at: 1410, minutes: [1440, 2820] },
  { shift: 60, at: 30, minutes: [1500, 2940] },
  { shift: 60, at: 1470, minutes: [1440, 2940] },
])(
  'new rules of a zone move runs by $shift minutes, and lose or repeat none, at minute $at',
  ({ shift, at, minutes }) => {
    let shiftMs = 0
    const daily = (afterMs: number) => (Math.floor((afterMs - shiftMs) / DAY_MS) + 1) * DAY_MS + shiftMs
    const b = new ScheduleBench({ options: { nextRun: (_cron, _zone, afterMs) => daily(afterMs) } })
    b.keep('s', { cron: '@daily', missed: 'skip' })
    b.pass(at * MINUTE_MS)
    shiftMs = shift * MINUTE_MS
    b.crash()
    b.pass((3000 - at) * MINUTE_MS)
    expect(b.runMinutes()).toEqual(minutes)
  },
)

test('a schedule continues after the clock was years ahead', () => {
  const b = new ScheduleBench()
  b.nowMs += 5_000 * DAY_MS
  b.keep('a', { cron: '@hourly' })
  b.keep('b', { everyMs: HOUR_MS })
  b.pass(HOUR_MS)
  b.nowMs = START_MS
  b.crash()
  b.pass(HOUR_MS)
  expect(b.runMinutes().slice(2)).toEqual([60, 60])
})

test.each([true, false])(
  'runs continue after the clock was a year ahead for a moment, whether that has committed: %s',
  (commits) => {
    const b = new ScheduleBench()
    b.keep('a', { cron: '* * * * *' })
    b.keep('b', { everyMs: MINUTE_MS })
    b.pass(MINUTE_MS)
    b.nowMs += 365 * DAY_MS
    b.engine.handleTick(b.nowMs)
    if (commits) b.commitAll()
    b.nowMs = START_MS + MINUTE_MS
    b.pass(HOUR_MS)
    const names = b.runs().map(({ headers }) => headers['schedule-name'])
    for (const name of ['a', 'b']) expect(names.filter((each) => each === name).length).toBeGreaterThan(58)
    expect(names.length).toBeLessThan(125)
  },
)

test('an older version of a program does not change a schedule, and gets the current settings', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS, version: 2 }, 'new')
  let answer: Schedule | undefined
  const message = batchOf('jobs/report', ['old'], { qos: 1 })
  b.engine.commands.schedules.put(
    { name: 's', settings: { everyMs: MINUTE_MS, version: 1 }, message },
    undefined,
    anywhere,
    b.nowMs,
    (schedule) => {
      answer = schedule
    },
  )
  expect(answer?.settings).toMatchObject({ everyMs: HOUR_MS, version: 2 })
  b.pass(HOUR_MS)
  expect(b.runs().map(({ value }) => value)).toEqual(['new'])
})

test('a run on demand does not change later runs, and a paused schedule can have one, too', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS })
  b.pass(MINUTE_MS)
  b.engine.commands.schedules.run('s', anywhere, b.nowMs)
  b.pass(HOUR_MS)
  b.engine.commands.schedules.pause('s', anywhere, b.nowMs)
  b.engine.commands.schedules.run('s', anywhere, b.nowMs)
  b.pass(HOUR_MS)
  expect(b.runMinutes()).toEqual([1, 60, 61])
})

test('only users with the permission to publish to its topic can change a schedule', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS })
  const nowhere = (topic: string) => {
    throw new GomqError('NOT_AUTHORIZED', topic)
  }
  const { schedules } = b.engine.commands
  const wanted = { name: 's', settings: { everyMs: HOUR_MS }, message: batchOf('mine', ['x'], { qos: 1 }) }
  expect(b.refusalOf(() => schedules.put(wanted, undefined, nowhere, b.nowMs))).toBe('NOT_AUTHORIZED')
  for (const change of ['pause', 'resume', 'run', 'remove'] as const) {
    expect(b.refusalOf(() => schedules[change]('s', nowhere, b.nowMs))).toBe('NOT_AUTHORIZED')
    expect(b.refusalOf(() => schedules[change]('other', anywhere, b.nowMs))).toBe('NO_SUCH_SCHEDULE')
  }
  b.commitAll()
  expect(b.schedule('s')).toMatchObject({ isPaused: false })
})

test.each<[string, ScheduleSettingsPart, string, BatchShape, ErrorCode]>([
  ['an unknown zone', { cron: '@daily', timeZone: 'Mars/Base' }, 'x', {}, 'INVALID_ARGUMENT'],
  ['a long message', { everyMs: 1000 }, 'x'.repeat(17_000), {}, 'LIMIT_EXCEEDED'],
  ['a retained message', { everyMs: 1000 }, 'x', { retain: true }, 'INVALID_ARGUMENT'],
  ['a delay', { everyMs: 1000 }, 'x', { delay: 1000 }, 'INVALID_ARGUMENT'],
  ['QoS 0', { everyMs: 1000 }, 'x', { qos: 0 }, 'INVALID_ARGUMENT'],
])('a schedule with %s is refused, and leaves nothing behind', (_, settings, value, shape, code) => {
  const b = new ScheduleBench()
  const { length } = b.log
  expect(b.refusalOf(() => b.put('s', settings, value, shape))).toBe(code)
  expect(b.log).toHaveLength(length)
})

test('runs wait while the disk is full, and then one run makes up for all', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: MINUTE_MS })
  b.engine.handleDiskSpace(new GomqError('DISK_FULL', 'no room'))
  b.pass(10 * MINUTE_MS)
  expect(b.runs()).toEqual([])
  b.engine.handleDiskSpace(undefined)
  b.commitAll()
  expect(b.runMinutes()).toEqual([10])
})

test('a schedule stores the translated expression, and its time zone is new only if it would change', () => {
  const kept: boolean[] = []
  const readCron = (_: string, timeZone: string | null, isZoneKept: boolean) => {
    kept.push(isZoneKept)
    return { cron: '@hourly', timeZone: timeZone ?? 'UTC' }
  }
  const b = new ScheduleBench({ options: { readCron, nextRun: (_cron, _zone, afterMs) => afterMs + HOUR_MS } })
  expect(b.keep('s', { cron: 'pasted', timeZone: 'A' }).settings).toMatchObject({ cron: '@hourly', timeZone: 'A' })
  b.keep('s', { cron: 'pasted', timeZone: 'A' }, 'other')
  b.keep('s', { cron: 'pasted', timeZone: 'B', version: 1 })
  b.keep('s', { cron: 'pasted', timeZone: 'A' })
  expect(kept).toEqual([false, true, false, true])
})

describe('when a test moves the clock', () => {
  const movedBench = () => new ScheduleBench({ options: { isClockMoved: true } })
  function move(b: ScheduleBench, ms: number): void {
    b.nowMs += ms
    b.pass(0)
  }

  test.each(['last', 'skip', 'all'] as const)('each run of that time comes, in order, with missed: %s', (missed) => {
    const b = movedBench()
    b.keep('a', { cron: '@hourly', missed })
    b.keep('b', { everyMs: 150 * MINUTE_MS, missed })
    move(b, 200 * MINUTE_MS)
    expect(b.runMinutes()).toEqual([60, 120, 150, 180])
    expect(b.runs().filter(({ headers }) => 'schedule-missed-since' in headers)).toEqual([])
  })

  test.each([
    ['last' as const, [120, 180, 240]],
    ['skip' as const, [180, 240]],
  ])('runs are still missed while the broker is down, with missed: %s', (missed, minutes) => {
    const b = movedBench()
    b.keep('s', { cron: '@hourly', missed })
    b.nowMs += 130 * MINUTE_MS
    b.crash()
    move(b, 2 * HOUR_MS)
    expect(b.runMinutes()).toEqual(minutes)
  })
})

describe('a schedule with bounds', () => {
  const at = (minutes: number) => START_MS + minutes * MINUTE_MS

  test.each([
    [{ everyMs: 10 * MINUTE_MS, startAt: at(25), endAt: at(45) }, [25, 35, 45]],
    [{ everyMs: 10 * MINUTE_MS, startAt: at(-23), maxRuns: 2 }, [7, 17]],
    [{ cron: '@hourly', startAt: at(120), endAt: at(239) }, [120, 180]],
    [{ cron: '@hourly', endAt: at(-1) }, []],
    [{ everyMs: HOUR_MS, startAt: at(0), maxRuns: 2 }, [0, 60]],
    [{ everyMs: HOUR_MS, startAt: at(-1), maxRuns: 2 }, [-1, 59]],
    [{ everyMs: HOUR_MS, startAt: at(-1.5), maxRuns: 1 }, [58.5]],
    [{ everyMs: 15_000, startAt: at(-1), maxRuns: 2, missed: 'all' as const }, [0, 0.25]],
    [{ everyMs: 15_000, startAt: at(-1), endAt: at(-0.5) }, [-0.5]],
    [{ cron: '@hourly', startAt: at(-0.5), maxRuns: 2 }, [0, 60]],
  ])('%j runs at the minutes %j', (settings, minutes) => {
    const b = new ScheduleBench()
    b.keep('s', settings)
    b.pass(5 * HOUR_MS)
    expect(b.runMinutes()).toEqual(minutes)
  })

  test('runs once for processes that each set it to start now', () => {
    const b = new ScheduleBench()
    for (const minutes of [-0.5, -0.25]) b.put('s', { everyMs: HOUR_MS, startAt: at(minutes) })
    b.commitAll()
    b.pass(MINUTE_MS)
    b.keep('s', { everyMs: HOUR_MS, startAt: b.nowMs })
    b.pass(MINUTE_MS)
    expect(b.runMinutes()).toEqual([-0.5])
  })

  test.each([-500, 0, 500])('keeps its runs if each deployment sets it to start now, %i ms off', (offMs) => {
    const b = new ScheduleBench()
    b.keep('s', { everyMs: HOUR_MS, startAt: b.nowMs })
    for (let deployment = 0; deployment < 5; deployment++) {
      b.pass(25 * MINUTE_MS)
      b.keep('s', { everyMs: HOUR_MS, startAt: b.nowMs + offMs })
    }
    b.pass(MINUTE_MS)
    expect(b.runMinutes()).toEqual([0, 60, 120])
  })

  test.each([
    [{ everyMs: HOUR_MS, startAt: at(30) }, [0, 30, 90]],
    [{ everyMs: HOUR_MS, startAt: at(20) }, [0, 80]],
    [{ everyMs: 50 * MINUTE_MS, startAt: at(25) }, [0, 75]],
  ])('takes another start or interval: %j', (settings, minutes) => {
    const b = new ScheduleBench()
    b.keep('s', { everyMs: HOUR_MS, startAt: b.nowMs })
    b.pass(25 * MINUTE_MS)
    b.keep('s', settings)
    b.pass(70 * MINUTE_MS)
    expect(b.runMinutes()).toEqual(minutes)
  })

  test('does not run now if it is set again before its first run, with a start of now', () => {
    const b = new ScheduleBench()
    b.keep('s', { everyMs: HOUR_MS })
    b.pass(MINUTE_MS)
    b.keep('s', { everyMs: HOUR_MS, startAt: b.nowMs - 1 })
    b.pass(MINUTE_MS)
    expect(b.runMinutes()).toEqual([])
  })

  test('keeps its count over crashes, snapshots and deployments, also of a version without maxRuns', () => {
    const b = new ScheduleBench()
    for (let i = 0; i < 8; i++) {
      const { settings } = b.keep('s', { everyMs: MINUTE_MS, maxRuns: i === 1 ? null : 4 }, `build ${i}`)
      b.pass(MINUTE_MS)
      if (i % 3 !== 0) b.takeSnapshot()
      b.crash()
      expect(b.schedule('s')).toMatchObject({ settings, runCount: Math.min(i + 1, 4) })
    }
    b.pass(HOUR_MS)
    expect(b.runMinutes()).toEqual([1, 2, 3, 4])
  })

  test('counts no run by hand, and goes on from now when it gets more runs', () => {
    const b = new ScheduleBench()
    b.keep('s', { everyMs: MINUTE_MS, missed: 'all' })
    b.keep('s', { everyMs: MINUTE_MS, missed: 'all', maxRuns: 1 })
    b.engine.commands.schedules.run('s', anywhere, b.nowMs)
    b.pass(10 * MINUTE_MS)
    b.keep('s', { everyMs: MINUTE_MS, missed: 'all', maxRuns: 2 })
    b.pass(10 * MINUTE_MS)
    expect(b.runMinutes()).toEqual([0, 1, 11])
  })

  test.each([
    ['last', [3]],
    ['all', [1, 2, 3]],
    ['skip', []],
  ] as const)('with missed: %s catches up only to its end', (missed, minutes) => {
    const b = new ScheduleBench()
    b.keep('s', { everyMs: MINUTE_MS, endAt: at(3), missed })
    b.nowMs += HOUR_MS
    b.crash()
    b.pass(HOUR_MS)
    expect(b.runMinutes()).toEqual(minutes)
  })
})

test.each([
  [false, {}],
  [true, {}],
  [true, { maxRuns: 9 }],
])('a pin outlasts a crash, and takes memory; snapshot: %s, %j', (snaps, bounds) => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS, ...bounds }, 'declared')
  const bytesBefore = b.state.schedules.extraBytes
  const message = batchOf('jobs/report', ['pinned'], { qos: 1 })
  const pin = { parts: ['times', 'message'], by: 'ann' } as const
  b.engine.commands.schedules.put(
    { name: 's', settings: { everyMs: MINUTE_MS, ...bounds }, message, pin },
    undefined,
    anywhere,
    b.nowMs,
  )
  b.commitAll()
  const pinned = b.schedule('s')
  expect(b.state.schedules.extraBytes).toBeGreaterThan(bytesBefore + 50)
  if (snaps) b.takeSnapshot()
  b.crash()
  expect(b.keep('s', { everyMs: HOUR_MS, ...bounds }, 'declared')).toEqual(pinned)
  b.engine.commands.schedules.unpin('s', anywhere, b.nowMs)
  b.commitAll()
  expect(b.schedule('s')).toMatchObject({ settings: { everyMs: HOUR_MS }, nextMs: START_MS + HOUR_MS })
  expect(b.state.schedules.extraBytes).toBe(bytesBefore)
})

test('unpinning needs the permission for the topic that it brings back', () => {
  const b = new ScheduleBench()
  b.keep('s', { everyMs: HOUR_MS })
  const [message, pin] = [batchOf('other', ['go'], { qos: 1 }), { parts: ['message'], by: 'ann' } as const]
  b.engine.commands.schedules.put(
    { name: 's', settings: { everyMs: HOUR_MS }, message, pin },
    undefined,
    anywhere,
    b.nowMs,
  )
  const onlyOther = (topic: string) => {
    if (topic !== 'other') throw new GomqError('NOT_AUTHORIZED', topic)
  }
  expect(() => b.engine.commands.schedules.unpin('s', onlyOther, b.nowMs)).toThrow('jobs/report')
})

test('a program that gives now as its start does not put off the runs of a pinned interval', () => {
  const b = new ScheduleBench()
  const declare = () => b.keep('s', { everyMs: DAY_MS, startAt: b.nowMs })
  const { settings, message } = declare()
  const pin = { parts: ['times'], by: 'ann' } as const
  b.engine.commands.schedules.put(
    { name: 's', settings: { ...settings, everyMs: HOUR_MS }, message, pin },
    undefined,
    anywhere,
    b.nowMs,
  )
  b.pass(10 * MINUTE_MS)
  expect(declare().nextMs).toBe(START_MS + HOUR_MS)
})

describe('a spread', () => {
  const SPREAD = { cron: '@hourly', spreadMs: HOUR_MS }
  const hoursOf = (b: ScheduleBench) => b.runMinutes().map((minutes) => Math.floor(minutes / 60))

  test('needs level 13, and survives a snapshot', () => {
    const b = new ScheduleBench()
    expect(b.keep('s', { ...SPREAD, spreadMs: 0 }).settings).not.toHaveProperty('spreadMs')
    expect(b.engine.stats['featureLevel']).toBeLessThan(13)
    const { settings, nextMs } = b.keep('s', SPREAD)
    expect(b.engine.stats['featureLevel']).toBe(13)
    b.takeSnapshot()
    b.crash()
    expect(b.schedule('s')).toMatchObject({ settings, nextMs })
    expect(b.refusalOf(() => b.put('s', { ...SPREAD, spreadMs: DAY_MS + 1 }))).toBe('INVALID_ARGUMENT')
  })

  test('that is added or removed neither repeats nor skips a run, also under a new leader', () => {
    const b = new ScheduleBench()
    b.keep('s', { cron: '@hourly' })
    b.pass(HOUR_MS + 1)
    b.keep('s', SPREAD)
    b.crash()
    b.pass(2 * HOUR_MS)
    expect(hoursOf(b)).toEqual([1, 2])
    expect(b.runMinutes()[1]).toBeGreaterThan(120)
    b.keep('s', { cron: '@hourly' })
    b.pass(HOUR_MS)
    expect(hoursOf(b)).toEqual([1, 2, 3, 4])
  })
})

describe('with more schedules than one turn takes', () => {
  function benchWith(count: number, topic = 'jobs/report'): ScheduleBench {
    const b = new ScheduleBench()
    const wanted = { settings: { everyMs: HOUR_MS }, message: batchOf(topic, ['go'], { qos: 1 }) }
    for (let i = 0; i < count; i++)
      b.engine.commands.schedules.put({ name: `s${i}`, ...wanted }, undefined, anywhere, b.nowMs)
    b.commitAll()
    return b
  }

  test('a new leader runs each once, except one that is paused while it plans them', () => {
    const count = 2 * SCHEDULES_READ_PER_TURN + 1
    const b = benchWith(count)
    b.crash({ commits: false })
    b.commit(b.log.length)
    b.engine.commands.schedules.pause(`s${count - 1}`, anywhere, b.nowMs)
    b.commitAll()
    b.pass(HOUR_MS)
    expect(b.runs()).toHaveLength(count - 1)
  })

  test('a queue is deleted after its schedules, which go in batches', () => {
    const b = benchWith(2 * RECORDS_PER_BATCH + 1, jobTopicOf(QUEUE, {}))
    b.engine.commands.groups.useQueue(QUEUE, {}, new Principal(allowAll, { user: null }), b.nowMs)
    b.keep('s0', { everyMs: HOUR_MS })
    const counts: number[] = []
    let isDeleted = false
    b.engine.commands.groups.remove(QUEUE, b.nowMs, () => void (isDeleted = true))
    while (!isDeleted && counts.length < 9) {
      b.commit(b.log.length)
      counts.push(b.engine.listing.schedulesOfQueue(QUEUE).count)
    }
    expect(counts).toEqual([RECORDS_PER_BATCH, 0, 0])
    expect([...b.engine.listing.schedules()].map(({ name }) => name)).toEqual(['s0'])
    expect([...b.engine.listing.groupNames()]).toEqual([])
  })
})

test('a removal frees the capacity of a schedule at once, and only once', () => {
  const b = new ScheduleBench({ schedulesMax: 1 })
  b.keep('old', { everyMs: HOUR_MS })
  b.engine.commands.schedules.remove('old', anywhere, b.nowMs)
  b.keep('new', { everyMs: HOUR_MS })
  expect(b.refusalOf(() => b.put('third', { everyMs: HOUR_MS }))).toBe('LIMIT_EXCEEDED')
})
