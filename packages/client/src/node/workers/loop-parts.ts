import type { GroupConsumer } from '../groups/group-consumer.js'
import type { GroupMessage } from '../groups/group-message.js'
import type { HookedDeliveries } from '../hooks.js'
import type { HandlerThreads } from '../threads/handler-threads.js'
import type { DrainedEvent } from './drained-event.js'
import type { EventLoopTurns } from './event-loop-turns.js'
import type { HandlerOutcomes } from './handler-outcomes.js'
import type { HandlerRunner } from './handler-runner.js'
import type { RunningMessages } from './running-messages.js'
import type { WorkerClosing } from './worker-closing.js'
import type { WorkerLoops } from './worker-loops.js'

/** What the loops of a worker share. */
export interface LoopParts<T> {
  readonly group: string
  readonly consumer: GroupConsumer<T>
  readonly loops: WorkerLoops
  readonly running: RunningMessages<T>
  readonly closing: WorkerClosing<T>
  readonly turns: EventLoopTurns
  readonly runner: HandlerRunner<T>
  /** Set if the handler is in a file. */
  readonly threads: HandlerThreads | undefined
  readonly hooks: HookedDeliveries | undefined
  readonly outcomes: HandlerOutcomes<T>
  readonly drained: DrainedEvent<T>
  /** Emits `active`, unless a schema checks the job first. */
  announce(message: GroupMessage<T>): void
}

/** Releases the messages that a loop has waited for, if the concurrency was lowered meanwhile. Then the loop ends. */
export function releasesIfSurplus<T>(parts: LoopParts<T>, messages: readonly GroupMessage<T>[], loop: number): boolean {
  if (!parts.loops.retires(loop)) return false
  for (const message of messages) parts.consumer.requeue(message)
  parts.drained.schedule()
  return true
}
