/** A page of one of the broker's lists. */
export interface Page<Entry> {
  readonly items: readonly Entry[]
  /** Pass it as `after` to get the next page; missing on the last page. */
  readonly next?: string
}

/** The fields of a consumer group that the console shows. */
export interface Group {
  readonly name: string
  readonly filters: readonly string[]
  readonly isPaused: boolean
  readonly members: number
  readonly lag: number
  /** Lower bound of the waiting messages; less than `lag` only if `isLagExact` is false. */
  readonly lagMin: number
  readonly lagSec: number
  readonly isLagExact: boolean
  readonly inWork: number
  /** When the oldest message that a consumer still works on was handed out, ms since 1970. */
  readonly inWorkSince: number | null
  readonly waiting: number
  readonly dead: number
  readonly isWindowFull: boolean
  readonly mayChange: boolean
  readonly memberList?: readonly { readonly clientId: string; readonly remote: string; readonly inWork: number }[]
}

/** A stored message. */
export interface Message {
  readonly offset: number
  readonly timestamp: number
  readonly value: unknown
  readonly encoding: 'text' | 'json' | 'base64' | 'bad'
  /** Length of the whole value in characters; missing if `value` is complete. */
  readonly length?: number
  readonly key?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly retain: boolean
}

/** A dead message of a group. */
export interface DeadMessage {
  readonly offset: number
  readonly topic: string | null
  readonly key: string | null
  readonly cause: string | null
  readonly attempts: number | null
  readonly diedAt: number | null
}

/** A message that failed and waits for a retry. */
export interface WaitingMessage {
  readonly offset: number
  readonly topic: string | null
  readonly attempts: number
  readonly dueAt: number
  readonly error: string | null
}
