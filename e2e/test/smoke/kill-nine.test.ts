import { SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { ONCE_IN_ORDER } from '../support/audits/deliveries.js'
import { NOTHING_WRONG } from '../support/audits/ledger.js'
import { isLong } from '../support/campaign.js'
import { killUnderLoad } from '../support/loads/killed-load.js'
import { BrokerProcess } from '../support/processes/broker-process.js'

const [seed] = seedsOf(20_261)

test.each([
  { qos: 1, rounds: isLong ? 200 : 4, compressions: ['none', 'none', 'none'] },
  { qos: 2, rounds: isLong ? 200 : 4, compressions: ['deflate', 'deflate', 'none'] },
] as const)(
  'kill -9 at $rounds random moments under load of QoS $qos loses, doubles and reorders nothing that was acked, in the log and at a durable consumer',
  async ({ qos, rounds, compressions }) => {
    const random = new SeededRandom(seed + qos)
    await using broker = await BrokerProcess.start()
    const { ledger, deliveries, stored } = await killUnderLoad(broker, { qos, rounds, compressions, random })
    const audit = ledger.audit(stored)
    const delivered = deliveries.audit(stored)

    console.log(
      `kill -9, QoS ${qos} (seed ${seed}): ${rounds} rounds, ${ledger.count('acked')} acked, ${ledger.count('unknown')} unknown, ${ledger.count('refused')} refused; ` +
        `stored ${audit.stored}, lost ${audit.lost}, doubled ${audit.duplicated}, out of order ${audit.outOfOrder}; ` +
        `durable consumer: ${deliveries.count} received, ${delivered.missed} missed, ${delivered.doubled} doubled, ${delivered.outOfOrder} out of order`,
    )
    expect(audit, `seed ${seed}`).toMatchObject(NOTHING_WRONG)
    expect(delivered, `at the durable consumer; seed ${seed}`).toEqual(ONCE_IN_ORDER)
    expect(ledger.count('acked'), 'a run that hardly publishes proves nothing').toBeGreaterThan(rounds * 50)
  },
)
