import type { Broker } from '@gomq/broker'
import { Caller } from '../clients/caller.js'

/** Checks that each open job has something that will move it, whenever it finds the leader's engine at rest. */
export class JobInspector extends Caller {
  /** Number of times that the engine was at rest. */
  count = 0

  protected pauseMs(): number {
    return 1 + this.random.below(20)
  }

  protected call(broker: Broker): void {
    const check = (stranded: readonly string[] | undefined) => {
      if (stranded !== undefined) this.count++
      for (const text of stranded ?? []) this.world.report('an open job has something that moves it', text)
    }
    // A broker that stops leading has nothing to check.
    broker.command(({ verify }, nowMs) => check(verify!(nowMs))).catch(() => undefined)
    this.callLater()
  }
}
