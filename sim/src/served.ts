import type { Broker } from '@gomq/broker'
import type { World } from './world.js'

/** Interval between checks whether the called broker still serves. */
const CHECK_MS = 50

/** Gives callers without a connection access to the serving broker. */
export interface Served {
  /** The broker that serves now, if there is one. */
  readonly serving: Broker | undefined
}

/**
 * Waits for the answer to a call, and runs `onDone` or `onFailed` once. The call also fails if the broker stops serving
 * first, because a killed process would never answer.
 */
export function watchCall<T>(
  { world, site, broker }: { readonly world: World; readonly site: Served; readonly broker: Broker },
  call: Promise<T>,
  onDone: (result: T) => void,
  onFailed: (reason: unknown) => void,
): void {
  let isOver = false
  const fail = (reason: unknown) => {
    if (isOver) return
    isOver = true
    onFailed(reason)
  }
  call.then((result) => {
    if (isOver) return
    isOver = true
    onDone(result)
  }, fail)
  const look = () => {
    if (isOver) return
    if (site.serving === broker) world.clock.schedule(CHECK_MS, look)
    else fail('nobody knows')
  }
  world.clock.schedule(CHECK_MS, look)
}
