// What release 0.5.0 exports beside the names of 0.4.0, as a program in strict TypeScript used it. It never changes: it
// is compiled, not run.
import {
  connect,
  type JobCounts,
  type JobDetails,
  type JobListOptions,
  type JobRemoveOptions,
  type JobTraits,
  type KeepLimit,
  type KeepSettings,
  type Queue,
  type QueueJob,
  type QueueJobOptions,
  type QueueOptions,
  type QueueScheduleOptions,
  type QueueWorkerOptions,
} from '@gomq/client'
import type {
  CancelResult,
  JobOwner,
  JobQuery,
  NewQueueJob,
  QueueInfo,
  ScheduleRunInfo,
  Trouble,
  Troubles,
} from '@gomq/client/admin'
import {
  createOutbox,
  type Database,
  type OutboxJobAddress,
  type OutboxJobStatus,
  type OutboxQueue,
  type TrackedJob,
} from '@gomq/postgres'

const mq = await connect('gomq://127.0.0.1:9000')
const done: KeepLimit = { count: 10, ms: 1000 }
const keep: KeepSettings = { done }
const settings: QueueOptions = { keep, maxAttempts: 3, tenants: true, rate: { count: 1, perMs: 1, burst: 2 } }
const emails: Queue<string, number> = mq.queue<string, number>('emails', settings)

const traits: JobTraits = { kind: 'welcome', tenant: 'acme', priority: 9, maxAttempts: 2, retry: { delaysMs: [1] } }
const adding: QueueJobOptions = { ...traits, unique: 'one', uniqueWhile: 'waiting' }
const job = await emails.add('ann', { after: await emails.addAll([{ value: 'bob', ...adding }]) })
const details: JobDetails<string, number> = await job.get()
await Promise.all([job.retry(), job.runNow(), job.remove(), emails.pause(), emails.resume()])

const working: QueueWorkerOptions = { concurrency: 2 }
emails.work((each: QueueJob<string>) => each.value.length + each.priority, working)
emails.work((jobs) => jobs.map(({ id }) => id), { batch: { size: 2 } })
const when: QueueScheduleOptions = { everyMs: 1000, skipWhileOpen: true }
await emails.schedule('digest', when, 'all', traits)

const counts: JobCounts = await emails.counts()
const listing: JobListOptions = { states: ['dead'], order: 'newest', limit: 1 }
for await (const { result } of emails.jobs(listing)) result?.toFixed()
const removing: JobRemoveOptions = { states: ['done'] }
const removed: number = await emails.remove(removing)

declare const database: Database
const outbox = createOutbox()
const named: OutboxQueue = { queue: 'emails', ...settings }
await outbox.add(database, named, 'ann', adding)
const address: OutboxJobAddress = { queue: 'emails', id: (await outbox.add(database, emails, 'bob')).id }
const tracked: TrackedJob<number> = outbox.job<number>(database, mq, address)
const status: OutboxJobStatus = await tracked.status()

declare const others: [CancelResult, JobOwner, JobQuery, NewQueueJob, QueueInfo, ScheduleRunInfo, Trouble, Troubles]
void [details, counts, removed, status, others]
