import type { Broker } from '@gomq/broker'
import { GomqError, type Offset } from '@gomq/protocol'
import { messageValue } from '../checker.js'
import type { Outcome, PublishCall } from '../history.js'
import { Caller } from './caller.js'
import { messageBatch } from './message-batch.js'
import { TOPICS } from './publisher.js'

/** Publisher name of the messages in atomic units. */
const NAME = 'units'
/** Error codes which guarantee that nothing was stored. After other codes the messages may be stored. */
const REFUSED = new Set(['UNSUPPORTED_FEATURE', 'LIMIT_EXCEEDED'])

/**
 * Stores messages of several topics as atomic units, one unit after another. These topics have no policy, so stored
 * messages must stay.
 */
export class UnitWriter extends Caller {
  #sequence = 0
  #isWaiting = false

  /** Whether all calls were answered. */
  get isIdle(): boolean {
    return !this.#isWaiting
  }

  protected pauseMs(): number {
    return 5 + this.random.below(150)
  }

  protected call(broker: Broker): void {
    const { history, plant, trace, witness } = this.world
    const unit = Array.from({ length: 2 + this.random.below(8) }, () => this.#message())
    const first = unit[0]!
    history.publishes.push(...unit)
    history.units.push(unit)
    this.#isWaiting = true
    const settle = (outcome: Outcome, what: string) => {
      for (const call of unit) call.outcome = outcome
      trace.add(NAME, `${unit.length} from ${first.sequence} ${outcome} ${what}`)
      this.#isWaiting = false
      this.callLater()
    }
    const batches = unit.map(({ topic, sequence }) => messageBatch(this.world, topic, [messageValue(NAME, sequence)]))
    const stored = plant === 'parted-units' ? publishApart(broker, batches) : publishTogether(broker, batches)
    this.watch(
      broker,
      stored,
      (offsets) => {
        for (const [i, call] of unit.entries()) {
          call.offset = offsets[i]!
          witness?.deliveries.handleAcknowledged(NAME, call.offset)
        }
        settle('ok', `at ${first.offset}`)
      },
      (error) => {
        const isRefused = error instanceof GomqError && REFUSED.has(error.code)
        settle(isRefused ? 'fail' : 'info', String(error))
      },
    )
  }

  #message(): PublishCall {
    return {
      publisher: NAME,
      sequence: this.#sequence++,
      topic: this.random.pick(TOPICS),
      isLogged: true,
      isRetained: false,
      key: null,
      isTombstone: false,
      calledMs: this.world.clock.nowMs(),
      duringFaults: this.world.isFaulty,
      outcome: 'pending',
      offset: -1,
    }
  }
}

function publishTogether(broker: Broker, batches: readonly Uint8Array[]): Promise<readonly Offset[]> {
  return broker.command(({ publishing }, nowMs) => publishing.publishTogether(batches, nowMs))
}

/** The planted bug: stores the messages one by one. */
async function publishApart(broker: Broker, batches: readonly Uint8Array[]): Promise<Offset[]> {
  const offsets: Offset[] = []
  for (const batch of batches) offsets.push(...(await publishTogether(broker, [batch])))
  return offsets
}
