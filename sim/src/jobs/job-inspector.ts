import type { Broker } from '@gomq/broker'
import { Caller } from '../clients/caller.js'

/** Lets the leader's engine verify its groups and jobs, whenever it finds that engine at rest. */
export class JobInspector extends Caller {
  /** Number of times that the engine was at rest. */
  count = 0

  protected pauseMs(): number {
    return 1 + this.random.below(100)
  }

  protected call(broker: Broker): void {
    const { report } = this.world
    const inspect = (verify: () => readonly string[] | undefined) => {
      try {
        const findings = verify()
        if (findings === undefined) return
        this.count++
        for (const text of findings) report('the engine verifies', text)
      } catch (error) {
        report('the engine verifies', String(error))
      }
    }
    // A broker that stops leading has nothing to check.
    broker.command(({ verify }, nowMs) => inspect(() => verify(nowMs))).catch(() => undefined)
    this.callLater()
  }
}
