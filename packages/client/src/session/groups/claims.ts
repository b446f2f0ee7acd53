import { ACK_RANGES_MAX, type JoinPacket, type Offset } from '@gomq/protocol'
import type { NumberedDispatch, Settlement } from './settlements.js'

/** Largest length of a list of claims in JOIN. Each range of messages takes four integers. */
const CLAIMS_MAX = 4 * ACK_RANGES_MAX

/** The part of a held message that a claim needs. */
interface Claimable {
  readonly dispatch: NumberedDispatch
  readonly offset: Offset
  readonly isInDoubt: boolean
  readonly written?: number
}

/**
 * What a member tells the broker when it joins again: the messages that the program works on, and those whose outcome
 * is not confirmed yet.
 *
 * @param onExcess  gets each held message for which the packet has no space
 */
export function claimsOf<M extends Claimable>(
  unconfirmed: readonly Settlement[],
  revoked: Iterable<M>,
  held: readonly M[],
  onExcess: (message: M) => void,
): Required<Pick<JoinPacket, 'claims' | 'abandoned' | 'done'>> & Pick<JoinPacket, 'written'> {
  const claims: number[] = []
  const abandoned: number[] = []
  const done: number[] = []
  const written = unconfirmed.flatMap((settlement) => settlement.written)
  for (const { outcome, messages, attempts } of unconfirmed)
    for (const [i, attempt] of attempts.entries())
      (outcome.kind === 'done' ? done : abandoned).push(
        ...[messages[3 * i]!, attempt, messages[3 * i + 1]!, messages[3 * i + 2]!],
      )
  // A seek has reset the attempts of these messages.
  for (const { dispatch, offset } of revoked)
    if (claims.length < CLAIMS_MAX) claims.push(dispatch.number, 1, offset, offset + 1)
  for (const message of held) {
    const { dispatch, offset, isInDoubt } = message
    if (message.written !== undefined) written.push(offset, message.written)
    const list = isInDoubt ? done : claims
    const at = list.length - 4
    if (list[at] === dispatch.number && list[at + 3] === offset) list[at + 3] = offset + 1
    else if (list.length < CLAIMS_MAX) list.push(dispatch.number, dispatch.attempt, offset, offset + 1)
    else onExcess(message)
  }
  return {
    claims,
    abandoned: abandoned.slice(0, CLAIMS_MAX),
    done: done.slice(0, CLAIMS_MAX),
    ...(written.length > 0 && { written: written.slice(0, 2 * ACK_RANGES_MAX) }),
  }
}
