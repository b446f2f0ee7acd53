import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { collectWarnings } from '../../support/clients/warnings.js'
import { embeddedBroker } from '../../support/processes/embedded-broker.js'

test("the client warns once of another broker's wildcard, and subscribes as asked", async () => {
  await using mq = await connect((await embeddedBroker()).url)
  const warnings = collectWarnings()
  for (const filter of ['tills/*', 'tills/*', 'tills/+', 'a->b']) await mq.subscribe(filter)
  await mq.worker('tills.>', { group: 'g' }, () => {}).ready
  expect(warnings).toEqual([expect.stringContaining('tills/*'), expect.stringContaining('tills.>')])
  expect(await admin(mq).topics.why('tills/7', { top: 1 })).toMatchObject({
    readers: [{ filter: 'tills/+' }],
    nearMatches: [{ name: 'g' }],
    nearMatchCount: 3,
  })
})
