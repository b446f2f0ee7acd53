// What release 0.7.0 exports beside the names of 0.6.0, as a program in strict TypeScript used it. It never changes: it
// is compiled, not run.
import {
  connect,
  type JobEndOptions,
  type QueueEvent,
  type QueueEvents,
  type QueueEventsOptions,
  type QueueWorkerInfo,
} from '@gomq/client'
import type { RunningMessages } from '@gomq/protocol'

const mq = await connect('gomq://127.0.0.1:9000')
const pages = mq.queue<{ page: number }>('pages', { events: true })
pages.work((job) => job.update({ value: { page: job.value.page + 1 } })).on('active', () => {})
await pages.set({ rate: { count: 1000, perMs: 86_400_000, burst: 1000 } })
const workers: QueueWorkerInfo[] = await pages.workers()

const parent = await pages.add({ page: 1 }, { after: [await pages.add({ page: 0 })], onChildFailure: 'wait' })
const whole: JobEndOptions = { children: true }
await parent.cancel(whole)
await parent.remove(whole)

const options: QueueEventsOptions = { name: 'audit', from: 'earliest', untilEnd: true }
const events: QueueEvents = await pages.events(options)
const seen: QueueEvent[] = []
for await (const event of events) seen.push(event)
await events.close({ forget: true })
for await (const job of pages.jobs({ states: ['done'], sortBy: 'ended' })) void job.id
await pages.delete()

declare const running: RunningMessages
void [workers, running]
