import {
  appendTimeMsOf,
  type BatchRun,
  baseOffsetOf,
  type ConnackPacket,
  type ConnectPacket,
  concatBytes,
  continuesUnit,
  DEFLATE_FEATURE,
  DeliveredRecords,
  type ErrorCode,
  encodeMsgpack,
  epoch,
  FEATURE_LEVEL_WRITTEN_MIN,
  GomqError,
  isControl,
  isDelayed,
  isExpired,
  isOfQueue,
  nextOffsetOf,
  type Offset,
  type Packet,
  PacketType,
  RESULTS_PREFIX,
  RETENTION_DEFAULTS,
  type ReadableLevel,
  type RetentionPolicy,
  RunBuilder,
  releaseOfLevel,
  STANDARD_FEATURES,
  type StartPosition,
  topicOf,
} from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { connectPacket, SeededRandom } from '@gomq/protocol/testing'
import type { Authorizer } from '../../src/access/authorizer.js'
import type { Commands } from '../../src/commands.js'
import { Engine } from '../../src/engine.js'
import type { EngineOptions } from '../../src/engine-options.js'
import type { BatchesAtRisk } from '../../src/groups/batches-at-risk.js'
import type { EngineRead } from '../../src/outbox.js'
import type { WantedFloor } from '../../src/retention/retention.js'
import { CommittedState, FEATURE_LEVEL_KIND } from '../../src/state/committed-state.js'
import { type ControlRecord, decodeControlBatch } from '../../src/state/control-record.js'
import type { SkippedOffsets } from '../../src/state/skipped-offsets.js'
import { type TableLimits, tableLimitsOf } from '../../src/state/tables.js'
import type { UserChange } from '../../src/users/user-commands.js'
import { nextRun } from './calendar.js'
import { type BatchShape, batchOf } from './client-batch.js'
import { withoutRecords } from './punch.js'

/** How many milliseconds after its expiry the cleaner removes a message. */
const EXPIRY_MARGIN_MS = 60_000

/** Connection that {@link EngineBench.publishFrom} uses. */
const PUBLISHER = 900

/** What a native client names in CONNECT. MQTT clients name nothing, as a bench does by default. */
export const NATIVE: string[] = [...STANDARD_FEATURES]

/** A bench with the client `c` on connection 1. */
export function connected(): EngineBench {
  const bench = new EngineBench()
  bench.connect(1, 'c')
  return bench
}

/** The snapshot entry that gives a state the level to which a leader would raise its log. */
export const RAISED_ENTRY: Uint8Array = encodeMsgpack([
  FEATURE_LEVEL_KIND,
  FEATURE_LEVEL_WRITTEN_MIN,
  releaseOfLevel(FEATURE_LEVEL_WRITTEN_MIN),
])

/** A committed state that is read from the entries of a snapshot. */
export function restoredFrom(entries: Iterable<Uint8Array>): CommittedState {
  const state = new CommittedState()
  for (const entry of entries) state.restore(entry)
  return state
}

type BacklogLimits = Pick<
  EngineOptions['limits'],
  'groupQueueRangesMax' | 'groupCrowdedRanges' | 'groupOpenRangesMax' | 'groupTenantsMax' | 'tenantsBufferBytesMax'
>

interface Snapshot {
  readonly offset: number
  readonly entries: Uint8Array[]
}

interface SubscribeOptions {
  name?: string
  qos?: number
  from?: StartPosition
  messages?: number
  bytes?: number
  retained?: boolean
  isPartial?: boolean
}

/**
 * An engine whose log is an array. The test drives it by hand: commits and answers to reads happen only when the test
 * asks for them.
 */
export class EngineBench {
  /** Whether every read is answered like a scan. */
  isScanning = false
  engine: Engine
  /** All appended batches, committed or not. */
  readonly log: Uint8Array[] = []
  highWatermark = 0
  /** Start of the log. Reads below this offset fail. */
  logStart = 0
  nowMs: number
  /** Offset ranges that the log skips because it was restored. */
  readonly skipped: SkippedOffsets[] = []
  /** Packets sent to each connection since they were last taken. */
  readonly sent = new Map<number, Packet[]>()
  readonly closed = new Set<number>()
  /** The refusals that the engine has reported for the audit. */
  readonly auditedRefusals: { readonly request: object; readonly code: string }[] = []
  /** Connections from which the engine wants no packets for now. */
  readonly held = new Set<number>()
  /** Milliseconds since any connection last sent something. The driver would measure this. */
  silentMs = Number.POSITIVE_INFINITY
  reads: { token: number; read: EngineRead }[] = []
  /** Searches by time that wait for an answer. */
  searches: { token: number; timeMs: number }[] = []
  wakes = 0
  /** Whether the engine has asked for {@link wakeLater}. */
  isLaterAsked = false
  /** Whether the committed state has requested a turn. */
  isStateWaiting = false
  #epoch = 1
  #nextRequest = 1
  #hasPublisher = false
  #state!: CommittedState
  /** The snapshot from which the next engine starts, and the one that is being written. */
  #snapshot: Snapshot = { offset: 0, entries: [] }
  #writing: (Snapshot & { readonly rest: Iterator<Uint8Array> }) | undefined
  /** Connections that can read compressed batches. */
  readonly #readers = new Set<number>()
  readonly #authorizer: Authorizer | undefined
  readonly #decompresses: boolean
  readonly #options: Partial<EngineOptions> | undefined
  readonly #readableLevel: (() => ReadableLevel) | undefined
  readonly #groupMessagesPerTurn: number | undefined
  /** The subscriptions of which the engine has warned that they get nothing more. */
  readonly stalls: string[] = []
  readonly #groupReturnMs: number
  readonly #backlogLimits: BacklogLimits | undefined
  readonly #messageBytesMax: number
  /** A change holds from the next crash on. */
  limits: TableLimits & { budgetBytes?: number | undefined; notesBytesMax?: number | undefined }
  /** The option in each warning that a table is above its limit. */
  readonly tableWarnings: string[] = []
  /** The number of ids in each warning that they are near their limit. */
  readonly idWarnings: number[] = []
  /** What the engine has measured of jobs, as `waited 20`. */
  readonly measures: string[] = []
  /** What the outbox says of the disk. */
  resultSpaceBytes: number = Number.POSITIVE_INFINITY
  isDiskShort = false

  /** @param log  a committed log to start from */
  constructor(
    init: TableLimits & {
      authorizer?: Authorizer
      log?: readonly Uint8Array[]
      nowMs?: number
      decompresses?: boolean
      readableLevel?: () => ReadableLevel
      groupMessagesPerTurn?: number
      /** By default, groups continue at once after a crash. */
      groupReturnMs?: number
      backlogLimits?: BacklogLimits
      messageBytesMax?: number
      budgetBytes?: number
      /** False: the log has only the feature level of its own records. By default it needs no raise. */
      isRaised?: boolean
      /** Further options of the engine. */
      options?: Partial<EngineOptions>
    } = {},
  ) {
    this.nowMs = init.nowMs ?? 1_000_000
    this.#authorizer = init.authorizer
    this.#options = init.options
    this.#decompresses = init.decompresses ?? true
    this.#readableLevel = init.readableLevel
    this.#groupMessagesPerTurn = init.groupMessagesPerTurn
    this.#backlogLimits = init.backlogLimits
    this.#groupReturnMs = init.groupReturnMs ?? 0
    this.#messageBytesMax = init.messageBytesMax ?? 100_000
    this.limits = { ...tableLimitsOf(init), budgetBytes: init.budgetBytes }
    if (init.isRaised ?? true) this.#snapshot = { offset: 0, entries: [RAISED_ENTRY] }
    this.log.push(...(init.log ?? []))
    this.highWatermark = this.logEnd
    this.engine = this.#boot()
    this.commitAll()
  }

  get state(): CommittedState {
    return this.#state
  }

  get logEnd(): number {
    const last = this.log.at(-1)
    return Math.max(last === undefined ? 0 : nextOffsetOf(last), this.skipped.at(-1)?.to ?? 0)
  }

  /**
   * Restores a backup that has everything below `end`, which is the start of a batch. The log continues at offset
   * `next`. All connections break.
   */
  restore(end: number, next: number): void {
    while (this.log.length > 0 && nextOffsetOf(this.log.at(-1)!) > end) this.log.pop()
    this.skipped.push({ from: this.logEnd as Offset, to: next as Offset })
    this.highWatermark = next
    this.crash()
  }

  /**
   * Simulates a crash: uncommitted batches are lost, and an engine of a new epoch replays the rest. By default, the
   * first record of the new epoch commits.
   */
  crash({ commits = true }: { commits?: boolean } = {}): void {
    while (this.log.length > 0 && nextOffsetOf(this.log.at(-1)!) > this.highWatermark) this.log.pop()
    this.sent.clear()
    this.reads = []
    this.searches = []
    this.wakes = 0
    this.isLaterAsked = false
    this.#epoch++
    this.#hasPublisher = false
    this.engine = this.#boot()
    if (commits) this.commitAll()
  }

  /**
   * Begins a snapshot. As in a broker, the state changes meanwhile: each commit writes a few entries. A crash after the
   * last one starts from the snapshot.
   */
  snapshot(): void {
    this.#writing = { offset: this.highWatermark, entries: [], rest: this.#state.entries(this.highWatermark, 2) }
  }

  /** Writes a whole snapshot at once. */
  takeSnapshot(): void {
    this.snapshot()
    while (this.#writing !== undefined) this.#writeSnapshot()
  }

  #writeSnapshot(): void {
    for (let left = 4; left > 0 && this.#writing !== undefined; left--) {
      const { done, value } = this.#writing.rest.next()
      if (done) [this.#snapshot, this.#writing] = [this.#writing, undefined]
      else this.#writing.entries.push(value.slice())
    }
  }

  /** Opens a connection and completes CONNECT. Commits as much as that needs. */
  connect(
    connectionId: number,
    clientId: string | null,
    fields: Partial<ConnectPacket> = {},
    isShared = false,
    user?: string,
  ): void {
    this.sendConnect(connectionId, clientId, fields, isShared, user)
    const ping = this.sent.get(connectionId)?.find((packet) => packet.type === PacketType.PINGREQ)
    if (ping !== undefined) this.packet(connectionId, { ...ping, type: PacketType.PINGRESP })
    let batches = 1
    while (!this.closed.has(connectionId) && !this.#hasConnack(connectionId) && batches <= this.log.length)
      this.commit(batches++)
  }

  /** Opens a connection for an authenticated user. */
  connectAs(user: string, connectionId: number, clientId: string | null, fields: Partial<ConnectPacket> = {}): void {
    this.connect(connectionId, clientId, fields, false, user)
  }

  /** Runs a command of an operator. Everything commits. */
  command(run: (commands: Commands, nowMs: number) => unknown): void {
    run(this.engine.commands, this.nowMs)
    this.commitAll()
  }

  changeUsers(...changes: readonly UserChange[]): void {
    this.command(({ users }, nowMs) => {
      for (const change of changes) users.change(change, nowMs)
    })
  }

  /** Opens a connection and sends CONNECT. Nothing commits. */
  sendConnect(
    connectionId: number,
    clientId: string | null,
    fields: Partial<ConnectPacket> = {},
    isShared = false,
    user?: string,
  ): void {
    this.engine.handleOpen(connectionId, { remote: `client-${connectionId}`, isShared }, this.nowMs)
    if (user !== undefined) this.engine.handleProved(connectionId, user)
    if (fields.features?.includes(DEFLATE_FEATURE)) this.#readers.add(connectionId)
    this.packet(
      connectionId,
      connectPacket({ requestId: this.requestId(), clientId, sessionExpirySec: 3600, ...fields }),
    )
  }

  /** The client disconnects with DISCONNECT. Everything commits. */
  leave(connectionId: number): void {
    this.sendLeave(connectionId)
    this.commitAll()
  }

  /** Sends DISCONNECT. Nothing commits. */
  sendLeave(connectionId: number): void {
    this.packet(connectionId, { type: PacketType.DISCONNECT, code: null, message: '' })
  }

  /** Breaks the connection. Everything commits. */
  lose(connectionId: number): void {
    this.cut(connectionId)
    this.commitAll()
  }

  /** Breaks the connection. Nothing commits. */
  cut(connectionId: number): void {
    this.engine.handleClosed(connectionId, this.nowMs)
  }

  /** Advances the time from deadline to deadline, as a driver does. Everything commits after each step. */
  pass(ms: number): void {
    const endMs = this.nowMs + ms
    for (;;) {
      const nextMs = this.engine.nextDeadlineMs() ?? endMs
      this.nowMs = Math.min(endMs, Math.max(nextMs, this.nowMs + 1))
      this.engine.handleTick(this.nowMs)
      this.commitAll()
      if (this.nowMs >= endMs) return
    }
  }

  /** Creates or replaces a policy and commits. */
  putPolicy(filter: string, fields: Partial<RetentionPolicy> = {}): void {
    this.command(({ policies }, nowMs) => policies.put({ ...RETENTION_DEFAULTS, filter, ...fields }, nowMs))
  }

  /**
   * Reports the result of a retention survey, which asks for these floors.
   * @returns whether the engine has appended a record, such as a `retentionTick`; it has not committed yet
   */
  survey(...floors: readonly (readonly [filter: string, before: number])[]): boolean {
    const wanted = floors.map(([filter, before]) => ({ filter, before: before as Offset }))
    const { version } = this.engine.retentionRules()
    return (
      this.engine.commands.policies.handleSurvey(wanted, version, this.nowMs, this.searchDoomed(wanted)) !== undefined
    )
  }

  /** Searches the committed log for the messages that these floors take from groups. */
  searchDoomed(wanted: readonly WantedFloor[]): BatchesAtRisk {
    const doomed = this.engine.commands.policies.doomedBy(wanted)
    const read = doomed.nextRead
    const isRead = (batch: Uint8Array) => nextOffsetOf(batch) > read!.from && read!.wants(topicOf(batch))
    if (read !== undefined) doomed.handleRead(this.dataBatches().filter(isRead), this.logEnd, this.nowMs)
    return doomed
  }

  /** Raises the floors of policies and commits. */
  raise(...floors: readonly (readonly [filter: string, before: number])[]): void {
    this.survey(...floors)
    this.commitAll()
  }

  /**
   * Removes the committed data batches for which `isGone` returns true. By default, removes what the real cleaner
   * would.
   */
  clean(isGone?: (batch: Uint8Array) => boolean): void {
    const pinned = new Set<number>(isGone === undefined ? this.engine.pinnedOffsets().offsets : [])
    const isForPins = (batch: Uint8Array) =>
      isDelayed(batch) || isOfQueue(topicOf(batch)) || topicOf(batch).startsWith(RESULTS_PREFIX)
    const isDead = (batch: Uint8Array) =>
      isForPins(batch) ||
      this.engine.listing.isDead(topicOf(batch), batch) ||
      isExpired(batch, this.nowMs - EXPIRY_MARGIN_MS)
    const kept = this.log.flatMap((batch) => {
      if (isControl(batch) || nextOffsetOf(batch) > this.highWatermark || !(isGone ?? isDead)(batch)) return [batch]
      const isDeleted = nextOffsetOf(batch) <= this.state.policies.deletedBeforeOf(topicOf(batch))
      const isKept = (index: number) => !isDeleted && pinned.has(baseOffsetOf(batch) + index)
      return withoutRecords(batch, isKept) ?? []
    })
    this.log.splice(0, this.log.length, ...kept)
  }

  /** Moves the start of the log to `offset` and notifies the engine. */
  moveStart(offset: number): void {
    this.logStart = offset
    this.engine.handleLogStart(offset as Offset)
  }

  controlRecords(): ControlRecord[] {
    return this.log.filter(isControl).flatMap(decodeControlBatch)
  }

  dataBatches(): Uint8Array[] {
    return this.log.filter((batch) => !isControl(batch))
  }

  /** Sends a packet. Everything commits. */
  request(connectionId: number, packet: Packet): void {
    this.packet(connectionId, packet)
    this.commitAll()
  }

  /** Sends a packet. Nothing commits. */
  packet(connectionId: number, packet: Packet): void {
    this.engine.handlePacket(connectionId, packet, this.nowMs)
  }

  requestId(): number {
    return this.#nextRequest++
  }

  /** Publishes one batch. Everything commits. @returns the request id */
  publish(connectionId: number, topic: string, values: readonly string[], shape: BatchShape = {}): number {
    const requestId = this.sendPublish(connectionId, topic, values, shape)
    this.commitAll()
    return requestId
  }

  /** Sends PUBLISH. Nothing commits. */
  sendPublish(connectionId: number, topic: string, values: readonly string[], shape: BatchShape = {}): number {
    const requestId = shape.qos === 0 ? 0 : this.requestId()
    this.packet(connectionId, { type: PacketType.PUBLISH, requestId, batch: batchOf(topic, values, shape) })
    return requestId
  }

  /** Another client publishes, and everything commits. */
  publishFrom(topic: string, values: readonly string[], shape: BatchShape = {}): void {
    if (!this.#hasPublisher) this.connect(PUBLISHER, null)
    this.#hasPublisher = true
    this.publish(PUBLISHER, topic, values, shape)
  }

  /** Subscribes. Everything commits. @returns the request id */
  subscribe(connectionId: number, subscriptionId: number, filters: string[], options?: SubscribeOptions): number {
    const requestId = this.sendSubscribe(connectionId, subscriptionId, filters, options)
    this.commitAll()
    return requestId
  }

  /** Sends SUBSCRIBE. Nothing commits. */
  sendSubscribe(
    connectionId: number,
    subscriptionId: number,
    filters: string[],
    options: SubscribeOptions = {},
  ): number {
    const requestId = this.requestId()
    this.packet(connectionId, {
      type: PacketType.SUBSCRIBE,
      requestId,
      subscriptionId,
      filters,
      qos: options.qos ?? 1,
      name: options.name ?? null,
      from: options.from ?? { kind: 'new' },
      creditMessages: options.messages ?? 1_000_000,
      creditBytes: options.bytes ?? 1_000_000_000,
      retained: options.retained ?? false,
      ...(options.isPartial && { isPartial: true }),
    } as Packet)
    return requestId
  }

  /** Commits the first `count` batches of the log. An atomic unit that continues after them is not committed at all. */
  commit(batches: number): void {
    let count = Math.min(batches, this.log.length)
    while (count > 0 && continuesUnit(this.log[count - 1]!)) count--
    const last = this.log[count - 1]
    if (last === undefined || nextOffsetOf(last) <= this.highWatermark) return
    this.highWatermark = nextOffsetOf(last)
    this.engine.handleCommitted(this.highWatermark as Offset, this.nowMs)
    this.#writeSnapshot()
  }

  /** Commits, answers reads and runs turns until nothing is left to do. */
  commitAll(): void {
    while (this.reads.length > 0 || this.wakes > 0 || this.isStateWaiting || this.highWatermark < this.logEnd) {
      while (this.wakes > 0) this.wake()
      this.wakeState()
      this.commit(this.log.length)
      while (this.reads.length > 0) this.answerRead()
    }
  }

  /** Runs one turn that the engine has requested. */
  wake(): void {
    if (this.wakes === 0) return
    this.wakes--
    this.engine.handleWake(this.nowMs)
  }

  /** Lets the few milliseconds pass for which the engine has put something off. Nothing commits. */
  wakeLater(): void {
    if (!this.isLaterAsked) return
    this.isLaterAsked = false
    this.engine.handleLater(this.nowMs)
  }

  /** Runs the turn that the committed state has requested, if any. */
  wakeState(): void {
    if (!this.isStateWaiting) return
    this.isStateWaiting = false
    this.#state.handleTurn()
  }

  /** Answers the oldest pending read from the committed log. */
  answerRead(): void {
    const next = this.reads.shift()
    if (next === undefined) return
    const { from, bytesMax, wants, offsets } = next.read
    if (from < this.logStart) {
      const error = new GomqError('OFFSET_OUT_OF_RANGE', `offset ${from} is below ${this.logStart}`)
      this.engine.handleRead(next.token, { error, logStartOffset: this.logStart as Offset }, this.nowMs)
      return
    }
    const batches: Uint8Array[] = []
    let bytes = 0
    let nextOffset: number = from
    let isThinned = false
    for (const batch of this.log) {
      if (nextOffsetOf(batch) <= from) continue
      if (nextOffsetOf(batch) > this.highWatermark || bytes >= bytesMax) break
      isThinned ||= baseOffsetOf(batch) > nextOffset
      nextOffset = nextOffsetOf(batch)
      if (isControl(batch) || !wants(topicOf(batch))) continue
      if (offsets?.some((offset) => offset >= baseOffsetOf(batch) && offset < nextOffset) === false) continue
      batches.push(batch)
      bytes += batch.byteLength
    }
    const run = this.isScanning || next.read.scan !== undefined ? scannedRun(batches) : undefined
    this.engine.handleRead(next.token, { batches, run, nextOffset: nextOffset as Offset, isThinned }, this.nowMs)
  }

  /** Packets sent to a connection since the last call. */
  take(connectionId: number): Packet[] {
    const packets = this.sent.get(connectionId) ?? []
    this.sent.delete(connectionId)
    return packets
  }

  /** Error code of the ERROR or DISCONNECT packet that the connection got since the last call. */
  takeRefusal(connectionId: number): ErrorCode | null | undefined {
    const refusal = this.take(connectionId).find(
      (packet) => packet.type === PacketType.ERROR || packet.type === PacketType.DISCONNECT,
    )
    return refusal !== undefined && 'code' in refusal ? refusal.code : undefined
  }

  /** The CONNACK packet that the connection got since the last call. */
  takeConnack(connectionId: number): ConnackPacket | undefined {
    return this.take(connectionId).find((packet) => packet.type === PacketType.CONNACK)
  }

  /** Texts of the messages delivered to a connection since the last call. */
  takeTexts(connectionId: number): string[] {
    return this.takeDelivered(connectionId).map(({ text }) => text)
  }

  /** Offset and text of each message delivered to a connection since the last call, by subscription. */
  takeDelivered(connectionId: number): { subscriptionId: number; topic: string; offset: number; text: string }[] {
    const delivered: { subscriptionId: number; topic: string; offset: number; text: string }[] = []
    const reader = this.#readers.has(connectionId) ? inflate : undefined
    for (const packet of this.take(connectionId)) {
      if (packet.type !== PacketType.DELIVER) continue
      const records = DeliveredRecords.ofPacket(packet, crc32, reader)
      for (let i = 0; i < records.count; i++) {
        const text = new TextDecoder().decode(records.record(i).value).trimEnd()
        delivered.push({
          subscriptionId: packet.subscriptionId,
          topic: records.topic,
          offset: records.offsetAt(i),
          text,
        })
      }
    }
    return delivered
  }

  /**
   * Offset ranges that were reported to a connection as missed since the last call. Other packets stay in the queue.
   */
  takeMissed(connectionId: number): [from: number, to: number][] {
    const packets = this.take(connectionId)
    const missed: [number, number][] = []
    const others: Packet[] = []
    for (const packet of packets)
      if (packet.type === PacketType.MISSED) missed.push([packet.from, packet.to])
      else others.push(packet)
    this.sent.set(connectionId, others)
    return missed
  }

  #hasConnack(connectionId: number): boolean {
    return (this.sent.get(connectionId) ?? []).some((packet) => packet.type === PacketType.CONNACK)
  }

  #boot(): Engine {
    this.isStateWaiting = false
    const state = new CommittedState({
      notesBytesMax: this.limits.notesBytesMax,
      groupMessagesPerTurn: this.#groupMessagesPerTurn,
      wake: () => {
        if (state === this.#state) this.isStateWaiting = true
      },
    })
    this.#state = state
    this.#writing = undefined
    for (const entry of this.#snapshot.entries) state.restore(entry)
    const engine = new Engine({
      state,
      brokerId: 'b1',
      brokerVersion: '0.0.0',
      epoch: epoch(this.#epoch),
      crc32,
      ...(this.#decompresses && { inflate }),
      random: new SeededRandom(this.#epoch),
      nextRun,
      ...this.#options,
      limits: {
        messageBytesMax: this.#messageBytesMax,
        ...this.limits,
        retainedTopicsMax: this.limits.retainedTopicsMax ?? 1_000_000,
        groupMessagesPerTurn: this.#groupMessagesPerTurn,
        groupReturnMs: this.#groupReturnMs,
        ...this.#backlogLimits,
      },
      durability: 'synced',
      logStartOffset: this.logStart as Offset,
      logEndOffset: this.logEnd as Offset,
      skippedOffsets: [...this.skipped],
      lastAppendTimeMs: this.log.length === 0 ? 0 : appendTimeMsOf(this.log.at(-1)!),
      ...(this.#authorizer === undefined ? {} : { authorizer: this.#authorizer }),
      ...(this.#readableLevel && { readableLevel: this.#readableLevel }),
      outbox: {
        send: (connectionId, answer) => {
          // Other answers occur only in tests that ask for a session's state.
          const packet = answer as Packet
          const packets = this.sent.get(connectionId)
          if (packets === undefined) this.sent.set(connectionId, [packet])
          else packets.push(packet)
        },
        requestEnded: (_, request, error) => error && this.auditedRefusals.push({ request, code: error.code }),
        close: (connectionId) => this.closed.add(connectionId),
        append: (batch) => {
          if (baseOffsetOf(batch) !== this.logEnd)
            throw new Error(`appended at ${baseOffsetOf(batch)} to a log that ends at ${this.logEnd}`)
          this.log.push(batch)
        },
        resultSpaceBytes: () => this.resultSpaceBytes,
        isDiskShort: () => this.isDiskShort,
        read: (token, read) => this.reads.push({ token, read }),
        findOffset: (token, timeMs) => this.searches.push({ token, timeMs }),
        silentMs: () => this.silentMs,
        hold: (connectionId) => this.held.add(connectionId),
        release: (connectionId) => this.held.delete(connectionId),
        tableOverLimit: ({ option }) => void this.tableWarnings.push(option),
        jobsMeasured: (_, what, value) => void this.measures.push(`${what} ${value}`),
        idsNearLimit: (ids) => void this.idWarnings.push(ids),
        stalled: (_, name) => void this.stalls.push(name),
        wake: () => void this.wakes++,
        wakeLater: () => {
          this.isLaterAsked = true
        },
      },
    })
    for (const batch of this.log) if (baseOffsetOf(batch) >= this.#snapshot.offset) engine.replay(batch)
    engine.start(this.nowMs)
    return engine
  }
}

/** The batches as a scan of the log returns them: in one buffer, and with their topics. */
function scannedRun(batches: readonly Uint8Array[]): BatchRun {
  const builder = new RunBuilder(batches.length)
  for (const [index, batch] of batches.entries()) builder.set(index, batch, 0, batch.length)
  return builder.finish(concatBytes(batches), [...new Set(batches.map(topicOf))])
}
