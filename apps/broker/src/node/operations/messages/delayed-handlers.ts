import type { ListedMessage } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import { givenBy } from '../given-by.js'
import type { Handlers } from '../handler.js'
import { jobIdAt } from '../jobs/job-address.js'
import { answerPage, cursorOfOffset } from '../listing-page.js'
import { storedChange } from '../stored-change.js'

/** The operations on delayed messages. Each needs the permission to publish to the topic. */
export function delayedHandlers(broker: Broker): Pick<Handlers, 'listDelayed' | 'cancelDelayed' | 'deliverDelayed'> {
  const settle =
    (isCancelled: boolean): Handlers['cancelDelayed'] =>
    async ({ topic, offset }, caller) => {
      const { requester, memory } = caller
      requester.publishes(topic)
      const { answer } = await storedChange(
        broker,
        memory,
        (count: number) => ({ answer: { count } }),
        ({ delayed, checkSettlesDelayed }, nowMs, reply) => {
          checkSettlesDelayed(requester, topic, [offset], isCancelled)
          delayed.settle(topic, [offset], isCancelled, givenBy(caller, reply), nowMs)
        },
      )
      return answer
    }
  return {
    listDelayed: ({ topic, after = -1, limit }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfOffset, async (countMax) => {
        const found = await broker.whileServing(
          commandAnswer<ListedMessage[]>(broker, ({ listDelayed }, _, then) =>
            listDelayed(requester, topic, after + 1, countMax, then),
          ),
        )
        return found.map(({ offset, atMs }) => ({ offset, deliverAt: atMs, ...jobIdAt(broker, offset) }))
      }),
    cancelDelayed: settle(true),
    deliverDelayed: settle(false),
  }
}
