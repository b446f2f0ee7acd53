import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { reaches } from '../../../support/clients/job-world.js'
import { HostedBroker } from '../../../support/released/hosted-broker.js'
import { unpacked } from '../../../support/released/release.js'
import { releasesWith } from '../../../support/released/stored-files.js'

// The parent in `q` has `onChildFailure: 'fail'`, and its child in `children` is dead. Only 0.7.0 queued such a job.
test.each(releasesWith('published-parent'))(
  'a parent that release %s has published dies at its turn, and runs once when it is retried',
  async (version) => {
    const { folder, left } = unpacked<{ writtenAtMs: number; parent: string }>(version, 'published-parent')
    await using broker = await HostedBroker.start(folder, left)
    await using mq = await connect(broker.url)
    const [queue, ran] = [mq.queue('q'), [] as unknown[]]
    const parent = queue.job(left.parent)
    await queue.add('later')
    expect(await parent.status()).toMatchObject({ state: 'queued' })
    queue.work(({ value }) => ran.push(value))
    await reaches(parent, { state: 'dead' })
    await parent.retry()
    mq.queue('children').work(() => {})
    await queue.whenEmpty()
    expect(ran.sort()).toEqual(['later', 'published'])
  },
)
