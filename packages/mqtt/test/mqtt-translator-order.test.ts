import type { MqttWire } from '@gomq/test-support/mqtt'
import type { Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import { MqttBench } from './support/mqtt-bench.js'

/** Commands for a machine, each on the topic of one machine part. One client sends them in one write. */
const STEPS = ['clamp close', 'stamp down', 'stamp up', 'clamp open', 'stamp home', 'clamp home']

function publishes(steps: readonly string[], qosOf: (i: number) => 0 | 1 | 2): Packet[] {
  return steps.map((step, i) => {
    const [part, payload = ''] = step.split(' ')
    const qos = qosOf(i)
    const publish = { cmd: 'publish', topic: `press/${part}`, payload, qos, retain: false, dup: false } as const
    return qos === 0 ? publish : { ...publish, messageId: i + 1 }
  })
}

/** Waits for the next `count` commands and acknowledges each of them. */
async function hearSteps(client: MqttWire, count: number): Promise<string[]> {
  const steps: string[] = []
  while (steps.length < count) {
    const words = await client.next()
    const [, step, qos, id] = /^press\/(\S+ \S+) q(\d)(?:.* id (\d+))?/.exec(words) ?? []
    const messageId = Number(id ?? words.split(' ')[1])
    if (words.startsWith('pubrel')) client.say({ cmd: 'pubcomp', messageId })
    if (step === undefined) continue
    steps.push(step)
    if (qos !== '0') client.say({ cmd: qos === '1' ? 'puback' : 'pubrec', messageId })
  }
  return steps
}

test.each([
  ['QoS 0', () => 0],
  ['QoS 1', () => 1],
  ['QoS 2', () => 2],
  ['QoS 1 and 0 by turns', (i: number) => (i + 1) % 2],
  ['all of them', (i: number) => (i + 2) % 3],
] as [string, (i: number) => 0 | 1 | 2][])(
  'messages of several topics come in the order in which a client has sent them: %s',
  async (_, qosOf) => {
    const bench = new MqttBench()
    for (const [clean, filters] of [
      [true, ['press/#']],
      [false, ['press/#']],
      [true, ['press/clamp', 'press/stamp']],
      [false, ['press/clamp', 'press/stamp']],
    ] as const) {
      const press = await bench.connected('press', { clean })
      press.say({ cmd: 'subscribe', messageId: 1, subscriptions: filters.map((topic) => ({ topic, qos: 2 })) })
      await press.next()
      const control = await bench.connected('control')
      for (let round = 0; round < 3; round++) {
        control.say(...publishes(STEPS, qosOf))
        expect(await hearSteps(press, STEPS.length)).toEqual(STEPS)
        control.say(...STEPS.map((_, i): Packet => ({ cmd: 'pubrel', messageId: i + 1 })))
      }
      press.say({ cmd: 'disconnect' })
      await bench.connected('press')
    }
  },
)

test('a client with several filters that reconnects gets missed messages in the order in which they were published', async () => {
  const bench = new MqttBench()
  const filters = ['press/clamp', 'press/stamp', 'press/#', 'other']
  const press = await bench.connected('press', { clean: false })
  press.say({ cmd: 'subscribe', messageId: 1, subscriptions: filters.map((topic) => ({ topic, qos: 1 })) })
  await press.next()
  press.say({ cmd: 'disconnect' })
  const steps = Array.from({ length: 300 }, (_, i) => `${i % 3 === 0 ? 'clamp' : 'stamp'} ${i}`)
  const control = await bench.connected('control')
  control.say(...publishes(steps, () => 1))
  await control.hear(steps.length)
  const back = await bench.connected('press', { clean: false })
  control.say(...publishes(['clamp last'], () => 1))
  expect(await hearSteps(back, steps.length + 1)).toEqual([...steps, 'clamp last'])
})
