import type { Broker } from '../../broker.js'
import type { Authentication } from '../../clients/authentication.js'
import type { PolicyDryRun } from '../../maintenance/policy-dry-run.js'
import type { StatsHistory } from '../../measuring/stats-history.js'
import { alertList } from './alerts/alert-list.js'
import type { AlertMonitor } from './alerts/alert-monitor.js'
import { archiveStatus } from './archive-status.js'
import { brokerHandlers } from './broker-handlers.js'
import { clientHandlers } from './clients/client-handlers.js'
import { connectionHandlers } from './clients/connection-handlers.js'
import { erasureHandlers } from './erasing/erasure-handlers.js'
import type { ErasureRuns } from './erasing/erasure-runs.js'
import { deadCauses } from './groups/dead-letter-causes.js'
import { groupHandlers } from './groups/group-handlers.js'
import { httpWorkerHandlers } from './groups/http-worker-handlers.js'
import { messageChangeHandlers } from './groups/message-changes.js'
import { messageListHandlers } from './groups/message-lists.js'
import { tenantHandlers } from './groups/tenant-handlers.js'
import type { Handlers } from './handler.js'
import { addingHandlers } from './jobs/enqueue-handlers.js'
import { jobHandlers } from './jobs/job-handlers.js'
import { outputHandlers } from './jobs/output-handlers.js'
import { queueHandlers } from './jobs/queue-handlers.js'
import { stepHandlers } from './jobs/step-handlers.js'
import { workerStepHandlers } from './jobs/worker-step-handlers.js'
import { delayedHandlers } from './messages/delayed-handlers.js'
import { messageHistory } from './messages/message-history.js'
import { messagePage } from './messages/message-page.js'
import { messageSearch } from './messages/message-search.js'
import { nextDelayed } from './messages/next-delayed.js'
import { scheduleHandlers } from './schedule-handlers.js'
import { diskUsage } from './topics/disk-usage.js'
import { policyHandlers } from './topics/policy-handlers.js'
import { Censuses } from './topics/topic-census.js'
import { topicDeletion } from './topics/topic-deletion.js'
import { topicExplanation } from './topics/topic-explanation.js'
import { topicListHandlers } from './topics/topic-lists.js'
import { userHandlers } from './user-handlers.js'

/** What the handlers work on. */
export interface AdminParts {
  readonly broker: Broker
  /** The option `--environment`. */
  readonly environment?: string | undefined
  /** Largest value of one message. */
  readonly messageBytesMax: number
  /** Checks and hashes passwords; see `BrokerOptions.authentication`. */
  readonly authentication?: Authentication | undefined
  /** Encrypts the access key ids of SQS clients. Without it none can be made. */
  readonly sqsSecret?: string | undefined
  /** Surveys the log for other policies. Without it no policy removes anything, and a dry run is refused. */
  readonly dryRun?: PolicyDryRun | undefined
  /** The samples of the last day. Without it the history is empty. */
  readonly history?: StatsHistory
  /** Finds the alerts. Without it, health and metrics count none. */
  readonly alerts?: AlertMonitor
  /** Carries out erasures. Without it the handlers begin to do that. */
  readonly erasures?: ErasureRuns
}

/** The handlers of all admin operations. */
export function adminHandlers({
  broker,
  messageBytesMax,
  authentication,
  sqsSecret,
  environment,
  dryRun,
  history,
  alerts,
  erasures,
}: AdminParts): Handlers {
  const censuses = new Censuses(broker)
  return {
    readMessages: messagePage(broker),
    searchMessages: messageSearch(broker),
    getMessageHistory: messageHistory(broker),
    getDeadCauses: deadCauses(broker),
    deleteTopic: topicDeletion(broker),
    explainTopic: topicExplanation(broker),
    getNextDelayed: nextDelayed(broker),
    getArchive: archiveStatus(broker),
    getTroubles: alertList(broker, alerts),
    getDiskUsage: diskUsage(broker, censuses),
    ...topicListHandlers(broker, censuses),
    ...policyHandlers(broker, dryRun),
    ...erasureHandlers(broker, erasures),
    ...scheduleHandlers(broker, messageBytesMax),
    ...delayedHandlers(broker),
    ...addingHandlers(broker, messageBytesMax),
    ...jobHandlers(broker),
    ...outputHandlers(broker),
    ...stepHandlers(broker),
    ...workerStepHandlers(broker, messageBytesMax),
    ...queueHandlers(broker, history?.groups),
    ...tenantHandlers(broker),
    ...groupHandlers(broker, history?.groups),
    ...messageListHandlers(broker),
    ...messageChangeHandlers(broker),
    ...httpWorkerHandlers(broker, messageBytesMax),
    ...clientHandlers(broker),
    ...connectionHandlers(broker),
    ...userHandlers(broker, authentication, sqsSecret),
    ...brokerHandlers(broker, history, environment),
  }
}
