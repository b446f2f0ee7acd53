import type { Engine } from '@gomq/engine'

/** Lets the parts around the engine run its inputs, as in `step(() => engine.handleWake(nowMs()))`. */
export interface EngineHost {
  readonly engine: Engine
  /** Runs an input of the engine now, or after the one that is running. */
  step(run: () => void): void
  nowMs(): number
}
