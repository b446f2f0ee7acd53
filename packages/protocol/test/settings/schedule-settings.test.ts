import { expect, test } from 'vitest'
import {
  completeScheduleSettings,
  type ScheduleSettingsPart,
  validateScheduleName,
} from '../../src/settings/schedule-settings.js'

function refusalOf(run: () => unknown): string {
  try {
    run()
  } catch (error) {
    return (error as Error).message
  }
  return 'taken'
}

test('missing settings have defaults, and additional spaces do not change a cron expression', () => {
  expect(completeScheduleSettings({ cron: ' 0  2 * * *\n' })).toEqual({
    cron: '0 2 * * *',
    timeZone: 'UTC',
    everyMs: null,
    missed: 'last',
    skipWhileOpen: null,
    version: 0,
  })
  expect(completeScheduleSettings({ everyMs: 1000, missed: 'all' })).toMatchObject({ timeZone: null, missed: 'all' })
})

test.each<[ScheduleSettingsPart | Record<string, unknown>, string]>([
  [{}, 'it has neither'],
  [{ cron: '0 2 * * *', everyMs: 1000 }, 'it has both'],
  [{ cron: 5 }, 'cron is 5; it must be text'],
  [{ everyMs: 999 }, 'everyMs is 999; it must be a whole number of milliseconds from 1000 to'],
  [{ everyMs: 1e12 }, 'everyMs is 1000000000000; it must be'],
  [{ everyMs: Number.NaN }, 'everyMs is NaN; it must be'],
  [{ everyMs: '1000' }, 'everyMs is "1000"; it must be a whole number'],
  [{ everyMs: 1000, timeZone: 'UTC' }, 'leave it out with everyMs'],
  [{ everyMs: 1000, missed: 'none' }, `missed is "none"; it must be 'last', 'skip' or 'all'`],
  [{ everyMs: 1000, skipWhileOpen: '' }, 'skipWhileOpen is ""; it must be the name of a consumer group'],
  [{ everyMs: 1000, version: -1 }, 'version is -1; it must be a whole number from 0'],
])('the settings %j are refused: %s', (part, message) => {
  expect(refusalOf(() => completeScheduleSettings(part as ScheduleSettingsPart))).toContain(message)
})

test.each(['', 'a\nb', '\ud800', 'x'.repeat(257)])('the name %j is refused', (name) => {
  expect(refusalOf(() => validateScheduleName(name))).toContain('schedule')
})

test('a very long cron expression is refused', () => {
  expect(() => completeScheduleSettings({ cron: `${'1,'.repeat(1000)}1 * * * *` })).toThrow('at most 1000 are allowed')
})
