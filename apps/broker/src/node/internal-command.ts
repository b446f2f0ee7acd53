import type { InternalCommands } from '@gomq/engine/internal'
import type { Broker } from '../broker.js'

/** Like `Broker.command`, with the commands that every engine has but the published types do not promise. */
export function internalCommand<T>(broker: Broker, run: (commands: InternalCommands, nowMs: number) => T): Promise<T> {
  return broker.command((commands, nowMs) => run(commands as InternalCommands, nowMs))
}
