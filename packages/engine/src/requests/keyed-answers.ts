import type { EngineContext } from '../context/engine-context.js'
import type { AnswerRecord } from '../state/calls/call-answers.js'

/** Remembers answers for callers that have no connection, such as HTTP requests. Each key is a caller of one call. */
export class KeyedAnswers {
  readonly #context: EngineContext

  constructor(context: EngineContext) {
    this.#context = context
  }

  /** The committed answer; undefined if none is remembered. */
  get(key: string): Uint8Array | undefined {
    return this.#context.state.answers.get(callerOf(key), 0)
  }

  /** Stores an answer, in place of an earlier one. */
  put(key: string, answer: Uint8Array, nowMs: number): void {
    this.#context.queue.appendControl([this.record(key, answer, nowMs)], nowMs)
  }

  /** The record of {@link put}, for a command to append with its change. */
  record(key: string, answer: Uint8Array, nowMs: number): AnswerRecord {
    return { kind: 'answer', caller: callerOf(key), number: 0, floor: 0, atMs: nowMs, answer }
  }
}

/** The names of other callers begin with a digit. */
function callerOf(key: string): string {
  return `key ${key}`
}
