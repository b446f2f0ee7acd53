import type { GroupInfo } from '@gomq/api'

/** A missed message is the group's present trouble for this long. */
const RECENT_MS = 15 * 60_000

/** Whether the group has recently missed a QoS 0 message, and would miss the next one too. */
export function missesQos0(
  { missedQos0At, storeQos0, qos0TtlMs }: Pick<GroupInfo, 'missedQos0At' | 'storeQos0' | 'qos0TtlMs'>,
  nowMs: number,
): boolean {
  return !storeQos0 && !qos0TtlMs && missedQos0At !== undefined && missedQos0At > nowMs - RECENT_MS
}
