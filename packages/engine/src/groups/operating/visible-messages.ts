import { baseOffsetOf, isHole, nextOffsetOf } from '@gomq/protocol'
import { maySeeStored } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { LogReads } from '../../log/log-reads.js'

/**
 * Reads messages to learn which of them a user may see, because only the log knows their topics.
 * @param pick  returns what is needed of a message that the user may see
 * @param then  gets the picked values. A message that is gone or cannot be read has none
 */
export function readVisible<Value>(
  reads: LogReads,
  principal: Principal,
  offsets: readonly number[],
  pick: (batch: Uint8Array, index: number) => Value,
  then: (values: ReadonlySet<Value>) => void,
): void {
  const [wanted, values] = [new Set(offsets), new Set<Value>()]
  const collect = (batch: Uint8Array) => {
    const [base, next] = [baseOffsetOf(batch), nextOffsetOf(batch)]
    for (let offset = base; offset < next; offset++) {
      if (!wanted.has(offset) || isHole(batch, offset - base)) continue
      if (maySeeStored(principal, batch, offset)) values.add(pick(batch, offset - base))
    }
  }
  const isOfMessages = (topic: string) => topic !== ''
  reads.readEach([...wanted], isOfMessages, Number.POSITIVE_INFINITY, collect, () => then(values))
}
