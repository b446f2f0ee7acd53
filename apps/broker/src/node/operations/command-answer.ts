import type { Commands } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import type { Broker } from '../../broker.js'

/** Runs a command of the engine that answers through a callback. Rejects if it throws, or answers with an error. */
export function commandAnswer<T>(
  broker: Broker,
  run: (commands: Commands, nowMs: number, then: (answer: T | GomqError) => void) => void,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const then = (answer: T | GomqError) => (answer instanceof GomqError ? reject(answer) : resolve(answer))
    broker.command((commands, nowMs) => run(commands, nowMs, then)).catch(reject)
  })
}
