import { PacketType, topicOf } from '@gomq/protocol'
import { UserAuthorizer } from './access/user-authorizer.js'
import { IdempotentCalls } from './calls/idempotent-calls.js'
import { Connections } from './connections/connections.js'
import type { EngineContext } from './context/engine-context.js'
import type { LeaderRole } from './context/leader-role.js'
import { DedupePublisher } from './dedupe/dedupe-publisher.js'
import { IdFilter } from './dedupe/id-filter.js'
import { IdLimit } from './dedupe/id-limit.js'
import { DelayedMessages } from './delays/delayed-messages.js'
import { Delivery } from './delivery/delivery.js'
import { LiveTopics } from './delivery/live-topics.js'
import { ReadableBatches } from './delivery/readable-batches.js'
import type { EngineOptions } from './engine-options.js'
import { ConsumerGroups } from './groups/consumer-groups.js'
import { DeferredPackets } from './groups/deferred-packets.js'
import { groupsForJobs } from './groups/groups-for-jobs.js'
import { HttpWorkerCommands } from './groups/http-workers/http-worker-commands.js'
import { JoinHandler } from './groups/members/join-handler.js'
import { mayRecall } from './groups/members/prefetch-recalls.js'
import { GroupCommands } from './groups/operating/group-commands.js'
import { JobTable } from './job-table/job-table.js'
import { QueueEvents } from './job-table/queue-events.js'
import { GroupReports } from './jobs/group-reports.js'
import { JobService } from './jobs/job-service.js'
import { UpdatedPayloads } from './jobs/updated-payloads.js'
import { GroupQueries } from './listing/group-queries.js'
import { Listing } from './listing/listing.js'
import { CommitQueue } from './log/commit-queue.js'
import { DiskReserve } from './log/disk-reserve.js'
import { LogReads } from './log/log-reads.js'
import { MemoryBudget } from './memory/memory-budget.js'
import { PublishHandler } from './publishing/publish-handler.js'
import { PublisherRecorder } from './publishing/publisher-recorder.js'
import { AckHandler } from './requests/ack-handler.js'
import { ConnectionEnds } from './requests/connection-ends.js'
import { FailFastRequests } from './requests/fail-fast-requests.js'
import { Fences } from './requests/fences.js'
import { OutboxLookback } from './requests/outbox-lookback.js'
import { SubscribeHandler } from './requests/subscribe-handler.js'
import { HttpTransactions } from './requests/transactions/http-transactions.js'
import { TransactionHandler } from './requests/transactions/transaction-handler.js'
import { TransactionSteps } from './requests/transactions/transaction-steps.js'
import { ProducerSweep } from './retention/producer-sweep.js'
import { Retention } from './retention/retention.js'
import { openIn } from './schedules/open-message.js'
import { ScheduleRequests } from './schedules/schedule-requests.js'
import { ScheduleRunner } from './schedules/schedule-runner.js'
import { SessionExpiry } from './sessions/session-expiry.js'
import { SessionLifecycle } from './sessions/session-lifecycle.js'
import { SessionStore } from './sessions/session-store.js'
import { Uptime } from './sessions/uptime.js'
import { CommittedState } from './state/committed-state.js'
import { EventLoopTurns } from './time/event-loop-turns.js'
import type { Timed } from './time/timed.js'
import { UserCommands } from './users/user-commands.js'

/** The parts of the engine. Each is described where it is defined. */
export interface EngineParts {
  readonly context: EngineContext
  readonly publisherRecorder: PublisherRecorder
  readonly publishHandler: PublishHandler
  readonly sessions: SessionLifecycle
  readonly expiry: SessionExpiry
  readonly uptime: Uptime
  readonly ackHandler: AckHandler
  readonly subscribeHandler: SubscribeHandler
  readonly retention: Retention
  readonly consumerGroups: ConsumerGroups
  readonly joinHandler: JoinHandler
  readonly transactionHandler: TransactionHandler
  readonly fences: Fences
  readonly failFast: FailFastRequests
  readonly jobs: JobService
  readonly httpWorkers: HttpWorkerCommands
  readonly reads: LogReads
  readonly groupCommands: GroupCommands
  readonly groupQueries: GroupQueries
  readonly users: UserCommands
  readonly sessionStore: SessionStore
  readonly producerSweep: ProducerSweep
  readonly delayed: DelayedMessages
  /** The parts that need a tick while this broker leads, in this order. */
  readonly timed: readonly Timed[]
  readonly dedupePublisher: DedupePublisher
  readonly idFilter: IdFilter
  readonly scheduleRunner: ScheduleRunner
  readonly scheduleRequests: ScheduleRequests
  readonly listing: Listing
  readonly httpTransactions: HttpTransactions
  readonly ends: ConnectionEnds
}

/** Creates the parts, and joins them. A part that needs a later one gets a function, which it must not call yet. */
export function createParts(options: EngineOptions, role: LeaderRole): EngineParts {
  const { outbox, crc32, inflate, epoch, logStartOffset, logEndOffset } = options
  const lastAppendTimeMs = Math.max(options.lastAppendTimeMs, options.appendTimeMsMin ?? 0)
  const connections = new Connections()
  const state = options.state ?? new CommittedState()
  const turns = new EventLoopTurns(outbox)
  const reads = new LogReads(outbox)
  const authorizer = options.authorizer ?? new UserAuthorizer(state.users)
  const events = new QueueEvents(() => context)
  const jobTable = new JobTable(state, crc32, () => context.delivery.nowMs, outbox, events)
  const updatedReads = new UpdatedPayloads(state, options, reads)
  const failFast: FailFastRequests = new FailFastRequests(
    () => context,
    (topic) => consumerGroups.coordinatorsFor(topic),
  )
  const held = new DeferredPackets((connectionId, packet) => {
    if (connections.get(connectionId) !== undefined) outbox.send(connectionId, packet)
  })
  const budget = new MemoryBudget(options.limits, state, {
    logEndOffset: () => context.queue.logEndOffset,
    highWatermark: () => context.delivery.highWatermark,
  })
  const context: EngineContext = {
    options,
    authorizer,
    state,
    queue: new CommitQueue({ outbox, crc32, epoch, logEndOffset, lastAppendTimeMs, state }),
    connections,
    delivery: new Delivery({
      outbox,
      authorizer,
      turns,
      state,
      logStartOffset,
      highWatermark: logEndOffset,
      skipped: options.skippedOffsets ?? [],
      crc32,
      heldMemory: budget.heldMessages,
      readable: inflate && new ReadableBatches(inflate, crc32),
    }),
    liveTopics: new LiveTopics(),
    failFast,
    turns,
    reserve: new DiskReserve(),
    budget,
    jobs: jobTable,
    jobPort: {
      of: (group) => new GroupReports(jobTable, group, () => jobs.capacity, options.skippedOffsets),
      isNearlyFull: () => jobs.isNearlyFull,
      isRefusing: () => jobs.isRefusing,
      withNewValues: (...given) => updatedReads.apply(...given),
      changing: (group, records) => events.changing(group, records),
      awaitsEvents: (group) => events.areAwaited(group),
      copyDead: (...given) => jobs.copies.ofDead(...given),
      cancelCopies: (...given) => jobs.copies.cancelOf(...given),
      suspend: (...given) => httpTransactions.suspend(...given),
      changes: jobTable,
    },
    calls: new IdempotentCalls({
      answers: state.answers,
      nowMs: () => context.delivery.nowMs,
      send: (connectionId, packet) => context.send(connectionId, packet),
      whenInForce: (request, then) => {
        if (!('type' in request)) then()
        else if (request.type === PacketType.QUEUEREQ && request.action === 'delete') jobs.whenSwept(then)
        else if (mayRecall(request)) consumerGroups.afterAllRecalls(request.group, then)
        else then()
      },
      handleDone: (connection, request, answer) => context.notifyEnded(connection, request, undefined, answer),
    }),
    send: (connectionId, packet, record) => held.send(connectionId, packet, record),
    notifyEnded: ({ identity, clientId, remote }, request, error, answer) => {
      if (state.users.count === 0) return
      outbox.requestEnded?.({ user: identity.user ?? undefined, clientId, remote }, request, error, answer)
    },
    isRemoved: (topic, batch) => retention.isRemoved(topic, batch),
    qos0KeptMsOf: (topic) => consumerGroups.qos0.keptMsOf(topic),
    missedQos0: (group) => consumerGroups.qos0.missedBy(group),
    countExpired: (...expired) => consumerGroups.losses.handleExpired(...expired),
    shareUnlogged: (batch, topic) => consumerGroups.handleUnlogged(batch, topic),
    disconnect: (connection, code, message, nowMs) => ends.disconnect(connection, code, message, 'lost', nowMs),
  }
  const publisherRecorder = new PublisherRecorder(context)
  const publishHandler = new PublishHandler(context, publisherRecorder)
  const expiry = new SessionExpiry(context, reads)
  const sessions = new SessionLifecycle(context, publishHandler, expiry)
  const ackHandler = new AckHandler(context)
  const subscribeHandler = new SubscribeHandler(context, sessions, ackHandler, reads)
  const consumerGroups: ConsumerGroups = new ConsumerGroups(context, reads)
  const uptime = new Uptime(context, expiry, consumerGroups.idling)
  const joinHandler = new JoinHandler(context, consumerGroups)
  const delayed = new DelayedMessages(context, publishHandler, publisherRecorder, reads)
  const retention = new Retention(context, ackHandler, consumerGroups, delayed)
  const idLimit = new IdLimit(context)
  const idFilter = new IdFilter(context, delayed, idLimit)
  const groupCommands = new GroupCommands(
    context,
    consumerGroups,
    reads,
    (name, then) => jobs.queries.queued(name, then),
    (group) => scheduleRunner.removeOfQueue(group),
  )
  const groupPort = groupsForJobs(context, consumerGroups, groupCommands)
  const jobs: JobService = new JobService(context, groupPort, delayed, idFilter, reads)
  const steps = new TransactionSteps(context, {
    publishHandler,
    publisherRecorder,
    ackHandler,
    consumerGroups,
    idFilter,
    enqueuer: jobs.enqueuer,
    suspender: jobs.suspender,
  })
  const transactionHandler = new TransactionHandler(context, steps, consumerGroups, ackHandler)
  const httpTransactions = new HttpTransactions(context, steps, consumerGroups)
  const fences = new Fences(context, new OutboxLookback(context, consumerGroups, reads))
  const listing = new Listing(context, publisherRecorder, consumerGroups, jobs.queueWaits, (name, principal) =>
    jobs.queries.view(name, principal),
  )
  const groupQueries = new GroupQueries(context, listing, groupCommands, reads)
  const users = new UserCommands(context, consumerGroups, (nowMs) => {
    consumerGroups.handlePermissionsChanged(nowMs)
    jobs.handlePermissionsChanged()
  })
  const producerSweep = new ProducerSweep(context)
  const dedupePublisher = new DedupePublisher(context, publishHandler, publisherRecorder, idFilter)
  const sessionStore = new SessionStore(context, sessions, publishHandler, dedupePublisher)
  const scheduleRunner: ScheduleRunner = new ScheduleRunner(context, {
    publishHandler,
    jobs: jobs.enqueuer,
    openIn: (name, batch, offsets) => {
      const message = { topic: topicOf(batch), key: consumerGroups.keyAt(batch, 0) }
      return openIn(state, state.groups.get(name), consumerGroups.coordinatorOf(name), message, offsets)
    },
    hasWorkers: (name, nowMs) => {
      const coordinator = consumerGroups.coordinatorOf(name)
      return coordinator !== undefined && (coordinator.members.size > 0 || coordinator.holders.hasHttpWorkers(nowMs))
    },
  })
  const scheduleRequests = new ScheduleRequests(context, scheduleRunner)
  const timed = [
    sessions,
    consumerGroups,
    consumerGroups.waitingResults,
    consumerGroups.losses,
    failFast,
    delayed,
    producerSweep,
    scheduleRunner,
    publisherRecorder,
    idLimit,
    uptime,
    ...jobs.timed,
  ]
  const httpWorkers = new HttpWorkerCommands(context, consumerGroups, jobs.requests, jobs.deaths, reads)
  const ends: ConnectionEnds = new ConnectionEnds(context, role, {
    fences,
    openReads: jobs.openReads,
    subscribeHandler,
    consumerGroups,
    sessions,
  })
  return {
    context,
    publisherRecorder,
    publishHandler,
    sessions,
    expiry,
    uptime,
    ackHandler,
    subscribeHandler,
    retention,
    consumerGroups,
    joinHandler,
    transactionHandler,
    fences,
    failFast,
    jobs,
    httpWorkers,
    reads,
    groupCommands,
    groupQueries,
    users,
    sessionStore,
    producerSweep,
    delayed,
    timed,
    dedupePublisher,
    idFilter,
    scheduleRunner,
    scheduleRequests,
    listing,
    httpTransactions,
    ends,
  }
}
