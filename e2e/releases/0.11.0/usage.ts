// The new names and members of release 0.11.0, as a program in strict TypeScript used them. The file never changes: it
// is compiled, not run.
import { createServer } from 'node:http'
import {
  type ChildJob,
  connect,
  type NodeResponse,
  type QueueJob,
  type ServeOutputOptions,
  type SuspendOptions,
  type SuspendWithChildren,
} from '@gomq/client'
import { admin } from '@gomq/client/admin'

const mq = await connect('gomq://127.0.0.1:9000')
const rate = { count: 5e6, perMs: 86_400_000, burst: 5e6, costPerJob: 250 }
const [turns, tools] = [mq.queue<string>('turns', { rate, tenants: { rate } }), mq.queue<string>('tools')]
turns.work(async (job: QueueJob<string, string, string>) => {
  job.charge(900)
  if (job.checkpoint === 'asked') return
  const child: ChildJob = { queue: 'tools', value: job.value, delayMs: 100, unique: 'search' }
  const options = { children: [child], checkpoint: 'asked', exclusive: true } satisfies SuspendWithChildren
  await job.suspend(options)
})
tools.work(async (job) => {
  const options: SuspendOptions = { after: [await turns.add('why')], exclusive: false }
  await job.suspend(options)
})
mq.worker('prompts', { group: 'prompts', rate }, (message) => message.charge(1))
await turns.setTenant('acme', { rate })
const [tenant] = await turns.tenants()

const added = await turns.add('how', { unique: 'one' })
const serving: ServeOutputOptions = { showErrors: true }
createServer((_, response: NodeResponse) => added.serveOutput(response, serving))
const page: Response = await turns.find('one').serveOutput(new Request('http://127.0.0.1/'))

const { wait } = await admin(mq).jobs.get(added.id)
const { missedQos0At } = await admin(mq).groups.get('prompts')
void [tenant?.used, tenant?.heldUntil, tenant?.rate?.costPerJob, page, wait?.rate, wait?.used, missedQos0At]
