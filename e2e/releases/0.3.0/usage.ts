// What release 0.3.0 exports beside the names of 0.2.0, as a program in strict TypeScript used it. It never changes: it
// is compiled, not run.
import {
  type ClientHook,
  type CloseOptions,
  connect,
  type Delayed,
  type DelayedMessage,
  type Delivery,
  type Group,
  type GroupListOptions,
  type HandlerFile,
  InvalidMessageError,
  InvalidValueError,
  type MessageInWork,
  type OnInvalid,
  type PublishCall,
  type PublishOutcome,
  type ReplyOptions,
  type RequestOptions,
  type Schedule,
  type ScheduledMessageOptions,
  type ScheduleOptions,
  type Schedules,
  type SchemaInput,
  type SchemaIssue,
  type SchemaOutput,
  type SchemaResult,
  type StandardSchema,
  TypedGroupMessage,
  type TypedGroupOptions,
  TypedGroupSubscription,
  TypedMessage,
  type TypedSubscribeOptions,
  TypedSubscription,
  type TypedTopic,
  type TypedWorkerOptions,
  type WaitingMessage,
} from '@gomq/client'

declare const hook: ClientHook
const mq = await connect('gomq://127.0.0.1:9000', { hooks: [hook] })

const { offset } = await mq.publish('a', 1, { delayMs: 1, dedupeId: 'id', replace: true, maxWaitMs: 1 })
const { isDuplicate } = await mq.publish('a', 1, { deliverAt: new Date(), dedupeId: 'id', dedupeMs: 1 })
const delayed: Delayed = mq.delayed('a')
const page: GroupListOptions = { limit: 1 }
const later: DelayedMessage[] = await delayed.list(page)
const counts: number[] = [await delayed.cancel(offset), await delayed.deliverNow([offset])]

const when: ScheduleOptions = { cron: '@daily', timeZone: 'UTC', missed: 'all', skipWhileOpen: 'g', version: 1 }
const each: ScheduledMessageOptions = { qos: 1, key: 'k', headers: { h: 'v' }, ttlMs: 1 }
const schedule: Schedule = await mq.schedule('s', when, 'a', 1, each)
const runs: (Date | null)[] = [schedule.nextRun, schedule.lastRun]
const schedules: Schedules = mq.schedules
for (const { name } of await schedules.list())
  await Promise.all([schedules.pause(name), schedules.resume(name), schedules.run(name), schedules.remove(name)])

const group: Group = mq.group('g')
const jobs: [MessageInWork[], WaitingMessage[]] = [await group.inWork(page), await group.waiting(page)]
counts.push(await group.retry(offset), await group.cancel([offset]))
const file: HandlerFile = new URL('./handler.js', import.meta.url)
mq.worker('a', { group: 'g' }, file).on('lost', ({ message }) => message.offset)
mq.worker<{ id: number }>('a', { group: 'g' }, (message) => message.postpone(message.value.id))

const asking: RequestOptions = { timeoutMs: 1 }
const replying: ReplyOptions = { headers: { h: 'v' } }
await (await mq.request('a', 1, asking)).reply(2, replying)

declare const schema: StandardSchema<string, number>
const typed: TypedTopic<typeof schema> = mq.topic('a', schema)
const input: SchemaInput<typeof schema> = '1'
await typed.publish(input)
declare const options: [TypedSubscribeOptions, TypedGroupOptions, TypedWorkerOptions]
for await (const { value } of await typed.subscribe(options[0])) value satisfies SchemaOutput<typeof schema>
for await (const job of await typed.subscribe(options[1])) await job.ack()
typed.worker(options[2], ({ value }) => value.toFixed())

const closing: CloseOptions = { timeoutMs: 1 }
await mq.close(closing)

declare const others: [Delivery, PublishCall, PublishOutcome, OnInvalid, SchemaIssue, SchemaResult<number>]
void [isDuplicate, later, runs, jobs, others, InvalidMessageError, InvalidValueError]
void [TypedGroupMessage, TypedGroupSubscription, TypedMessage, TypedSubscription]
