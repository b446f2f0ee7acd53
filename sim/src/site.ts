import type { Broker } from '@gomq/broker'
import type { Fault } from './faults/fault-schedule.js'

/** The machines of a service: one broker without a cluster, or a cluster. */
export interface Site {
  /** The broker that serves clients now, if there is one. */
  readonly serving: Broker | undefined
  /** All faults that may happen, including those of clients. */
  readonly faults: readonly Fault[]
  readonly faultIntervalMs: number
  /** How long the first start may take. */
  readonly startMs: number
  /** Ends ongoing faults. */
  heal(): void
  /** Changes the leader once more, if possible. Called after the fault phase, before the final read. */
  changeHands(): void
  /** Whether all parts work again, some time after the last fault. */
  readonly isWell: boolean
  /** Reports violations of guarantees that must always hold. Called after each event, about 10,000 times a second. */
  inspect(): void
  /** Called at the end. Reports errors that can only be seen on the machines. */
  verify(): Promise<void>
}
