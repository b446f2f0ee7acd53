import { pino } from 'pino'
import { expect, test } from 'vitest'
import { startBroker } from '../harness/broker-process.js'
import { GroupConsumer } from '../harness/group-consumer.js'
import { call, publish } from '../harness/http-client.js'

test('lost consumers and dead letters are logged, and text of clients is escaped', async () => {
  const lines: Record<string, unknown>[] = []
  const log = pino({ level: 'info' }, { write: (line) => void lines.push(JSON.parse(line)) })
  const broker = await startBroker([], undefined, log)
  const consumer = await GroupConsumer.join(broker.tcp.port, 'mail', { filters: ['jobs'] }, 'worker\n1')
  for (const body of ['1', '2']) await publish(broker, { topic: 'jobs', body })
  const [first] = await consumer.take(2)
  await consumer.settle([first!], 'dead', 'SMTP 550\nno such user')
  await expect
    .poll(() => lines)
    .toContainEqual(
      expect.objectContaining({
        ...{ level: 40, msg: 'a group has given up messages, which are dead letters now' },
        ...{ group: 'mail', messages: 1, topic: 'jobs', offset: first!.offset, attempts: 1 },
        reason: 'SMTP 550\\u{a}no such user',
      }),
    )
  consumer.close()
  await expect
    .poll(() => lines)
    .toContainEqual(
      expect.objectContaining({
        ...{ level: 40, msg: 'a consumer of a group was lost; others get its messages' },
        ...{ group: 'mail', clientId: 'worker\\u{a}1', messages: 1, reason: 'the connection to the consumer was lost' },
      }),
    )
})

test('the log names a dead job, and keeps for a queue the texts that programs compare', async () => {
  const lines: Record<string, unknown>[] = []
  const log = pino({ level: 'info' }, { write: (line) => void lines.push(JSON.parse(line)) })
  const broker = await startBroker([], undefined, log)
  const { id } = (await call(broker, 'POST', '/v1/jobs', { queue: 'q', body: '1' })).json
  const worker = await GroupConsumer.join(broker.tcp.port, '$queues/q', {}, 'worker')
  await worker.settle(await worker.take(1), 'dead', 'no such user')
  const died = { msg: 'a group has given up messages, which are dead letters now', group: '$queues/q', jobId: id }
  await expect.poll(() => lines).toContainEqual(expect.objectContaining(died))
  worker.close()
  const lost = { reason: 'the connection to the consumer was lost', jobError: 'the connection to the worker was lost' }
  await expect.poll(() => lines).toContainEqual(expect.objectContaining(lost))
})
