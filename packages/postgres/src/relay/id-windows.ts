import { DEDUPE_MS_DEFAULT } from '@gomq/protocol'
import { msOf, sql, textsOf } from '../database/statement.js'
import { dueMsOf, type Row, type Sending } from '../entry.js'
import { type Block, childrenOf, jobOf, repeatableFlowsOf } from './flow-rows.js'
import type { Store } from './store.js'

/** The time in which a message holds its `dedupeId`, by the clock of the database. */
interface IdWindow {
  readonly fromMs: number
  readonly untilMs: number
}

/** The window of a row of this round. */
interface NewWindow extends IdWindow {
  /** The id that the broker gets. */
  readonly dedupeId: string
  readonly isDelayed: boolean
}

/** The window of a row that was sent earlier. */
interface SentWindow extends IdWindow {
  readonly jobId: string
}

/**
 * Makes the window of a `dedupeId` begin at the commit, however late the relay is. The broker gets what is left of the
 * window. If nothing is left, it gets the id of the row, and the relay compares the times itself.
 *
 *     window of 1 s, commits at 0 s, 0.5 s and 4 s, sent at 60 s   ->   id of the first, id of the first, id of the third
 *
 * @param rowIdMs  the window for the id of a row
 */
export async function withWindows(store: Store, blocks: readonly Block[], rowIdMs: number): Promise<Block[]> {
  const rows = blocks
    .flat()
    .filter(
      ({ entry, repeats }) => repeats === undefined && (entry as Partial<Sending>).options?.dedupeId !== undefined,
    )
  if (rows.length === 0) return [...blocks]
  const sent = await sentWindows(store, rows)
  const last = new Map<string | undefined, NewWindow>()
  const changed = new Map<Row, Row>()
  for (const row of rows) {
    const entry = row.entry as Sending
    const { dedupeId: given, dedupeMs = DEDUPE_MS_DEFAULT, replace, delayMs, deliverAt } = entry.options
    const isDelayed = delayMs !== undefined || deliverAt !== undefined
    const dueMs = row.isCancelled ? Number.POSITIVE_INFINITY : dueMsOf(row)
    const windowEndMs = row.committedMs + (replace ? 0 : dedupeMs)
    const own = { fromMs: row.committedMs, untilMs: isDelayed ? Math.max(windowEndMs, dueMs) : windowEndMs }
    const [before, earlier] = [last.get(row.name), sent.get(row.name)]
    const isOver = ({ untilMs }: IdWindow) => untilMs <= row.readMs
    const repeats = (other: IdWindow | undefined) =>
      other && !replace && own.fromMs < other.untilMs && other.fromMs < own.untilMs
    if (repeats(earlier) && (isOver(earlier!) || isOver(own))) {
      changed.set(row, { ...row, repeats: earlier!.jobId })
      continue
    }
    const dedupeId = repeats(before) ? before!.dedupeId : isOver(own) && !isDelayed ? entry.id : given!
    const leftMs = dedupeId === given ? Math.max(1, Math.round(windowEndMs - row.readMs)) : rowIdMs
    // A message that waits at the broker can be cancelled there, which frees its id.
    const holds = !repeats(before) && !replace && !(isDelayed && dueMs > row.readMs)
    changed.set(row, {
      ...row,
      entry: replace ? entry : { ...entry, options: { ...entry.options, dedupeId, dedupeMs: leftMs } },
      holdsUntilMs: holds ? own.untilMs : undefined,
      followsDue: before?.isDelayed && dedupeId === before.dedupeId && before.untilMs <= own.fromMs,
    })
    if (!repeats(before)) last.set(row.name, { ...own, dedupeId, isDelayed })
  }
  return blocks.map((block) => withRepeatedChildren(block, changed))
}

/** A flow is a duplicate as a whole: a child is left out if all its parents in the flow are. */
function withRepeatedChildren(block: Block, changed: ReadonlyMap<Row, Row>): Block {
  const leftOut = new Set<Row>()
  for (const flow of block.some((row) => changed.get(row)?.repeats !== undefined) ? repeatableFlowsOf(block) : []) {
    const [needed, needless] = [new Set<string | undefined>(), new Set<string | undefined>()]
    for (const row of flow.toReversed()) {
      const id = jobOf(row)?.job?.id
      if (needless.has(id) && !needed.has(id)) leftOut.add(row)
      const isRepeated = leftOut.has(row) || changed.get(row)?.repeats !== undefined
      for (const child of childrenOf(row)) (isRepeated ? needless : needed).add(child)
    }
  }
  return block.map((row) =>
    leftOut.has(row) ? { ...row, repeats: changed.get(row)?.repeats ?? '' } : (changed.get(row) ?? row),
  )
}

/** By name, the newest sent row that has held it. */
async function sentWindows(
  { run, tables, isUpgraded }: Store,
  rows: readonly Row[],
): Promise<Map<string | undefined, SentWindow>> {
  if (!isUpgraded) return new Map()
  const found = await run<Record<'asked' | 'first' | 'until' | 'job', string>>(sql`
    select asked, ${msOf(sql`committed_at`)} as first, ${msOf(sql`holds_until`)} as until, coalesce(job_id, '') as job
    from unnest(${textsOf(new Set(rows.map(({ name }) => name!)))}) asked,
      lateral (select * from ${tables.sent} where name = asked and holds_until is not null order by seq desc limit 1) own`)
  return new Map(
    found.map(({ asked, first, until, job }) => [asked, { fromMs: Number(first), untilMs: Number(until), jobId: job }]),
  )
}
