import { setTimeout as sleep } from 'node:timers/promises'
import { measure, REST_SEC } from './measure.js'
import type { Workload } from './workload.js'

/** Measures the memory and CPU time of a broker without clients. */
export const idle: Workload = {
  name: 'idle',
  about: `no client is connected. Shown are the memory of all server processes ${REST_SEC} s after their start, or \`--seconds\` if that is more, and their CPU time in the last ${REST_SEC} s`,
  by: 'memory',
  run: async (system, context) => {
    const what = { workload: 'idle', messagesMax: 0, messageBytes: 0 }
    const figure = await measure(system, context, what, async (stage) => {
      await sleep(1000 * Math.max(0, context.seconds - REST_SEC))
      const idle = await stage.rest()
      return { figure: { messages: 0, ratePerSec: 0, cpuSec: 0 }, all: [], messages: 0, idle }
    })
    return [figure]
  },
}
