import { execFile, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { missing } from '@gomq/test-support/node'
import { expect, onTestFinished, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { readMessages } from '../../support/clients/read-all.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { portOf } from '../../support/processes/embedded-broker.js'

const EXAMPLE = fileURLToPath(new URL('../../../../examples/devices/dist/main.js', import.meta.url))
const READINGS = { fish: [1, 2, 3, 4, 5], milk: [5, 6, 7, 8, 9] }

/** Starts the example, and returns the growing list of the lines that it prints. */
async function startExample(broker: BrokerProcess): Promise<string[]> {
  const env = { ...process.env, GOMQ_URL: broker.url }
  const example = spawn(process.execPath, [EXAMPLE], { env, stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void example.kill('SIGKILL'))
  const lines: string[] = []
  createInterface({ input: example.stdout }).on('line', (line) => lines.push(line))
  await expect.poll(() => lines).toEqual(['waiting for readings'])
  return lines
}

test("the example handles each device's readings in order, and keeps only its last state", async ({ skip }) => {
  skip(missing('mosquitto_sub') !== undefined, missing('mosquitto_sub'))
  await using broker = await BrokerProcess.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const lines = await startExample(broker)

  const address = ['-h', '127.0.0.1', '-p', `${portOf(broker.mqttUrl)}`]
  for (const [fridge, values] of Object.entries(READINGS)) {
    const device = promisify(execFile)('mosquitto_pub', [...address, '-t', `fridges/${fridge}/reading`, '-l'])
    device.child.stdin!.end(values.map((celsius) => `${JSON.stringify({ celsius })}\n`).join(''))
    await device
    const expected = values.map((celsius) => `${fridge}: ${celsius} °C`)
    await expect.poll(() => lines.filter((line) => line.startsWith(fridge))).toEqual(expected)
  }

  await gomqctl(broker, ['cluster', 'scrub', '--wait'])
  const states = await readMessages(broker.url, 'fridges/+/state')
  expect(states.map(({ value }) => value)).toMatchObject([
    { celsius: 5, isTooWarm: false },
    { celsius: 9, isTooWarm: true },
  ])
})

test('a redriven old reading does not replace the last state, and leaves no subscription open', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  await mq.publish('fridges/fish/reading', { celsius: 1 })
  const options = { group: 'cooling', from: 'earliest', orderBy: 'keyOrTopic' } as const
  const failing = mq.worker('fridges/+/reading', options, (reading) => reading.fail('a bug'))
  await expect.poll(() => readMessages(broker.url, 'dead/cooling')).toHaveLength(1)
  await failing.close()

  const lines = await startExample(broker)
  await mq.publish('fridges/fish/reading', { celsius: 9 })
  await expect.poll(() => lines).toContain('fish: 9 °C')
  await gomqctl(broker, ['groups', 'redrive', 'cooling'])
  await expect.poll(() => lines).toContain('fish: 1 °C')
  for await (const { subscriptions } of admin(mq).clients.list()) expect(subscriptions).toBe(0)

  const states = await readMessages(broker.url, 'fridges/fish/state')
  expect(states.map(({ value }) => value)).toMatchObject([{ celsius: 9, isTooWarm: true }])
})
