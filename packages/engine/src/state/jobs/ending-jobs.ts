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
  readonly rowIds: readonly number[]
}

/** The jobs of ended flows that are still to be cancelled or removed. Committed state. */
export class EndingJobs {
  readonly byRowId: Map<number, Ending> = new Map()
  readonly snapshot: SnapshotPart = {
    kind: FLOW_ENDED_TYPE,
    level: 7,
    entries: () => this.#rows(),
    restore: (rows) => this.apply({ rowIds: [rows.number()], isRemoval: rows.number() === 1, by: rows.text() }),
  }
  readonly #isKept: (rowId: number) => boolean

  constructor(isKept: (rowId: number) => boolean) {
    this.#isKept = isKept
  }

  of(rowId: number): Ending | undefined {
    return this.byRowId.size === 0 ? undefined : this.byRowId.get(rowId)
  }

  apply({ rowIds, isRemoval, by }: Omit<FlowEndedRecord, 'kind'>): void {
    const ending = { isRemoval, by }
    for (const rowId of rowIds) if (this.#isKept(rowId) && !this.of(rowId)?.isRemoval) this.byRowId.set(rowId, ending)
  }

  /** @param stage  undefined: the job is forgotten */
  handleChanged(rowId: number, stage: JobStage | undefined): void {
    const ending = this.of(rowId)
    if (ending && (stage === undefined || (isJobEnd(stage) && !ending.isRemoval))) this.byRowId.delete(rowId)
  }

  *#rows(): Generator<Row> {
    for (const [rowId, { isRemoval, by }] of this.byRowId) yield [rowId, Number(isRemoval), by]
  }
}
