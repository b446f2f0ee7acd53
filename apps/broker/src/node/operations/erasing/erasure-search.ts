import type { Consequence, ErasureResult } from '@gomq/api'
import { DEAD_LETTER_HEADERS, endOfWaitIn, jobsInSnapshot, resultsIn } from '@gomq/engine'
import {
  BATCH_RECORDS_MAX,
  baseOffsetOf,
  compactionKeyOf,
  continuesUnit,
  DELAYED_PREFIX,
  type DecodedRecord,
  delayedTopicOf,
  GomqError,
  isControl,
  isDelayed,
  isOfQueue,
  NO_PRODUCER,
  nextOffsetOf,
  type Offset,
  PolicyTable,
  producerIdOf,
  publishedTopicOf,
  type RetentionPolicy,
  topicOf,
  topicOfDelayed,
} from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { ERASED_AT_ONCE_MAX } from '../../../limits.js'
import { LongWork } from '../long-work.js'
import { delayOutcomeOf } from '../messages/delay-outcome.js'
import { textOrBase64 } from '../messages/message-json.js'
import { StoredBatches } from '../messages/stored-batches.js'
import { ErasureClues } from './erasure-clues.js'
import { ErasureCount } from './erasure-count.js'
import { HistoryReader, messagesOf, type StoredMessage } from './history-reader.js'
import { StrayResults } from './stray-results.js'
import { UnknownKeys } from './unknown-keys.js'
import { covers, coversSome, type Wanted } from './wanted.js'

interface Found {
  readonly offset: number
  readonly topic: string
  readonly isCopy: boolean
}

/** Visits the batches of some topics. */
type Read = (wants: (topic: string) => boolean, visit: (batch: Uint8Array) => void) => Promise<void>

/** What identifies the message that a delayed message becomes. */
interface DelayedMessage {
  readonly offset: number
  readonly topic: string
  readonly publishedAtMs: number | undefined
}

/** What an erasure has erased so far. It is stored with each step, so that the next leader goes on from there. */
export interface ErasureProgress extends ErasureResult {
  /** The log's end when the request first searched it. From there on only the broker's own copies are erased. */
  readonly end: number
  /** When that was, ms since 1970. */
  readonly atMs: number
  /** The delayed messages at the given offsets. One may become due before its erasure has committed. */
  readonly delayed: readonly DelayedMessage[]
  /** See {@link ErasureCount.listed}. Releases before 0.14.0 do not store it. */
  readonly listed?: readonly Consequence[]
}

/**
 * Finds the messages that an erasure names, and the copies that the broker has made of them:
 *
 *     delayed message -> the message in its topic -> a dead letter for each group, and the result of a job
 */
export class ErasureSearch {
  readonly #broker: Broker
  readonly #query: Wanted
  readonly #asked: ReadonlySet<number>
  readonly #work = new LongWork()
  readonly #seen = new Set<number>()
  #found: Found[] = []
  readonly #count: ErasureCount
  #copies = 0
  #missing: number[] = []
  /** The delayed messages at the given offsets, each with its batch. */
  readonly #delayed = new Map<Offset, Uint8Array>()
  /** The delayed messages from which those at the given offsets have come. */
  readonly #origins: DelayedMessage[] = []
  readonly #clues: ErasureClues
  /** The row ids of the queues' jobs whose published messages were found. Their saved values name only these. */
  readonly #rowIds = new Set<number>()
  /** The row ids of the found jobs that were updated. */
  readonly #updated = new Set<number>()
  /** When the delayed messages with the key were published. They keep that time when they are due. */
  readonly #delayedAtMs = new Set<number>()
  /** The offsets of the messages whose dead letters were found. */
  readonly #died = new Set<number>()
  /** Only for an erasure by key. */
  readonly #unknown: UnknownKeys | undefined
  /** A text for each thing that was found, but is not erased. */
  readonly #unreached: string[] = []
  readonly #policies: PolicyTable<RetentionPolicy>
  #searchedTo = 0
  readonly #reader: HistoryReader
  readonly #earlier: ErasureProgress | undefined
  #progress: ErasureProgress

  /**
   * @param earlier  how far an interrupted run of the same request has come
   * @param clues    the {@link clues} of that run
   */
  constructor(broker: Broker, query: Wanted, earlier?: ErasureProgress, clues: string = '') {
    this.#earlier = earlier
    this.#progress = earlier ?? {
      messages: 0,
      copies: 0,
      missing: [],
      delayed: [],
      end: broker.highWatermark,
      atMs: broker.nowMs(),
    }
    this.#clues = new ErasureClues(`${this.#progress.end} ${this.#progress.atMs}`, clues)
    this.#broker = broker
    this.#query = query
    this.#count = new ErasureCount(broker)
    this.#policies = new PolicyTable(broker.retentionRules().rules.map(({ policy }) => policy))
    this.#reader = new HistoryReader(broker, this.#work)
    this.#unknown = query.isKey && new UnknownKeys(broker, query, this.#work)
    this.#asked = new Set(query.offsets?.toSorted((a, b) => a - b))
  }

  /** A text for each place of the archive that could not be searched, and for each thing that is left. */
  get problems(): readonly string[] {
    return [...this.#reader.problems, ...this.#unreached]
  }

  /** Whether the store has failed, so that a later search may find more. */
  get isArchiveAway(): boolean {
    return this.#reader.isArchiveAway
  }

  /** For an erasure by offset: what a later run needs to know of the erased messages, with hashes of their content. */
  get clues(): string {
    return this.#clues.toText()
  }

  get result(): ErasureResult {
    const { messages = 0, copies = 0, missing } = this.#earlier ?? {}
    // The messages that an earlier run has erased look missing now.
    const wasMissing = new Set(missing ?? this.#missing)
    return {
      messages: messages + this.#seen.size - this.#copies,
      copies: copies + this.#copies,
      missing: this.#missing.filter((offset) => wasMissing.has(offset)),
    }
  }

  /** See {@link ErasureCount.listed}. It is known after {@link begin}. */
  get listed(): readonly Consequence[] | undefined {
    return this.#progress.listed
  }

  /** Counts messages as erased. Must be called once for each step. */
  progressAfter(step: readonly Found[]): ErasureProgress {
    const { messages, copies } = this.#progress
    const more = step.filter(({ isCopy }) => isCopy).length
    const counts = { messages: messages + step.length - more, copies: copies + more }
    const delayed = this.#earlier?.delayed ?? this.#delayedMessages()
    this.#progress = { ...this.#progress, ...counts, missing: this.result.missing, delayed }
    return this.#progress
  }

  /**
   * Searches the log as far as it has committed.
   * @throws GomqError INVALID_ARGUMENT  an offset belongs to a message outside the filter
   * @throws GomqError LIMIT_EXCEEDED, CORRUPT_BATCH
   */
  async begin(): Promise<void> {
    await this.#findAsked()
    if (this.#earlier !== undefined) await this.#findDueSince(this.#earlier.end, this.#earlier.delayed)
    await this.#findRelated(false)
    await this.#findCopies()
    await this.#findErrors([...this.#missing, ...this.#died] as Offset[])
    if (this.#broker.archive === undefined) await this.#findRemains()
    const { requester, filter } = this.#query
    if (this.#earlier === undefined && requester !== undefined)
      this.#progress = { ...this.#progress, listed: await this.#count.listed(requester, filter, this.#work) }
  }

  /** Finds the messages that have left the disk, and their copies. Call it after {@link begin}. */
  async searchArchive(): Promise<void> {
    if (this.#broker.archive === undefined) return
    const known = this.#seen.size
    await this.#findInArchive()
    await this.#findRelated(true)
    await this.#findOrigins()
    await this.#findArchivedCopies(this.#first)
    this.#missing = this.#missing.filter((offset) => !this.#seen.has(offset))
    if (this.#seen.size > known) await this.#findCopies()
    if (this.#reader.problems.size === 0) await this.#findRemains()
    if (this.#query.isKey !== undefined) await this.#findInForeignLogs()
  }

  /** Searches what has committed since the last search. Messages that were published meanwhile are left alone. */
  async findLateCopies(): Promise<void> {
    for (const [offset, batch] of this.#delayed) await this.#findReleased(batch, offset)
    await this.#findDueSince(this.#progress.end, this.#origins)
    await this.#search(this.#searchedTo)
  }

  /** What was found since the last call, by offset. */
  takeFound(): readonly Found[] {
    const found = this.#found.sort((a, b) => a.offset - b.offset)
    this.#found = []
    return found
  }

  /** No copy of a message to erase is below this offset. */
  get #first(): number {
    const [asked = 0] = this.#asked
    const first = [...this.#rowIds].reduce((min, rowId) => Math.min(min, rowId), asked)
    return this.#clues.replaced.size > 0 ? 0 : this.#origins.reduce((min, { offset }) => Math.min(min, offset), first)
  }

  async #findCopies(): Promise<void> {
    await this.#search(this.#first)
    await this.#findJobs()
    for (const { offset } of [...this.#found]) this.#addResults(this.#broker.listing.outcomesOf(offset))
  }

  /** Finds the jobs with the key whose message is gone. They still have a name, errors and a result. */
  async #findJobs(): Promise<void> {
    const { filter, jobHashes } = this.#query
    if (jobHashes.length === 0) return
    for (const job of this.#broker.listing.jobsWithKey(jobHashes)) {
      if (this.#work.isPauseDue) await this.#work.pause()
      if (job === undefined || job.rowId >= this.#progress.end || !covers(filter, job.topic)) continue
      this.#add(undefined, job.offset as Offset, false)
      this.#add(undefined, job.rowId as Offset, true)
    }
  }

  /** Finds the earlier messages that go with those at the given offsets. */
  async #findRelated(isInArchive: boolean): Promise<void> {
    const read: Read = async (wants, visit) => {
      if (isInArchive) await this.#reader.readArchive(wants, () => true, visit)
      await this.#reader.read(0, this.#broker.highWatermark, wants, visit)
    }
    if (this.#clues.replaced.size > 0) await this.#findOlderValues(read)
    if (this.#clues.released.size > 0) await this.#findDelayed(read)
  }

  /** In a compacted topic, an older value of the key would become the current one. */
  #findOlderValues(read: Read): Promise<void> {
    return read(
      (topic) => this.#clues.replaced.has(topic),
      (batch) => {
        const topic = topicOf(batch)
        const policy = this.#policies.for(topic) ?? {}
        for (const { offset, record } of messagesOf(batch))
          if (this.#clues.isReplaced(topic, offset, compactionKeyOf(policy, topic, record.key)))
            this.#add(batch, offset, false)
      },
    )
  }

  /** Notes the key of a message that is erased by its offset, if its topic is compacted. */
  #noteKey(batch: Uint8Array, offset: Offset): void {
    const topic = topicOf(batch)
    const policy = this.#policies.for(topic)
    if (!policy?.isCompacted) return
    for (const message of messagesOf(batch))
      if (message.offset === offset)
        this.#clues.addReplaced(topic, offset, compactionKeyOf(policy, topic, message.record.key))
  }

  async #findAsked(): Promise<void> {
    const { filter } = this.#query
    const stored = new StoredBatches(this.#broker)
    for (const offset of this.#asked as ReadonlySet<Offset>) {
      const batch = offset < this.#broker.highWatermark ? await stored.storedAt(offset) : undefined
      if (batch === undefined || isControl(batch)) {
        this.#missing.push(offset)
        continue
      }
      if (!covers(filter, publishedTopicOf(batch)))
        throw new GomqError(
          'INVALID_ARGUMENT',
          `the message at offset ${offset} is not in ${JSON.stringify(filter)}; nothing is erased`,
        )
      await this.#addAsked(batch, offset)
    }
  }

  async #addAsked(batch: Uint8Array, offset: Offset): Promise<void> {
    const message = isOwn(batch) ? messagesOf(batch).find((one) => one.offset === offset) : undefined
    this.#add(batch, offset, false, message?.record)
    this.#noteKey(batch, offset)
    if (isDelayed(batch)) this.#delayed.set(offset, batch)
    if (isDelayed(batch) && this.#broker.listing.delayedUntil(offset) === undefined)
      await this.#findReleased(batch, offset)
    if (isDelayed(batch) || message === undefined) return
    this.#clues.addReleased(delayedTopicOf(topicOf(batch)), message)
    this.#noteJobKey(batch, message.record)
  }

  #noteJobKey(batch: Uint8Array, { origin }: DecodedRecord): void {
    if (typeof origin === 'number' && isOwn(batch) && isOfQueue(topicOf(batch))) this.#rowIds.add(origin)
  }

  /** Finds the messages of the filter that have left the log, and that an export from the archive would still get. */
  async #findInArchive(): Promise<void> {
    const { filter, isKey } = this.#query
    const wantsTopic = (topic: string) =>
      topic !== '' && covers(filter, topic.startsWith(DELAYED_PREFIX) ? topicOfDelayed(topic) : topic)
    const wantsRange = (from: number, to: number) =>
      isKey === undefined ? this.#missing.some((offset) => from <= offset && offset < to) : from < this.#progress.end
    await this.#reader.readArchive(wantsTopic, wantsRange, async (batch) => {
      for (const { offset, record, publishedAtMs } of messagesOf(batch)) {
        // Also if it is erased already: its copies and older values may not be.
        if (this.#asked.has(offset)) await this.#addAsked(batch, offset)
        if (!this.#hasKey(record)) continue
        this.#noteJobKey(batch, record)
        if (isDelayed(batch)) this.#delayedAtMs.add(publishedAtMs)
        this.#add(batch, offset, isDelayed(batch) && this.#broker.listing.delayedUntil(offset) === undefined, record)
      }
    })
  }

  /**
   * Finds the dead letters, which may be in any topic, the results of jobs, and what delayed messages became. Only
   * control records say the latter, and the cleaner has removed those from the disk.
   */
  async #findArchivedCopies(first: number): Promise<void> {
    const delayed = [...(this.#earlier?.delayed ?? []), ...this.#delayedMessages(), ...this.#origins]
    /** The batches of the current atomic unit. */
    let unit: Uint8Array[] = []
    const strays = new StrayResults()
    await this.#reader.readArchive(
      () => true,
      (_from, to) => to > first,
      (batch) => {
        strays.handleBatch(batch)
        this.#unknown?.handleBatch(batch)
        if (!isControl(batch)) {
          unit.push(batch)
          if (this.#query.isKey === undefined) this.#findOtherRuns(batch)
          for (const { offset, record } of mayHaveLetters(batch) ? messagesOf(batch) : []) {
            if (this.#isLetter(record, offset >= this.#progress.end)) this.#add(batch, offset, true)
            this.#noteLetter(offset, record)
          }
        } else {
          if (unit.length > 0) this.#findDue(delayed, batch, unit)
          this.#findResults(batch)
        }
        if (!continuesUnit(batch)) unit = []
      },
      (entries) => this.#searchSnapshot(entries, strays),
    )
    if (this.#reader.problems.size > 0) return
    for (const offset of strays.offsets) if (!this.#broker.listing.keepsResult(offset)) this.#addResults([offset])
  }

  /** A base may have errors and jobs that the broker has forgotten, and whose records have left the archive. */
  async #searchSnapshot(entries: readonly Uint8Array[], strays: StrayResults): Promise<void> {
    const { filter, jobHashes } = this.#query
    for (const entry of entries) {
      if (this.#work.isPauseDue) await this.#work.pause()
      this.#unknown?.handleEntry(entry)
    }
    for (const jobs of jobsInSnapshot(entries, jobHashes)) {
      if (this.#work.isPauseDue) await this.#work.pause()
      for (const job of jobs) {
        const { rowId, offset, topic, resultOffset, extraOffsets, hasKey } = job
        this.#unknown?.handleJob(job)
        for (const each of [resultOffset, ...extraOffsets]) strays.claim(each)
        const isNamed = (hasKey && rowId < this.#progress.end) || this.#asked.has(rowId) || this.#asked.has(offset)
        const isKnown =
          extraOffsets.some((each) => this.#seen.has(each)) ||
          [rowId, offset].some((each) => this.#seen.has(each) || this.#broker.isErased(each as Offset))
        if (!isKnown && !(isNamed && covers(filter, topic))) continue
        this.#add(undefined, offset as Offset, isKnown)
        this.#add(undefined, rowId as Offset, true)
        this.#addResults([resultOffset, ...extraOffsets])
      }
    }
  }

  /** Finds the delayed messages that were published in one atomic unit with a control batch. */
  #findDue(delayed: readonly DelayedMessage[], control: Uint8Array, unit: readonly Uint8Array[]): void {
    for (const { offset, topic, publishedAtMs } of delayed) {
      const copyOffset = endOfWaitIn(control, offset)
      if (copyOffset === undefined || this.#broker.isErased(copyOffset)) continue
      const isCopy = (one: StoredMessage) => one.offset === copyOffset && one.publishedAtMs === publishedAtMs
      const copy = unit.find((batch) => topicOf(batch) === topic && messagesOf(batch).some(isCopy))
      if (copy !== undefined) this.#add(copy, copyOffset, true)
    }
  }

  /** Finds what delayed messages became in the log from an offset on. */
  async #findDueSince(from: number, delayed: readonly DelayedMessage[]): Promise<void> {
    if (delayed.length === 0) return
    let unit: Uint8Array[] = []
    await this.#reader.read(from, this.#broker.highWatermark, undefined, (batch) => {
      if (!isControl(batch)) unit.push(batch)
      else if (unit.length > 0) this.#findDue(delayed, batch, unit)
      if (!continuesUnit(batch)) unit = []
    })
  }

  /** The delayed messages at the given offsets that this run has found. */
  #delayedMessages(): DelayedMessage[] {
    return [...this.#delayed].map(([offset, batch]) => {
      const { publishedAtMs } = messagesOf(batch).find((one) => one.offset === offset) ?? {}
      return { offset, topic: publishedTopicOf(batch), publishedAtMs }
    })
  }

  /** Jobs that were erased earlier count too: that request may not have reached the archive. */
  #findResults(control: Uint8Array): void {
    const isMeant = (offset: number) =>
      this.#seen.has(offset) || this.#rowIds.has(offset) || this.#broker.isErased(offset as Offset)
    this.#addResults(resultsIn(control, isMeant, this.#updated))
  }

  #addResults(offsets: readonly (number | undefined)[]): void {
    for (const offset of offsets)
      if (offset !== undefined && !this.#broker.isErased(offset as Offset)) this.#add(undefined, offset as Offset, true)
  }

  #hasKey({ key }: DecodedRecord): boolean {
    return key !== null && this.#query.isKey?.(textOrBase64(key)) === true
  }

  /**
   * Finds the messages that have left the log, but for which a group still has errors. Their topics are unknown, so the
   * permission to manage the group decides.
   */
  async #findErrors(offsets: readonly Offset[]): Promise<void> {
    const stored = new StoredBatches(this.#broker)
    for (const offset of offsets) {
      if (this.#work.isPauseDue) await this.#work.pause()
      if (this.#seen.has(offset) || !this.#broker.listing.failedIn(offset).some(this.#isGroupMeant)) continue
      if ((await stored.storedAt(offset)) === undefined) this.#add(undefined, offset, true)
    }
  }

  readonly #isGroupMeant = (filters: readonly string[]): boolean =>
    coversSome(this.#query.filter, filters) && this.#query.mayManage(filters)

  /** Decides about what has outlived its message. Call it when log and archive are searched. */
  async #findRemains(): Promise<void> {
    const { listing } = this.#broker
    for (const offset of this.#missing) {
      const job = listing.jobAt(offset)
      if (job === undefined || !covers(this.#query.filter, job.topic)) continue
      this.#add(undefined, offset as Offset, false)
      this.#addResults(listing.outcomesOf(offset))
    }
    if (this.#unknown === undefined) return
    const isSettled = (offset: number) =>
      offset >= this.#progress.end || this.#seen.has(offset) || this.#broker.isErased(offset as Offset)
    const { offsets, unreached } = await this.#unknown.conclude(isSettled)
    for (const offset of offsets) this.#add(undefined, offset as Offset, true)
    this.#unreached.push(...unreached)
  }

  /** The log of another broker is only read. */
  async #findInForeignLogs(): Promise<void> {
    const { filter, jobHashes } = this.#query
    const isInBatch = (batch: Uint8Array) => {
      const isCovered = covers(filter, publishedTopicOf(batch))
      if (!isCovered && !mayHaveLetters(batch)) return false
      return messagesOf(batch).some(({ record }) => {
        const origin = record.headers?.[DEAD_LETTER_HEADERS.topic]
        return this.#hasKey(record) && (isCovered || (typeof origin === 'string' && covers(filter, origin)))
      })
    }
    const isInSnapshot = async (entries: readonly Uint8Array[]) => {
      for (const jobs of jobsInSnapshot(entries, jobHashes)) {
        if (this.#work.isPauseDue) await this.#work.pause()
        if (jobs.some(({ hasKey, topic }) => hasKey && covers(filter, topic))) return true
      }
      return false
    }
    for (const name of await this.#reader.foreignLogsWith(isInBatch, isInSnapshot))
      this.#unreached.push(`the log ${name} has messages with the key, and another broker has written it`)
  }

  async #findReleased(delayed: Uint8Array, offset: Offset): Promise<void> {
    const copyOffset = (await delayOutcomeOf(this.#broker, delayed, offset)).deliveredOffset as Offset | null
    const copy = copyOffset === null ? undefined : await new StoredBatches(this.#broker).storedAt(copyOffset)
    if (copy === undefined) return
    this.#add(copy, copyOffset!, true)
    this.#noteKey(copy, copyOffset!)
  }

  /**
   * Finds the delayed messages by their content. A twin may be found too, but it no longer waits, so it is not needed.
   */
  #findDelayed(read: Read): Promise<void> {
    return read(
      (topic) => this.#clues.released.has(topic),
      (batch) => {
        for (const message of messagesOf(batch)) {
          const isSame = this.#clues.addOriginal(topicOf(batch), message)
          if (isSame && this.#broker.listing.delayedUntil(message.offset) === undefined)
            this.#add(batch, message.offset, true)
        }
      },
    )
  }

  /**
   * A log that was restored while a message was delayed publishes it again, at another offset, or still holds it back.
   * So the delayed message leads to further copies. Only a control record tells it from its twins.
   */
  async #findOrigins(): Promise<void> {
    const released = [...this.#clues.released].flatMap(([waitedIn, all]) =>
      all.filter(({ originals }) => originals.length > 0).map((one) => ({ ...one, topic: topicOfDelayed(waitedIn) })),
    )
    if (released.length === 0) return
    const visit = (batch: Uint8Array) => {
      for (const { offset, originals, topic, publishedAtMs } of isControl(batch) ? released : []) {
        const origin = originals.find((one) => endOfWaitIn(batch, one) === offset)
        if (origin !== undefined) this.#origins.push({ offset: origin, topic, publishedAtMs })
      }
    }
    // The record follows the messages that became due together.
    const isNear = (from: number, to: number) =>
      released.some(({ offset }) => from - BATCH_RECORDS_MAX <= offset && offset < to)
    await this.#reader.readArchive((topic) => topic === '', isNear, visit)
    await this.#reader.read(this.#first, this.#broker.highWatermark, undefined, (batch) => {
      if (isNear(baseOffsetOf(batch), nextOffsetOf(batch))) visit(batch)
    })
    for (const { offset } of this.#origins) this.#add(undefined, offset as Offset, true)
    await this.#findDueSince(this.#first, this.#origins)
  }

  async #search(from: number): Promise<void> {
    const { filter, isKey } = this.#query
    this.#searchedTo = this.#broker.highWatermark
    await this.#reader.read(from, this.#searchedTo, undefined, (batch) => {
      const isLate = baseOffsetOf(batch) >= this.#progress.end
      this.#unknown?.handleBatch(batch)
      if (isControl(batch)) return this.#findResults(batch)
      const mayHaveKey = isKey !== undefined && covers(filter, publishedTopicOf(batch))
      const hasLetters = mayHaveLetters(batch)
      if (isKey === undefined) this.#findOtherRuns(batch)
      if (!mayHaveKey && !hasLetters) return
      for (const { offset, record, publishedAtMs } of messagesOf(batch)) {
        const isNamed = mayHaveKey && this.#hasKey(record)
        if (isNamed && !isLate) this.#noteJobKey(batch, record)
        if (isNamed && !isLate && isDelayed(batch)) this.#delayedAtMs.add(publishedAtMs)
        if (isNamed && !isLate)
          this.#add(batch, offset, isDelayed(batch) && this.#broker.listing.delayedUntil(offset) === undefined, record)
        else if (isNamed && isOwn(batch) && this.#wasDelayed(publishedAtMs)) this.#add(batch, offset, true)
        else if (hasLetters && this.#isLetter(record, isLate)) this.#add(batch, offset, true)
        if (hasLetters) this.#noteLetter(offset, record)
      }
    })
  }

  /** A job gets a new message after each suspension, and keeps no list of the earlier ones. Each names the job. */
  #findOtherRuns(batch: Uint8Array): void {
    if (!isOfQueue(topicOf(batch)) || !(isOwn(batch) || this.#rowIds.size > 0)) return
    if (!covers(this.#query.filter, topicOf(batch))) return
    for (const { offset, record } of messagesOf(batch)) {
      const rowId = isOwn(batch) && typeof record.origin === 'number' ? record.origin : offset
      if (this.#rowIds.has(rowId) || this.#asked.has(rowId)) this.#add(batch, offset, true)
    }
  }

  /** A dead letter leads to the errors of its message, or shows that the message has another key. */
  #noteLetter(offset: Offset, { headers }: DecodedRecord): void {
    const died = headers?.[DEAD_LETTER_HEADERS.offset]
    if (typeof died !== 'string') return
    if (this.#seen.has(offset)) this.#died.add(Number(died))
    else if (!this.#broker.isErased(offset)) this.#unknown?.handleKnown(Number(died))
  }

  /** An earlier run has left no delayed message to compare with. Then the time says whether the request covers it. */
  #wasDelayed(publishedAtMs: number): boolean {
    return this.#delayedAtMs.has(publishedAtMs) || (this.#earlier !== undefined && publishedAtMs <= this.#earlier.atMs)
  }

  /** Whether the record is the dead letter of a message to erase. That message may be gone from the log already. */
  #isLetter(record: DecodedRecord, isLate: boolean): boolean {
    const { headers } = record
    const [topic, offset] = [headers?.[DEAD_LETTER_HEADERS.topic], headers?.[DEAD_LETTER_HEADERS.offset]]
    if (typeof topic !== 'string' || typeof offset !== 'string') return false
    if (this.#seen.has(Number(offset))) return true
    const isMeant = this.#broker.isErased(Number(offset)) || (!isLate && this.#hasKey(record))
    return (isMeant || this.#asked.has(Number(offset))) && covers(this.#query.filter, topic)
  }

  #add(batch: Uint8Array | undefined, offset: Offset, isKnownCopy: boolean, record?: DecodedRecord): void {
    if (this.#seen.has(offset) || this.#broker.isErased(offset)) return
    if (this.#seen.size === ERASED_AT_ONCE_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `more than ${ERASED_AT_ONCE_MAX} messages would be erased, the limit; use a narrower filter, or delete the topic`,
      )
    const isCopy = isKnownCopy || !this.#count.add(offset, batch, record)
    this.#seen.add(offset)
    this.#found.push({ offset, topic: batch === undefined ? '' : topicOf(batch), isCopy })
    if (isCopy) this.#copies++
    if (isKnownCopy && batch === undefined) this.#count.addRecord()
  }
}

/** Whether the broker may have made the batch. */
function isOwn(batch: Uint8Array): boolean {
  return producerIdOf(batch) === NO_PRODUCER.producerId
}

function mayHaveLetters(batch: Uint8Array): boolean {
  return isOwn(batch) && asBuffer(batch).includes(DEAD_LETTER_HEADERS.offset)
}

function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength)
}
