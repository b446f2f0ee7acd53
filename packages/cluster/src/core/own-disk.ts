import { SLOW_AFTER_MS, TICK_MS } from '../limits.js'
import { type DiskMeasures, type DiskReport, isFull, isMuchSlower, type MajorityDisks } from './disk-condition.js'

/**
 * Compares this broker's disk with those of a majority (R28). Each broker judges its own disk, so the result outlasts
 * a change of the leader.
 */
export class OwnDisk {
  /** The leader's last word; undefined until it has answered a report. */
  majority: MajorityDisks | undefined
  #report: DiskReport | undefined
  /** Rises while the disk is much slower, and falls half as fast otherwise. The result changes only at its bounds. */
  #slowMs = 0

  get report(): DiskReport | undefined {
    return this.#report
  }

  /** Whether a majority has better disks, so that another broker should lead. */
  get isWorse(): boolean {
    return this.#report?.isSlow === true || (isFull(this.#report) && this.majority?.haveSpace === true)
  }

  handleTick(measures: DiskMeasures | undefined): void {
    if (measures === undefined) return
    const wasSlow = this.#report?.isSlow === true
    const stepMs = isMuchSlower({ ...measures, isSlow: wasSlow }, this.majority?.syncMs) ? TICK_MS : -TICK_MS / 2
    this.#slowMs = Math.max(0, Math.min(SLOW_AFTER_MS, this.#slowMs + stepMs))
    this.#report = { ...measures, isSlow: wasSlow ? this.#slowMs > 0 : this.#slowMs === SLOW_AFTER_MS }
  }
}
