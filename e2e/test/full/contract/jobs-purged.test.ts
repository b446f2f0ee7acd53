import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { startJobWorld } from '../../support/clients/job-world.js'

/** Several times as many as the leader cancels in one turn. */
const JOBS = 30_000

test.each(['purge', 'seek', 'deletion of the topic'])(
  'when a %s of many jobs is answered, the last is cancelled and its name is free',
  async (change) => {
    const { mq, group } = await startJobWorld()
    const { groups, topics } = admin(mq)
    await groups.set('g', { filters: ['t'] })
    await Promise.all(Array.from({ length: JOBS }, () => group.add('t', 'a')))
    const last = await group.add('t', 'a', { unique: 'n' })
    await (change === 'purge' ? groups.purge('g') : change === 'seek' ? groups.seek('g', 'new') : topics.delete('t'))
    const [status, next] = await Promise.all([last.status(), group.add('t', 'b', { unique: 'n' })])
    expect([status.state, next.isDuplicate]).toEqual(['cancelled', false])
  },
)
