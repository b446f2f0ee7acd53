import { allHave } from './course.js'
import { measure, REST_SEC } from './measure.js'
import type { Workload } from './workload.js'

const CONNECTIONS = 10_000

/** Measures the memory and CPU time that a broker needs for idle connections. */
export const connections: Workload = {
  name: 'connections',
  about: `${CONNECTIONS.toLocaleString('en-US')} clients connect, 100 at a time, and then say nothing. Shown are the connections a second, and the memory and CPU time of the server in the ${REST_SEC} s after the last one`,
  by: 'memory',
  runsMax: 1,
  systems: ['gomq', 'gomq-mqtt', 'mosquitto', 'aedes'],
  run: async (system, context) => {
    const what = { workload: 'connections', messagesMax: CONNECTIONS, messageBytes: 0 }
    const figure = await measure(system, context, what, async (stage) => {
      const clients = await stage.worker({ kind: 'crowd' })
      await clients.warmUp(0, 0)
      stage.begin()
      clients.start(CONNECTIONS)
      await allHave([clients], CONNECTIONS)
      const idle = await stage.rest()
      const connected = await clients.finish()
      return { figure: connected, all: [connected], messages: CONNECTIONS, idle }
    })
    return [figure]
  },
}
