// What release 0.6.0 exports beside the names of 0.5.0, as a program in strict TypeScript used it. It never changes: it
// is compiled, not run.
import {
  type JobFilter,
  type JobKind,
  type JobKinds,
  type JobLogLine,
  type JobPage,
  type JobUpdateOptions,
  jobKind,
  type KindHandlers,
  type KindJob,
  type KindQueue,
  type QueueSet,
  type QueueWorker,
  sharedClient,
} from '@gomq/client'

const mq = sharedClient('gomq://127.0.0.1:9000', { username: 'shop' })
const kinds = { welcome: jobKind<{ to: string }, string>(), invoice: jobKind<number, number>() } satisfies JobKinds
type Kinds = typeof kinds
const mail: KindQueue<Kinds> = mq.queue('mail', { kinds, maxInterruptions: 3 })
const handlers: KindHandlers<Kinds> = {
  welcome: (job: KindJob<Kinds, 'welcome'>) => job.value.to,
  invoice: (job) => job.log('%d cents', job.value),
}
mail.work(handlers)
const sent: string = await (await mail.add({ to: 'ann' }, { kind: 'welcome', attemptTimeoutMs: 1000 })).result()

const words = mq.queue<string, number>('words')
const worker: QueueWorker<string, number> = words.work(({ value }) => value.length)
worker.on('dead', ({ message }) => message.id)
await words.schedule('week', { cron: '@daily', startAt: new Date(), endAt: Date.now(), maxRuns: 7 }, 'day')
const job = await words.add('draft')
const change: JobUpdateOptions<string> = { value: 'final', delayMs: 1, priority: 9 }
await job.update(change)
const lines: JobLogLine[] = await job.logs()
if (!(await words.isPaused())) await words.whenEmpty({ timeoutMs: 1000 })

const all: QueueSet = mq.queues(['mail', 'words'])
const filter: JobFilter = { states: ['dead'], kind: 'welcome', tenant: 'acme', since: 0, until: new Date() }
const page: JobPage = await all.page({ ...filter, limit: 10 })
const left: number = (await all.counts(filter)).dead - (await all.retry(filter))

declare const kind: JobKind<JobKinds[string], string>
void [sent, lines, page, left, kind]
