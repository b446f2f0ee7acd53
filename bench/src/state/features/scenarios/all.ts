import type { Scenario } from '../scenario.js'
import { ENTITIES } from './entities.js'
import { FILES } from './files.js'
import { FLOWS } from './flows.js'
import { HTTP } from './http.js'
import { JOBS } from './jobs.js'
import { MQTT } from './mqtt.js'
import { OUTBOX } from './outbox.js'
import { PYTHON } from './python.js'
import { QUEUES } from './queues.js'
import { TOPICS } from './topics.js'

/** All scenarios of the workload `features`, in the order of its table. */
export const SCENARIOS: readonly Scenario[] = [
  ...QUEUES,
  ...JOBS,
  ...FLOWS,
  ...TOPICS,
  ...HTTP,
  ...MQTT,
  ...FILES,
  PYTHON,
  OUTBOX,
  ...ENTITIES,
]
