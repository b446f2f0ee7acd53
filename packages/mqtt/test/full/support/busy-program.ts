import { SeededRandom } from '@gomq/protocol/testing'
import type { Message, Step } from './program.js'

const ROUNDS = 8
const DEVICES = 300
/** The readings go to the devices whose retained values are sent last. */
const READING_DEVICES = 4
const FILTERS = ['home/#', 'home/+/state', `home/${DEVICES - 1}/state`]

/** A sensor publishes while a dashboard subscribes or returns, and is sent hundreds of retained or queued messages. */
export function busyProgram(seed: number): Step[] {
  const random = new SeededRandom(seed)
  const connect = { client: 'dashboard', does: 'connect', version: random.pick([4, 5] as const), isKept: true } as const
  let count = 0

  function message(device: number, qos: 0 | 1, retain: boolean): Message {
    return { topic: `home/${device}/state`, payload: `m${count++}`, qos, retain }
  }

  function flood(length: number, messageAt: (at: number) => Message): Step {
    return { client: 'sensor', does: 'flood', messages: Array.from({ length }, (_, at) => messageAt(at)) }
  }

  function readings(): Step {
    return flood(20, (at) => message(DEVICES - 1 - (at % READING_DEVICES), at > 9 && random.chance(0.3) ? 1 : 0, false))
  }

  const steps: Step[] = [
    { client: 'sensor', does: 'connect', version: 4, isKept: false },
    flood(DEVICES, (device) => message(device, 1, true)),
    connect,
  ]
  for (let round = 0; round < ROUNDS; round++) {
    if (round === 0 || random.chance(0.5)) {
      const filter = { topic: random.pick(FILTERS), qos: random.pick([0, 1] as const) }
      steps.push({ client: 'dashboard', does: 'subscribe', filter, identifier: 0, meanwhile: readings() })
    } else {
      const queued = flood(DEVICES, (device) => message(device, 1, false))
      steps.push({ client: 'dashboard', does: 'disconnect' }, queued, { ...connect, meanwhile: readings() })
    }
  }
  return steps
}
