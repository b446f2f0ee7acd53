import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

test('a queued parent keeps its turn while its child in another queue is retried', async () => {
  const { mq } = await queueWorld()
  const [parents, children] = [mq.queue('parents'), mq.queue('children')]
  const failing = children.work((job) => job.fail())
  const child = await children.add('child')
  await reaches(await parents.add('parent', { key: 'k', after: [child], onChildFailure: 'run' }), { state: 'queued' })
  await failing.close()
  await child.retry()
  const later = await parents.add('later', { key: 'k' })
  const other = await parents.add('other')
  const order: unknown[] = []
  parents.work(({ value }) => order.push(value))
  await other.result()
  children.work(() => {})
  await later.result()
  expect(order).toEqual(['other', 'parent', 'later'])
})
