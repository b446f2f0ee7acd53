import { BATCH_ENTRIES_MAX } from '../limits.js'
import { SqsError } from '../sqs-error.js'
import { Input } from '../wire/input.js'

/** The entries of a batch request, and their outcomes. An invalid entry fails alone. */
export class Batch {
  readonly #entries = new Map<string, Input>()
  readonly #successful: object[] = []
  readonly #failed: object[] = []

  /** @throws SqsError  the whole batch is refused */
  constructor(input: Input) {
    const given = input.list('Entries')
    if (given.length === 0)
      throw new SqsError('EmptyBatchRequest', 'There should be at least one entry in the request.')
    if (given.length > BATCH_ENTRIES_MAX)
      throw new SqsError(
        'TooManyEntriesInBatchRequest',
        `Maximum number of entries per request are ${BATCH_ENTRIES_MAX}. You have sent ${given.length}.`,
      )
    for (const fields of given) {
      const entry = new Input(fields, 'An entry')
      const id = entry.text('Id') ?? ''
      if (!/^[\w-]{1,80}$/.test(id))
        throw new SqsError(
          'InvalidBatchEntryId',
          'A batch entry id can only contain alphanumeric characters, hyphens and underscores. It can be at most 80 letters long.',
        )
      if (this.#entries.has(id)) throw new SqsError('BatchEntryIdsNotDistinct', `Id ${id} repeated.`)
      this.#entries.set(id, entry)
    }
  }

  get entries(): Iterable<Input> {
    return this.#entries.values()
  }

  /**
   * @param parse    throws an `SqsError` for an invalid entry
   * @param execute  gets the valid entries, if there are any, and returns a result or an error for each
   * @returns the answer to the request
   */
  async run<Item>(
    parse: (entry: Input) => Item,
    execute: (items: Item[]) => Promise<(object | undefined)[]>,
  ): Promise<object> {
    const [ids, items]: [string[], Item[]] = [[], []]
    for (const [id, entry] of this.#entries) {
      try {
        items.push(parse(entry))
        ids.push(id)
      } catch (error) {
        if (!(error instanceof SqsError)) throw error
        this.#note(id, error)
      }
    }
    const outcomes = items.length === 0 ? [] : await execute(items)
    for (const [i, id] of ids.entries()) this.#note(id, outcomes[i])
    return { Successful: this.#successful, Failed: this.#failed.length === 0 ? undefined : this.#failed }
  }

  #note(Id: string, outcome: object | undefined): void {
    if (outcome instanceof SqsError)
      this.#failed.push({
        Id,
        SenderFault: outcome.fault === 'Sender',
        Code: outcome.queryCode,
        Message: outcome.message,
      })
    else this.#successful.push(Object.assign({ Id }, outcome))
  }
}
