import { handlesOf, type Row, type Sending } from './entry.js'

/**
 * Rows that the broker must get in one transaction, in their order. It can drop a repeated flow as a whole only then.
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
 * @returns the blocks that are complete
 */
export function blocksOf(rows: readonly Row[], later: readonly Row[] = []): Block[] {
  const all = [...rows, ...later]
  const places = new Map(all.map((row, i) => [row, i]))
  const flowEnds = new Map(flowsOf(all).flatMap((flow) => flow.map((row) => [row, places.get(flow.at(-1)!)!] as const)))
  const blocks: Block[] = []
  /** By transaction: the block that still lacks rows, and the place of the last one. */
  const open = new Map<string, { readonly rows: Row[]; end: number }>()
  /** The rows that had to wait, by the handles with which they can be cancelled. */
  const held = new Map<string, { readonly row: Row; readonly block: Block }>()
  const close = ({ transaction }: Row) => {
    blocks.push(open.get(transaction)!.rows)
    open.delete(transaction)
  }
  for (const [i, row] of rows.entries()) {
    const handles = row.entry instanceof Error ? [] : handlesOf(row.entry)
    if (isCancelling(row)) {
      const target = held.get(handles[0]!)
      if (target !== undefined && open.get(target.row.transaction)?.rows === target.block) {
        // A cancellation must not pass its target. If it frees a name, the later rows must not pass it either.
        if (!isNamed(target.row)) continue
        close(target.row)
      }
      blocks.push([row])
      continue
    }
    const block = open.get(row.transaction) ?? { rows: [], end: i }
    open.set(row.transaction, block)
    block.rows.push(row)
    block.end = Math.max(block.end, flowEnds.get(row)!)
    if (block.end === i) close(row)
    else for (const handle of handles) held.set(handle, { row, block: block.rows })
  }
  return blocks
}

/**
 * Divides rows into flows, in the order of their last rows. A flow is the jobs of one database transaction that `after`
 * connects, if one of its parents can be a duplicate. Each other row stands alone.
 */
export function flowsOf(rows: readonly Row[]): Block[] {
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
  const repeatable = new Set(rows.filter(isNamedParent).map((row) => connected.get(row)!))
  const flows = new Map<object, Row[]>()
  for (const row of rows.toReversed()) {
    const key = repeatable.has(connected.get(row)!) ? connected.get(row)! : row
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

function childrenOf(row: Row): readonly string[] {
  return (jobOf(row)?.options.after ?? []) as string[]
}

function isNamedParent(row: Row): boolean {
  return childrenOf(row).length > 0 && isNamed(row)
}

/** Whether the user has given the row a name or id by which it can be a duplicate. */
function isNamed({ entry }: Row): boolean {
  if (entry instanceof Error || entry.kind !== 'send') return false
  return (entry.options.unique ?? entry.options.dedupeId) !== undefined
}
