import type { Offset, RetentionPolicy } from '@gomq/protocol'

/** What a retention policy would remove if it was stored now. */
export interface PolicyDryRunResult {
  /**
   * The floor of the policy: batches of its topics that end at or below this offset would be removed, unless they are
   * retained.
   */
  readonly before: Offset
  /** Bytes of the stored batches of its topics that would be removed. */
  readonly deadBytes: number
  /** Bytes of the stored batches of its topics that would stay. */
  readonly liveBytes: number
}

/**
 * Searches the log for what a valid policy would remove if it was added to the other policies, replacing any with the
 * same filter. Changes nothing. Compaction is not taken into account.
 */
export type PolicyDryRun = (policy: RetentionPolicy) => Promise<PolicyDryRunResult>
