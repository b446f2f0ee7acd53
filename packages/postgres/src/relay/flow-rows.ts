import { laneOf } from '@gomq/protocol'
import { handlesOf, type Row, type Sending } from '../entry.js'

/**
 * Rows that the broker must get in one transaction, in their order. Only then can it drop a repeated flow as a whole,
 * and no child ends before its parent is stored.
 * A block is a single row, or the rows of one database transaction from the first job of a flow to its last.
 */
export type Block = readonly Row[]

/**
 * Divides rows into blocks. A block takes the place of its last row. The rows that pass it were written before it was
 * committed, so they cannot depend on it.
 *
 *     child of A, row of B, message of A, parent of A   ->   [row of B] [child, message and parent of A]
 *
 * @param later  the parents that come after these rows
 * @param divide  finds the flows
 * @returns the blocks that can be sent now
 */
export function blocksOf(
  rows: readonly Row[],
  later: readonly Row[],
  divide: (rows: readonly Row[]) => Block[] = flowsOf,
): Block[] {
  const all = [...rows, ...later]
  const places = new Map(all.map((row, i) => [row, i]))
  const flowEnds = new Map(divide(all).flatMap((flow) => flow.map((row) => [row, places.get(flow.at(-1)!)!] as const)))
  const lastUses = new Map(rows.flatMap((row, i) => namesOf(row).map((name) => [name, i] as const)))
  const blocks: Block[] = []
  /** By transaction: the block that still lacks rows, and the place of the last one. */
  const open = new Map<string, { readonly rows: Row[]; end: number }>()
  /** The rows that had to wait, by the handles with which they can be cancelled. */
  const held = new Map<string, { readonly row: Row; readonly block: Block }>()
  let lastUnmarked = ''
  const close = (transaction: string) => {
    blocks.push(open.get(transaction)!.rows)
    open.delete(transaction)
  }
  for (const [i, row] of rows.entries()) {
    const handles = row.entry instanceof Error ? [] : handlesOf(row.entry)
    if (isCancelling(row)) {
      const target = held.get(handles[0]!)
      if (target !== undefined && open.get(target.row.transaction)?.rows === target.block) {
        // A cancellation must not pass its target, so it waits for a later round.
        if (namesOf(target.row).every((name) => lastUses.get(name)! < i)) continue
        // A later row needs the name that the cancellation frees, so the target leaves its block and goes first.
        return [...blocks, withNamesakesAndChildren(target.row, target.block)]
      }
      blocks.push([row])
      continue
    }
    // Rows without a mark must not pass each other, because they may be from savepoints of one transaction.
    if (row.transaction.startsWith('x') && row.transaction !== lastUnmarked) {
      if (open.has(lastUnmarked)) close(lastUnmarked)
      lastUnmarked = row.transaction
    }
    const block = open.get(row.transaction) ?? { rows: [], end: i }
    open.set(row.transaction, block)
    block.rows.push(row)
    block.end = Math.max(block.end, flowEnds.get(row)!)
    if (block.end === i) close(row.transaction)
    else for (const handle of handles) held.set(handle, { row, block: block.rows })
  }
  return blocks
}

/**
 * Divides rows into flows, in the order of their last rows. A flow is the jobs of one database transaction that `after`
 * connects. Each other row stands alone.
 */
function flowsOf(rows: readonly Row[]): Block[] {
  return connect(rows, () => true)
}

/** Like {@link flowsOf}, for the flows that must never be divided, because one of their parents can be a duplicate. */
export function repeatableFlowsOf(rows: readonly Row[]): Block[] {
  return connect(rows, isNamedParent)
}

/** Gives each job among `rows` the id of its last parent. @param later  as for {@link blocksOf} */
export function withLastParents(rows: readonly Row[], later: readonly Row[]): readonly Row[] {
  const parents = new Map<string | undefined, string>()
  for (const row of [...rows, ...later]) for (const id of childrenOf(row)) parents.set(id, jobOf(row)!.job!.id)
  return parents.size === 0 ? rows : rows.map((row) => ({ ...row, lastParent: parents.get(jobOf(row)?.job?.id) }))
}

/** @param binds  whether a row holds its flow together. The rows of other flows stand alone */
function connect(rows: readonly Row[], binds: (row: Row) => boolean): Block[] {
  const jobs = new Map<string | undefined, Row>()
  const connected = new Map<Row, Row[]>()
  for (const row of rows) {
    let own = [row]
    connected.set(row, own)
    for (const id of childrenOf(row)) {
      const child = jobs.get(id)
      const other = child?.transaction === row.transaction ? connected.get(child)! : own
      if (other === own) continue
      const [small, large] = own.length < other.length ? [own, other] : [other, own]
      for (const each of small) {
        large.push(each)
        connected.set(each, large)
      }
      own = large
    }
    jobs.set(jobOf(row)?.job?.id, row)
  }
  const whole = new Set(rows.filter(binds).map((row) => connected.get(row)!))
  const flows = new Map<object, Row[]>()
  for (const row of rows.toReversed()) {
    const key = whole.has(connected.get(row)!) ? connected.get(row)! : row
    if (flows.get(key)?.push(row) === undefined) flows.set(key, [row])
  }
  return [...flows.values()].map((flow) => flow.reverse()).reverse()
}

/**
 * Divides blocks so that no parent shares a part with a child from another database transaction. Such a child is a job
 * in its own right: the broker must not drop it with a parent that is a duplicate.
 */
export function apartFromOthersChildren(blocks: readonly Block[]): (readonly Block[])[] {
  if (!blocks.some((block) => block.some(isNamedParent))) return [blocks]
  const parts: Block[][] = []
  /** The transactions of the jobs in the last part, by id. */
  const writers = new Map<string | undefined, string>()
  for (const block of blocks) {
    const isApart = block.some((row) =>
      childrenOf(row).some((id) => (writers.get(id) ?? row.transaction) !== row.transaction),
    )
    if (isApart) writers.clear()
    if (isApart || parts.length === 0) parts.push([])
    parts.at(-1)!.push(block)
    for (const row of block) writers.set(jobOf(row)?.job?.id, row.transaction)
  }
  return parts
}

/** Whether the row cancels something. */
export function isCancelling({ entry }: Row): boolean {
  return !(entry instanceof Error) && entry.kind !== 'send'
}

/** The entry of a row that adds a job. */
export function jobOf({ entry }: Row): Sending | undefined {
  return entry instanceof Error || entry.kind !== 'send' || entry.job === null ? undefined : entry
}

/** The rows of a block that share a name with `target`, and all jobs in the block that these rows wait for. */
function withNamesakesAndChildren(target: Row, block: Block): Block {
  const names = namesOf(target)
  const children = new Set<string | undefined>()
  const taken: Row[] = []
  for (const row of block.toReversed()) {
    if (!children.has(jobOf(row)?.job?.id) && !namesOf(row).some((name) => names.includes(name))) continue
    taken.push(row)
    for (const id of childrenOf(row)) children.add(id)
  }
  return taken.reverse()
}

/** The ids of the jobs that the row's job waits for. */
export function childrenOf(row: Row): readonly string[] {
  return (jobOf(row)?.options.after ?? []) as string[]
}

function isNamedParent(row: Row): boolean {
  return childrenOf(row).length > 0 && namesOf(row).length > 0
}

/** The `unique` name and the `dedupeId` by which the row can be a duplicate, each with its group, topic or queue. */
function namesOf({ entry }: Row): string[] {
  if (entry instanceof Error || entry.kind !== 'send') return []
  const { unique, dedupeId } = entry.options
  return [
    ...(unique === undefined ? [] : [`group ${entry.job?.group}\0${unique}`]),
    ...(dedupeId === undefined ? [] : [`topic ${laneOf(entry.topic)}\0${dedupeId}`]),
  ]
}
