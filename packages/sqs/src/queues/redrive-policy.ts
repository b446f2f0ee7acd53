import { GROUP_ATTEMPTS_MAX } from '@gomq/protocol'
import { nameInArn } from './addresses.js'

/** One more attempt is needed, in which the door moves the message. */
export const RECEIVE_COUNT_MAX: number = GROUP_ATTEMPTS_MAX - 1

/** Where a message goes that was received too often. */
export interface RedrivePolicy {
  readonly target: string
  readonly maxReceiveCount: number
  /** The attribute, in the same form for all equal policies. */
  readonly text: string
}

/** Undefined: the text is no valid policy. */
export function parseRedrivePolicy(text: string): RedrivePolicy | undefined {
  try {
    const { deadLetterTargetArn, maxReceiveCount: count = 10 } = JSON.parse(text)
    const [target, maxReceiveCount] = [nameInArn(deadLetterTargetArn), Number(count)]
    if (target === undefined || !/^[1-9]\d*$/.test(count) || maxReceiveCount > RECEIVE_COUNT_MAX) return undefined
    return { target, maxReceiveCount, text: JSON.stringify({ deadLetterTargetArn, maxReceiveCount }) }
  } catch {
    return undefined
  }
}
