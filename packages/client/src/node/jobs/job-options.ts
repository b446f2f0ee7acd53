import {
  CHILD_FAILURE_RULES,
  GomqError,
  type GroupSettingsPart,
  JOB_AFTER_MAX,
  JOB_ID_PATTERN,
  JOB_KEEP_MS_DEFAULT,
  JOB_KEEP_MS_MAX,
  JOB_KEEP_MS_MIN,
  JOB_NAME_BYTES_MAX,
  JOB_TRAIT_NAMES,
  replacingOptions,
  type StoppingRule,
  stoppingRuleOf,
} from '@gomq/protocol'
import * as internal from '../member-keys.js'
import {
  checkOptions,
  integer,
  listOf,
  type OptionRule,
  oneOf,
  optionRules,
  refuse,
  text,
  unchecked,
} from '../options/option-rules.js'
import { PUBLISH_RULES, type PublishOptions } from '../options/options.js'
import type { Duration } from '../options/temporal.js'
import { Job, type JobCommit, noSuchJob } from './job.js'
import { chosenJobId, importedStateOf, laterParentOf, newJobId, sharesName } from './job-ids.js'

/** Options of `group.add` and `transaction.add`: those of `publish`, except `retain` and QoS 0, and some more. */
export interface JobOptions extends Omit<PublishOptions, 'retain' | 'qos'> {
  /** As for `publish`. A job is always stored, so there is no QoS 0. */
  readonly qos?: 1 | 2 | undefined
  /**
   * A name of 1 to 256 bytes in UTF-8. While a job of the group with this name has not ended, `add` stores nothing and
   * gives that job, with `isDuplicate`. `group.find` looks a job up by it. Not together with `dedupeId`.
   * In a queue, `replace` gives a waiting job the new payload, and stores a job behind one that has started.
   */
  readonly unique?: string | undefined
  /**
   * How long a job takes its `unique` name: while it is `'open'` (default), or only while it is `'waiting'`. Then a job
   * that is added while another one runs is stored, and runs after it. So a name has one running and one waiting job.
   * A job that has suspended no longer counts as waiting.
   */
  readonly uniqueWhile?: 'open' | 'waiting' | undefined
  /**
   * Milliseconds for which the broker keeps the job's state and result after its end: a second to 30 days; an hour by
   * default. Outside a queue, the job's value stays in the log until a retention policy removes it.
   */
  readonly keepMs?: Duration | undefined
  /**
   * Up to 10,000 jobs, or their ids, of any groups. The job is `blocked` until all of them have ended.
   * Its handler reads their ends with `message.results()`.
   */
  readonly after?: Iterable<Job | string> | undefined
  /**
   * What the job does if one of `after` is dead or cancelled. `'fail'` (default): it dies too, once the others have
   * ended. `'wait'`: it is `blocked` until that child is retried or removed. `'run'`: it runs all the same.
   */
  readonly onChildFailure?: 'run' | 'wait' | 'fail' | undefined
}

/** What makes a message a job. */
export interface JobRequest {
  readonly group: string
  readonly id: string
  readonly name: string | null
  readonly keepMs: number
  /** Null: the job waits for none. */
  readonly after: string[] | null
  readonly onChildFailure?: StoppingRule | undefined
  readonly borrowed?: number[] | undefined
  readonly isUniqueWhileWaiting?: true | undefined
  readonly sharesName?: true | undefined
  readonly isReplacing?: true | undefined
  readonly laterParent?: string | undefined
  /** @internal */
  readonly isExclusive?: true | undefined
  /** @internal */
  readonly checkpoint?: Uint8Array | undefined
  /** @internal */
  readonly steps?: Uint8Array[] | undefined
  /** Only for a queue: the producer's settings. */
  readonly settings?: GroupSettingsPart | null | undefined
}

const nameText = text(JOB_NAME_BYTES_MAX)

/** The rule for the `unique` name of a job. */
export const NAME_RULE: OptionRule = {
  expected: `text of 1 to ${JOB_NAME_BYTES_MAX} bytes that is valid Unicode`,
  accepts: (value) => value !== '' && nameText.accepts(value),
}

const JOB_RULES = optionRules<JobOptions & Pick<PublishOptions, 'retain'>>(
  {
    ...PUBLISH_RULES,
    qos: { ...oneOf(1, 2), expected: '1 or 2, because a job is always stored' },
    retain: { expected: 'none: a job cannot be retained', accepts: (value) => !value },
    unique: NAME_RULE,
    uniqueWhile: oneOf('open', 'waiting'),
    keepMs: integer(JOB_KEEP_MS_MIN, JOB_KEEP_MS_MAX),
    after: unchecked,
    onChildFailure: oneOf(...CHILD_FAILURE_RULES),
  },
  'add',
)

/** The names of {@link JobOptions}. */
export const JOB_OPTION_NAMES: readonly string[] = Object.keys(JOB_RULES).filter((name) => name !== 'retain')

const QUEUE_JOB_RULES = optionRules({}, undefined, JOB_TRAIT_NAMES)
Object.assign(QUEUE_JOB_RULES, JOB_RULES)

/**
 * Checks the options of a job, and gives the job its id.
 *
 * @param commit  of the transaction that adds the job
 * @param queue   for the job of a queue: the producer's settings
 * @returns the job, and the checked options for its message
 * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED, NO_SUCH_JOB
 */
export function jobRequest(
  group: string,
  given: JobOptions,
  commit?: JobCommit,
  queue?: Pick<JobRequest, 'settings'>,
): { readonly job: JobRequest; readonly options: PublishOptions } {
  const options = checkOptions(given, queue === undefined ? JOB_RULES : QUEUE_JOB_RULES)
  const name = options.unique ?? null
  if (name !== null && options.dedupeId != null)
    throw new GomqError(
      'INVALID_ARGUMENT',
      'a job has unique or dedupeId, not both: unique holds until the job has ended, and dedupeId for dedupeMs',
    )
  if (name === null && options.uniqueWhile != null) refuse('unique', undefined, 'a name, because uniqueWhile is given')
  if ((options.onChildFailure ?? 'run') !== 'run' && options.after == null)
    refuse('after', undefined, 'the children, because onChildFailure is an option of their parent')
  const id = chosenJobId(given) ?? newJobId()
  const children = options.after == null ? undefined : childrenIn(options.after, commit)
  const after = children?.after.length ? children.after : null
  const keepMs = options.keepMs ?? (queue === undefined ? JOB_KEEP_MS_DEFAULT : 0)
  const shares = (name !== null && sharesName(given)) || undefined
  const isUniqueWhileWaiting = (!shares && options.uniqueWhile === 'waiting') || undefined
  const replacing = replacingOptions(group, options)
  const imported = importedStateOf(given)
  const job = {
    group,
    id,
    name,
    keepMs,
    after,
    onChildFailure: (after && stoppingRuleOf(options.onChildFailure)) ?? undefined,
    borrowed: children?.borrowed.length ? children.borrowed : undefined,
    isUniqueWhileWaiting,
    sharesName: shares,
    isReplacing: replacing && (true as const),
    laterParent: laterParentOf(given),
    isExclusive: imported?.isExclusive,
    checkpoint: imported?.checkpoint,
    steps: imported?.steps,
    settings: queue?.settings,
  }
  return { job, options: replacing ?? options }
}

/** The option `after` for stored ids. @param isDuplicate  whether the parent's sender has only duplicated the job */
export function childrenWithIds(ids: readonly string[], isDuplicate: (index: number) => boolean): Job[] {
  // Nothing else is read of a child.
  return ids.map((id, i) => ({ id, isDuplicate: isDuplicate(i) }) as Job)
}

/**
 * The ids in the option `after`, and the indexes of the duplicates among them.
 * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED, NO_SUCH_JOB
 */
export function childrenIn(
  given: Iterable<Job | string>,
  commit: JobCommit | undefined,
): { after: string[]; borrowed: number[] } {
  const jobs = listOf('after', given, 'an array of jobs or of their ids')
  if (jobs.length > JOB_AFTER_MAX)
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `after has ${jobs.length} jobs, and at most ${JOB_AFTER_MAX} are allowed; use two levels: a job for each part of them, and one after those`,
    )
  const after = jobs.map((job, i) => {
    const id: unknown = typeof job === 'string' ? job : job?.id
    if (typeof id !== 'string') refuse(`after[${i}]`, job, 'a job or its id; await group.add first')
    if (!JOB_ID_PATTERN.test(id)) throw noSuchJob(id)
    if (job instanceof Job && job[internal.awaitsOtherThan](commit))
      throw new GomqError(
        'INVALID_ARGUMENT',
        `after[${i}] is a job of another transaction, which is not stored; await its commit first`,
      )
    return id
  })
  return { after, borrowed: jobs.flatMap((job, i) => (typeof job !== 'string' && job.isDuplicate ? i : [])) }
}
