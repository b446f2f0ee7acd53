import type { Figure } from '../figure.js'
import { SERVICE_VARIANTS } from '../systems/system.js'
import { caseOf } from './course.js'
import { sharing } from './group.js'
import type { Workload } from './workload.js'

const OBJECT_BYTES = 500
const CONCURRENCY = 10
const TOPICS = 10_000

/** Many requests of a service each publish a message, and a consumer handles them. */
export const service: Workload = {
  name: 'service',
  about: `1,000 callers each publish an object of ${OBJECT_BYTES} bytes and await that, one after the other, and a consumer with concurrency ${CONCURRENCY} decodes each. For GoMQ also with an id for each message, over 10,000 topics, with a delay of 100 ms, and with 5 % of the messages failing once. Counted are handled messages a second`,
  by: 'rate',
  systems: ['gomq', 'gomq-3', 'rabbitmq'],
  run: async (system, context) => {
    const figures: Figure[] = []
    const messages = Math.min(context.messages, system.backlogMax ?? context.messages)
    for (const variant of system.name === 'gomq' ? SERVICE_VARIANTS : (['plain'] as const)) {
      const name = variant === 'plain' ? 'service' : `service ${variant}`
      const what = caseOf(name, { ...context, messages, messageBytes: OBJECT_BYTES })
      const producer = { style: 'service', variant, topics: variant === 'topics' ? TOPICS : 1 } as const
      figures.push(await sharing(system, context, what, 1, { concurrency: CONCURRENCY, variant }, producer))
    }
    return figures
  },
}
