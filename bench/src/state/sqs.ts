import type { SQS } from '@aws-sdk/client-sqs'
import { usageOf } from '../servers/process-usage.js'
import { median } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { JsonCalls } from './json-calls.js'
import type { Row, StateContext } from './state-context.js'

const BODIES = Array.from({ length: 10 }, () => 'x'.repeat(500))
const RUNS = 3

/** The messages of one run at most. */
const MESSAGES_MAX = 5_000

/** Sends a batch, receives one and deletes it. @returns the number of deleted messages */
type Round = () => Promise<number>

type SqsCalls = Pick<SQS, 'createQueue' | 'sendMessageBatch' | 'receiveMessage' | 'deleteMessageBatch'>

/**
 * Callers send, receive and delete messages of 500 bytes in batches of ten. Our own routes and SQS take turns. SQS is
 * called through the SDK, and also through the client of our routes, which leaves out what the SDK itself costs.
 */
export async function sqs(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info', args: ['--sqs', 'on'] })
  using calls = new JsonCalls(broker.httpAddress)
  const sdk = new (await import('@aws-sdk/client-sqs')).SQS({
    endpoint: `http://${broker.httpAddress}`,
    region: 'us-east-1',
    credentials: { accessKeyId: 'test', secretAccessKey: 'test' },
  })
  const ways = Object.entries({
    'our HTTP routes': ownRound(calls, 'own'),
    'SQS, same HTTP client': await sqsRound(plainSqs(calls), 'plain'),
    'SQS, JavaScript SDK': await sqsRound(sdk, 'sdk'),
  })
  const messages = Math.min(context.entries, MESSAGES_MAX)
  const measure = async (round: Round, callers: number) => {
    const [startedMs, before] = [performance.now(), usageOf([broker.pid]).cpuSec]
    let done = 0
    const call = async () => {
      while (done < messages) done = (await round()) + done
    }
    await Promise.all(Array.from({ length: callers }, call))
    const rate = (1000 * done) / (performance.now() - startedMs)
    return { rate, cpuUs: (1e6 * (usageOf([broker.pid]).cpuSec - before)) / done }
  }
  for (const [, round] of [...ways, ...ways]) await measure(round, 8)
  const rows: Row[] = []
  for (const callers of [16, 1]) {
    const runs = ways.map(() => [] as { rate: number; cpuUs: number }[])
    for (let run = 0; run < RUNS; run++) {
      context.onProgress(`${callers} callers`, run / RUNS)
      for (const [i, [, round]] of ways.entries()) runs[i]!.push(await measure(round, callers))
    }
    const rates = runs.map((each) => median(each.map(({ rate }) => rate)))
    for (const [i, [through]] of ways.entries())
      rows.push({
        through,
        callers,
        'messages/s': Math.round(rates[i]!),
        'against our routes': (rates[i]! / rates[0]!).toFixed(2),
        'broker CPU us each': Math.round(median(runs[i]!.map(({ cpuUs }) => cpuUs))),
      })
  }
  sdk.destroy()
  return rows
}

function ownRound(calls: JsonCalls, queue: string): Round {
  type Items = { readonly items: readonly { readonly receipt: string; readonly ok: boolean }[] }
  return async () => {
    await calls.send('POST', '/v1/jobs/add-all', { queue, jobs: BODIES.map((body) => ({ body })) })
    const taken = await calls.send<Items>('POST', '/v1/groups/take', { queue, max: 10, waitMs: 20_000 })
    const items = taken.items.map(({ receipt }) => ({ receipt, outcome: 'done' }))
    return (await calls.send<Items>('POST', '/v1/groups/settle', { items })).items.filter(({ ok }) => ok).length
  }
}

async function sqsRound(api: SqsCalls, QueueName: string): Promise<Round> {
  const { QueueUrl } = await api.createQueue({ QueueName })
  return async () => {
    await api.sendMessageBatch({ QueueUrl, Entries: BODIES.map((MessageBody, i) => ({ Id: `${i}`, MessageBody })) })
    const { Messages = [] } = await api.receiveMessage({ QueueUrl, MaxNumberOfMessages: 10, WaitTimeSeconds: 20 })
    const Entries = Messages.map(({ ReceiptHandle }, i) => ({ Id: `${i}`, ReceiptHandle }))
    return (await api.deleteMessageBatch({ QueueUrl, Entries })).Successful!.length
  }
}

/** A broker without users accepts any signature. */
export function plainSqs(calls: JsonCalls): SqsCalls {
  const action = (name: string) => (input: object) =>
    calls.send<never>('POST', '/', input, {
      'content-type': 'application/x-amz-json-1.0',
      'x-amz-target': `AmazonSQS.${name}`,
      authorization:
        'AWS4-HMAC-SHA256 Credential=test/20260101/us-east-1/sqs/aws4_request, SignedHeaders=host, Signature=0',
    })
  return {
    createQueue: action('CreateQueue'),
    sendMessageBatch: action('SendMessageBatch'),
    receiveMessage: action('ReceiveMessage'),
    deleteMessageBatch: action('DeleteMessageBatch'),
  }
}
