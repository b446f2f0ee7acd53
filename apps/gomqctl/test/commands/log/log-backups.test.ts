import { expect, test } from 'vitest'
import { backupsText } from '../../../src/commands/log/log-backups.js'

const manifest = {
  ...{ storeId: 's', createdAtMs: Date.UTC(2026, 0, 31, 3), logStartOffset: 0 as never, logEndOffset: 120 as never },
  files: [
    { name: 'checkpoint', bytes: 100, crc: 1 },
    { name: 'log/0.log', bytes: 1948, crc: 2 },
  ],
}
const found = [
  { name: '2026-01-31T030000Z', manifest, problem: undefined },
  { name: '2026-02-01T030000Z', manifest: undefined, problem: 'it was interrupted' },
]

test('backups are a table on a terminal, and fields or JSON for a program', () => {
  const [head, whole] = backupsText(found, true, false).split('\n')
  expect(head).toBe('NAME                TIME                      FROM  END  SIZE  PROBLEM')
  expect(whole).toBe('2026-01-31T030000Z  2026-01-31T03:00:00.000Z  0     120  2KiB')
  expect(backupsText(found, false, false)).toBe(
    '2026-01-31T030000Z\t2026-01-31T03:00:00.000Z\t0\t120\t2048\t\n2026-02-01T030000Z\t\t\t\t\tit was interrupted\n',
  )
  expect(JSON.parse(backupsText(found, false, true).split('\n')[1]!)).toMatchObject({ bytes: null })
  expect(backupsText([], true, false)).toBe('')
})
