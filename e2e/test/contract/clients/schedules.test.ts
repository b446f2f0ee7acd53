import { startTestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { until } from '../../support/until.js'

const DAY_MS = 86_400_000
const NIGHTLY = { cron: '0 2 * * *', timeZone: 'Europe/Berlin' }

test('every process of a deployment may create the same schedule, and it runs once each night, also after a crash', async () => {
  await using broker = await startTestBroker()
  // In January each day in Berlin has 24 hours.
  broker.moveClock(Date.UTC(new Date().getUTCFullYear() + 1, 0, 1, 12) - Date.now())
  const processes = await Promise.all(Array.from({ length: 5 }, () => connect(broker.url)))
  const [mq] = processes as [GomqClient]
  const made = await Promise.all(
    processes.map((each) => each.schedule('nightly', NIGHTLY, 'jobs/report', { full: true })),
  )
  expect(new Set(made.map(({ nextRun }) => nextRun!.getTime())).size).toBe(1)
  expect(made[0]).toMatchObject({ topic: 'jobs/report', isPaused: false, lastRun: null, settings: NIGHTLY })

  const runs: unknown[] = []
  const worker = mq.worker('jobs/report', { group: 'reports' }, () => undefined)
  worker.on('completed', ({ message: { value, headers } }) => {
    runs.push([value, new Date(String(headers!['schedule-time'])).getTime() - made[0]!.nextRun!.getTime()])
  })
  broker.moveClock(DAY_MS)
  await until('the first run', async () => runs.length === 1)
  await broker.crash()
  await broker.start()
  broker.moveClock(DAY_MS)
  await until('the second run', async () => runs.length === 2)
  expect(runs).toEqual([
    [{ full: true }, 0],
    [{ full: true }, DAY_MS],
  ])
  await worker.close()
  await Promise.all(processes.map((each) => each.close()))
})

test('a program can list, pause, resume, run and remove schedules', async () => {
  await using broker = await startTestBroker()
  await using mq = await connect(broker.url)
  for (let i = 0; i < 150; i++) await mq.schedule(`s${i}`, { everyMs: 60_000 }, `t/${i}`, i)
  expect(await mq.schedules.list()).toHaveLength(150)
  expect(await mq.schedules.pause('s7')).toMatchObject({ isPaused: true, nextRun: null })
  const { lastOffset } = await mq.schedules.run('s7')
  expect(lastOffset).toBeGreaterThan(0)
  expect(await mq.schedules.resume('s7')).toMatchObject({ isPaused: false, lastOffset, lastRun: expect.any(Date) })
  expect(await mq.schedules.remove('s7')).toMatchObject({ name: 's7' })
  await expect(mq.schedules.remove('s7')).rejects.toMatchObject({ code: 'NO_SUCH_SCHEDULE' })
  await expect(mq.schedule('x', { cron: '0 2 30 2 *' }, 't', 1)).rejects.toThrow(/names a day that does not exist/)
  await expect(mq.schedule('x', { everyMs: 10 }, 't', 1)).rejects.toThrow(/everyMs is 10/)
  const texts: unknown[] = []
  for await (const { value } of await mq.subscribe('t/7', { from: 'earliest', untilEnd: true })) texts.push(value)
  expect(texts).toEqual([7])
})

test("a queue's schedules can be read by name and in pages", async () => {
  await using broker = await startTestBroker()
  await using mq = await connect(broker.url)
  const [syncs, when] = [mq.queue('syncs'), { cron: '@hourly', spreadMs: 3_600_000 }]
  const names = Array.from({ length: 200 }, (_, i) => `customer-${1000 + i}`)
  await Promise.all(names.map((name) => syncs.schedule(name, when, { name })))
  for (const other of ['sync', 'syncs2']) await mq.queue(other).schedule('other', when)

  const found = await syncs.schedules.get('customer-1042')
  expect(found).toMatchObject({ name: 'customer-1042', settings: when, value: { name: 'customer-1042' } })
  expect(await mq.schedules.get('syncs#customer-1042')).toMatchObject({ nextRun: found!.nextRun })
  expect(await syncs.schedules.get('other')).toBeUndefined()

  const first = await syncs.schedules.page()
  const second = await syncs.schedules.page({ after: first.next })
  expect([first.next, second.next]).toEqual(['customer-1099', undefined])
  const all = [...first.schedules, ...second.schedules]
  expect(all.map(({ name }) => name)).toEqual(names)
  expect(await syncs.schedules.page({ limit: 150 })).toEqual({ schedules: all.slice(0, 150), next: 'customer-1149' })
  expect(new Set(all.map(({ nextRun }) => nextRun!.getMinutes())).size).toBeGreaterThan(50)
  // With the queue's name it is too long for a packet.
  const long = 'x'.repeat(255)
  const { schedules } = syncs
  const mistakes = [schedules.page({ limit: 0 }), schedules.page({ after: long }), schedules.get(long)]
  await Promise.all(mistakes.map((call) => expect(call).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })))
})

test('a call of schedule says what has no effect', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warn.mockRestore())
  await using broker = await startTestBroker()
  await using mq = await connect(broker.url)
  expect(await mq.schedule('s', { ...NIGHTLY, version: 2 }, 't', 1)).not.toHaveProperty('warning')
  expect((await mq.schedule('s', NIGHTLY, 't', 2)).warning).toContain('nothing was changed')
  const { warning } = await mq.schedule('s', { ...NIGHTLY, version: 2, skipWhileOpen: 'typo' }, 't', 1)
  expect(warning).toContain('"typo", which does not exist')
  expect(await mq.schedules.list()).toMatchObject([{ warning }])
  expect(warn).toHaveBeenCalledTimes(2)
  await expect(mq.schedule('other', NIGHTLY, 't', 1, { dedupeId: 'x' } as never)).rejects.toThrow(
    'no option "dedupeId"',
  )
})

test('a moved clock brings each run of a pasted expression, and delayed messages', async () => {
  await using broker = await startTestBroker()
  await using mq = await connect(broker.url)
  const texts: string[] = []
  const when = { cron: 'CRON_TZ=Asia/Tokyo 30 0 0/6 * * ?', missed: 'skip', skipWhileOpen: 'all' } as const
  await mq.worker('jobs/#', { group: 'all' }, ({ text }) => void texts.push(text)).ready
  const { settings } = await mq.schedule('s', when, 'jobs/report', 'run')
  expect(settings).toMatchObject({ cron: '30 0 0-23/6 * * *', timeZone: 'Asia/Tokyo' })
  await mq.publish('jobs/mail', 'later', { delayMs: DAY_MS / 2 })
  broker.moveClock(DAY_MS)
  await until('all have come', async () => texts.length >= 5)
  expect(texts.sort()).toEqual(['later', 'run', 'run', 'run', 'run'])
})

test('the runs of a moved clock come with their value, whatever the next call does to the schedule', async () => {
  await using broker = await startTestBroker({ http: true })
  await using mq = await connect(broker.url)
  const hourly = { everyMs: DAY_MS / 24 }
  const calls = {
    pause: () => mq.schedules.pause('pause'),
    remove: () => mq.schedules.remove('remove'),
    change: () => mq.schedule('change', hourly, 'change', 'new'),
    http: () => fetch(`${broker.httpUrl}/v1/schedules?name=http`, { method: 'DELETE' }),
    refused: () => expect(mq.schedules.pause('typo')).rejects.toMatchObject({ code: 'NO_SUCH_SCHEDULE' }),
  }
  for (const [name, call] of Object.entries(calls)) {
    await mq.schedule(name, hourly, name, 'old')
    broker.moveClock(DAY_MS)
    await call()
    const texts: string[] = []
    for await (const { text } of await mq.subscribe(name, { from: 'earliest', untilEnd: true })) texts.push(text)
    expect(texts, name).toEqual(Array(24).fill('old'))
  }
})
