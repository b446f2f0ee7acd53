import type { Stage } from './stage.js'

/** The interface through which a user calls a feature. */
export type Via = 'Node.js' | 'HTTP' | 'SQS' | 'MQTT' | 'gomqctl' | 'Python' | 'outbox' | 'console'

/** A row of the table. It finds the broker as the earlier rows of its scenario have left it. */
export interface Feature {
  readonly via: Via
  readonly work: string
  /** Runs before the clock starts. */
  readonly prepare?: (stage: Stage) => Promise<unknown>
  /** The timed work. Without {@link count}, it returns how many items it has handled. */
  readonly run: (stage: Stage) => Promise<unknown>
  /** Asks the broker afterwards how many items were handled. */
  readonly count?: (stage: Stage) => Promise<number>
  /** The right number of items; the stage's size by default. */
  readonly expected?: (size: number) => number
  /** The work changes nothing, so it is repeated, and the median counts. */
  readonly isRead?: boolean
}

/** Rows that run one after the other on one broker. */
export interface Scenario {
  readonly name: string
  /** The larger of the two sizes, with the default `--entries`. */
  readonly size: number
  readonly features: readonly Feature[]
  /** Why this machine cannot run it. */
  readonly missing?: () => string | undefined
}

type Details = Omit<Feature, 'via' | 'work' | 'run'>

/** A row that changes something. */
export function change(via: Via, work: string, run: Feature['run'], details: Details = {}): Feature {
  return { via, work, run, ...details }
}

/** A row that changes nothing. */
export function read(via: Via, work: string, run: Feature['run'], details: Details = {}): Feature {
  return { via, work, run, ...details, isRead: true }
}
