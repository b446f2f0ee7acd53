import { GROUP_NOUNS, type Nouns } from '../jobs/queue-words.js'
import { DEDUPE_MS_DEFAULT, DEDUPE_MS_MAX } from '../limits.js'
import type { PubidPacket } from '../packets/dedupe.js'
import { refuse } from '../refuse.js'
import { isOfQueue } from '../topics/queue-names.js'

/** A publisher's options for deduplicating a message that may be published several times. */
export interface DedupeOptions {
  readonly dedupeId?: string | null | undefined
  readonly dedupeMs?: number | null | undefined
  readonly replace?: boolean | null | undefined
  readonly maxWaitMs?: number | null | undefined
}

/**
 * Converts the options to the fields of PUBID. Returns undefined if the message has no `dedupeId`.
 * @throws GomqError INVALID_ARGUMENT  this combination of options is not allowed
 */
export function dedupeFrom(
  options: DedupeOptions,
): Pick<PubidPacket, 'dedupeId' | 'dedupeMs' | 'isReplacing'> | undefined {
  return dedupeFor(GROUP_NOUNS, options)
}

/** The refusal of options that could keep the last payload from running. */
export const REPLACING_JOB_RULE = 'a job with unique and replace cannot have after or ttlMs, because it must always run'

/** The options of a job that {@link replacingOptions} reads. */
interface ReplacingOptions extends DedupeOptions {
  readonly unique?: string | null | undefined
  readonly uniqueWhile?: string | null | undefined
  readonly key?: unknown
  readonly after?: unknown
  readonly ttlMs?: unknown
}

/**
 * The options for the message of a job with `unique` and `replace`; undefined: it is another job. The name is the
 * default key, so that the retry of an older payload cannot run after a newer one.
 * @throws GomqError INVALID_ARGUMENT
 */
export function replacingOptions<Options extends ReplacingOptions>(
  group: string,
  options: Options,
): Options | undefined {
  const { unique, replace, uniqueWhile, key, after, ttlMs } = options
  if (unique == null || Number(replace) !== 1 || options.dedupeId != null) return undefined
  if (!isOfQueue(group)) refuse('replace with unique needs a queue')
  if (uniqueWhile === 'open') refuse("replace never drops a job while another one runs; leave uniqueWhile: 'open' out")
  if (after != null || ttlMs) refuse(REPLACING_JOB_RULE)
  return { ...options, replace: undefined, key: key ?? unique }
}

/** {@link dedupeFrom} with these nouns in its errors. */
export function dedupeFor({ message }: Nouns, options: DedupeOptions): ReturnType<typeof dedupeFrom> {
  const { dedupeId, dedupeMs, replace, maxWaitMs } = options
  // The client accepts 1 for true, as in all its flags. If a caller passes a string as `options`, `replace` is the
  // string's method, which must not count as true.
  const isReplacing = Number(replace) === 1
  if ((dedupeId ?? null) === null) {
    if (isReplacing) refuse(`replace needs a dedupeId: the ${message} replaces one with the same id`)
    if ((dedupeMs ?? maxWaitMs ?? null) !== null)
      refuse(
        `${(dedupeMs ?? null) === null ? 'maxWaitMs' : 'dedupeMs'} needs a dedupeId, by which ${message}s are compared`,
      )
    return undefined
  }
  if (isReplacing && (dedupeMs ?? null) !== null)
    refuse(`a ${message} with replace cannot have dedupeMs; maxWaitMs limits how long it may wait`)
  if (!isReplacing && (maxWaitMs ?? null) !== null) refuse('maxWaitMs belongs to replace: true')
  const windowMs = isReplacing ? (maxWaitMs ?? DEDUPE_MS_MAX) : (dedupeMs ?? DEDUPE_MS_DEFAULT)
  return { dedupeId: dedupeId!, dedupeMs: windowMs, isReplacing }
}
