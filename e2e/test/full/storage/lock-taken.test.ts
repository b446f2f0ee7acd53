import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { Ledger } from '../../support/audits/ledger.js'
import { isLong } from '../../support/campaign.js'
import { readAll } from '../../support/clients/read-all.js'
import { produce } from '../../support/loads/killed-load.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

const ROUNDS = isLong ? 30 : 1
const MESSAGES = 20
/** A broker on another machine cannot see the process, so it watches the claim on the directory for this long. */
const STANDS_STILL_MS = 4_000

test('a suspended broker whose directory another one has taken acknowledges nothing and writes nothing when it continues', async () => {
  for (let round = 0; round < ROUNDS; round++) {
    await using old = await BrokerProcess.start()
    const mq = await connect(old.url, { clientId: 'publisher' })
    for (let i = 0; i < 200; i++) await mq.publish('t', 'before', { qos: 1 })
    // Under load the broker is usually suspended during a write.
    const loading = new AbortController()
    const load = Promise.all(
      ['a', 'b', 'c'].map((name) =>
        produce(old.url, name, 1, new Ledger(), loading.signal, { window: 40, timeoutMs: STANDS_STILL_MS + 5_000 }),
      ),
    )
    await delay(100 + Math.random() * 100)
    process.kill(old.pid, 'SIGSTOP')
    const late = ['x', 'y'].map((text) =>
      mq.publish('t', text, { qos: 1, timeoutMs: STANDS_STILL_MS + 10_000 }).then(
        () => text,
        () => 'refused',
      ),
    )
    await delay(STANDS_STILL_MS)
    for (const name of readdirSync(old.dataDirectory).filter((each) => each.startsWith('LOCK.')))
      rmSync(join(old.dataDirectory, name))
    await using next = await BrokerProcess.start({ dataDirectory: old.dataDirectory })
    {
      await using other = await connect(next.url)
      for (let i = 0; i < MESSAGES; i++) await other.publish('t', `of the next ${i}`, { qos: 1 })
    }
    process.kill(old.pid, 'SIGCONT')
    expect(await old.ended, 'exit code of the one that stood still').toBe(75)
    loading.abort()
    await load
    await mq.close({ timeoutMs: 100 })
    expect(await Promise.all(late), `acknowledged in round ${round}`).toEqual(['refused', 'refused'])
    await next.restart()
    const stored = await readAll(next.url, 't')
    expect(stored.slice(200), `stored in round ${round}`).toEqual(
      Array.from({ length: MESSAGES }, (_, i) => `of the next ${i}`),
    )
  }
})
