import { expect } from 'vitest'
import type { BrokerProcess } from '../../src/node/broker-process.js'
import type { Scheduler } from '../../src/scheduler.js'
import { startBroker } from './broker-process.js'

/** A broker that appends only what requests cause. */
export interface StillBroker {
  readonly broker: BrokerProcess
  /** Waits until the work that earlier requests have started has ended and committed. Returns the high watermark. */
  settled(): Promise<number>
}

/**
 * Starts a broker whose clock stands still. So nothing becomes due: no cleaning, no run of a schedule, no end of a
 * lease, a job or a stored answer, and no periodic record of a group.
 */
export async function startStillBroker(): Promise<StillBroker> {
  const startMs = Date.now()
  /** The calls without a delay that have not run yet. */
  const calls = new Set<NodeJS.Immediate>()
  const scheduler: Scheduler = {
    nowMs: () => startMs,
    schedule(delayMs, run) {
      if (delayMs > 0) return { cancel() {} }
      const call = setImmediate(() => calls.delete(call) && run())
      calls.add(call)
      return { cancel: () => void calls.delete(call) }
    },
  }
  const started = await startBroker([], undefined, undefined, { scheduler })
  const { broker } = started
  const isAtRest = async () => {
    // A scrub is answered when its request is stored. Its cleaning goes on, and may raise the floors of policies.
    const isBusy = () => calls.size > 0 || broker.scrubs.scrubbedTo < broker.scrubs.requestAt
    const [wasBusy, end] = [isBusy(), broker.highWatermark]
    await broker.command(() => undefined)
    return !wasBusy && !isBusy() && broker.highWatermark === end
  }
  return {
    broker: started,
    async settled() {
      await expect.poll(isAtRest, { interval: 1 }).toBe(true)
      return broker.highWatermark
    },
  }
}
