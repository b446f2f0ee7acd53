import { addedLater, bool, bytes, type Field, integer, list } from './field.js'
import { tuple } from './tuple.js'

/** The most chunks in one write, and in one page. */
export const OUTPUT_CHUNKS_MAX = 1_000

/** Bytes that a chunk counts besides its value, against the limits of an output, a page and a buffer. */
export const CHUNK_OVERHEAD_BYTES = 64

/** Chunks that a worker adds to the output of its job. */
export interface OutputWrite {
  /** How many chunks and rewinds this delivery of the job has written before. The broker skips those that it has. */
  readonly sequence: number
  /** As msgpack. None is a rewind: the handler starts again, so the chunks behind the checkpoint are discarded. */
  readonly chunks: Uint8Array[]
  /** Whether the chunks are the records of named steps. They share the sequence, but have their own list. */
  readonly isSteps?: boolean | null | undefined
}

/** The next part of a job's valid output. */
export interface OutputPage {
  /** Whether the reader has chunks that are no longer valid. The page then starts at the first chunk. */
  readonly isReset: boolean
  /** Where the log has each chunk. In decimal digits, an offset is the cursor behind its chunk. */
  readonly offsets: number[]
  /** As msgpack. */
  readonly chunks: Uint8Array[]
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)
const chunks = list(bytes, OUTPUT_CHUNKS_MAX)

/** {@link OutputWrite} in a packet. */
export const outputWriteField: Field<OutputWrite> = tuple<OutputWrite>({
  sequence: counter,
  chunks,
  isSteps: addedLater(bool),
})

/** {@link OutputPage} in a packet. */
export const outputPageField: Field<OutputPage> = tuple<OutputPage>({
  isReset: bool,
  offsets: list(counter, OUTPUT_CHUNKS_MAX),
  chunks,
})

/** What these chunks count against the limit of an output, a list or a credit. */
export function countedBytesOf(all: readonly Uint8Array[]): number {
  return all.reduce((sum, chunk) => sum + CHUNK_OVERHEAD_BYTES + chunk.byteLength, 0)
}
