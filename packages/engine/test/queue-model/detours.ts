import type { KnownFault } from '@gomq/test-support/faults'
import type { Call, NewJob } from './calls.js'
import type { ModelQueue } from './model-queue.js'

/** How the comparison steers around a known fault. */
export interface Detour {
  /** Whether the call is left out. @param added  all jobs so far */
  skips?(call: Call, model: ModelQueue, added: readonly NewJob[]): boolean
  /** Whether the call waits until the engine is at rest. */
  delays?(call: Call, model: ModelQueue): boolean
}

/** The known faults that the model finds. For those with an empty entry, `comparison.ts` asks by their names. */
export const DETOURS: Partial<Record<KnownFault, Detour>> = {}
