import type { KeyedAnswers } from './calls/keyed-answers.js'
import type { Deduplicating } from './dedupe/deduplicating.js'
import type { DelayedMessages } from './delays/delayed-messages.js'
import type { HttpWorkerCommands } from './groups/http-workers/http-worker-commands.js'
import type { GroupCommands } from './groups/operating/group-commands.js'
import type { GroupQueries } from './groups/operating/group-queries.js'
import type { JobCommands } from './jobs/operating/job-commands.js'
import type { JobQueries } from './jobs/operating/job-queries.js'
import type { JobRequests } from './jobs/operating/job-requests.js'
import type { JobUpdating } from './jobs/operating/job-updating.js'
import type { JobMoves } from './jobs/redriving/job-moves.js'
import type { LateFinishes } from './jobs/redriving/late-finishes.js'
import type { FreeKeys } from './jobs/waiting/free-keys.js'
import type { Erasing } from './requests/erasing.js'
import type { NamingPublishers } from './requests/naming-publishers.js'
import type { Publishing } from './requests/publishing.js'
import type { Retention } from './requests/retention.js'
import type { SessionKeeper } from './requests/session-keeper.js'
import type { Subscribing } from './requests/subscribing.js'
import type { Transacting } from './requests/transacting.js'
import type { Scheduling } from './schedules/scheduling.js'
import type { QueueSample } from './state/jobs/queue-charts.js'
import type { UserKeeper } from './users/user-keeper.js'

/**
 * Commands that operators, and the broker itself, give to the leader. A command checks everything and appends control
 * records in one step. It takes effect when the records have committed. To add a command, add a method to the
 * responsible part of the engine.
 */
export interface Commands {
  /** Retention policies and the removal of topics. */
  readonly policies: Pick<
    Retention,
    'put' | 'remove' | 'deleteTopic' | 'doomedBy' | 'handleSurvey' | 'handleForecast' | 'moveOn'
  >
  /** Erasing single messages, and scrubbing the files of all brokers. */
  readonly erasing: Pick<Erasing, 'erase' | 'scrub'>
  readonly users: Pick<UserKeeper, 'change'>
  readonly groups: GroupCommands
  /** @internal Lists of a group. Each method checks the permissions of its caller. */
  readonly groupQueries?: Pick<GroupQueries, 'listMessages' | 'listTenants'>
  /** Workers without a connection. Each method checks the permissions of its caller. */
  readonly taking: Pick<HttpWorkerCommands, 'take' | 'extend' | 'settle'>
  /** Sessions of disconnected clients. */
  readonly sessions: Pick<SessionKeeper, 'forget'>
  /** Durable subscriptions without a connection. */
  readonly subscriptions: Pick<Subscribing, 'forget'>
  readonly publishing: Pick<Publishing, 'publishTogether'>
  /** Records who has published a batch, for publishers that have no connection of their own. */
  readonly naming: Pick<NamingPublishers, 'name'>
  /** Messages with a `dedupeId`. Within the deduplication window, only the first one with each id is stored. */
  readonly deduplicating: Pick<Deduplicating, 'publish'>
  /** Answers to requests that name themselves by a key. */
  readonly answers: KeyedAnswers
  readonly schedules: Pick<Scheduling, 'afterPassedRuns' | 'put' | 'pause' | 'resume' | 'run' | 'remove'>
  /** Jobs. Each method checks the permissions of its caller, but `add` not the permission to publish. */
  readonly jobs: Pick<JobRequests, 'ask' | 'cancel' | 'idAt' | 'running'> & {
    readonly add: Transacting['addJobs']
    /** @deprecated  use `running` */
    runningPriority(...given: Parameters<JobRequests['running']>): number | undefined
  }
  /** @internal Counts and lists of jobs. Each method checks the permissions of its caller. */
  readonly jobQueries?: Pick<
    JobQueries,
    'counts' | 'list' | 'get' | 'countChildren' | 'listChildren' | 'idsNamed' | 'failuresOf' | 'linesOf' | 'parentsOf'
  >
  /** @internal Changes of jobs. Each method checks the permissions of its caller. */
  readonly jobCommands?: Pick<JobCommands, 'retry' | 'runNow' | 'remove' | 'changeAll'>
  /** @internal */
  readonly jobMoves?: JobMoves
  /** @internal */
  readonly freeKeys?: FreeKeys
  /** @internal */
  readonly lateFinishes?: LateFinishes
  /** @internal */
  readonly jobUpdating?: Pick<JobUpdating, 'update' | 'save'>
  /** @internal Calls `then` when the jobs that committed changes have dropped, such as a purge, are cancelled. */
  whenJobsReviewed?(then: () => void): void
  /**
   * @internal For tests and the simulator: compares the tables, lists, counts and pins of all groups and jobs, and
   * looks for jobs that nothing will move. Each returned text is a bug. Undefined: the engine is not at rest.
   */
  verify?(nowMs: number): string[] | undefined
  /** @internal Adds to the charts of queues, unless the disk is nearly full. */
  readonly storeSamples?: (samples: readonly QueueSample[], nowMs: number) => void
  /** Delayed messages that are not due yet. */
  readonly delayed: Pick<DelayedMessages, 'settle'>
  /** @internal */
  readonly checkSettlesDelayed?: DelayedMessages['checkSettles']
  /** @internal Checks the permissions of its caller. */
  readonly listDelayed?: DelayedMessages['listWaiting']
  /**
   * Raises the log's feature level to at least `level`, before the broker stores something that needs it. This cannot
   * be undone: versions that cannot read the level can no longer use the log.
   * @param what  the feature that needs the level, for the error message
   * @throws GomqError UNSUPPORTED_FEATURE  a broker of the cluster cannot read the level, or its level is unknown
   */
  needFeatureLevel(level: number, what: string, nowMs: number): void
}
