import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  decodeRecord,
  encodeMsgpack,
  FEATURE_LEVEL_MAX,
  FEATURE_LEVEL_MIN,
  GomqError,
  isControl,
  isDelayed,
  nextOffsetOf,
  type Offset,
  recordsStartOf,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import { Deadlines } from '../collections/deadlines.js'
import { GROUP_MESSAGES_PER_TURN } from '../limits.js'
import { decodeControlBatch } from './control-record.js'
import type { EngineStats } from './engine-stats.js'
import type { ArraysPart, Feature, SnapshotPart } from './feature.js'
import { Features, featuresOf } from './features.js'
import type { Job } from './jobs/job.js'
import { isTransientBelow } from './retention/transient-messages.js'
import { elementsOf, packedRows, type Row, StateRows } from './state-rows.js'

/**
 * Kind of the snapshot entry [kind, level, release]. Each feature defines its own kinds in {@link Feature.snapshot}.
 * An entry of a skippable part is wrapped as [kind, level, release, entry], because older versions ignore what follows
 * the release.
 */
export const FEATURE_LEVEL_KIND = 16

/**
 * An empty block of producers. At the lowest level it wraps the entry of the inheritance: the first release knows no
 * entry of the feature level, but every release ignores what follows the rows of a block.
 */
const EMPTY_BLOCK = [21, 0, ''] as const

/**
 * Number of state entries in one snapshot entry. A state entry is one item, such as a session. Reading them in blocks
 * is several times as fast as one by one, and writing a block takes much less than one turn.
 */
const ENTRIES_PER_BLOCK = 64

/** Kind of the blocks of retained messages written by earlier releases. */
const FORMER_RETAINED_KIND = 14

/** Options of a committed state. */
export interface CommittedStateOptions {
  /** The highest feature level that the state accepts; by default the highest that this version can read. */
  readonly featureLevelMax?: number
  /** Called when the log has a higher feature level than before. */
  onFeatureLevel?(level: number, release: string): void
  /** 16 secret random bytes, the key for the hashes of message ids. Zeros by default, which is only safe in tests. */
  readonly dedupeKey?: Uint8Array | undefined
  /** Bytes of memory for remembered answers, errors and progress together; by default each has its highest limit. */
  readonly notesBytesMax?: number | undefined
  /** Number of group messages that are unpinned in one turn of the event loop. */
  readonly groupMessagesPerTurn?: number | undefined
  /**
   * Called if there is more work than fits into one turn of the event loop. Then {@link CommittedState.handleTurn} must
   * be called in another turn. Without this function all work is done at once.
   */
  wake?(): void
}

/**
 * The state that results from every batch below the high watermark. It depends on nothing but the log, so it is the
 * same on a leader, on a member of a cluster and after a recovery. Each part ignores records that are older than its
 * own state. So a range of the log may be applied twice, which is necessary because snapshots are written while the
 * state changes.
 *
 * Only the producers and the ids include pending batches, because a resent batch may duplicate a pending one.
 */
export class CommittedState extends Features {
  readonly #features = featuresOf(this)
  readonly #parts = partsByKind(this.#features)
  /** Expiry time of each topic's retained message. */
  readonly #retainedUntil = new Deadlines<string>()
  readonly #options: CommittedStateOptions
  #featureLevel = FEATURE_LEVEL_MIN
  /** The first release that can read the log's feature level. */
  #release = ''
  #hasLostAnswers = false

  constructor(options: CommittedStateOptions = {}) {
    super()
    this.#options = options
    const { groupMessagesPerTurn: perTurn = GROUP_MESSAGES_PER_TURN, wake } = options
    if (options.dedupeKey !== undefined) {
      this.dedupeIds.useKey(options.dedupeKey)
      this.jobs.rows.useSecret(options.dedupeKey)
    }
    const { notesBytesMax } = options
    if (notesBytesMax !== undefined) {
      this.answers.limitTo(notesBytesMax / 2)
      this.groups.errorMemory.bytesMax = notesBytesMax / 3
      this.jobs.runs.limitTo(notesBytesMax / 6)
      this.publisherNames.bytesMax = notesBytesMax / 3
    }
    if (wake !== undefined) this.pins.useTurns({ perTurn, wake: () => wake.call(options) })
  }

  /** The feature level of the log, which limits what it may contain. Never decreases. */
  get featureLevel(): number {
    return this.#featureLevel
  }

  /** Whether the state comes from a snapshot of feature level 1, which has no remembered answers. */
  get hasLostAnswers(): boolean {
    return this.#hasLostAnswers
  }

  /** Current counts, for people and metrics. */
  get stats(): Readonly<Record<string, number>> {
    return {
      durableSubscriptions: this.durables.count,
      sessions: this.sessions.count,
      retainedMessages: this.retained.count,
      producers: this.producers.count,
      policies: this.policies.count,
      groups: this.groups.count,
      schedules: this.schedules.count,
      dedupeIds: this.dedupeIds.count,
      users: this.users.count,
      delayedMessages: this.delays.count,
      jobs: this.jobs.count,
      openJobs: this.jobs.openCount,
      featureLevel: this.#featureLevel,
    } satisfies EngineStats
  }

  /** Applies a committed batch from a recovery or from a leader, and updates the state of its producer. */
  replay(batch: Uint8Array): void {
    this.producers.applyBatch(batch)
    this.apply(batch)
  }

  /** Applies a committed batch that this leader appended. The state of its producer was updated at the append. */
  apply(batch: Uint8Array): void {
    if (isControl(batch)) this.#applyControl(batch)
    else if (attributesOf(batch) & Attribute.RETAIN) this.#applyRetained(batch)
    else this.transient.handleBatch(batch)
  }

  /** Continues work that did not fit into an earlier turn. This does not change what the state returns. */
  handleTurn(): void {
    this.pins.handleTurn()
  }

  /**
   * Whether retention has removed the batch of `topic`, or may remove it at any time. True if the batch ends at or
   * below the floor of the topic's policy and is not the topic's retained message, or is transient and below the
   * floor of those. A message pinned by a group is kept only for that group.
   */
  isDead(topic: string, batch: Uint8Array): boolean {
    if (isTransientBelow(this.transient.floor, topic, batch)) return true
    return nextOffsetOf(batch) <= this.policies.floorMax && this.#endsAt(this.policies.floorOf(topic), topic, batch)
  }

  /** Whether the message of a job was erased, as it was added or as it was published later. */
  isErased({ rowId, offset }: Job): boolean {
    return this.erasures.has(offset) || this.erasures.has(rowId)
  }

  /** Whether the topic was deleted after this batch was stored. If so, not even groups get the batch again. */
  isDeleted(topic: string, batch: Uint8Array): boolean {
    if (isDelayed(batch)) return baseOffsetOf(batch) < this.delayedDeletedBefore(topic)
    return (
      nextOffsetOf(batch) <= this.policies.floorMax && this.#endsAt(this.policies.deletedBeforeOf(topic), topic, batch)
    )
  }

  /**
   * Delayed messages for the topic below this offset were deleted with it. Deletions by release 0.3.0 are known only
   * from the topic's policy.
   */
  delayedDeletedBefore(topic: string): number {
    return Math.max(this.delays.deleted.get(topic) ?? 0, this.policies.deletedBeforeOf(topic))
  }

  /**
   * The committed state as snapshot entries. Reads the state while it is iterated.
   * @param perBlock  number of state entries of the same kind in one snapshot entry
   */
  *entries(highWatermark: number, perBlock: number = ENTRIES_PER_BLOCK): Generator<Uint8Array> {
    // The level comes first, so that an older version refuses the snapshot at once. The lowest level is left out,
    // because the first release does not know this entry.
    if (this.#featureLevel > FEATURE_LEVEL_MIN)
      yield encodeMsgpack([FEATURE_LEVEL_KIND, this.#featureLevel, this.#release])
    for (const { snapshot } of this.#features)
      for (const part of snapshot)
        if ('arrays' in part) yield* blocks(part.kind, part.arrays(), perBlock)
        else if ((part.level ?? FEATURE_LEVEL_MIN) <= this.#featureLevel) {
          const entries = packedRows(part.kind, part.entries(highWatermark), part.rowsPerBlock ?? perBlock)
          if (!part.isSkippable) yield* entries
          else if (this.#featureLevel > FEATURE_LEVEL_MIN)
            for (const entry of entries)
              yield encodeMsgpack([FEATURE_LEVEL_KIND, this.#featureLevel, this.#release, entry])
          else if (snapshot === this.inheritance.snapshot)
            for (const entry of entries) yield encodeMsgpack([...EMPTY_BLOCK, entry])
        }
  }

  /**
   * Restores one of {@link entries}.
   * @returns the number of state entries in it
   * @throws GomqError UNSUPPORTED_FORMAT
   */
  restore(bytes: Uint8Array): number {
    const elements = elementsOf(bytes)
    const [kind] = elements
    if (kind === FEATURE_LEVEL_KIND) this.#raiseFeatureLevel(elements[1] as number, elements[2] as string)
    if (kind === FEATURE_LEVEL_KIND || EMPTY_BLOCK.every((value, i) => value === elements[i])) {
      const wrapped = elements[3] as Uint8Array | undefined
      return wrapped !== undefined && this.#parts.has(elementsOf(wrapped)[0]) ? this.restore(wrapped) : 1
    }
    if (this.#featureLevel === FEATURE_LEVEL_MIN) this.#hasLostAnswers = true
    const part = this.#parts.get(kind)
    if (part === undefined)
      throw new GomqError(
        'UNSUPPORTED_FORMAT',
        `the snapshot holds an entry of kind ${String(kind)}, which this version does not know; use the newer version that wrote it`,
      )
    if ('arrays' in part) {
      for (let i = 1; i < elements.length; i++) part.restoreArray(elements[i] as unknown[])
      return elements.length - 1
    }
    const rows = kind === part.kind ? new StateRows(elements) : StateRows.of(formerRows(elements))
    for (let left = rows.count; left > 0; left--) part.restore(rows)
    return rows.count
  }

  /**
   * Forgets retained messages that have expired. They are no longer delivered, and no longer count towards the limit.
   * Messages restored from a snapshot have no known expiry until {@link learnExpiry} gets their batch.
   */
  forgetExpired(nowMs: number): void {
    for (
      let topic = this.#retainedUntil.takeDue(nowMs);
      topic !== undefined;
      topic = this.#retainedUntil.takeDue(nowMs)
    )
      this.retained.clear(topic)
  }

  /** Notes when a retained message expires. Ignores all other batches. */
  learnExpiry(batch: Uint8Array): void {
    const ttlMs = ttlMsOf(batch)
    if (ttlMs === 0 || this.retained.offsetOf(topicOf(batch)) !== baseOffsetOf(batch)) return
    this.#retainedUntil.set(topicOf(batch), appendTimeMsOf(batch) + ttlMs)
  }

  /** Whether the batch ends at or below the floor, and is not the topic's retained message. */
  #endsAt(floor: Offset, topic: string, batch: Uint8Array): boolean {
    if (nextOffsetOf(batch) > floor) return false
    return !(attributesOf(batch) & Attribute.RETAIN) || this.retained.offsetOf(topic) !== baseOffsetOf(batch)
  }

  #applyControl(batch: Uint8Array): void {
    let offset = baseOffsetOf(batch)
    for (const record of decodeControlBatch(batch)) {
      if (record.kind === 'featureLevel') this.#raiseFeatureLevel(record.level, record.release)
      else for (const feature of this.#features) feature.apply?.(record, offset)
      if (
        record.kind === 'epochStart' &&
        this.inheritance.handleLeader(record.limitsVersion ?? 0, offset, appendTimeMsOf(batch))
      )
        for (const feature of this.#features) feature.handleInheritance?.()
      offset++
    }
  }

  /** @throws GomqError UNSUPPORTED_FORMAT  this version cannot read the level */
  #raiseFeatureLevel(level: number, release: string): void {
    const { featureLevelMax = FEATURE_LEVEL_MAX, onFeatureLevel } = this.#options
    if (level > featureLevelMax)
      throw new GomqError(
        'UNSUPPORTED_FORMAT',
        `the log has feature level ${level}, and this version reads up to ${featureLevelMax}; start @gomq/broker ${release} or newer on this data directory`,
      )
    if (level <= this.#featureLevel) return
    this.#featureLevel = level
    this.#release = release
    this.dedupeIds.handleFeatureLevel(level)
    onFeatureLevel?.(level, release)
  }

  #applyRetained(batch: Uint8Array): void {
    // A delayed message is retained only when it is due and gets published.
    if (isDelayed(batch)) return
    const topic = topicOf(batch)
    const known = this.retained.offsetOf(topic)
    if (known !== undefined && known >= baseOffsetOf(batch)) return
    if (isClearing(batch)) this.retained.clear(topic)
    else this.retained.set(topic, baseOffsetOf(batch))
    this.#retainedUntil.delete(topic)
    this.learnExpiry(batch)
  }
}

/** Whether a retained batch has an empty message, which clears the topic [MQTT-3.3.1-10]. */
export function isClearing(batch: Uint8Array): boolean {
  const start = recordsStartOf(batch)
  try {
    return decodeRecord(batch, start, batch.byteLength).value.byteLength === 0
  } catch (error) {
    // A record that cannot be decoded is kept. Its consumers get an error for it.
    if (error instanceof GomqError && error.code === 'BAD_RECORD') return false
    throw error
  }
}

function partsByKind(features: readonly Feature[]): ReadonlyMap<unknown, SnapshotPart | ArraysPart> {
  const parts = new Map<unknown, SnapshotPart | ArraysPart>()
  for (const part of features.flatMap(({ snapshot }) => snapshot)) {
    parts.set(part.kind, part)
    if ('formerKinds' in part) for (const kind of part.formerKinds) parts.set(kind, part)
  }
  return parts
}

/**
 * The rows of an entry written by an earlier version. Kinds below 10 contain one row, [kind, ...row]. The others are
 * [kind, row, row, ...]; only retained messages are [kind, topic, offset, topic, offset, ...].
 */
function formerRows([kind, ...elements]: readonly unknown[]): Row[] {
  if ((kind as number) < 10) return [elements]
  if (kind !== FORMER_RETAINED_KIND) return elements as Row[]
  return Array.from({ length: elements.length / 2 }, (_, i) => elements.slice(2 * i, 2 * i + 2))
}

function* blocks(kind: number, entries: Iterable<unknown[]>, perBlock: number): Generator<Uint8Array> {
  let block: unknown[] = [kind]
  for (const entry of entries) {
    if (block.push(entry) <= perBlock) continue
    yield encodeMsgpack(block)
    block = [kind]
  }
  if (block.length > 1) yield encodeMsgpack(block)
}
