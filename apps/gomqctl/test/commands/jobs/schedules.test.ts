import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../../harness/run.js'

useCleanEnvironment()

const NIGHTLY = {
  ...{ name: 'nightly', topic: 'jobs/report', cron: '0 2 * * *', timeZone: 'Europe/Berlin', everyMs: null },
  ...{ isPaused: false, nextRunAt: 1_767_229_200_000, lastRunAt: null, lastOffset: null },
}

test('schedules are listed with their times', async () => {
  const beat = {
    ...NIGHTLY,
    name: 'beat',
    cron: null,
    timeZone: null,
    everyMs: 600_000,
    isPaused: true,
    nextRunAt: null,
  }
  expect((await against('schedules', [{ items: [NIGHTLY, { ...beat, lastRunAt: 0 }] }])).stdout).toBe(
    'nightly\tjobs/report\t0 2 * * * Europe/Berlin\t2026-01-01T01:00:00.000Z\t\topen\n' +
      'beat\tjobs/report\tevery 10m\t\t1970-01-01T00:00:00.000Z\tpaused\n',
  )
})

test('--contains narrows the list, and show prints one schedule', async () => {
  const items = [{ ...NIGHTLY, spreadMs: 3_600_000 }]
  const listed = await against('schedules --contains night', [{ items }])
  expect(JSON.stringify(listed.requests)).toContain('contains=night')
  const shown = await against('schedules show nightly --queue q', [{ items }])
  expect(JSON.stringify(shown.requests)).toContain('name=q%23nightly')
  expect(shown.stdout).toContain('0 2 * * * Europe/Berlin, spread over 1h\t')
})

test('a terminal shows how the last runs ended', async () => {
  const lastRuns = ['open', 'dead', 'dead', 'done', 'dead'].map((outcome) => ({ outcome }))
  const { stdout } = await against('schedules', [{ items: [{ ...NIGHTLY, lastRuns }] }], true)
  expect(stdout).toMatch(/LAST RUNS\n.* {2}unfinished, 2 dead, done, dead\n/)
})

test('the result of an action is described in a sentence', async () => {
  expect((await against('schedules resume nightly', [NIGHTLY])).stderr).toBe(
    'nightly: it runs next at 2026-01-01T01:00:00.000Z\n',
  )
  expect(
    (await against('schedules run nightly', [{ ...NIGHTLY, isPaused: true, nextRunAt: null, lastOffset: 7 }])).stderr,
  ).toBe('nightly has published to jobs/report, at offset 7; it is paused\n')
})

test.each([
  ['--every 10s --version 2 --replace', { everyMs: 10_000, version: 2, body: '' }],
  ['--spread 1h', { spreadMs: 3_600_000, ifExists: 'merge' }],
  ['--spread 0', { spreadMs: 0, ifExists: 'merge' }],
  [
    '--every 10m --version=2 -k a -H b=c --ttl 1h',
    { everyMs: 600_000, version: 2, key: 'a', headers: { b: 'c' }, ttlMs: 3_600_000, ifExists: 'merge' },
  ],
])('schedules set s t %s', async (line, fields) => {
  const { requests } = await against(`schedules set s t ${line}`, [NIGHTLY])
  expect(requests).toEqual([['PUT /v1/schedules', { name: 's', topic: 't', ...fields }]])
})

test('a change that the broker has ignored is reported, and so is its warning, also with --quiet', async () => {
  const said = async (options: string, warning?: string | null) =>
    (await against(`schedules set nightly t --every 1h --quiet ${options}`, [{ ...NIGHTLY, version: 2, warning }]))
      .stderr
  expect(await said('')).toMatch(/^gomqctl: nightly: nothing was changed.*--schedule-version 2\n$/)
  expect(await said('--version 2', null)).toBe('')
  expect(await said('--version 2', 'no group')).toMatch(/runs next .*, but no group\n$/)
})

test('the advice of the broker names options, not fields', async () => {
  const refusal = { code: 'INVALID_ARGUMENT', detail: 'for a fixed interval, give everyMs: 600000 in place of cron' }
  expect((await against('schedules set s t --cron x', [refusal])).stderr).toBe(
    'gomqctl: for a fixed interval, give --every 10m in place of --cron\n',
  )
})

test('set says what it has changed, and whether a program will undo that', async () => {
  const changes = ['everyMs from 60000 to 3600000', 'skipWhileOpen from g to none', 'its message']
  expect((await against('schedules set s t --every 1h', [{ ...NIGHTLY, version: 0, changes }])).stderr).toContain(
    's: changed --every from 1m to 1h, --skip-while-open from g to none, its message; without --pin, a program',
  )
  const { stderr, requests } = await against('schedules set s t --every 1h --pin', [
    { ...NIGHTLY, version: 0, changes, pin: {} },
  ])
  expect(stderr).toContain('its message; it is pinned; it runs next')
  expect(requests).toMatchObject([['PUT /v1/schedules', { pin: true }]])
})

test('a terminal shows a pin, and unpin removes it', async () => {
  const listed = [{ items: [{ ...NIGHTLY, pin: {} }] }]
  expect((await against('schedules', listed, true)).stdout).toContain('Europe/Berlin (pinned)')
  expect((await against('schedules', listed)).stdout).not.toContain('pinned')
  const { stderr, requests } = await against('schedules unpin nightly --queue q', [NIGHTLY])
  expect(requests).toEqual([['PUT /v1/schedules/edit', { name: 'q#nightly', unpin: true }]])
  expect(stderr).toContain('is unpinned, and is set to 0 2 * * * Europe/Berlin')
})
