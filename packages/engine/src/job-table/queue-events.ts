import { type Crc32, EVENTS_PREFIX, eventsTopicOf, RETENTION_DEFAULTS, topicMatches, topicOf } from '@gomq/protocol'
import type { Delivery } from '../delivery/delivery.js'
import { EVENTS_KEPT_BYTES, EVENTS_KEPT_MS } from '../limits.js'
import type { CommitQueue } from '../log/commit-queue.js'
import type { CommittedState } from '../state/committed-state.js'
import type { ControlRecord } from '../state/control-record.js'
import type { Job } from '../state/jobs/job.js'
import { eventBatches, type PendingEvent, progressBatch } from './event-batches.js'
import type { TakenChanges } from './job-port.js'

const DEFAULT_POLICY = {
  ...RETENTION_DEFAULTS,
  filter: `${EVENTS_PREFIX}#`,
  maxAgeMs: EVENTS_KEPT_MS,
  maxBytes: EVENTS_KEPT_BYTES,
}

/** What {@link QueueEvents} needs of the engine's context. */
export interface EventsContext {
  readonly options: { readonly crc32: Crc32 }
  readonly state: CommittedState
  readonly queue: CommitQueue
  readonly delivery: Delivery
  readonly jobs: { idOf(rowId: number): string | undefined }
  shareUnlogged(batch: Uint8Array, topic: string): void
}

/** A queue as it will be when its pending changes have committed. */
interface PendingQueue {
  readonly events: boolean | undefined
  /** Jobs below this row id are those of a deleted queue of this name. */
  readonly deletedBefore: number
}

/** The events of the queues with the setting `events`. The table stores each in the atomic unit of its outcome. */
export class QueueEvents {
  readonly #context: () => EventsContext
  readonly #latest = new Map<string, PendingQueue>()
  readonly #failures: PendingEvent[] = []
  readonly #ends: PendingEvent[] = []

  constructor(context: () => EventsContext) {
    this.#context = context
  }

  /** Whether failures wait for {@link take}. An end always comes with a change of its row. */
  get hasFailures(): boolean {
    return this.#failures.length > 0
  }

  /** The number of ends that wait for {@link take}. */
  get endCount(): number {
    return this.#ends.length
  }

  /** @param job  has just become done, dead or cancelled */
  handleEnded(job: Job): void {
    const type = job.stage === 'done' ? 'completed' : job.stage === 'dead' ? 'dead' : 'cancelled'
    if (this.#isOn(job)) this.#ends.push(this.#eventOf(type, job, job.attempt))
  }

  handleFailed(job: Job, attempt: number): void {
    if (this.#isOn(job)) this.#failures.push(this.#eventOf('failed', job, attempt))
  }

  /** Passes a progress to the readers that are there now. */
  handleProgress(job: Job, attempt: number, value: Uint8Array): void {
    if (!this.#isOn(job)) return
    const { delivery, options, shareUnlogged } = this.#context()
    const batch = progressBatch(this.#eventOf('progress', job, attempt), value, delivery.nowMs, options.crc32)
    if (batch === undefined) return
    const topic = topicOf(batch)
    delivery.fanOut(batch, topic, 0)
    shareUnlogged(batch, topic)
  }

  /**
   * Takes the batches of the pending events. Failures come first, because a job may fail and end in one unit.
   * @param endsLeft  so many of the earliest ends stay, because they belong to another unit
   */
  take(endsLeft = 0): TakenChanges['batches'] {
    const { delivery, options } = this.#context()
    return eventBatches(this.#failures.splice(0).concat(this.#ends.splice(endsLeft)), delivery.nowMs, options.crc32)
  }

  /** See `JobPort.changing`. Events get their policy when a queue turns them on, and are removed with their queue. */
  changing(group: string, changes: readonly ControlRecord[]): Omit<TakenChanges, 'batches'> | undefined {
    const change = changes.findLast(({ kind }) => kind === 'group' || kind === 'forgetGroup')
    const [before, events] = [this.#settingOf(group), change?.kind === 'group' ? change.settings.events : undefined]
    if (change === undefined) return undefined
    const end = this.#context().queue.logEndOffset
    const isDeleted = change.kind === 'forgetGroup'
    const latest = { events, deletedBefore: isDeleted ? end : (this.#latest.get(group)?.deletedBefore ?? 0) }
    this.#latest.set(group, latest)
    const records: ControlRecord[] = []
    if (events && !before && !this.#hasPolicy()) records.push({ kind: 'policy', policy: DEFAULT_POLICY })
    const topic = eventsTopicOf(group)
    if (isDeleted && (before !== undefined || this.#hadReader(topic))) {
      const floor = { filter: topic, rivals: [], kept: [], before: end, deletedBefore: end }
      records.push({
        kind: 'formerFloor',
        floor: before && this.#hasReader(topic) ? { ...floor, hadReader: true } : floor,
      })
    }
    const handleCommitted = () => {
      if (this.#latest.get(group) === latest) this.#latest.delete(group)
    }
    return { records, handleCommitted }
  }

  /** See `JobPort.awaitsEvents`. A filter with wildcards has not asked for a queue that never had events. */
  areAwaited(group: string): boolean {
    const topic = eventsTopicOf(group)
    return this.#context().delivery.isNamed(topic) || this.#hadReader(topic)
  }

  /** Groups and named readers count even while they are offline. */
  #hasReader(topic: string): boolean {
    const { state, delivery } = this.#context()
    const reads = (filters: readonly string[]) => filters.some((filter) => topicMatches(filter, topic))
    for (const { filters } of state.durables.values()) if (reads(filters)) return true
    for (const { settings } of state.groups.values()) if (reads(settings.filters)) return true
    return delivery.isWanted(topic)
  }

  /** Whether the events had a reader when their queue was last deleted. */
  #hadReader(topic: string): boolean {
    const { state, queue } = this.#context()
    const pending = queue.records.ofKind('formerFloor').map(({ floor }) => floor)
    return [...state.policies.former, ...pending].findLast(({ filter }) => filter === topic)?.hadReader === true
  }

  #hasPolicy(): boolean {
    const { state, queue } = this.#context()
    if (state.policies.get(DEFAULT_POLICY.filter) !== undefined) return true
    return queue.records.ofKind('policy').some(({ policy }) => policy.filter === DEFAULT_POLICY.filter)
  }

  #settingOf(group: string): boolean | undefined {
    return (this.#latest.get(group) ?? this.#context().state.groups.get(group)?.settings)?.events
  }

  #isOn({ rowId, attributes: { group } }: Job): boolean {
    if (!this.#settingOf(group)) return false
    return (
      rowId >= (this.#latest.get(group)?.deletedBefore || this.#context().state.jobs.ofGroup(group)?.deletedBefore || 0)
    )
  }

  #eventOf(type: PendingEvent['type'], { rowId, attributes }: Job, attempt: number): PendingEvent {
    return { type, id: this.#context().jobs.idOf(rowId)!, attributes, attempt }
  }
}
