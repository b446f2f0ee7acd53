import type { JobHolder } from '@gomq/protocol'

/** These stand in for the id of a member, which is positive. */
const [OVER_HTTP, ANONYMOUS] = [-1, -2]

/** Names the delivery of messages to a member. Unlike the number of an attempt, it changes after a postponement. */
export function deliveryTo({ memberId }: { readonly memberId: number | undefined }, dispatchId: number): JobHolder {
  return { member: memberId ?? ANONYMOUS, dispatchId }
}

/** The same for a worker over HTTP. @param number  that of the delivery in its receipts */
export function httpDelivery(number: number): JobHolder {
  return { member: OVER_HTTP, dispatchId: number }
}
