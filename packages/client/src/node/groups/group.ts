import {
  DELAYED_PREFIX,
  type ListrespPacket,
  type Offset,
  PacketType,
  type RetryrespPacket,
  refuseZeroLimits,
  shortTenant,
  TENANTS_LISTED_MAX,
  type TenantChange,
  type TenantInfo,
  type TenantrespPacket,
  validateGroupName,
  validateTenantChange,
} from '@gomq/protocol'
import type { BrokerAnswer, BrokerRequest } from '../../session/pending-requests.js'
import { askAboutJob, type FoundJob, foundJob, Job, type JobPort } from '../jobs/job.js'
import type { JobDetails } from '../jobs/job-details.js'
import type { JobFilter } from '../jobs/job-lists.js'
import {
  changeJobs,
  countJobs,
  isMeantAsFilter,
  type JobCounts,
  type JobListOptions,
  type JobRemoveOptions,
  listJobs,
} from '../jobs/job-lists.js'
import { type JobOptions, NAME_RULE } from '../jobs/job-options.js'
import { checkExtraOptions } from '../options/extra-options.js'
import { checkOptions, integer, listOf, optionRules, refuse, refuseEmptyFilters } from '../options/option-rules.js'
import { type WithDurations, withoutTemporal } from '../options/temporal.js'
import type { SchemaInput, StandardSchema } from '../typed/standard-schema.js'
import type { TypedJobArguments, ValueMustMatchTheSchema } from '../typed/typed-job-arguments.js'
import type { TypedTopic } from '../typed/typed-topic.js'

/** Default length of a list. */
const LIST_DEFAULT = 100

/** The most offsets in one request. */
const OFFSETS_MAX = 1000

/** Paging options for lists of messages. */
export interface GroupListOptions {
  /**
   * Lists only messages after this offset. For the next page, pass the offset of the last message. By default the list
   * starts at the first message.
   */
  readonly after?: number
  /** The most messages in the list, 1 to 1,000; 100 by default. */
  readonly limit?: number
}

const LIST_RULES = optionRules<GroupListOptions>(
  {
    after: integer(0, Number.MAX_SAFE_INTEGER - 1),
    limit: integer(1, 1000),
  },
  'a list of messages',
)

/** Options of `group.tenants`. */
export interface TenantListOptions {
  /** Lists only this tenant, even if it has no messages. */
  readonly tenant?: string
  /** The most tenants in the list, 1 to 1,000; 100 by default. */
  readonly limit?: number
}

const TENANT_RULE = {
  expected: 'the name of a tenant, as text',
  accepts: (name: unknown) => typeof name === 'string' && name.isWellFormed(),
}
const TENANT_LIST_RULES = optionRules<TenantListOptions>(
  { tenant: TENANT_RULE, limit: integer(1, TENANTS_LISTED_MAX) },
  'group.tenants',
)

/** A message that a consumer of a group is working on. */
export interface MessageInWork {
  /** Position of the message in the broker's log. */
  readonly offset: Offset
  /** How often the group has delivered the message, this time included. */
  readonly attempt: number
  /** When the consumer got the message. */
  readonly since: Date
  /** Client id of the consumer. This and `remote` are empty if your user may not administer the topics of the group. */
  readonly clientId: string
  /** Address of the consumer. */
  readonly remote: string
}

/** A message of a group that has failed and waits for its next attempt. */
export interface WaitingMessage {
  /** Position of the message in the broker's log. */
  readonly offset: Offset
  /** How often the group has delivered the message. */
  readonly attempts: number
  /** When the group delivers it again. */
  readonly until: Date
  /** Why the last attempt failed; null if the broker no longer knows. */
  readonly error: string | null
}

/** What a group needs from its client for jobs. */
export interface GroupPort extends JobPort {
  add(group: string, topic: string | TypedTopic<StandardSchema>, value: unknown, options: JobOptions): Promise<Job>
}

/**
 * Adds jobs to a consumer group, and lists and controls its messages. Created by `client.group`. The client need not be
 * a consumer of the group.
 *
 *     const mailer = mq.group('mailer')
 *     const failed = await mailer.waiting()
 *     await mailer.retry(failed.map(({ offset }) => offset))
 */
export class Group {
  static {
    checkExtraOptions('group', Group.prototype, { retry: () => 0, cancel: () => 0 })
  }

  /** The name of the group. */
  readonly name: string
  readonly #ask: (request: BrokerRequest) => Promise<BrokerAnswer>
  readonly #jobs: GroupPort | undefined

  /** @param jobs  left out for the delayed messages of a topic @ignore */
  constructor(name: string, ask: (request: BrokerRequest) => Promise<BrokerAnswer>, jobs?: GroupPort) {
    if (typeof name !== 'string' || !name.startsWith(DELAYED_PREFIX)) validateGroupName(name)
    this.name = name
    this.#ask = ask
    this.#jobs = jobs
  }

  /**
   * Publishes a message as a job of this group, and resolves with the job when the broker has stored it. If the group
   * does not exist yet, the job waits for it. Calls keep their order, also with `client.publish`, and calls that are
   * not awaited one by one are stored together.
   *
   *     const job = await reports.add<Report>('reports/sales', { month: 1 }, { unique: 'sales-1' })
   *
   * @param topic  one that the group reads
   * @throws GomqError NO_SUCH_JOB          `after` names a job that the broker does not have
   * @throws GomqError LIMIT_EXCEEDED       `after` is too long, or the broker has too many open jobs
   * @throws GomqError  as `client.publish`
   */
  add<Result = unknown, Progress = unknown>(
    topic: string,
    value: unknown,
    options?: JobOptions,
  ): Promise<Job<Result, Progress>>
  /** Adds a job on a typed topic, and names the type of its result: `add<Report>(topic, value)`. */
  add<Result = unknown, Progress = unknown, Topic = unknown>(
    ...given: TypedJobArguments<Topic>
  ): Promise<Job<Result, Progress>>
  /**
   * Adds a job on a typed topic, if its value matches the schema.
   *
   * @throws InvalidValueError  the value does not match the schema; nothing was sent
   */
  add<Result = unknown, Progress = unknown, S extends StandardSchema = ValueMustMatchTheSchema>(
    topic: TypedTopic<S>,
    value: SchemaInput<S>,
    options?: JobOptions,
  ): Promise<Job<Result, Progress>>
  add(topic: string | TypedTopic<StandardSchema>, value: unknown, options: JobOptions = {}): Promise<Job> {
    return this.#port.add(this.name, topic, value, options)
  }

  /** Returns the job with this id. Whether it exists is checked only when you call one of its methods. */
  job<Result = unknown, Progress = unknown>(id: string): Job<Result, Progress> {
    if (typeof id !== 'string') refuse('the id', id, 'the text of job.id')
    return new Job(this.#port, this.name, id)
  }

  /**
   * Finds the newest job of the group with this `unique` name, even a finished one. Await the result for the job, or
   * call a method of the job on it directly.
   *
   *     const { state } = await reports.find('sales-1').status()
   *
   * @throws GomqError NO_SUCH_JOB  the group has no job with this name, or no longer keeps it
   */
  find<Result = unknown, Progress = unknown>(name: string): FoundJob<Result, Progress> {
    const find = async () => {
      if (!NAME_RULE.accepts(name)) refuse('the name', name, NAME_RULE.expected)
      const { jobs } = await askAboutJob(this.#port, this.name, null, { action: 'status', name })
      return new Job<Result, Progress>(this.#port, this.name, jobs[0]!.id, undefined, jobs[0]!.topic)
    }
    return foundJob(find())
  }

  /** @ignore  As a callback it gets an argument that is no filter. There the compiler takes `any` for `None`. */
  counts<None extends never = never>(ignored?: None): Promise<JobCounts>
  /**
   * The exact number of the group's jobs in each state. Plain messages do not count.
   *
   * @throws GomqError NO_SUCH_GROUP        no group and no job has this name
   */
  counts<_None extends never = never>(filter?: JobFilter): Promise<JobCounts>
  counts(filter: JobFilter = {}): Promise<JobCounts> {
    return countJobs(this.#port, this.name, isMeantAsFilter(filter) ? filter : {})
  }

  /**
   * Lists the group's jobs that your user may see, the oldest first. It reads them from the broker page by page.
   *
   * @throws GomqError  as {@link counts}
   */
  jobs<Value = unknown, Result = unknown>(
    options: JobListOptions = {},
  ): AsyncGenerator<JobDetails<Value, Result>, void, undefined> {
    return listJobs(this.#port, this.name, options)
  }

  /**
   * Removes the jobs in some states as `job.remove` does, and resolves with their number. It skips running jobs,
   * those that your user may not cancel, and ended ones that a parent still needs. It works in batches, the newest
   * first; if it fails, some may be removed.
   *
   *     await reports.remove({ states: ['done', 'dead'] })
   *
   * @throws GomqError  as {@link counts}
   */
  remove(options: JobRemoveOptions): Promise<number> {
    return changeJobs(this.#port, this.name, 'remove', options)
  }

  /**
   * Lists the messages that consumers are working on, sorted by offset.
   *
   * @throws GomqError NO_SUCH_GROUP   there is no group with this name that your user may see
   * @throws GomqError NOT_AUTHORIZED  your user may not subscribe to the topics of the group
   */
  async inWork(options: GroupListOptions = {}): Promise<MessageInWork[]> {
    const messages = await this.#list('in work', options)
    return messages.map(({ offset, attempts, atMs, clientId, remote }) => ({
      offset,
      attempt: attempts,
      since: new Date(atMs),
      clientId: clientId ?? '',
      remote: remote ?? '',
    }))
  }

  /**
   * Lists the messages that have failed and wait for their next attempt, sorted by offset.
   *
   * @throws GomqError  as {@link inWork}
   */
  async waiting(options: GroupListOptions = {}): Promise<WaitingMessage[]> {
    const messages = await this.#list('waiting', options)
    return messages.map(({ offset, attempts, atMs, error }) => ({ offset, attempts, until: new Date(atMs), error }))
  }

  /**
   * Retries waiting messages now, without the rest of their delay. Ignores offsets of messages that are not waiting.
   * Resolves with the number of affected messages when the broker has stored the change.
   *
   * @param offsets  from {@link waiting}
   * @throws GomqError NO_SUCH_GROUP   there is no group with this name that your user may see
   * @throws GomqError NOT_AUTHORIZED  your user may not administer the topics of the group
   */
  retry(offsets: number | readonly number[]): Promise<number> {
    return this.#change(offsets, false)
  }

  /**
   * Cancels messages that the group has not started, or that wait for a retry: they are not delivered, and do not
   * become dead letters. Ignores other offsets. Resolves with the number of affected messages when the broker has
   * stored the change. To stop running work, add it as a job and call `job.cancel()`.
   *
   * @param offsets  from `client.publish`, or from {@link waiting}
   * @throws GomqError  as {@link retry}
   */
  cancel(offsets: number | readonly number[]): Promise<number> {
    return this.#change(offsets, true)
  }

  /**
   * Lists the tenants that have messages, limits of their own or a pause, and says what each waits for. Those with the
   * most messages come first.
   *
   * @throws GomqError INVALID_ARGUMENT  the group has no tenants
   * @throws GomqError  as {@link inWork}
   */
  async tenants(options: TenantListOptions = {}): Promise<TenantInfo[]> {
    const { tenant, limit } = checkOptions(options, TENANT_LIST_RULES)
    refuseEmptyFilters('read', options, ['tenant'])
    const wanted = { tenant: tenant == null ? null : shortTenant(tenant), countMax: limit ?? LIST_DEFAULT }
    const answer = await this.#ask({ type: PacketType.TENANTREQ, group: this.name, ...wanted, change: null })
    return (answer as TenantrespPacket).tenants
  }

  /**
   * Overrides the group's limits for one tenant, or pauses it. Resolves when the broker has stored the change. It
   * applies to the tenant's next message, stops no running one, and stays when a program changes the group.
   *
   *     await exporter.setTenant('acme', { inWorkMax: 20 })
   *
   * @throws GomqError INVALID_ARGUMENT  the group has no tenants, or a limit is not valid
   * @throws GomqError LIMIT_EXCEEDED    10,000 tenants of the group are paused or have limits of their own
   * @throws GomqError  as {@link retry}
   */
  async setTenant(tenant: string, change: WithDurations<TenantChange>): Promise<void> {
    if (!TENANT_RULE.accepts(tenant)) refuse('the tenant', tenant, TENANT_RULE.expected)
    const plain = withoutTemporal(change) as TenantChange
    validateTenantChange(plain)
    refuseZeroLimits('tenant', plain)
    const about = { group: this.name, tenant: shortTenant(tenant), countMax: 1 }
    await this.#ask({ type: PacketType.TENANTREQ, ...about, change: plain })
  }

  /**
   * Forgets what a tenant has used of its rate, or with null what the group has used of its own. Waiting messages start
   * at once. Running ones count only what they charge afterwards. Resolves with the amount that was used, when the
   * broker has stored the reset.
   *
   *     await exporter.resetUsed('acme')
   *
   * @throws GomqError INVALID_ARGUMENT  a tenant is named, and the group has no tenants
   * @throws GomqError  as {@link retry}
   */
  async resetUsed(tenant: string | null): Promise<number> {
    if (tenant !== null && !TENANT_RULE.accepts(tenant))
      refuse('the tenant', tenant, `${TENANT_RULE.expected}, or null for the rate that all share`)
    const about = { group: this.name, tenant: tenant && shortTenant(tenant), countMax: 1 }
    const answer = await this.#ask({ type: PacketType.TENANTREQ, ...about, change: null, isReset: true })
    return (answer as TenantrespPacket).cleared!
  }

  get #port(): GroupPort {
    return this.#jobs ?? refuse('the group', this.name, 'one from client.group')
  }

  async #list(state: 'in work' | 'waiting', given: GroupListOptions): Promise<ListrespPacket['messages']> {
    const options = checkOptions(given, LIST_RULES)
    const from = options.after == null ? 0 : options.after + 1
    const countMax = options.limit ?? LIST_DEFAULT
    const answer = await this.#ask({ type: PacketType.LISTREQ, group: this.name, state, from, countMax })
    return (answer as ListrespPacket).messages
  }

  async #change(offsets: number | readonly number[], isCancelled: boolean): Promise<number> {
    const all = typeof offsets === 'number' ? [offsets] : listOf('offsets', offsets, 'an offset or an array of them')
    const rule = integer(0, Number.MAX_SAFE_INTEGER)
    for (const offset of all) if (!rule.accepts(offset)) refuse('the offset', offset, rule.expected)
    let count = 0
    for (let at = 0; at < all.length; at += OFFSETS_MAX) {
      const part = all.slice(at, at + OFFSETS_MAX)
      const answer = await this.#ask({ type: PacketType.RETRYREQ, group: this.name, isCancelled, offsets: part })
      count += (answer as RetryrespPacket).count
    }
    return count
  }
}
