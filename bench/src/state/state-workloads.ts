import { archive } from './archive.js'
import { backlogStart } from './backlog-start.js'
import { capacity } from './capacity.js'
import { coldBacklog, longReplay } from './cold-backlog/cold-backlog.js'
import { delayed } from './delayed.js'
import { flowsAndQueues } from './features/beside-bullmq.js'
import { features } from './features/features.js'
import { httpWorkers } from './http-workers.js'
import { ids } from './ids.js'
import { jobOutput } from './job-output.js'
import { jobs } from './jobs.js'
import { memory } from './memory.js'
import { namedSteps } from './named-steps.js'
import { network } from './network.js'
import { outboxRates } from './outbox.js'
import { outputReaders } from './output-readers.js'
import { pauses } from './pauses.js'
import { previews } from './previews.js'
import { pythonChildren } from './python-children.js'
import { pythonWorkers } from './python-workers.js'
import { queueLists } from './queue-lists.js'
import { recovery } from './recovery.js'
import { removedOutput } from './removed-output.js'
import { restart } from './restart.js'
import { sessions } from './sessions.js'
import { snapshotPauses } from './snapshot-pauses.js'
import { sqs } from './sqs.js'
import { start } from './start.js'
import type { Row, StateContext } from './state-context.js'
import { steadyLoad } from './steady-load.js'
import { tenantRate, tenantWait } from './tenants.js'
import { waitingJobs, waitingMemory } from './waiting-jobs.js'
import { writeAmplification } from './write-amplification.js'

/** Workloads about the broker's state. Each has its own table, and runs only if it is named. */
export const STATE_WORKLOADS: Readonly<Record<string, (context: StateContext) => Promise<Row[]>>> = {
  start,
  restart,
  recovery,
  network,
  'backlog-start': backlogStart,
  'cold-backlog': coldBacklog,
  'long-replay': longReplay,
  'snapshot-pauses': snapshotPauses,
  pauses,
  previews,
  features,
  'flows-and-queues': flowsAndQueues,
  steps: namedSteps,
  memory,
  capacity,
  'steady-load': steadyLoad,
  'write-amplification': writeAmplification,
  archive,
  delayed,
  ids,
  jobs,
  'job-output': jobOutput,
  'removed-output': removedOutput,
  'output-readers': outputReaders,
  'queue-lists': queueLists,
  'waiting-jobs': (context) => waitingJobs(context, 0),
  'waiting-tenants': (context) => waitingJobs(context, 2_000),
  'waiting-memory': waitingMemory,
  sessions,
  'http-workers': httpWorkers,
  'python-workers': pythonWorkers,
  'python-children': pythonChildren,
  sqs,
  outbox: outboxRates,
  'tenant-wait': tenantWait,
  'tenant-rate': tenantRate,
}
