import type { Message } from '../subscribing/message.js'
import { type PayloadForm, readValue } from './read-value.js'
import type { StandardSchema } from './standard-schema.js'
import { InvalidMessageError } from './typed-message.js'

/**
 * Called, and awaited, with each message that does not match the schema; the loop or worker then skips the message.
 * With `ack: 'auto'`, and in a worker, the client acknowledges it, unless this function has settled it. Without
 * `onInvalid`, an invalid message of a group becomes a dead letter, and the loop of any other subscription throws the
 * error.
 */
export type OnInvalid<M extends Message = Message> = (error: InvalidMessageError<M>) => void | Promise<void>

/** Checks messages against a schema and makes typed messages of them. */
export class MessageChecker<T, M extends Message, Typed> {
  readonly #schema: StandardSchema<unknown, T>
  readonly #onInvalid: OnInvalid<M> | undefined
  readonly #typed: (source: M, value: T) => Typed
  readonly #form: PayloadForm | undefined

  constructor(
    schema: StandardSchema<unknown, T>,
    onInvalid: OnInvalid<M> | undefined,
    typed: (source: M, value: T) => Typed,
    form?: PayloadForm,
  ) {
    this.#schema = schema
    this.#onInvalid = onInvalid
    this.#typed = typed
    this.#form = form
  }

  /** Wraps a loop, so that it yields only messages that match the schema. */
  iterate(messages: AsyncIterator<M, undefined>): AsyncIterator<Typed, undefined> {
    return {
      next: async () => {
        for (;;) {
          const result = await messages.next()
          if (result.done === true) return result
          const checked = await this.check(result.value)
          if (checked !== undefined) return { done: false, value: checked }
        }
      },
      return: async () => {
        await messages.return?.()
        return { done: true, value: undefined }
      },
    }
  }

  /**
   * Checks one message.
   *
   * @returns undefined if the message does not match and `onInvalid` was called
   * @throws InvalidMessageError  the message does not match, and there is no `onInvalid`
   */
  async check(message: M): Promise<Typed | undefined> {
    const result = await readValue(this.#schema, message, this.#form)
    if (result.issues === undefined) return this.#typed(message, result.value)
    const isThrown = this.#onInvalid === undefined
    const error = new InvalidMessageError(message, result.issues, result.cause, isThrown, this.#form)
    if (this.#onInvalid === undefined) throw error
    await this.#onInvalid(error)
    return undefined
  }
}
