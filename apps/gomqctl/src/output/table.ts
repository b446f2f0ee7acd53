import Table from 'cli-table3'
import { printable } from './format.js'

const LINES = [
  ...['top', 'bottom', 'left', 'right', 'mid', 'top-mid', 'top-left', 'top-right', 'bottom-mid', 'bottom-left'],
  ...['bottom-right', 'left-mid', 'mid-mid', 'right-mid'],
]

/** Formats a table with a header row and no borders, so that it can be copied. */
export function tableOf(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const table = new Table({
    head: [...head],
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
    chars: { ...Object.fromEntries(LINES.map((name) => [name, ''])), middle: '  ' },
  })
  table.push(...rows.map((row) => [...row]))
  return table.toString().replace(/ +$/gm, '')
}

/**
 * Like {@link tableOf}, but fits the table to a terminal. A table that is too wide is transposed, with a column for
 * each row. If that is too wide too, the rows are printed one below the other.
 * @param width  columns of the terminal; 0 if unknown
 */
export function tableWithin(width: number, head: readonly string[], rows: readonly (readonly string[])[]): string {
  const fits = (text: string) => width === 0 || text.split('\n').every((line) => line.length <= width)
  const turned = (some: typeof rows) => {
    const [first = [], ...others] = head.map((name, i) => [name, ...some.map((row) => row[i]!)])
    return tableOf(first, others)
  }
  const table = tableOf(head, rows)
  if (fits(table)) return table
  const whole = turned(rows)
  return fits(whole) ? whole : rows.map((row) => turned([row])).join('\n\n')
}

/** Formats rows without a newline at the end: as a table that fits the terminal, or as tab-separated fields. */
export function rowsText(head: readonly string[], rows: readonly (readonly unknown[])[], isTable: boolean): string {
  const texts = rows.map((row) => row.map(cellText))
  return isTable ? tableWithin(process.stdout.columns || 0, head, texts) : texts.map((row) => row.join('\t')).join('\n')
}

/** A value from the broker as the text of a cell. A missing value gives an empty cell. */
export function cellText(value: unknown): string {
  return printable(String(value ?? ''))
}

/** `yes` for true, and `no` for any other value. */
export function yesOrNo(value: unknown): string {
  return value === true ? 'yes' : 'no'
}
