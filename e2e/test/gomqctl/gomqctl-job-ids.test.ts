import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../support/clients/gomqctl.js'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { Release } from '../support/released/release.js'

const WITH_IDS = ['list orders', 'search parcel', 'delayed list orders', 'groups dead billing', 'groups show billing']
const OTHERS = ['sub orders --from earliest --exit-at-end', 'groups', 'topics', 'schedules', 'cluster', 'policy list']

test('a pipe gets the fields of release 0.4.0 also for jobs, and their ids on request', async () => {
  using release = new Release('0.4.0')
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const printed = async (line: string, options = {}) => {
    const { code, stdout, stderr } = await gomqctl(broker, line.split(' '), options)
    expect(code, `${line}: ${stderr}`).toBe(0)
    return stdout
  }
  await printed('policy set orders --max-age 7d')
  await mq.schedule('yearly', { cron: '0 0 1 1 *' }, 'years', 'new')
  const consumer = await mq.subscribe('orders', { group: 'billing', maxAttempts: 1 })
  const messages = consumer[Symbol.asyncIterator]()
  const add = (options = {}) => mq.group('billing').add('orders', 'parcel', options)
  const jobs = [await add(), await add(), await add({ delayMs: 3_600_000 })]
  await (await messages.next()).value!.nack()
  await messages.next()

  // Ages change between two calls.
  const withoutAges = (text: string) => text.replace(/\b\d+(ms|s|m( \d+s)?)?\b/g, '0')
  for (const line of [...WITH_IDS, ...OTHERS]) {
    const released = await printed(line, { main: release.gomqctl })
    expect(released, line).not.toBe('')
    expect(withoutAges(await printed(line)), line).toBe(withoutAges(released))
  }
  const anyId = jobs.map(({ id }) => id).join('|')
  for (const line of WITH_IDS) {
    expect(await printed(`${line} --job-ids`), line).toMatch(new RegExp(`\t(${anyId})`))
    expect(await printed(`${line} --json`), line).toMatch(new RegExp(anyId))
    expect(await printed(line, { isTerminal: true }), line).toMatch(new RegExp(anyId))
  }
})
