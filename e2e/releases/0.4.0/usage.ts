// What release 0.4.0 exports beside the names of 0.3.0, as a program in strict TypeScript used it. It never changes: it
// is compiled, not run.
import {
  type AckOptions,
  type BatchOptions,
  connect,
  type FoundJob,
  type GroupMessage,
  type Job,
  type JobEnd,
  type JobOptions,
  type JobState,
  type JobStatus,
  type JobWaitOptions,
  type PostponeOptions,
  type PublishOptions,
  type Rate,
  type RequestCall,
  type ServerAddress,
  type StandardSchema,
  type TenantChange,
  type TenantInfo,
  type TenantListOptions,
  type TenantSettings,
} from '@gomq/client'
import { admin } from '@gomq/client/admin'
import {
  createOutbox,
  type Database,
  type Outbox,
  type OutboxJob,
  type OutboxMessage,
  type OutboxStatus,
  type Relay,
} from '@gomq/postgres'

const mq = await connect('gomq://127.0.0.1:9000')
const group = mq.group('g')

const adding: JobOptions = { unique: 'one', keepMs: 1000, after: ['id'], delayMs: 1, key: null }
const job: Job<{ url: string }, number> = await group.add<{ url: string }, number>('a', { month: 1 }, adding)
const waiting: JobWaitOptions = { timeoutMs: 1 }
const url: string = (await job.result(waiting)).url
const found: FoundJob<string, string> = group.find<string, string>('one')
const status: JobStatus<string> = await found.status()
const states: JobState[] = [status.state]
for await (const { state } of group.job(job.id).watch()) states.push(state)
const isCancelled: boolean = await job.cancel()

const rate: Rate = { count: 30, perMs: 60_000 }
const tenants: TenantSettings = { by: { topicLevel: 2 }, inWorkMax: 5, rate }
const acking: AckOptions = { result: 1 }
const pausing: PostponeOptions = { wholeTenant: true }
mq.worker<number>('a', { group: 'g', rate, tenants, mqttErrors: 'retry', parseJson: true }, async (message) => {
  message.progress(message.value.toFixed())
  for await (const end of message.results<string>()) end satisfies JobEnd<string>
  const passed: PublishOptions = { key: message.key }
  await mq.publish('b', message.jobId, passed)
  await mq.publish('b', message.tenant, { key: message.key, headers: message.headers })
  const tx = mq.transaction()
  tx.add<string>('g', 'a', 1, { after: [tx.add(group, 'a', 2)] })
  await tx.ack(message, acking).commit()
  await message.postpone(1, pausing)
  await message.ack({ result: 2 })
}).on('cancelled', ({ message }) => message.offset)

const batch: BatchOptions = { size: 100, waitMs: 50 }
mq.worker<number>('a', { group: 'g', batch }, (messages) => messages.map(({ value }) => value.toFixed()))
mq.worker('a', { group: 'g', batch }, (messages: GroupMessage<string>[]) => messages.length)
declare const schema: StandardSchema<string, number>
const typed = mq.topic('a', schema)
typed.worker({ group: 'g', batch }, (messages) => messages.map(({ value }) => value.toFixed()))
await group.add(typed, '1')

const change: TenantChange = { isPaused: true, rate: false, inWorkMax: null }
await group.setTenant('acme', change)
const listing: TenantListOptions = { limit: 1 }
const busiest: TenantInfo[] = await group.tenants(listing)
await admin(mq).policies.set('a/#', { keepAckedMs: 1000 })

declare const database: Database
const outbox: Outbox = createOutbox({ schema: 'shop' })
const rows: [OutboxMessage, OutboxJob] = [
  await outbox.publish(database, 'a', 1, { key: 'k' }),
  await outbox.add(database, 'g', 'a', 1, adding),
]
for (const row of rows) await outbox.cancel(database, row)
const relay: Relay = outbox.relay(database, mq)
const counts: OutboxStatus = await outbox.status(database)
await relay.close()

declare const others: [RequestCall, ServerAddress]
void [url, isCancelled, busiest, counts, others]
