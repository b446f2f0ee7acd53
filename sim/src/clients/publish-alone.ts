import type { Broker } from '@gomq/broker'
import type { Offset } from '@gomq/protocol'

/** Stores a batch by a command of the broker, without a client. Resolves with its base offset, in a list. */
export function publishAlone(broker: Broker, batch: Uint8Array): Promise<readonly Offset[]> {
  return broker.command(({ publishing }, nowMs) => publishing.publishTogether([batch], nowMs))
}
