import { needFeatureLevel } from './context/feature-gate.js'
import type { DedupePublisher } from './dedupe/dedupe-publisher.js'
import type { DelayedMessages } from './delays/delayed-messages.js'
import type { LiveTopics } from './delivery/live-topics.js'
import type { EngineParts } from './engine-parts.js'
import type { HttpWorkerCommands } from './groups/http-workers/http-worker-commands.js'
import type { GroupCommands } from './groups/operating/group-commands.js'
import type { DeathNotices } from './jobs/operating/death-notices.js'
import type { JobCommands } from './jobs/operating/job-commands.js'
import type { JobQueries } from './jobs/operating/job-queries.js'
import type { JobRequests } from './jobs/operating/job-requests.js'
import type { JobUpdater } from './jobs/operating/job-updater.js'
import type { OutputReads } from './jobs/output/output-reads.js'
import type { OutputWrites } from './jobs/output/output-writes.js'
import type { JobMoves } from './jobs/redriving/job-moves.js'
import type { LateFinishes } from './jobs/redriving/late-finishes.js'
import type { StartableKeys } from './jobs/waiting/startable-keys.js'
import type { GroupQueries } from './listing/group-queries.js'
import type { PublishHandler } from './publishing/publish-handler.js'
import type { PublisherRecorder } from './publishing/publisher-recorder.js'
import { KeyedAnswers } from './requests/keyed-answers.js'
import type { SubscribeHandler } from './requests/subscribe-handler.js'
import type { HttpTransactions } from './requests/transactions/http-transactions.js'
import { ErasureCommands } from './retention/erasure-commands.js'
import type { Retention } from './retention/retention.js'
import type { ScheduleRunner } from './schedules/schedule-runner.js'
import type { SessionLifecycle } from './sessions/session-lifecycle.js'
import type { QueueSample } from './state/jobs/queue-charts.js'
import type { UserCommands } from './users/user-commands.js'

/**
 * Commands that operators, and the broker itself, give to the leader. A command checks everything and appends control
 * records in one step. It takes effect when the records have committed. To add a command, add a method to the
 * responsible part of the engine.
 */
export interface Commands {
  /** Retention policies and the removal of topics. */
  readonly policies: Pick<
    Retention,
    | 'latest'
    | 'put'
    | 'remove'
    | 'draft'
    | 'draftFor'
    | 'raiseDraft'
    | 'deleteTopic'
    | 'doomedBy'
    | 'handleSurvey'
    | 'handleForecast'
    | 'handleScrubbed'
    | 'moveOn'
    | 'transient'
  >
  /** Erasing single messages, and scrubbing the files of all brokers. */
  readonly erasing: Pick<ErasureCommands, 'erase' | 'scrub'>
  readonly users: Pick<UserCommands, 'change' | 'plan' | 'latestRole' | 'latestUser'>
  readonly groups: GroupCommands
  /** Lists of a group. Each method checks the permissions of its caller. */
  readonly groupQueries: Pick<GroupQueries, 'listMessages' | 'listTenants'>
  /** Workers without a connection. Each method checks the permissions of its caller. */
  readonly taking: Pick<HttpWorkerCommands, 'take' | 'extend' | 'settle' | 'suspend'>
  /** Deaths that no worker has confirmed. It checks the permissions of its caller. */
  readonly deaths: Pick<DeathNotices, 'take'>
  /** Sessions of disconnected clients. */
  readonly sessions: Pick<SessionLifecycle, 'forget' | 'checkForgets'>
  /** Durable subscriptions without a connection. */
  readonly subscriptions: Pick<SubscribeHandler, 'forget' | 'checkForgets'>
  readonly publishing: Pick<PublishHandler, 'publishTogether'>
  /** Records who has published a batch, for publishers that have no connection of their own. */
  readonly naming: Pick<PublisherRecorder, 'name'>
  /** Messages with a `dedupeId`. Within the deduplication window, only the first one with each id is stored. */
  readonly deduplicating: Pick<DedupePublisher, 'publish'>
  /** Answers to requests that name themselves by a key. */
  readonly answers: KeyedAnswers
  readonly schedules: Pick<ScheduleRunner, 'afterPassedRuns' | 'put' | 'unpin' | 'pause' | 'resume' | 'run' | 'remove'>
  /** Jobs. Each method checks the permissions of its caller, but `add` not the permission to publish. */
  readonly jobs: Pick<JobRequests, 'ask' | 'cancel' | 'idAt' | 'running'> & {
    readonly add: HttpTransactions['addJobs']
  }
  /** Counts and lists of jobs. Each method checks the permissions of its caller. */
  readonly jobQueries: Pick<
    JobQueries,
    'counts' | 'list' | 'get' | 'countChildren' | 'listChildren' | 'idsNamed' | 'failuresOf' | 'linesOf' | 'parentsOf'
  >
  /** Changes of jobs. Each method checks the permissions of its caller. */
  readonly jobCommands: Pick<JobCommands, 'retry' | 'runNow' | 'remove' | 'changeAll'>
  readonly jobMoves: JobMoves
  readonly freeKeys: StartableKeys
  readonly lateFinishes: LateFinishes
  readonly jobUpdating: JobUpdater
  readonly outputReads: OutputReads
  readonly outputWrites: OutputWrites
  readonly liveTopics: Pick<LiveTopics, 'forget'>
  /** Calls `then` when the jobs that committed changes have dropped, such as a purge, are cancelled. */
  whenJobsReviewed(then: () => void): void
  /**
   * For tests and the simulator: compares the tables, lists, counts and pins of all groups and jobs, and
   * looks for jobs that nothing will move. Each returned text is a bug. Undefined: the engine is not at rest.
   */
  verify(nowMs: number): string[] | undefined
  /** Adds to the charts of queues, unless the disk is nearly full. */
  readonly storeSamples: (samples: readonly QueueSample[], nowMs: number) => void
  /** Delayed messages that are not due yet. */
  readonly delayed: Pick<DelayedMessages, 'settle'>
  readonly checkSettlesDelayed: DelayedMessages['checkSettles']
  /** Checks the permissions of its caller. */
  readonly listDelayed: DelayedMessages['listWaiting']
  /**
   * Raises the log's feature level to at least `level`, before the broker stores something that needs it. This cannot
   * be undone: versions that cannot read the level can no longer use the log.
   * @param what  the feature that needs the level, for the error message
   * @throws GomqError UNSUPPORTED_FEATURE  a broker of the cluster cannot read the level, or its level is unknown
   */
  needFeatureLevel(level: number, what: string, nowMs: number): void
  /**
   * Ends a client's connection as if it were lost: its will is due, and its workers have their grace period.
   * @throws GomqError NO_SUCH_SUBSCRIPTION  the client is not connected
   */
  disconnectClient(sessionKey: string, nowMs: number): void
}

/** Each command leads to the part that carries it out. */
export function commandsOf(parts: EngineParts): Commands {
  const { context, jobs, consumerGroups, delayed } = parts
  const { requests } = jobs
  return {
    policies: parts.retention,
    erasing: new ErasureCommands(context, consumerGroups, delayed),
    liveTopics: context.liveTopics,
    users: parts.users,
    groups: parts.groupCommands,
    groupQueries: parts.groupQueries,
    taking: parts.httpWorkers,
    deaths: jobs.deaths,
    sessions: parts.sessions,
    disconnectClient: (sessionKey, nowMs) => parts.ends.disconnectClient(sessionKey, nowMs),
    subscriptions: parts.subscribeHandler,
    publishing: parts.publishHandler,
    naming: parts.publisherRecorder,
    schedules: parts.scheduleRunner,
    answers: new KeyedAnswers(context),
    deduplicating: parts.dedupePublisher,
    delayed,
    checkSettlesDelayed: (...asked) => delayed.checkSettles(...asked),
    listDelayed: (...given) => delayed.listWaiting(...given),
    jobs: {
      add: (...given) => parts.httpTransactions.addJobs(...given),
      ask: (...given) => requests.ask(...given),
      cancel: (...given) => requests.cancel(...given),
      idAt: (offset) => requests.idAt(offset),
      running: (...given) => requests.running(...given),
    },
    jobQueries: jobs.queries,
    jobCommands: jobs.commands,
    jobMoves: jobs.moves,
    freeKeys: jobs.freeKeys,
    lateFinishes: jobs.lateFinishes,
    outputReads: jobs.outputReads,
    outputWrites: jobs.outputWrites,
    jobUpdating: jobs.updater,
    whenJobsReviewed: (then) => jobs.whenSwept(then),
    storeSamples: (samples, nowMs) => {
      if (samples.length > 0 && context.reserve.diskFullError === undefined)
        context.queue.appendControl([{ kind: 'queuesSampled', atMs: Math.floor(nowMs), samples }], nowMs)
    },
    verify: (nowMs) => (parts.reads.isReading ? undefined : jobs.verify(nowMs)),
    needFeatureLevel: (level, what, nowMs) => needFeatureLevel(context, level, what, nowMs),
  }
}
