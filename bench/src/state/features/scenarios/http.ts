import { plainSqs } from '../../sqs.js'
import { change, type Feature, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { countOf, inBulks, inParallel, leaves, orderOf, type Page } from '../steps.js'

const CALLERS = 10
/** The most messages in one call of SQS. */
const SQS_BATCH = 10

/** The HTTP API and SQS. */
export const HTTP: readonly Scenario[] = [
  {
    name: 'single requests',
    size: 3_000,
    features: [
      change(
        'HTTP',
        'add',
        (s) => inParallel(s.size, CALLERS, (i) => s.http.send('POST', '/v1/jobs', { queue: s.name, body: orderOf(i) })),
        leaves('queued'),
      ),
      change('HTTP', 'take and settle', (s) => takeAndSettle(s, 1), leaves('done')),
      change(
        'HTTP',
        'publish',
        (s) =>
          inParallel(s.size, CALLERS, (i) => s.http.send('POST', '/v1/publish', { topic: s.name, body: orderOf(i) })),
        { count: (s) => countOf(s.admin.messages.read(s.name)) },
      ),
    ],
  },
  {
    name: 'bulk requests',
    size: 30_000,
    features: [
      change('HTTP', 'add', (s) => addAll(s, () => ({})), leaves('queued')),
      change('HTTP', 'take and settle 100 at a time', (s) => takeAndSettle(s, 100), leaves('done')),
      change(
        'HTTP',
        'add with mixed options',
        (s) => addAll(s, (i) => ({ kind: `kind-${i % 5}`, priority: i % 3, unique: `order-${i}` })),
        leaves('queued'),
      ),
      change('HTTP', 'publish', publishBatches, { count: (s) => countOf(s.admin.messages.read(s.name)) }),
      change('HTTP', 'read server-sent events', readEvents),
    ],
  },
  {
    name: 'batches of ten',
    size: 5_000,
    features: [
      ...sqsFeatures('standard', () => ({})),
      ...sqsFeatures('FIFO', (i) => ({ MessageGroupId: `customer-${i % 100}`, MessageDeduplicationId: `${i}` })),
    ],
  },
]

function addAll({ http, name, size }: Stage, optionsOf: (i: number) => object): Promise<void> {
  return inBulks(size, (numbers) =>
    http.send('POST', '/v1/jobs/add-all', {
      queue: name,
      jobs: numbers.map((i) => ({ body: orderOf(i), ...optionsOf(i) })),
    }),
  )
}

function publishBatches({ http, name, size }: Stage): Promise<void> {
  return inBulks(size, (numbers) =>
    http.send('POST', '/v1/publish/batch', { topic: name, messages: numbers.map((i) => ({ body: orderOf(i) })) }),
  )
}

/** Repeats `round`, which returns a number of messages, until these add up to `count`. */
async function drain(count: number, round: () => Promise<number>): Promise<number> {
  let done = 0
  await inParallel(CALLERS, CALLERS, async () => {
    while (done < count) done = (await round()) + done
  })
  return done
}

function takeAndSettle({ http, name, size }: Stage, max: number): Promise<number> {
  return drain(size, async () => {
    const taken = await http.send<Page<{ receipt: string }>>('POST', '/v1/groups/take', {
      queue: name,
      max,
      waitMs: 10,
    })
    const items = taken.items.map(({ receipt }) => ({ receipt, outcome: 'done' }))
    if (items.length > 0) await http.send('POST', '/v1/groups/settle', { items })
    return items.length
  })
}

async function readEvents({ broker, name, size }: Stage): Promise<number> {
  const { body } = await fetch(`http://${broker.addresses.http}/v1/subscribe?topic=${name}&from=earliest`)
  let count = 0
  // Each payload has one address.
  for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
    count += chunk.split('@').length - 1
    if (count >= size) break
  }
  return count
}

function sqsFeatures(kind: 'standard' | 'FIFO', optionsOf: (i: number) => object): Feature[] {
  const nameOf = ({ name }: Stage) => (kind === 'FIFO' ? `${name}.fifo` : name)
  const open = async (stage: Stage) => {
    const sqs = plainSqs(stage.http)
    const Attributes = kind === 'FIFO' ? { FifoQueue: 'true' } : {}
    return { sqs, QueueUrl: (await sqs.createQueue({ QueueName: nameOf(stage), Attributes })).QueueUrl }
  }
  const send = async (stage: Stage) => {
    const { sqs, QueueUrl } = await open(stage)
    let next = 0
    await inParallel(stage.size / SQS_BATCH, CALLERS, () => {
      const entryOf = (i: number) => ({ Id: `${i}`, MessageBody: JSON.stringify(orderOf(i)), ...optionsOf(i) })
      return sqs.sendMessageBatch({ QueueUrl, Entries: Array.from({ length: SQS_BATCH }, () => entryOf(next++)) })
    })
  }
  const receive = async (stage: Stage) => {
    const { sqs, QueueUrl } = await open(stage)
    return drain(stage.size, async () => {
      const { Messages = [] } = await sqs.receiveMessage({ QueueUrl, MaxNumberOfMessages: SQS_BATCH })
      const Entries = Messages.map(({ ReceiptHandle }, i) => ({ Id: `${i}`, ReceiptHandle }))
      return Entries.length === 0 ? 0 : (await sqs.deleteMessageBatch({ QueueUrl, Entries })).Successful!.length
    })
  }
  return [
    change('SQS', `send to a ${kind} queue`, send, {
      count: async (s) => (await s.mq.queue(nameOf(s)).counts()).queued,
    }),
    change('SQS', `receive and delete from a ${kind} queue`, receive),
  ]
}
