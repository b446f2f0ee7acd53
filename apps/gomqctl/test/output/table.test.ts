import { expect, test } from 'vitest'
import { linesWithin, tableOf } from '../../src/output/table.js'

test('columns are aligned with their heads, without rules and without spaces at the end of a line', () => {
  expect(
    tableOf(
      ['A', 'LONG HEAD'],
      [
        ['1', 'x'],
        ['12345', ''],
      ],
    ),
  ).toBe('A      LONG HEAD\n1      x\n12345')
})

test('a table that is too wide loses its empty columns, then wraps its texts, then continues below', () => {
  const table = (width: number) =>
    tableOf(['ID', 'KEY', 'JOBS', 'LAG'], [['b1', '-', '12 queued, 345 delayed', '7']], width).split('\n')
  expect(table(36)).toEqual(['ID  KEY  JOBS                    LAG', 'b1  -    12 queued, 345 delayed  7'])
  expect(table(0)).toEqual(table(36))
  expect(table(35)).toEqual(['ID  JOBS                    LAG', 'b1  12 queued, 345 delayed  7'])
  expect(table(23)).toEqual(['ID  JOBS         LAG', 'b1  12 queued,   7', '    345 delayed'])
  expect(table(22)).toEqual(['ID  JOBS', 'b1  12 queued,', '    345 delayed', '', 'ID  LAG', 'b1  7'])
})

test('a long word is broken by the columns that it takes', () => {
  expect(tableOf(['A'], [['名'.repeat(20)]], 31)).toBe(`A\n${'名'.repeat(15)}\n${'名'.repeat(5)}`)
})

test('each row takes one line of a narrow terminal: text is cut, and a number is left out', () => {
  const head = ['ID', 'ERROR', 'COUNT']
  expect(linesWithin(20, head, [['a', 'x'.repeat(99), '1']]).text).toBe(`ID  ERROR\na   ${'x'.repeat(15)}…`)
  expect(linesWithin(20, head, [['a', '名'.repeat(4), '1234567']])).toEqual({
    text: 'ID  ERROR\na   名名名名',
    leftOut: ['COUNT'],
  })
})
