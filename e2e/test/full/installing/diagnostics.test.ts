import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { fillLog } from '../../support/faults/machine-faults.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

/** Redirects the broker's stderr, and exits with the broker's exit code. */
const withStderr = (redirection: string) => ['bash', '-c', `"$@" ${redirection}; exit $?`, 'redirected']

test.concurrent.each([
  ['on a full disk', '2>/dev/full'],
  ['a pipe whose reader stands still', '2> >(exec sleep 60)'],
  ['a pipe without a reader', '2> >(exec true)'],
  ['closed', '2>&-'],
] as const)('with stderr %s the broker starts, serves, drops lines and stops', async (where, redirection) => {
  await using broker = await BrokerProcess.start({ under: withStderr(redirection) })
  await using mq = await connect(broker.url)
  await fillLog(broker)
  const ack = await mq.publish('a', 'b', { qos: 1 })
  expect(ack.offset).toBeGreaterThan(0)
  const metrics = await (await fetch(`${broker.httpUrl}/metrics`)).text()
  const dropped = Number(/^gomq_dropped_log_lines_total (\d+)$/m.exec(metrics)![1])
  // If stderr is closed, Node.js opens /dev/null in its place, which accepts every line.
  if (where !== 'closed') expect(dropped).toBeGreaterThan(0)
  await mq.close()
  expect(await broker.stop()).toBe(0)
})

test('a broker serves although its ready line cannot be written, because stdout is on a full disk', async () => {
  const broker = BrokerProcess.prepare({ under: ['bash', '-c', '"$@" >/dev/full; exit $?', 'redirected'] })
  const starting = broker.restart()
  const notReady = starting.catch(() => undefined)
  await expect.poll(() => broker.stderr).toContain('"msg":"ready"')
  expect(await broker.stop()).toBe(0)
  await notReady
  await broker[Symbol.asyncDispose]()
})
