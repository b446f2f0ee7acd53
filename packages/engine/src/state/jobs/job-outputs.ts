import { CHUNK_OVERHEAD_BYTES, type JobHolder, OUTPUT_START } from '@gomq/protocol/internal'
import type { RecordFormat } from '../feature.js'
import type { OffsetNumbers } from '../offset-numbers.js'
import type { Row, StateRows } from '../state-rows.js'

/** The number of the record `jobsOutput`, and of its part of a snapshot. */
export const JOB_OUTPUT_TYPE = 88

/** The lowest feature level at which a job may have output. */
export const JOB_OUTPUT_LEVEL = 10

/** Memory for an output without its chunks. */
const OUTPUT_BYTES = 350

/** Most chunks in one row of a snapshot, so that a block takes only a small part of a turn. */
const CHUNKS_PER_ROW = 256

/** The delivery of a job that may add to its output. */
export interface OutputWriter extends JobHolder {
  /** How many chunks and rewinds it has written. */
  readonly sequence: number
}

/**
 * Replaces the chunks of a job from an offset on. A write replaces none, and a rewind adds none.
 *
 *     chunks 900 901 950     from 960, two sizes     900 901 950 960 961
 *                            from 920, no sizes      900 901
 */
export interface OutputStep extends OutputWriter {
  readonly key: number
  /** Of the job's message, so that an erasure of the message finds the chunks. */
  readonly offset: number
  readonly from: number
  /** What each new chunk counts against the limit, in bytes. Their offsets are consecutive. */
  readonly sizes: readonly number[]
}

/** Changes the output of jobs. Each step only assigns, so a part of the log may be applied twice. */
export interface JobsOutputRecord {
  readonly kind: 'jobsOutput'
  readonly steps: readonly OutputStep[]
}

/** The on-disk format of {@link JobsOutputRecord}. */
export const JOBS_OUTPUT_FORMAT: RecordFormat<JobsOutputRecord> = {
  type: JOB_OUTPUT_TYPE,
  level: JOB_OUTPUT_LEVEL,
  toBody: ({ steps }) => [
    steps.map(({ key, offset, member, handout, sequence, from, sizes }) => [
      key,
      offset,
      member,
      handout,
      sequence,
      from,
      sizes,
    ]),
  ],
  fromBody: ([steps]) => ({
    kind: 'jobsOutput',
    steps: (steps as [number, number, number, number, number, number, number[]][]).map(
      ([key, offset, member, handout, sequence, from, sizes]) => ({
        key,
        offset,
        member,
        handout,
        sequence,
        from,
        sizes,
      }),
    ),
  }),
}

/** A step whose chunks may lie anywhere, as a snapshot has it. */
export interface OutputPart extends Omit<OutputStep, 'offset'> {
  readonly offsets: readonly number[]
}

interface Output {
  writer: OutputWriter
  /** Of the valid chunks, ascending. */
  readonly offsets: number[]
  bytes: number
}

/** The valid output of each job that has written some. Committed state. */
export class JobOutputs {
  readonly #byKey = new Map<number, Output>()
  readonly #pinned: OffsetNumbers

  /** @param pinned  the offsets that the cleaner must keep. The value of a chunk is its size */
  constructor(pinned: OffsetNumbers) {
    this.#pinned = pinned
  }

  get count(): number {
    return this.#byKey.size
  }

  /** Undefined: the job has never written. */
  of(key: number): Readonly<Output> | undefined {
    return this.#byKey.get(key)
  }

  memoryBytesOf(key: number): number {
    const output = this.count === 0 ? undefined : this.#byKey.get(key)
    return output === undefined ? 0 : OUTPUT_BYTES + CHUNK_OVERHEAD_BYTES * output.offsets.length
  }

  /**
   * The chunks that a reader needs next: at most `countMax`, and about `bytesMax`. Chunks are discarded only at the
   * end, and no offset is used twice. So if the reader's last chunk is valid, all its chunks are.
   */
  after(key: number, last: number, countMax: number, bytesMax: number): { isReset: boolean; offsets: number[] } {
    const all = this.#byKey.get(key)?.offsets ?? []
    const index = countBelow(all, last)
    const isValid = all[index] === last
    const offsets: number[] = []
    for (let i = isValid ? index + 1 : 0, bytes = 0; i < all.length && bytes < bytesMax; i++) {
      if (offsets.push(all[i]!) === countMax) break
      bytes += this.#pinned.get(all[i]!)!
    }
    return { isReset: !isValid && last !== OUTPUT_START, offsets }
  }

  apply({ key, member, handout, sequence, from, offsets, sizes }: OutputPart): void {
    const writer = { member, handout, sequence }
    let output = this.#byKey.get(key)
    if (output === undefined) this.#byKey.set(key, (output = { writer, offsets: [], bytes: 0 }))
    output.writer = writer
    this.#discard(output, from)
    for (const [i, offset] of offsets.entries()) {
      output.offsets.push(offset)
      output.bytes += sizes[i]!
      this.#pinned.set(offset, sizes[i]!)
    }
  }

  forget(key: number): void {
    if (this.count === 0) return
    for (const offset of this.#byKey.get(key)?.offsets ?? []) this.#pinned.delete(offset)
    this.#byKey.delete(key)
  }

  /** Reads the state while it is iterated. The steps that are applied meanwhile correct these rows in a replay. */
  *rows(): Generator<Row> {
    for (const [key, { writer, offsets: all }] of this.#byKey)
      for (let i = 0; i === 0 || (i < all.length && this.#byKey.has(key)); i += CHUNKS_PER_ROW) {
        const offsets = all.slice(i, i + CHUNKS_PER_ROW)
        yield [key, writer.member, writer.handout, writer.sequence, offsets, offsets.map((at) => this.#pinned.get(at))]
      }
  }

  #discard(output: Output, from: number): void {
    while (output.offsets.at(-1)! >= from) {
      const offset = output.offsets.pop()!
      output.bytes -= this.#pinned.get(offset)!
      this.#pinned.delete(offset)
    }
  }
}

/** Reads the next of {@link JobOutputs.rows}. */
export function readOutputPart(rows: StateRows): OutputPart {
  const [key, member, handout, sequence] = [rows.number(), rows.number(), rows.number(), rows.number()]
  const offsets = rows.numbers()
  return { key, member, handout, sequence, from: offsets[0] ?? OUTPUT_START, sizes: rows.numbers(), offsets }
}

/** A step with the offsets of its chunks. */
export function partOfStep({ key, member, handout, sequence, from, sizes }: OutputStep): OutputPart {
  return { key, member, handout, sequence, from, sizes, offsets: sizes.map((_, i) => from + i) }
}

function countBelow(ascending: readonly number[], bound: number): number {
  let [low, high] = [0, ascending.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (ascending[middle]! < bound) low = middle + 1
    else high = middle
  }
  return low
}
