import { gomq, startGomq } from './gomq.js'
import { mqttClient } from './mqtt.js'
import type { System } from './system.js'

/** GoMQ with its defaults, over MQTT. */
export const gomqMqtt: System = {
  ...gomq,
  name: 'gomq-mqtt',
  only: ['mqtt', 'million-topics'],
  setup: 'defaults; mqtt.js, MQTT 3.1.1, 1,000 unacknowledged',
  start: (workDirectory, isProfiled) => startGomq(workDirectory, isProfiled, undefined, 'mqtt'),
  ...mqttClient,
}
