import { CallAnswers } from './calls/call-answers.js'
import { Delays } from './delays/delays.js'
import { Schedules } from './delays/schedules.js'
import type { Feature, RecordFormat } from './feature.js'
import { CancelledMessages } from './groups/cancelled-messages.js'
import { CountedTotals } from './groups/counted-totals.js'
import { GroupBacklogs } from './groups/group-backlogs.js'
import { Groups } from './groups/groups.js'
import { IdleGroups } from './groups/idle-groups.js'
import { JobAccounts } from './groups/job-accounts.js'
import { MissedMessages } from './groups/missed-messages.js'
import { Rosters } from './groups/rosters.js'
import { SpentRates } from './groups/spent-rates.js'
import { StoredHttpLeases } from './groups/stored-http-leases.js'
import { TenantLimits } from './groups/tenant-limits.js'
import { UnheardDeaths } from './groups/unheard-deaths.js'
import { Inheritance } from './inheritance.js'
import { BacklogSizes } from './jobs/backlog-sizes.js'
import { Completions } from './jobs/completions.js'
import { EarlyDrops } from './jobs/early-drops.js'
import { JobDroppers } from './jobs/job-droppers.js'
import { Jobs } from './jobs/jobs.js'
import { Loans } from './jobs/loans.js'
import { QueueCharts } from './jobs/queue-charts.js'
import { LogOrigin } from './log-origin.js'
import { DedupeIds } from './producers/dedupe-ids.js'
import { ProducerOwners } from './producers/producer-owners.js'
import { Producers } from './producers/producers.js'
import { PublisherNames } from './producers/publisher-names.js'
import { RetainedMessages } from './retained/retained-messages.js'
import { ErasureTasks } from './retention/erasure-tasks.js'
import { Erasures } from './retention/erasures.js'
import { Pins } from './retention/pins.js'
import { Policies } from './retention/policies.js'
import { TransientMessages } from './retention/transient-messages.js'
import { DurableSubscriptions } from './sessions/durable-subscriptions.js'
import { ExpiredSubscriptions } from './sessions/expired-subscriptions.js'
import { PacketIds } from './sessions/packet-ids.js'
import { Sessions } from './sessions/sessions.js'
import { Users } from './users/users.js'

/**
 * Everything that the broker stores besides messages. To add a feature, add a field here; its control records, state
 * and snapshot are then included.
 */
export class Features {
  readonly #pins = new Pins()

  // The order of the fields is also their order in a snapshot.
  /** First, because the others ask it while they are restored. */
  readonly inheritance: Inheritance = new Inheritance()
  readonly producers: Producers = new Producers(this.inheritance, (id) => this.producerOwners.of(id))
  readonly producerOwners: ProducerOwners = new ProducerOwners(this.producers)
  readonly durables: DurableSubscriptions = new DurableSubscriptions()
  readonly sessions: Sessions = new Sessions()
  readonly retained: RetainedMessages = new RetainedMessages()
  readonly policies: Policies = new Policies()
  readonly packetIds: PacketIds = new PacketIds()
  readonly groups: Groups = new Groups(this.#pins, (offset) => this.erasures.has(offset), this.inheritance)
  readonly users: Users = new Users()
  readonly schedules: Schedules = new Schedules()
  readonly dedupeIds: DedupeIds = new DedupeIds((offset) => this.delays.dueMsOf(offset))
  readonly delays: Delays = new Delays()
  readonly publisherNames: PublisherNames = new PublisherNames(this.inheritance, (id) =>
    this.producers.handleClient(id),
  )
  readonly answers: CallAnswers = new CallAnswers(this.inheritance)
  readonly missed: MissedMessages = new MissedMessages()
  readonly idleGroups: IdleGroups = new IdleGroups()
  readonly expired: ExpiredSubscriptions = new ExpiredSubscriptions()
  readonly erasures: Erasures = new Erasures()
  readonly erasureTasks: ErasureTasks = new ErasureTasks()
  readonly jobs: Jobs = new Jobs((group, offset) => this.cancelled.add(group, [offset]), this.inheritance)
  // After the jobs, so that a snapshot has the cancellation of a job that is forgotten while it is written.
  readonly cancelled: CancelledMessages = new CancelledMessages(this.groups)
  readonly droppers: JobDroppers = new JobDroppers()
  readonly earlyDrops: EarlyDrops = new EarlyDrops()
  readonly backlogSizes: BacklogSizes = new BacklogSizes()
  readonly unheardDeaths: UnheardDeaths = new UnheardDeaths()
  readonly charts: QueueCharts = new QueueCharts((name) => this.groups.get(name) !== undefined)
  readonly backlogs: GroupBacklogs = new GroupBacklogs()
  readonly tenantLimits: TenantLimits = new TenantLimits()
  readonly taken: StoredHttpLeases = new StoredHttpLeases()
  readonly rosters: Rosters = new Rosters()
  readonly spentRates: SpentRates = new SpentRates()
  /** @internal */
  readonly countedTotals: CountedTotals = new CountedTotals(this.groups)
  /** @internal */
  readonly jobAccounts: JobAccounts = new JobAccounts()
  /** @internal */
  readonly loans: Loans = new Loans()
  readonly completions: Completions = new Completions()
  readonly transient: TransientMessages = new TransientMessages()
  readonly origin: LogOrigin = new LogOrigin()

  /** Messages that a feature still needs, regardless of retention policies. */
  get pins(): Pins {
    return this.#pins
  }
}

/** The features in the order of their fields. */
export function featuresOf(features: Features): readonly Feature[] {
  return Object.values(features)
}

/** A control record of any feature. */
export type FeatureRecord = RecordsOf<Features[keyof Features]>

type RecordsOf<F> = F extends { readonly records: infer Formats } ? RecordIn<Formats[keyof Formats]> : never
type RecordIn<Format> = Format extends RecordFormat<infer R> ? R : never
