import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf } from '../../../support/clients/all-of.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { HALVES } from '../../../support/released/queue-uses.js'
import { unpacked } from '../../../support/released/release.js'
import { soonAfter } from '../../../support/released/soon-after.js'
import { releasesWith } from '../../../support/released/stored-files.js'

// In each half, `orders/eu` was deleted under a policy for `orders/#` with `maxCount: 1`. Then that policy was removed.
// The release has left a copy of it for `orders/eu`.
test.each(releasesWith('deleted-topics'))(
  'the policies that release %s has made for deleted topics go, and their messages stay deleted',
  async (version) => {
    const { folder, left } = unpacked(version, 'deleted-topics')
    await using broker = await BrokerProcess.start({
      dataDirectory: folder,
      args: ['--clean-interval-ms', '100'],
      nodeArgs: soonAfter(left),
    })
    await using mq = await connect(broker.url)
    const { messages, policies } = admin(broker.httpUrl)
    const topics = HALVES.map((half) => `${half}/orders/eu`)
    const expectKept = async () => {
      for (const topic of topics)
        expect(await allOf(messages.read(topic)), topic).toMatchObject([{ value: 'a' }, { value: 'b' }])
    }

    await expect.poll(() => allOf(policies.list())).toEqual([])
    for (const topic of topics) for (const value of ['a', 'b']) await mq.publish(topic, value)
    await expectKept()
    // After a kill, the next broker must fold the records.
    await broker.restart()
    expect(await allOf(policies.list())).toEqual([])
    await expectKept()
  },
)
