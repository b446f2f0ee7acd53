import { baseOffsetOf, isExpired, isHole, nextOffsetOf, topicOf } from '@gomq/protocol'
import { type Reply, recordsOf } from '../../calls/reply.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { LogReads } from '../../log/log-reads.js'
import type { MessageKey } from '../../records/message-key.js'
import { firstNewIn } from '../backlogs/first-new.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import { messageState } from './message-state.js'

/** What the log says about a stored batch. */
interface Stored {
  readonly topic: string
  /** The keys of the wanted messages that a group would get, by offset. */
  readonly keys: ReadonlyMap<number, MessageKey>
}

/** Cancels single messages that a group has not started: new ones, retries, and those that wait in a client. */
export class UnstartedCancelling {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #reads: LogReads

  constructor(context: EngineContext, groups: ConsumerGroups, reads: LogReads) {
    this.#context = context
    this.#groups = groups
    this.#reads = reads
  }

  /**
   * @param reply  gets the number of cancelled messages when that has committed. Other offsets are ignored
   * @param isDry  only counts them
   */
  cancel(name: string, given: readonly number[], reply: Reply<number>, isDry: boolean): void {
    const { state, delivery } = this.#context
    const offsets = [...new Set(given)].filter((offset) => offset < delivery.highWatermark)
    // Only the log knows whether an offset that the group has not reached is one of its messages.
    const position = Math.min(...(state.groups.get(name)?.positions ?? []))
    const keep = (batch: Uint8Array) => this.#storedOf(batch, offsets)
    const unreached = offsets.filter((offset) => offset >= position)
    const wants = (topic: string) => topic !== ''
    this.#reads.readEach(unreached, wants, Number.POSITIVE_INFINITY, keep, ({ kept }) =>
      this.#groups.whenMembersAreKnown(name, (coordinator) =>
        coordinator ? this.#cancel(coordinator, offsets, kept, reply, isDry) : reply(0),
      ),
    )
  }

  #cancel(
    coordinator: GroupCoordinator,
    offsets: readonly number[],
    read: ReadonlyMap<number, Stored>,
    reply: Reply<number>,
    isDry: boolean,
  ): void {
    const { state, delivery, queue } = this.#context
    const { name, messages, holders } = coordinator
    const { unstarted } = holders
    const firstNew = firstNewIn(state, state.groups.get(name)!, coordinator)
    // The group cannot take out a message that is new or waits in a client.
    const needsMark = (offset: number) => {
      if (unstarted.has(offset)) return true
      const stored = read.get(offset)
      if (!stored?.keys.has(offset)) return false
      return offset >= firstNew(messages.jobs.topicAt(offset, stored.topic), stored.keys.get(offset))
    }
    const isMarked = (offset: number) =>
      !messages.isCancelled(offset) && (needsMark(offset) || holders.of(offset).isInherited)
    const left = offsets.filter((offset) => {
      const { isInherited, isStarted } = holders.of(offset)
      return !(isInherited && isStarted)
    })
    if (isDry) {
      const now = { state, group: state.groups.get(name)!, coordinator, nowMs: delivery.nowMs }
      const waits = (offset: number) => (messageState(now, offset)?.state ?? 'inWork') !== 'inWork'
      return reply(left.filter((offset) => isMarked(offset) || waits(offset)).length)
    }
    const count = coordinator.cancel(left, delivery.nowMs, isMarked, reply.by)
    if (count === 0) return queue.whenCommitted(() => reply(0))
    this.#groups.records.write([], delivery.nowMs, () => reply(count), recordsOf(reply, count))
  }

  /** Keeps no reference to the batch, because there may be thousands. */
  #storedOf(batch: Uint8Array, offsets: readonly number[]): Stored {
    const { delivery, isRemoved } = this.#context
    const topic = topicOf(batch)
    const isGone = isExpired(batch, delivery.nowMs) || isRemoved(topic, batch)
    const [base, end] = [baseOffsetOf(batch), nextOffsetOf(batch)]
    const present = isGone ? [] : offsets.filter((at) => at >= base && at < end && !isHole(batch, at - base))
    const copy = (key: MessageKey) => (key instanceof Uint8Array ? Uint8Array.from(key) : key)
    return { topic, keys: new Map(present.map((at) => [at, copy(this.#groups.keyAt(batch, at - base))])) }
  }
}
