// The new names and members of release 0.10.0, as a program in strict TypeScript used them. The file never changes: it
// is compiled, not run.
import {
  connect,
  type JobOutputItem,
  type JobOutputOptions,
  type QueueJob,
  type SuspendOptions,
  type TypedTopicOptions,
} from '@gomq/client'
import {
  admin,
  type ClientWill,
  type LiveTopicInfo,
  type NearTopic,
  type TopicActivity,
  type TopicPublisher,
  type ValueStart,
} from '@gomq/client/admin'

const mq = await connect('gomq://127.0.0.1:9000')
const [answers, approvals] = [mq.queue<string>('answers'), mq.queue<string>('approvals')]
answers.work(async (job: QueueJob<string, string, string>) => {
  await job.write(`postponed ${job.postponements} times`)
  if (job.checkpoint === 'asked') return
  const tx = mq.transaction()
  await tx.suspend(job, { after: [tx.add(approvals, job.value)], checkpoint: 'asked' }).commit()
})
approvals.work(async (job) => {
  const options: SuspendOptions = { after: [await answers.add('why')], onChildFailure: 'fail' }
  await job.suspend(options)
})
const added = await answers.add('how')
const from: JobOutputOptions = { after: undefined, timeoutMs: 1000 }
const items: JobOutputItem<string>[] = []
for await (const item of added.output<string>(from)) items.push(item)
await approvals.find('one').complete('approved')
const { children } = await added.status()

const { clients, topics } = admin(mq)
await clients.disconnect('till-7')
const { live, nearTopics } = await topics.why('meters/a')
export type Names = [TypedTopicOptions, ClientWill, LiveTopicInfo, NearTopic, TopicActivity, TopicPublisher, ValueStart]
void [children, live, nearTopics]
