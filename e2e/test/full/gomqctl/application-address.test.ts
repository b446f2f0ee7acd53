import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

test('gomqctl warns if GOMQ_URL names another broker than the one it uses, and shows no password', async () => {
  await using broker = await BrokerProcess.start()
  const warningsOf = async (GOMQ_URL: string) =>
    (await gomqctl(broker, ['queues'], { env: { GOMQ_URL } })).stderr.match(/GOMQ_URL.*/g)
  expect(await warningsOf('gomq://ann:se,cret@staging.invalid/x')).toEqual([
    expect.stringContaining(`names gomq://staging.invalid:9000, but this command goes to ${broker.url}`),
  ])
  expect(await warningsOf('gomq://127.0.0.1:1')).toHaveLength(1)
  expect(await warningsOf('https://staging.invalid/mq')).toEqual([
    expect.stringContaining('names https://staging.invalid:443, but'),
  ])
  for (const same of [
    '',
    broker.httpUrl,
    broker.tcp,
    `gomq://a:b@other.invalid,${broker.tcp.replace('127.0.0.1', 'localhost')}`,
  ])
    expect(await warningsOf(same)).toBeNull()
})
