import { oldestSecOf } from '@gomq/api'
import { placeText } from '@gomq/protocol'
import type { OutputOptions } from '../program/options.js'
import { printable, timeText } from './format.js'
import { Output } from './output.js'
import { Reporter } from './reporter.js'
import { type Cell, filled, fits, linesWithin, rowsText } from './table.js'
import { distanceText, roundDurationText } from './units.js'

/**
 * The columns of a list: the title, the cell for an entry, and for an optional column whether an entry needs it. A pipe
 * gets a new column only on request, because scripts count its fields.
 */
export type Columns<Entry> = readonly (readonly [
  head: string,
  cellOf: (entry: Entry, isTable: boolean) => Cell,
  isNeededBy?: (entry: Entry, isTable: boolean) => boolean,
])[]

/** How a list is printed. */
export interface ListLayout<Entry> {
  readonly columns: Columns<Entry>
  /** In their place on a terminal, the most important first. Each entry then takes one line, without empty columns. */
  readonly lineColumns?: Columns<Entry> | undefined
  /** In their place on a terminal: the first of these that fits, or else the last. */
  readonly screens?: readonly Columns<Entry>[] | undefined
  /** In their place for the line of one entry in a pipe. */
  readonly fieldsOf?: ((entry: Entry) => Columns<Entry>) | undefined
  readonly emptyHint: string
  /** Advice about an entry, which follows the list. */
  readonly hint?: ((entry: Entry) => string | undefined) | undefined
}

/** Prints a list page by page: tables on a terminal, tab-separated fields in a pipe, or JSON. */
export async function printPages<Entry>(
  pages: AsyncIterable<readonly Entry[]>,
  { columns, lineColumns, screens, fieldsOf, emptyHint, hint }: ListLayout<Entry>,
  { json, quiet }: OutputOptions,
): Promise<void> {
  let hasReader = true
  const output = new Output(process.stdout, () => (hasReader = false))
  const hints: string[] = []
  const hidden = new Set<string>()
  const textOf = (entries: readonly Entry[]) => {
    if (lineColumns && process.stdout.isTTY && !json) {
      const { text, leftOut } = linesOf(lineColumns, entries)
      for (const title of leftOut) hidden.add(title)
      return text
    }
    if (screens && process.stdout.isTTY) return pageText(screenFor(screens, entries), entries, json)
    if (fieldsOf && !process.stdout.isTTY)
      return entries.map((entry) => pageText(fieldsOf(entry), [entry], json)).join('\n')
    return pageText(columns, entries, json)
  }
  let count = 0
  for await (const entries of pages) {
    count += entries.length
    if (entries.length > 0) await output.write(`${textOf(entries)}\n`)
    hints.push(...entries.flatMap((entry) => hint?.(entry) ?? []))
    if (!hasReader) return
  }
  await output.flush()
  if (hidden.size > 0) hints.push(`no room for ${[...hidden].join(', ')}; widen the terminal, or add --json`)
  const reporter = new Reporter(process.stderr, quiet)
  for (const text of count === 0 ? [emptyHint] : hints) reporter.hint(printable(text))
}

/** Formats entries for standard output, without a newline at the end. */
export function pageText<Entry>(columns: Columns<Entry>, entries: readonly Entry[], isJson: boolean): string {
  if (isJson) return entries.map((entry) => JSON.stringify(entry)).join('\n')
  const isTable = process.stdout.isTTY
  const { head, rows } = cellsOf(columns, entries, isTable)
  return rowsText(head, rows, isTable)
}

function screenFor<Entry>(screens: readonly Columns<Entry>[], entries: readonly Entry[]): Columns<Entry> {
  const fitting = screens.find((columns) => {
    const { head, rows } = cellsOf(columns, entries, true)
    return fits(head, filled(rows))
  })
  return fitting ?? screens.at(-1)!
}

function cellsOf<Entry>(columns: Columns<Entry>, entries: readonly Entry[], isTable: boolean) {
  const shown = columns.filter(([, , isNeededBy]) => !isNeededBy || entries.some((entry) => isNeededBy(entry, isTable)))
  const head = shown.map(([title]) => title)
  const rows = entries.map((entry) => shown.map(([, cellOf]) => cellOf(entry, isTable)))
  return { head, rows }
}

function linesOf<Entry>(columns: Columns<Entry>, entries: readonly Entry[]) {
  const shown = columns.filter(([, cellOf]) => entries.some((entry) => cellOf(entry, true) != null))
  const rows = entries.map((entry) => shown.map(([, cellOf]) => cellOf(entry, true)))
  return linesWithin(
    process.stdout.columns || 0,
    shown.map(([title]) => title),
    filled(rows),
  )
}

/** The cell for a number that may be missing. */
export function cellOf(value: number | null | undefined, textOf: (value: number) => string): Cell {
  return typeof value === 'number' ? textOf(value) : undefined
}

/** The cell for a size. A terminal gets it rounded, with a unit. A pipe gets the number, which scripts add up. */
export function bytesCell(bytes: number, isTable: boolean): Cell {
  const unit = Math.min(4, Math.floor(Math.log2(bytes) / 10))
  return isTable && unit > 0 ? `${(bytes / 1024 ** unit).toFixed(1)}${'KMGT'[unit - 1]}iB` : bytes
}

/** The cell for a time in milliseconds since 1970. */
export function timeCell(ms: number | null | undefined): Cell {
  return typeof ms === 'number' ? { whole: timeText(ms), brief: distanceText(ms, Date.now()) } : undefined
}

/** The cell for a topic or a group. A terminal gets the name of the queue, if it is part of one. */
export function placeCell(name: string | null | undefined, isTable: boolean): Cell {
  return isTable && name ? placeText(name) : name
}

/** The cell for a lag. A terminal is told if it is an upper bound. A pipe gets the number, which scripts compare. */
export function lagCell(
  { lag, isLagExact }: { readonly lag: number; readonly isLagExact: boolean },
  isTable: boolean,
): Cell {
  return isTable && !isLagExact && lag !== 0 ? `up to ${lag}` : lag
}

/** The cell for the age of the oldest message that a reader has not got or not acknowledged. */
export function oldestCell(reader: Parameters<typeof oldestSecOf>[0]): Cell {
  return cellOf(oldestSecOf(reader), (seconds) => roundDurationText(1000 * seconds))
}
