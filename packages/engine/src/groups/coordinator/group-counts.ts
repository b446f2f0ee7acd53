/** Counts of a group since this broker became the leader, or since the group was created. */
export interface GroupCounts {
  /** Deliveries to members. */
  readonly dispatched: number
  /** Messages that members have reported as done. */
  readonly done: number
  /** Deliveries that failed, including the last one of each dead message. */
  readonly failed: number
  /** The value of `failed` when a message was last done. */
  readonly failedBeforeDone: number
  /** Messages that became dead letters. */
  readonly dead: number
  /** Total time for which members held the messages that are done, in ms. */
  readonly workMs: number
  /** What members have charged, without prepayments. */
  readonly cost?: number
}

/** The counts of a group that has not dispatched anything yet. */
export const NO_COUNTS: Required<GroupCounts> = {
  dispatched: 0,
  done: 0,
  failed: 0,
  failedBeforeDone: 0,
  dead: 0,
  workMs: 0,
  cost: 0,
}

/** The counts, for the classes that raise them. */
export type GroupCounters = { -readonly [K in keyof GroupCounts]-?: number }
