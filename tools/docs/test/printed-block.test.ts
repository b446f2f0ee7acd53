import { expect, test } from 'vitest'
import { groupedTable, markdownTable, withPrinted } from '../src/printed-block.js'

test('only the text between the markers is replaced', () => {
  const page = 'a\n<!-- x: printed from y -->\nold\n<!-- end of x -->\nb'
  const printed = withPrinted(page, 'x', 'new')
  expect(printed).toBe('a\n<!-- x: printed from y -->\n\nnew\n\n<!-- end of x -->\nb')
  expect(withPrinted(printed, 'x', 'new')).toBe(printed)
  expect(() => withPrinted(page, 'z', '')).toThrow(/no place for 'z'/)
})

test('a `|` in a cell does not end the cell', () => {
  expect(markdownTable(['a', 'b'], [['x|y', 1]])).toBe('| a | b |\n|---|---|\n| x\\|y | 1 |')
})

test('a key stands once, with all its values in their order', () => {
  const table = groupedTable(
    ['key', 'values'],
    [
      ['x', '1'],
      ['y', '2'],
      ['x', '3'],
    ],
  )
  expect(table).toBe('| key | values |\n|---|---|\n| x | 1, 3 |\n| y | 2 |')
})
