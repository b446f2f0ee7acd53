import { encodeStep, errorOfCall, type Step } from '@gomq/protocol'
import { causesOf, fieldOf, messageOf } from '../thrown-value.js'
import { fieldsOf, restoreFields } from './error-fields.js'
import type { WaitOptions } from './step-waits.js'

/** A call that has failed, with the options that the handler has given it. */
type FailedCall = Step & WaitOptions

/**
 * The errors of the steps and calls of one run. If the handler catches one and goes on with another step, each later
 * run must get that error too. Otherwise one run would compensate for a step, and the next one would do it after all.
 */
export class StepErrors {
  /** The step that has ended last, if it has thrown. */
  #last: { readonly name: string; readonly error: unknown } | undefined
  /** By name: how often a step has thrown in this run. */
  readonly #counts = new Map<string, number>()
  /** Those that are stored, and so come again in each run. */
  readonly #stored = new Set<unknown>()
  /** Those of calls after which the handler has taken no step. */
  readonly #uncaught = new Map<unknown, FailedCall>()

  handleThrown(name: string, error: unknown): void {
    this.#last = { name, error }
    this.#counts.set(name, this.#countOf(name) + 1)
  }

  /** The next step may then be one of that branch, and of no `catch`. */
  handleSucceeded(): void {
    this.#last = undefined
  }

  /** Called for each step that the handler takes, even a stored one. */
  handleTaken(): void {
    this.#uncaught.clear()
  }

  /** The record to store before the step `next` begins; undefined: the handler has caught nothing, or tries again. */
  takeCaught(next: string): Uint8Array | undefined {
    const caught = this.#last
    this.#last = undefined
    if (caught === undefined || caught.name === next) return undefined
    const { name, error } = caught
    this.#stored.add(error)
    const [type, code] = [fieldOf(error, 'name'), fieldOf(error, 'code')]
    const thrown = {
      name: typeof type === 'string' ? type : 'Error',
      message: messageOf(error),
      code: typeof code === 'string' || typeof code === 'number' ? String(code) : null,
      times: this.#countOf(name),
      fields: fieldsOf(error),
    }
    return encodeStep({ name, kind: 'step', startedMs: Date.now(), thrown })
  }

  /** What this try of a step has thrown in an earlier run; undefined: it is a further try. */
  errorOfStep({ name, thrown }: Step): Error | undefined {
    if (!thrown || thrown.times <= this.#countOf(name)) return undefined
    this.#counts.set(name, this.#countOf(name) + 1)
    const coded = thrown.code === null ? {} : { code: thrown.code }
    const error = Object.assign(new Error(thrown.message), { name: thrown.name }, coded)
    if (thrown.fields) restoreFields(error, thrown.fields)
    this.#stored.add(error)
    return error
  }

  errorOfCall(call: FailedCall): Error {
    const error = errorOfCall(call.name, call.failure!)
    this.#stored.add(error)
    this.#uncaught.set(error, call)
    return error
  }

  /** The stored error that the handler has thrown, perhaps as a cause; undefined: a retry may get further. */
  storedIn(thrown: unknown): object | undefined {
    return [thrown, ...causesOf(thrown)].find((each): each is object => Object(each) === each && this.#stored.has(each))
  }

  /** The calls whose failure nothing has caught, if this error is of one of them. */
  uncaughtWith(error: object): FailedCall[] {
    return this.#uncaught.has(error) ? [...this.#uncaught.values()] : []
  }

  #countOf(name: string): number {
    return this.#counts.get(name) ?? 0
  }
}
