import { expect, test } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'
import { sqsClient } from '../../support/clients/sqs.js'

test('a take with the same Idempotency-Key gets the same jobs, with their checkpoints and new payloads', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const send = async (method: string, path: string, body: object, key = '') => {
    const headers = { 'content-type': 'application/json', ...(key && { 'idempotency-key': key }) }
    const response = await fetch(`${broker.httpUrl}/v1/${path}`, { method, headers, body: JSON.stringify(body) })
    return (await response.json()) as { items: { id: string; receipt: string }[] }
  }
  const take = async (key: string, more = {}) =>
    (await send('POST', 'groups/take', { queue: 'q', max: 3, ...more }, key)).items
  const queue = mq.queue('q', { maxAttempts: 2 })
  const [, updated] = await queue.addAll([1, 2, 3, 4].map((value) => ({ value, kind: `kind ${value}` })))
  const [{ id, receipt }] = (await take('first', { max: 1 })) as [{ id: string; receipt: string }]
  await send('PUT', 'jobs/update', { id, receipt, checkpoint: 'half' })
  await send('POST', 'groups/settle', { items: [{ receipt, outcome: 'returned' }] })
  await updated!.update({ value: 'new' })

  const items = await take('second')
  expect(items).toMatchObject([
    { value: 1, checkpoint: 'half', maxAttempts: 2 },
    { value: 'new', kind: 'kind 2' },
    { value: 3 },
  ])
  expect(await take('second')).toEqual(items)
  expect(await take('second', { pid: 7 }), 'another process').toMatchObject([{ value: 4 }])
})

async function sqsWith(QueueName: string, Attributes: Record<string, string>) {
  const { broker } = await queueWorld({ http: true, options: { sqs: 'on' } })
  const sqs = sqsClient({ httpUrl: broker.httpUrl! }, {}, { maxAttempts: 2 })
  const { QueueUrl } = await sqs.createQueue({ QueueName, Attributes })
  for (const id of ['1', '2']) await sqs.sendMessage({ QueueUrl, MessageBody: id, MessageGroupId: id })
  return { sqs, QueueUrl }
}

test('a ReceiveMessage with the same ReceiveRequestAttemptId gets the same message of a FIFO queue', async () => {
  const { sqs, QueueUrl } = await sqsWith('q.fifo', { FifoQueue: 'true', ContentBasedDeduplication: 'true' })
  const receive = async (id: string) => (await sqs.receiveMessage({ QueueUrl, ReceiveRequestAttemptId: id })).Messages
  const first = await receive('a')
  expect([first, await receive('a'), await receive('b')]).toMatchObject([[{ Body: '1' }], first, [{ Body: '2' }]])
})

test('an SDK that has lost the answer to ReceiveMessage gets the same message with its retry', async () => {
  const { sqs, QueueUrl } = await sqsWith('q', {})
  let answers = 0
  sqs.middlewareStack.add(
    (next) => async (call) => {
      const answer = await next(call)
      if (++answers === 1) throw Object.assign(new Error('the answer is lost'), { code: 'ECONNRESET' })
      return answer
    },
    { step: 'deserialize' },
  )
  const receive = async () => (await sqs.receiveMessage({ QueueUrl })).Messages
  expect([await receive(), await receive(), answers]).toMatchObject([[{ Body: '1' }], [{ Body: '2' }], 3])
})
