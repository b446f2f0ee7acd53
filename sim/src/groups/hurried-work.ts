import type { Broker } from '@gomq/broker'
import { GomqError, RETENTION_DEFAULTS } from '@gomq/protocol'
import { Caller } from '../clients/caller.js'
import { messageBatch } from '../clients/message-batch.js'
import { publishAlone } from '../clients/publish-alone.js'
import { HURRIED_TOPICS, hurriedValue } from './group-plan.js'

const FILTER = 'x/#'

/**
 * Publishes messages for the group `hurried`, most of which expire soon. Also sets policies that remove messages by
 * count or once acknowledged, and changes the group's topics and settings.
 */
export class HurriedWork extends Caller {
  #published = 0

  protected pauseMs(): number {
    return 10 + this.random.below(100)
  }

  protected call(broker: Broker): void {
    // The result does not matter, since only what members did and saw is checked.
    this.#act(broker).catch(ignoreRefusal)
    this.callLater()
  }

  async #act(broker: Broker): Promise<void> {
    const { random } = this
    const choice = random.below(20)
    if (choice > 2) await publishAlone(broker, this.#batch())
    else if (choice > 0) {
      const acked = { isAckedRemoved: true, ...(random.chance(0.3) && { keepAckedMs: 1 + random.below(1000) }) }
      const policy = random.chance(0.5) ? { maxCount: 1 + random.below(20) } : acked
      const call = { filter: FILTER, policy: { ...RETENTION_DEFAULTS, filter: FILTER, ...policy } }
      this.world.history.policies.push({ ...call, outcome: 'info' })
      await broker.command(({ policies }, nowMs) => policies.put(call.policy, nowMs))
    } else {
      const filters = random.chance(0.5) ? HURRIED_TOPICS : [random.pick(HURRIED_TOPICS)]
      const change = { filters, retry: { delaysMs: [random.below(500)] }, ratePerSec: random.pick([0, 0, 50]) }
      await broker.command(({ groups }, nowMs) => groups.put('hurried', change, undefined, nowMs))
    }
  }

  #batch(): Uint8Array {
    const { random } = this
    const topic = random.pick(HURRIED_TOPICS)
    const ttlMs = random.chance(0.6) ? 1 + random.below(1_000) : 0
    const values = Array.from({ length: 1 + random.below(5) }, () => hurriedValue(this.#published++))
    return messageBatch(this.world, topic, values, { ttlMs })
  }
}

function ignoreRefusal(error: unknown): void {
  if (!(error instanceof GomqError)) throw error
}
