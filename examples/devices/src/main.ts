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
  async ({ topic, offset, value: { celsius } }) => {
    const fridge = topic.split('/')[1]
    const stateTopic = `fridges/${fridge}/state`
    // A redriven or replayed reading arrives after newer ones, and must not replace their state.
    if (offset > (await lastReadingOffset(stateTopic)))
      await mq.publish(stateTopic, { celsius, isTooWarm: celsius > 8, readingOffset: offset }, { retain: true })
    console.log(`${fridge}: ${celsius} °C`)
  },
)
await worker.ready
console.log('waiting for readings')

process.once('SIGINT', () => mq.close())
process.once('SIGTERM', () => mq.close())

/** The offset of the reading that gave the retained state, or -1 if there is none. */
async function lastReadingOffset(stateTopic: string): Promise<number> {
  const states = await mq.subscribe<{ readingOffset?: number }>(stateTopic, { untilEnd: true })
  try {
    for await (const { value } of states) return value.readingOffset ?? -1
    return -1
  } finally {
    await states.close()
  }
}
