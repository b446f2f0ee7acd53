import Table from 'cli-table3'
import { printable } from './format.js'

const LINES = [
  ...['top', 'bottom', 'left', 'right', 'mid', 'top-mid', 'top-left', 'top-right', 'bottom-mid', 'bottom-left'],
  ...['bottom-right', 'left-mid', 'mid-mid', 'right-mid'],
]

/** No number is cut, and no single cell takes most of a narrow terminal. */
const [CUT_WIDTH_MIN, CELL_WIDTH_MAX] = [12, 41]

/** A column is not narrowed below the first width, and no word up to the second is broken: an id, a time, a number. */
const [WRAP_WIDTH_MIN, WORD_WIDTH_MAX] = [14, 26]

const GAP = 2

type Rows = readonly (readonly string[])[]

/**
 * Formats a table with a header row and no borders, so that it can be copied. It hides nothing on a narrow terminal:
 * empty columns go, then texts are wrapped, and then the last columns follow below, with the first one again.
 * @param width  columns of the terminal; 0 if unknown
 */
export function tableOf(head: readonly string[], rows: Rows, width: number = process.stdout.columns || 0): string {
  if (fits(head, rows, width)) return paddedTable(head, rows).replace(/ +$/gm, '')
  const [first, ...others] = head
    .map((title, i) =>
      columnOf(
        title,
        rows.map((row) => row[i] ?? ''),
      ),
    )
    .filter(({ cells }, i) => i === 0 || cells.some((cell) => orDash(cell) !== '-'))
  const parts = [[first!]]
  for (const column of others) {
    const last = parts.at(-1)!
    if (last.length === 1 || spanOf([...last, column].map(({ widthMin }) => widthMin)) <= width) last.push(column)
    else parts.push([first!, column])
  }
  return parts.map((columns) => wrappedTable(columns, width)).join('\n\n')
}

/** Whether each row takes one line. */
export function fits(head: readonly string[], rows: Rows, width: number = process.stdout.columns || 0): boolean {
  return width === 0 || spanOf(head.map((title, i) => widestOf([title, ...rows.map((row) => row[i] ?? '')]))) <= width
}

interface Column {
  readonly title: string
  readonly cells: readonly string[]
  readonly widthMin: number
  readonly widthMax: number
}

function columnOf(title: string, cells: readonly string[]): Column {
  const widthMax = widestOf([title, ...cells])
  // A long text in a thin column would take many lines.
  const wanted = Math.max(widestOf([title, ...cells.flatMap((cell) => cell.split(' '))]), Math.ceil(widthMax / 3))
  return { title, cells, widthMax, widthMin: Math.min(widthMax, WORD_WIDTH_MAX, Math.max(WRAP_WIDTH_MIN, wanted)) }
}

function wrappedTable(columns: readonly Column[], width: number): string {
  const widths = columns.map(({ widthMin }) => widthMin)
  const lackOf = (i: number) => columns[i]!.widthMax - widths[i]!
  // The spare space makes as many columns whole as it can.
  for (const i of [...widths.keys()].sort((a, b) => lackOf(a) - lackOf(b)))
    widths[i]! += Math.min(lackOf(i), Math.max(0, width - spanOf(widths)))
  const head = columns.map(({ title }, i) => wrapped(title, widths[i]!))
  const rows = columns[0]!.cells.map((_, row) => columns.map(({ cells }, i) => wrapped(cells[row]!, widths[i]!)))
  return tableOf(head, rows, 0)
}

/** Breaks a text into lines: between the counts of a list, else at spaces, else after slashes, else anywhere. */
export function wrapped(text: string, width: number): string {
  const isShort = (piece: string) => widthOf(piece.trimEnd()) <= width
  let pieces = [text]
  for (const seam of [/(?<=, )(?=\d)/, /(?<= )/, /(?<=[/,#])/, /(?!\p{M})/u])
    pieces = pieces.flatMap((piece) => (isShort(piece) ? piece : piece.split(seam)))
  return joinedLines(pieces, width)
}

/** Joins pieces into lines of this width. A longer piece gets a line of its own. */
export function joinedLines(pieces: readonly string[], width: number): string {
  const lines = pieces.slice(0, 1)
  for (const piece of pieces.slice(1))
    lines.push(widthOf((lines.at(-1) + piece).trimEnd()) <= width ? lines.pop() + piece : piece)
  return lines.map((line) => line.trimEnd()).join('\n')
}

function spanOf(widths: readonly number[]): number {
  return widths.reduce((sum, width) => sum + GAP + width, -GAP)
}

function widestOf(texts: readonly string[]): number {
  return texts.reduce((widest, text) => Math.max(widest, widthOf(text)), 0)
}

/** A character may take two columns, or none. The library knows, and pads an empty title to the width of its cell. */
function widthOf(text: string): number {
  return /^[ -~]*$/.test(text) ? text.length : paddedTable([' '], [[text]]).indexOf('\n')
}

/**
 * Like {@link tableOf}, with one line for each row. Long cells are cut, and the last columns are left out as needed.
 * @param width  columns of the terminal; 0 if unknown
 */
export function linesWithin(width: number, head: readonly string[], rows: Rows): { text: string; leftOut: string[] } {
  const widths: number[] = []
  let left = width || Number.POSITIVE_INFINITY
  for (const [i, title] of head.entries()) {
    const whole = widestOf([title, ...rows.map((row) => row[i]!)])
    if (i > 0 && left < Math.min(whole, CUT_WIDTH_MIN)) break
    widths.push(Math.min(whole, left, Math.max(CELL_WIDTH_MAX, Math.floor(width / 3))))
    left -= widths[i]! + GAP
  }
  const shown = (row: readonly string[]) => row.slice(0, widths.length)
  const text = paddedTable(shown(head), rows.map(shown), widths).replace(/ +$/gm, '')
  return { text, leftOut: head.slice(widths.length) }
}

function paddedTable(head: readonly string[], rows: Rows, colWidths: number[] = []): string {
  const table = new Table({
    colWidths,
    head: [...head],
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
    chars: { ...Object.fromEntries(LINES.map((name) => [name, ''])), middle: '  ' },
  })
  table.push(...rows.map((row) => [...row]))
  return table.toString()
}

/** A cell that has a shorter form, for a table that is too wide. */
interface LongCell {
  readonly whole: string
  readonly brief: string
}

/** A value of a cell. A list has spaces between its entries; null and undefined are an empty cell. */
export type Cell = string | number | readonly (string | number)[] | LongCell | null | undefined

/** Formats rows without a newline at the end: as a table that fits the terminal, or as tab-separated fields. */
export function rowsText(head: readonly string[], rows: readonly (readonly Cell[])[], isTable: boolean): string {
  if (!isTable) return rows.map((row) => row.map(cellText).join('\t')).join('\n')
  if (fits(head, filled(rows))) return tableOf(head, filled(rows))
  return tableOf(head, filled(rows.map((row) => row.map((cell) => (isLong(cell) ? cell.brief : cell)))))
}

/** The texts of cells for a terminal. */
export function filled(rows: readonly (readonly Cell[])[]): string[][] {
  return rows.map((row) => row.map((cell) => orDash(cellText(cell))))
}

/** `-` for an empty cell, so that a person sees which column is which. */
export function orDash(text: string): string {
  return text || '-'
}

/** A value from the broker as the text of a cell. */
export function cellText(cell: Cell): string {
  if (isLong(cell)) return printable(cell.whole)
  return printable(Array.isArray(cell) ? cell.join(' ') : String(cell ?? ''))
}

function isLong(cell: Cell): cell is LongCell {
  return typeof cell === 'object' && cell !== null && 'brief' in cell
}

/** `yes` for true, and `no` for any other value. */
export function yesOrNo(value: unknown): string {
  return value === true ? 'yes' : 'no'
}
