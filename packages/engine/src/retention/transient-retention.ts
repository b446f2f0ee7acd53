import type { Offset } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import type { BatchesAtRisk } from '../groups/batches-at-risk.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import { POLICY_KEPT_TOPICS_MAX } from '../limits.js'
import { isSameFloor, keeping, type PolicyFloor, raise } from '../state/retention/policy-floor.js'
import { isTransientBelow } from '../state/retention/transient-messages.js'
import { type AckedCursor, lowestCursors } from './acked-floors.js'
import { groupCursors, pendingCursors } from './reader-cursors.js'

/**
 * Raises the floor of the QoS 0 messages that are stored only for groups; see `isTransient`. They go when their readers
 * have finished them. The caller names an offset below which they go in any case, because they are too old or the disk
 * is short. Groups count those as missed.
 */
export class TransientRetention {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  #pending: PolicyFloor | undefined

  constructor(context: EngineContext, groups: ConsumerGroups) {
    this.#context = context
    this.#groups = groups
  }

  /** Whether a floor that has not committed removes the batch. */
  willRemove(topic: string, batch: Uint8Array): boolean {
    return this.#pending !== undefined && isTransientBelow(this.#pending, topic, batch)
  }

  /** Begins the search for the messages below `before` that groups have not reached. The caller reads the log. */
  doomedBy(before: Offset): BatchesAtRisk {
    return this.#groups.losses.search(this.#wanted(before))
  }

  /** Like `Retention.handleSurvey`. @param atRisk  the finished search from {@link doomedBy} */
  handleSurvey(before: Offset, nowMs: number, atRisk: BatchesAtRisk): void {
    const { state, queue } = this.#context
    this.#groups.keepWork(nowMs)
    if (this.#groups.awaitsMembers(nowMs) || this.#pending !== undefined) return
    const missed = this.#groups.losses.recordsFor(atRisk, this.#wanted(before), nowMs)
    const { floor: known, storedTo } = state.transient
    const lowest = missed === undefined ? 0 : Math.min(before, atRisk.searchedTo, storedTo)
    const floor = raise(known, lowest as Offset, keeping(known, this.#finished(nowMs)))
    if (isSameFloor(floor, known) && !missed?.length) return
    this.#pending = floor
    queue.appendControl([{ kind: 'transientFloor', floor }, ...(missed ?? [])], nowMs, () => {
      this.#pending = undefined
      this.#groups.handleRemoved([])
      for (const record of missed ?? []) this.#groups.losses.handleCommitted(record)
    })
  }

  #wanted(before: Offset) {
    const { removedTo, storedTo } = this.#context.state.transient
    return [{ filter: '#', before: Math.min(before, storedTo) as Offset, transientFrom: removedTo }]
  }

  /** The floor below which all readers have finished. A reader that is behind keeps only its own topics. */
  #finished(nowMs: number): PolicyFloor {
    const { storedTo } = this.#context.state.transient
    const behind = lowestCursors(this.#cursors(nowMs))
      .entries()
      .filter(([filter, cursor]) => cursor < storedTo && this.#groups.qos0.mayBeStoredIn(filter))
      .map(([filter, cursor]) => ({ filter, before: cursor as Offset }))
      .take(POLICY_KEPT_TOPICS_MAX + 1)
      .toArray()
    const before = behind[POLICY_KEPT_TOPICS_MAX]?.before ?? (storedTo as Offset)
    return { before, kept: behind.slice(0, POLICY_KEPT_TOPICS_MAX) }
  }

  /** Open subscriptions count where they are: without a group, they would have got these messages from memory. */
  *#cursors(nowMs: number): Generator<AckedCursor> {
    const { state, connections, delivery } = this.#context
    const open = new Set<string>()
    for (const { clientId, subscriptions } of connections.values())
      for (const subscription of subscriptions.values()) {
        const { name, filters, state: stage } = subscription
        if (stage === 'waiting') continue
        if (name !== null) open.add(`${clientId}\0${name}`)
        yield { filters, position: subscription.cursorPosition(delivery.highWatermark), unacked: [] }
      }
    for (const durable of state.durables.values()) if (!open.has(`${durable.clientId}\0${durable.name}`)) yield durable
    yield* groupCursors(state.groups.values(), nowMs)
    yield* pendingCursors(this.#context)
  }
}
