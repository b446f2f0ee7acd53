const ID_BYTES = 12

/** The keys of what {@link withJobId} puts among the options of a job. Every copy of this package has the same ones. */
const CHOSEN_ID = Symbol.for('gomq.jobId')
const SHARES_NAME = Symbol.for('gomq.sharesName')
const LATER_PARENT = Symbol.for('gomq.laterParent')
const IMPORTED = Symbol.for('gomq.imported')

/** What a job had reached in an earlier log. */
interface ImportedState {
  /** It had suspended with `exclusive`. */
  readonly isExclusive?: true | undefined
  /** As msgpack. */
  readonly checkpoint?: Uint8Array | undefined
  /** The records of its named steps. */
  readonly steps?: Uint8Array[] | undefined
}

/** Random bytes for many ids, because asking the system costs more than the rest of adding a job. */
const pool = Buffer.alloc(256 * ID_BYTES)
let at = pool.length

/** A new id for a job, which cannot be guessed. */
export function newJobId(): string {
  if (at === pool.length) {
    crypto.getRandomValues(pool)
    at = 0
  }
  at += ID_BYTES
  return pool.toString('hex', at - ID_BYTES, at)
}

/**
 * Returns options for `add` that give the job an id from {@link newJobId}. If the broker has a job with this id, the
 * new one is a duplicate.
 *
 * @param sharesName  the job is no duplicate by its `unique` name
 * @param laterParent  the id of a parent that a later transaction adds
 */
export function withJobId<Options extends object>(
  options: Options,
  id: string,
  sharesName = false,
  laterParent?: string,
  imported?: ImportedState,
): Options {
  const marks = { ...(sharesName && { [SHARES_NAME]: true }), ...(imported && { [IMPORTED]: imported }) }
  return { ...options, [CHOSEN_ID]: id, [LATER_PARENT]: laterParent, ...marks }
}

/** The state that {@link withJobId} has put into the options; undefined if there is none. */
export function importedStateOf(options: unknown): ImportedState | undefined {
  return (options as { [IMPORTED]?: ImportedState } | undefined)?.[IMPORTED]
}

/** Whether {@link withJobId} has let the job share its name. */
export function sharesName(options: unknown): boolean {
  return SHARES_NAME in Object(options)
}

/** The id that {@link withJobId} has put into the options; undefined if there is none. */
export function chosenJobId(options: unknown): string | undefined {
  return (options as { [CHOSEN_ID]?: string } | undefined)?.[CHOSEN_ID]
}

/** The parent that {@link withJobId} has put into the options; undefined if there is none. */
export function laterParentOf(options: unknown): string | undefined {
  return (options as { [LATER_PARENT]?: string } | undefined)?.[LATER_PARENT]
}
