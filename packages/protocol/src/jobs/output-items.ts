import type { OutputPage } from '../packets/job-output.js'
import { refuse } from '../refuse.js'
import { shown } from '../text/shown-value.js'

/** What a reader of a job's output gets. To resume behind an item, pass its `cursor` as `after`. */
export type JobOutputItem<Chunk = unknown> =
  /** A value that the handler has passed to `job.write`. */
  | { readonly type: 'chunk'; readonly value: Chunk; readonly cursor: string }
  /** Another attempt has replaced chunks that the reader has. Forget them all: the valid ones follow again. */
  | { readonly type: 'reset'; readonly cursor: string }

/** Stands before the first chunk. No chunk has this offset, because its job comes first in the log. */
export const OUTPUT_START = 0

/** The items of a page, in order. */
export function outputItemsOf<Chunk>(
  { isReset, offsets, chunks }: OutputPage,
  decode: (chunk: Uint8Array) => Chunk,
): JobOutputItem<Chunk>[] {
  const items = chunks.map((chunk, i) => ({ type: 'chunk', value: decode(chunk), cursor: `${offsets[i]}` }) as const)
  return isReset ? [{ type: 'reset', cursor: `${OUTPUT_START}` }, ...items] : items
}

/** The offset of a reader's last chunk. An empty cursor is the start. @throws GomqError INVALID_ARGUMENT */
export function offsetOfCursor(cursor: unknown): number {
  if (cursor == null || cursor === '') return OUTPUT_START
  if (typeof cursor === 'string' && /^\d+$/.test(cursor) && Number.isSafeInteger(Number(cursor))) return Number(cursor)
  return refuse(`${shown(cursor)} is not a cursor of a job's output; pass that of the last item, or none`)
}
