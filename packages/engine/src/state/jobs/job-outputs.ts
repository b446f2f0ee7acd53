import { type JobHolder, OffsetSet, OUTPUT_START } from '@gomq/protocol'
import type { RecordFormat } from '../feature.js'
import type { Row, StateRows } from '../state-rows.js'
import { ChunkList } from './chunk-list.js'

/** The number of the record `jobsOutput`, and of its part of a snapshot. */
export const JOB_OUTPUT_TYPE = 88

/** The number of the part of a snapshot with the named steps. */
export const JOB_STEPS_KIND = 92

/** Memory for an output without its chunks. */
export const OUTPUT_BYTES = 500

/** Memory for the pin of a chunk, with the cleaner's copy. It is up to five where other records fill the log. */
const PIN_BYTES = 1

/** The delivery of a job that may add to its output. */
export interface OutputWriter extends JobHolder {
  /** How many chunks and rewinds it has written. */
  readonly sequence: number
}

/** Memory for a list of named steps without its records. */
const STEPS_BYTES = 250

/** The writer of an output that no delivery may continue. No member has the id 0. */
export const NO_WRITER: OutputWriter = { member: 0, dispatchId: 0, sequence: 0 }

/**
 * Replaces the chunks of a job from an offset on. A write replaces none, and a rewind adds none.
 *
 *     chunks 900 901 950     from 960, two sizes     900 901 950 960 961
 *                            from 920, no sizes      900 901
 */
export interface OutputChange extends OutputWriter {
  readonly rowId: number
  /** Of the job's message, so that an erasure of the message finds the chunks. */
  readonly offset: number
  readonly from: number
  /** What each new chunk counts against the limit, in bytes. Their offsets are consecutive. */
  readonly sizes: readonly number[]
  /** Whether it changes the job's other list, whose chunks are the records of named steps. */
  readonly isSteps?: true | undefined
}

/** Changes the output of jobs. Each change only assigns, so a part of the log may be applied twice. */
export interface JobsOutputRecord {
  readonly kind: 'jobsOutput'
  readonly changes: readonly OutputChange[]
}

/** The on-disk format of {@link JobsOutputRecord}. */
export const JOBS_OUTPUT_FORMAT: RecordFormat<JobsOutputRecord> = {
  type: JOB_OUTPUT_TYPE,
  toBody: ({ changes }) => [
    changes.map(({ rowId, offset, member, dispatchId, sequence, from, sizes, isSteps }) => [
      rowId,
      offset,
      member,
      dispatchId,
      sequence,
      from,
      sizes,
      ...(isSteps ? [true] : []),
    ]),
  ],
  fromBody: ([changes]) => ({
    kind: 'jobsOutput',
    changes: (changes as [number, number, number, number, number, number, number[], true?][]).map(
      ([rowId, offset, member, dispatchId, sequence, from, sizes, isSteps]) => ({
        rowId,
        offset,
        member,
        dispatchId,
        sequence,
        from,
        sizes,
        ...(isSteps && { isSteps }),
      }),
    ),
  }),
}

/** A change whose chunks may lie anywhere, as a snapshot has it. */
export interface OutputPart extends Omit<OutputChange, 'offset'> {
  readonly offsets: readonly number[]
}

/** The valid chunks of a job. */
class Output extends ChunkList {
  writer!: OutputWriter
  /** The records of its named steps; undefined: it has stored none. */
  steps: ChunkList | undefined
}

/** The valid output and the named steps of each job that has written some. Committed state. */
export class JobOutputs {
  /** The offsets of all valid chunks, which the cleaner must keep. */
  readonly pinned: OffsetSet = new OffsetSet()
  readonly #byRowId = new Map<number, Output>()

  get count(): number {
    return this.#byRowId.size
  }

  /** Undefined: the job has never written. */
  of(rowId: number): Readonly<Pick<Output, 'writer' | 'bytes' | 'last' | 'steps'>> | undefined {
    return this.#byRowId.get(rowId)
  }

  /** Of the valid chunks or of the steps, ascending. */
  offsetsOf(rowId: number, isSteps?: true): number[] {
    return [...(this.#listOf(rowId, isSteps)?.blocksFrom(OUTPUT_START) ?? [])].flatMap(({ offsets }) => offsets)
  }

  *rowIdsWithSteps(): Generator<number> {
    for (const [rowId, { steps }] of this.#byRowId) if (steps?.count) yield rowId
  }

  memoryBytesOf(rowId: number): number {
    const output = this.count === 0 ? undefined : this.#byRowId.get(rowId)
    if (output === undefined) return 0
    return OUTPUT_BYTES + bytesOf(output) + (output.steps ? STEPS_BYTES + bytesOf(output.steps) : 0)
  }

  /**
   * The chunks that a reader needs next: at most `countMax`, and about `bytesMax`. Chunks are discarded only at the
   * end, and no offset is used twice. So if the reader's last chunk is valid, all its chunks are.
   */
  after(
    rowId: number,
    last: number,
    countMax: number,
    bytesMax: number,
    isSteps?: true,
  ): { isReset: boolean; offsets: number[] } {
    const output = this.#listOf(rowId, isSteps)
    const [block] = output?.blocksFrom(last) ?? []
    const isValid = block?.offsets.includes(last) === true
    const from = isValid ? last + 1 : OUTPUT_START
    const page = { isReset: !isValid && last !== OUTPUT_START, offsets: [] as number[] }
    let bytes = 0
    for (const { offsets, sizes } of output?.blocksFrom(from) ?? [])
      for (let i = 0; i < offsets.length; i++) {
        if (offsets[i]! < from) continue
        bytes += sizes[i]!
        if (page.offsets.push(offsets[i]!) === countMax || bytes >= bytesMax) return page
      }
    return page
  }

  apply({ rowId, member, dispatchId, sequence, from, offsets, sizes, isSteps }: OutputPart): void {
    let output = this.#byRowId.get(rowId)
    if (output === undefined) this.#byRowId.set(rowId, (output = new Output()))
    output.writer = { member, dispatchId, sequence }
    const list = isSteps ? (output.steps ??= new ChunkList()) : output
    this.#discard(list, from)
    list.append({ offsets, sizes })
    for (const offset of offsets) this.pinned.add(offset)
  }

  forget(rowId: number): void {
    const output = this.count === 0 ? undefined : this.#byRowId.get(rowId)
    if (output === undefined) return
    this.#discard(output, OUTPUT_START)
    if (output.steps !== undefined) this.#discard(output.steps, OUTPUT_START)
    this.#byRowId.delete(rowId)
  }

  /** Reads the state while it is iterated. The changes that are applied meanwhile correct these rows in a replay. */
  *rows(isSteps?: true): Generator<Row> {
    for (const [rowId, output] of this.#byRowId) {
      const list = isSteps ? output.steps : output
      if (list === undefined) continue
      const { member, dispatchId, sequence } = output.writer
      const blocks = list.count === 0 ? [{ offsets: [], sizes: [] }] : list.blocksFrom(OUTPUT_START)
      for (const { offsets, sizes } of blocks) yield [rowId, member, dispatchId, sequence, offsets, sizes]
    }
  }

  #listOf(rowId: number, isSteps: true | undefined): ChunkList | undefined {
    const output = this.#byRowId.get(rowId)
    return isSteps ? output?.steps : output
  }

  #discard(list: ChunkList, from: number): void {
    for (const offset of list.discardFrom(from)) this.pinned.delete(offset)
  }
}

function bytesOf(list: ChunkList): number {
  return list.memoryBytes + PIN_BYTES * list.count
}

/** Reads the next of {@link JobOutputs.rows}. */
export function readOutputPart(rows: StateRows): OutputPart {
  const [rowId, member, dispatchId, sequence] = [rows.number(), rows.number(), rows.number(), rows.number()]
  const offsets = rows.numbers()
  return { rowId, member, dispatchId, sequence, from: offsets[0] ?? OUTPUT_START, sizes: rows.numbers(), offsets }
}

/** A change with the offsets of its chunks. */
export function partOfChange({ rowId, member, dispatchId, sequence, from, sizes, isSteps }: OutputChange): OutputPart {
  return { rowId, member, dispatchId, sequence, from, sizes, isSteps, offsets: sizes.map((_, i) => from + i) }
}
