import { isJobEnd } from '@gomq/protocol'
import type { SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { JobStage } from './job.js'

/** The number of the record `flowEnded`, and of its part of a snapshot. */
export const FLOW_ENDED_TYPE = 85

/** What a caller has asked for. */
interface Ending {
  /** False: the jobs are only cancelled. */
  readonly isRemoval: boolean
  /** The caller, as text for people. Empty: not known. */
  readonly by: string
}

/** These jobs go with their ancestor. The leader ends them in portions; the record lets the next leader continue. */
export interface FlowEndedRecord extends Ending {
  readonly kind: 'flowEnded'
  /** Parents come before their children. */
  readonly keys: readonly number[]
}

/** The jobs of ended flows that are still to be cancelled or removed. Committed state. */
export class EndingJobs {
  readonly byKey: Map<number, Ending> = new Map()
  readonly snapshot: SnapshotPart = {
    kind: FLOW_ENDED_TYPE,
    level: 7,
    entries: () => this.#rows(),
    restore: (rows) => this.apply({ keys: [rows.number()], isRemoval: rows.number() === 1, by: rows.text() }),
  }
  readonly #isKept: (key: number) => boolean

  constructor(isKept: (key: number) => boolean) {
    this.#isKept = isKept
  }

  of(key: number): Ending | undefined {
    return this.byKey.size === 0 ? undefined : this.byKey.get(key)
  }

  apply({ keys, isRemoval, by }: Omit<FlowEndedRecord, 'kind'>): void {
    const ending = { isRemoval, by }
    for (const key of keys) if (this.#isKept(key) && !this.of(key)?.isRemoval) this.byKey.set(key, ending)
  }

  /** @param stage  undefined: the job is forgotten */
  handleChanged(key: number, stage: JobStage | undefined): void {
    const ending = this.of(key)
    if (ending && (stage === undefined || (isJobEnd(stage) && !ending.isRemoval))) this.byKey.delete(key)
  }

  *#rows(): Generator<Row> {
    for (const [key, { isRemoval, by }] of this.byKey) yield [key, Number(isRemoval), by]
  }
}
