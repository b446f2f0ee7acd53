import { connect } from 'gomq'
import { admin } from 'gomq/admin'
import { z } from 'zod'

const mq = await connect(process.env['GOMQ_URL'] ?? 'gomq://127.0.0.1:9000')

// Compaction could remove a reading before the worker has seen it, so readings and states have separate topics.
const { policies } = admin(mq)
await policies.set('fridges/+/reading', { keepAckedMs: '1d' })
await policies.set('fridges/+/state', { isCompactedByTopic: true })

// A device sends QoS 0, plain JSON and no key.
const readings = mq.topic('fridges/+/reading', z.object({ celsius: z.number() }))
const worker = readings.worker(
  { group: 'cooling', from: 'earliest', storeQos0: true, orderBy: 'keyOrTopic', concurrency: 10 },
  async ({ topic, value: { celsius } }) => {
    const fridge = topic.split('/')[1]
    await mq.publish(`fridges/${fridge}/state`, { celsius, isTooWarm: celsius > 8 }, { retain: true })
    console.log(`${fridge}: ${celsius} °C`)
  },
)
await worker.ready
console.log('waiting for readings')

process.once('SIGINT', () => mq.close())
process.once('SIGTERM', () => mq.close())
