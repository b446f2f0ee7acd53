import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { test } from 'vitest'
import { expectTable } from '../../support/clients/sample-values.js'
import { startDatabase } from '../../support/processes/database.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

test('through the outbox, a value arrives as the table says, or its sender is told', async (context) => {
  const { pool, commit } = await startDatabase(context)
  await using mq = await connect((await embeddedBroker()).url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const relay = outbox.relay(pool, mq)
  context.onTestFinished(() => relay.close())
  const [messages, queue] = [await mq.subscribe('t'), mq.queue('q')]
  const next = async () => (await messages.next()).value!.value
  await expectTable({
    outboxPublish: (value) => commit((tx) => outbox.publish(tx, 't', value)).then(next),
    outboxAdd: async (value) => {
      const { id } = await commit((tx) => outbox.add(tx, queue, value))
      // The relay sends in order, so this message comes after the job.
      await commit((tx) => outbox.publish(tx, 't', '')).then(next)
      return (await queue.job(id).get()).value
    },
  })
  await relay.close()
})
