// The new names and members of release 0.9.0, as a program in strict TypeScript used them. The file never changes: it
// is compiled, not run.
import { connect } from '@gomq/client'
import { admin, type NearMatch, type TopicExplanation, type TopicReader } from '@gomq/client/admin'

const mq = await connect('gomq://127.0.0.1:9000')
const pages = mq.queue<{ url: string }>('pages')
pages.work(async (job) => {
  if (job.checkpoint === undefined) await job.saveCheckpoint({ page: 1 })
})
const added = await pages.add({ url: '/' })
await added.retry({ clearCheckpoint: true })
const { checkpoint } = await added.get()
mq.worker('meters/+', { group: 'meters', storeQos0: true, orderBy: 'keyOrTopic' }, () => {})
await mq.request('prices', 'tea', { failFast: true })

const { groups, policies, topics } = admin(mq)
await policies.set('state/+', { isCompactedByTopic: true })
const { missedQos0 } = await groups.get('meters')
const explanation: TopicExplanation = await topics.why('meters/a', { top: 5 })
const readers: readonly TopicReader[] = explanation.readers
const nearMatches: readonly NearMatch[] = explanation.nearMatches
void [checkpoint, missedQos0, readers, nearMatches]
