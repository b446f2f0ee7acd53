import { GomqError } from '../errors.js'
import { GROUP_ATTEMPTS_MAX, GROUP_PRIORITY_MAX } from '../limits.js'
import { GROUP_INTERRUPTIONS_MAX, type RetryDelays } from '../settings/group-setting-table.js'
import { validateRetry } from '../settings/group-settings.js'
import { checkWhole } from '../settings/setting-checks.js'
import { TENANT_BYTES_MAX } from '../settings/tenants.js'
import { shown } from '../text/shown-value.js'
import { utf8Bytes } from '../wire/utf8.js'

/** Longest `kind` of a job, in bytes of UTF-8. */
export const JOB_KIND_BYTES_MAX = 128

/** Most kinds that a worker names to the broker. */
export const WORKER_KINDS_MAX = 1_000

/** Longest `attemptTimeoutMs` of a job: a day. */
export const JOB_TIMEOUT_MS_MAX = 86_400_000

/** How a job differs from its queue. */
export interface JobTraits {
  /** What sort of job it is, such as `welcome`, for its handler and for lists: text of up to 128 bytes. */
  readonly kind?: string | undefined
  /** 0 (default) to 9. Jobs with a higher priority go first. */
  readonly priority?: number | undefined
  /** Whose job it is: text of up to 256 bytes, without `/`, `+` and `#`. See the option `tenants` of the queue. */
  readonly tenant?: string | undefined
  /** Replaces the `maxAttempts` of the queue for this job. */
  readonly maxAttempts?: number | undefined
  /** Replaces the `maxInterruptions` of the queue for this job. */
  readonly maxInterruptions?: number | undefined
  /** Replaces the `retry` of the queue for this job. */
  readonly retry?: RetryDelays | undefined
  /** Milliseconds after which an attempt of this job fails: up to a day. Replaces the `timeoutMs` of its worker. */
  readonly attemptTimeoutMs?: number | undefined
}

/** How a trait is checked and stored. */
export interface Trait<Value> {
  /** Its level in the long topic, counted from the priority. Positions are stored: a new trait takes 8, then 9. */
  readonly position: number
  /** Set for free text, which is checked after the other traits. */
  readonly isText?: true
  /** Reads the trait. This runs for each new job, and `job[name]` is several times slower. */
  of(job: JobTraits): Value | undefined
  /**
   * Checks a caller's value, and returns its text in the topic. The text is not empty, and has no `/`, `+` and `#`.
   * @throws GomqError INVALID_ARGUMENT
   */
  encode(value: Value): string
  decode(text: string): Value
}

type TraitTable = { readonly [Name in keyof JobTraits]-?: Trait<NonNullable<JobTraits[Name]>> }

/** How each trait is checked and stored. */
export const TRAIT_TABLE: TraitTable = {
  kind: { position: 2, of: (job) => job.kind, isText: true, encode: encodeKind, decode: decodeKind },
  priority: {
    position: 0,
    of: (job) => job.priority,
    ...wholeNumber('priority', 0, GROUP_PRIORITY_MAX, '; a higher one goes first'),
  },
  tenant: { position: 1, of: (job) => job.tenant, isText: true, encode: encodeTenant, decode: String },
  maxAttempts: { position: 3, of: (job) => job.maxAttempts, ...wholeNumber('maxAttempts', 1, GROUP_ATTEMPTS_MAX) },
  maxInterruptions: {
    position: 7,
    of: (job) => job.maxInterruptions,
    ...wholeNumber('maxInterruptions', 0, GROUP_INTERRUPTIONS_MAX),
  },
  retry: { position: 4, of: (job) => job.retry, encode: encodeRetry, decode: decodeRetry },
  attemptTimeoutMs: {
    position: 5,
    of: (job) => job.attemptTimeoutMs,
    ...wholeNumber('attemptTimeoutMs', 1, JOB_TIMEOUT_MS_MAX),
  },
}

/** The names of the traits, in the order in which errors list them. */
export const JOB_TRAIT_NAMES = Object.keys(TRAIT_TABLE) as readonly (keyof JobTraits)[]

/** The rows of the table, with their names. */
export const JOB_TRAITS: readonly (Trait<unknown> & { readonly name: keyof JobTraits })[] = JOB_TRAIT_NAMES.map(
  (name) => ({ name, ...TRAIT_TABLE[name] }),
)

/** A copy of `options` that has no traits. */
export function withoutTraits<Options extends JobTraits>(options: Options): Omit<Options, keyof JobTraits> {
  const rest = { ...options }
  for (const name of JOB_TRAIT_NAMES) delete rest[name]
  return rest
}

function wholeNumber(name: keyof JobTraits, min: number, max: number, hint?: string) {
  const encode = (value: number): string => {
    checkWhole(name, value, min, max, hint, "the job's ")
    return `${value}`
  }
  return { encode, decode: Number }
}

function encodeKind(kind: string): string {
  if (isPlain(kind)) return kind
  checkText('kind', kind, JOB_KIND_BYTES_MAX)
  return kind.replace(/[%/+#]/g, encodeURIComponent)
}

function decodeKind(text: string): string {
  return text.replace(/%(25|2F|2B|23)/g, (escaped) => decodeURIComponent(escaped))
}

function encodeTenant(tenant: string): string {
  if (isPlain(tenant)) return tenant
  checkText('tenant', tenant, TENANT_BYTES_MAX)
  if (/[/+#]/.test(tenant))
    refuse('tenant', tenant, "text without '/', '+' and '#'; pass it through encodeURIComponent")
  return tenant
}

function encodeRetry(retry: RetryDelays): string {
  validateRetry(retry, 'job')
  return 'delaysMs' in retry ? retry.delaysMs.join() : `${retry.firstMs}..${retry.maxMs}`
}

function decodeRetry(text: string): RetryDelays {
  const [firstMs, maxMs] = text.split('..').map(Number)
  return maxMs === undefined ? { delaysMs: text.split(',').map(Number) } : { firstMs: firstMs!, maxMs }
}

/** Whether a kind or a tenant is valid as it is. Most are, and this is quick to see. */
function isPlain(text: string): boolean {
  return typeof text === 'string' && /^[\w.:-]{1,128}$/.test(text)
}

function checkText(name: string, value: string, bytesMax: number): void {
  const isText = typeof value === 'string' && value.isWellFormed() && /^\P{Cc}+$/u.test(value)
  if (!isText || utf8Bytes(value) > bytesMax) refuse(name, value, `text of 1 to ${bytesMax} bytes in one line`)
}

function refuse(name: string, value: unknown, expected: string): never {
  throw new GomqError('INVALID_ARGUMENT', `the job's ${name} is ${shown(value)}; it must be ${expected}`)
}
