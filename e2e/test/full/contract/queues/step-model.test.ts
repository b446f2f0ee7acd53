import { startTestBroker } from '@gomq/broker/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { test } from 'vitest'
import { drive } from '../../../support/step-model/driver.js'

test.concurrent.for(seedsOf(1, 8))('random programs of steps end as without faults: GOMQ_SEED=%i', async (seed) => {
  await using broker = await startTestBroker({ seed })
  const changeLeader = () => broker.crash().then(() => broker.start())
  await drive(seed, { addresses: [new URL(broker.url).host], changeLeader })
})
