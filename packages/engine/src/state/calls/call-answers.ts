import { ANSWERS_BYTES_MAX, ANSWERS_KEPT_MS, ANSWERS_PER_CALLER_MAX } from '../../limits.js'
import { Evictable } from '../evictable.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { Inheritance } from '../inheritance.js'
import type { Row, StateRows } from '../state-rows.js'

/** Memory that a caller takes without its answers, and that an answer takes besides its bytes. */
const CALLER_BYTES = 400
const ANSWER_BYTES = 200

/** The answer to a call. Stored together with the change that the call has made. Older versions skip it. */
export interface AnswerRecord {
  readonly kind: 'answer'
  readonly caller: string
  readonly number: number
  /** The caller has the answers to all its calls with a lower number. */
  readonly floor: number
  /** The leader's time, ms since 1970. */
  readonly atMs: number
  readonly answer: Uint8Array
}

const RECORDS: RecordFormats<AnswerRecord> = {
  answer: {
    type: 130,
    toBody: ({ caller, number, floor, atMs, answer }) => [caller, number, floor, atMs, answer],
    fromBody: ([caller, number, floor, atMs, answer]) => ({ kind: 'answer', caller, number, floor, atMs, answer }),
  },
}

interface Caller {
  /** Memory for the caller and its answers. */
  bytes: number
  floor: number
  /** Time of its last answer. */
  atMs: number
  /** An answer from this time or before may have been forgotten, although the caller could still ask for it. */
  forgottenMs: number
  /** By the number of the call, the oldest first. */
  readonly answers: Map<number, Uint8Array>
}

/** The answers to calls that their callers may send again. */
export class CallAnswers implements Feature {
  readonly records: RecordFormats<AnswerRecord> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 130, isSkippable: true, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
  ]
  /** The longest idle first. */
  readonly #callers = new Map<string, Caller>()
  #bytes = 0
  #bytesMax = ANSWERS_BYTES_MAX
  /** Time of the last answer of any forgotten caller. */
  #forgottenMs = 0
  readonly #evictable = new Evictable<string>()
  readonly #inheritance: Inheritance

  constructor(inheritance: Inheritance = new Inheritance()) {
    this.#inheritance = inheritance
  }

  handleInheritance(): void {
    this.#evictable.clear()
  }

  /** Lowers the limit of {@link ANSWERS_BYTES_MAX} for the callers that are not inherited. */
  limitTo(bytes: number): void {
    this.#bytesMax = Math.min(bytes, ANSWERS_BYTES_MAX)
  }

  /** The answer to a call; undefined if none is remembered. */
  get(caller: string, number: number): Uint8Array | undefined {
    return this.#callers.get(caller)?.answers.get(number)
  }

  /** The caller has said that it needs no answers to calls below this number. */
  floorOf(caller: string): number {
    return this.#callers.get(caller)?.floor ?? 0
  }

  /** Answers to the caller from after this time are all remembered, from its floor on. 0: none was forgotten. */
  forgottenMsOf(caller: string): number {
    return this.#callers.get(caller)?.forgottenMs ?? this.#forgottenMs
  }

  apply(record: AnswerRecord): void {
    if (record.kind !== 'answer') return
    this.#add(record, this.#forgottenMs)
    while (this.#evictable.bytes > this.#bytesMax) this.#forget(this.#evictable.takeOldest())
    for (const [name, { atMs }] of this.#callers) {
      if (this.#bytes <= ANSWERS_BYTES_MAX && record.atMs - atMs <= ANSWERS_KEPT_MS) break
      this.#forget(name)
    }
  }

  #forget(name: string): void {
    this.#forgottenMs = Math.max(this.#forgottenMs, this.#take(name)!.atMs)
  }

  #take(name: string): Caller | undefined {
    const caller = this.#callers.get(name)
    this.#callers.delete(name)
    this.#evictable.delete(name)
    this.#bytes -= caller?.bytes ?? 0
    return caller
  }

  /** @param forgottenMs  for a caller that is not known yet */
  #add({ caller: name, number, floor, atMs, answer }: Omit<AnswerRecord, 'kind'>, forgottenMs: number): void {
    const caller = this.#take(name) ?? { bytes: CALLER_BYTES, floor, atMs, forgottenMs, answers: new Map() }
    this.#callers.set(name, caller)
    caller.floor = Math.max(caller.floor, floor)
    caller.atMs = Math.max(caller.atMs, atMs)
    this.#remove(caller, number)
    // A copy, because `answer` is a view of a whole batch.
    caller.answers.set(number, new Uint8Array(answer))
    caller.bytes += ANSWER_BYTES + answer.byteLength
    for (const oldest of caller.answers.keys()) {
      if (oldest >= caller.floor && caller.answers.size <= ANSWERS_PER_CALLER_MAX) break
      if (oldest >= caller.floor) caller.forgottenMs = caller.atMs
      this.#remove(caller, oldest)
    }
    this.#bytes += caller.bytes
    if (!this.#inheritance.hasTime(caller.atMs)) this.#evictable.set(name, caller.bytes)
  }

  #remove(caller: Caller, number: number): void {
    const answer = caller.answers.get(number)
    if (answer === undefined) return
    caller.answers.delete(number)
    caller.bytes -= ANSWER_BYTES + answer.byteLength
  }

  /** One row for each answer. The last row has no answer, and says what was forgotten, also during the iteration. */
  *#rows(): Generator<Row> {
    // Copies, because callers and answers that are added meanwhile would prolong the iteration. They are in the log.
    for (const [name, { floor, atMs, forgottenMs, answers }] of [...this.#callers])
      for (const [number, answer] of [...answers]) yield [name, number, floor, atMs, forgottenMs, answer]
    if (this.#forgottenMs > 0) yield ['', 0, 0, 0, this.#forgottenMs, null]
  }

  #restore(rows: StateRows): void {
    const call = { caller: rows.text(), number: rows.number(), floor: rows.number(), atMs: rows.number() }
    const forgottenMs = rows.number()
    const answer = rows.bytesOrNull()
    if (answer === null) this.#forgottenMs = forgottenMs
    else this.#add({ ...call, answer }, forgottenMs)
  }
}
