import type { Broker } from '@gomq/broker'
import { Caller } from '../clients/caller.js'
import type { Reign } from './job-history.js'

/** Lets the leader's engine verify its groups and jobs, whenever it finds that engine at rest. */
export class JobInspector extends Caller {
  /** Number of times that the engine was at rest. */
  count = 0
  /** By epoch. */
  readonly reigns: Map<number, Reign> = new Map()

  protected pauseMs(): number {
    return 1 + this.random.below(100)
  }

  protected call(broker: Broker): void {
    const { clock, report } = this.world
    const { epoch } = broker.cluster
    const reign = this.reigns.get(epoch) ?? { seenMs: clock.nowMs(), restedMs: 0 }
    this.reigns.set(epoch, reign)
    const inspect = (verify: () => readonly string[] | undefined) => {
      try {
        const findings = verify()
        if (findings === undefined) return
        this.count++
        reign.restedMs = clock.nowMs()
        for (const text of findings) report('the engine verifies', text)
      } catch (error) {
        report('the engine verifies', String(error))
      }
    }
    // A broker that stops leading has nothing to check.
    broker.command(({ verify }, nowMs) => inspect(() => verify!(nowMs))).catch(() => undefined)
    this.callLater()
  }
}
