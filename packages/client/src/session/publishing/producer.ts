import {
  Attribute,
  BatchBuilder,
  type Crc32,
  type Deflate,
  type Epoch,
  type ErrorPacket,
  errorOfPacket,
  GomqError,
  type Inflate,
  NO_OFFSET,
  NO_PRODUCER,
  type Packet,
  PacketType,
  type ProducerId,
  type PubackPacket,
  type Random,
  randomIdentity,
  recordBytesBound,
  stampProducer,
} from '@gomq/protocol'
import {
  BATCH_RESTAMPS_MAX,
  IDLE_BUILDERS_BYTES_MAX,
  SMALL_BATCH_BYTES,
  SMALL_BATCHES_BUFFER_SHARE,
} from '../limits.js'
import { OpenCalls } from '../open-calls.js'
import type { Waiter } from '../waiter.js'
import { newBatchIds } from './batch-ids.js'
import { BatchMemory } from './batch-memory.js'
import { BatchQueue } from './batch-queue.js'
import { DiskFullWait } from './disk-full-wait.js'
import { BatchKeys, KeyOrder, laneOfKey } from './key-order.js'
import { ParkedPublishes } from './parked-publishes.js'
import { type BatchTail, type PublishAck, PublishBatch } from './publish-batch.js'
import { type PublishRequest, withOwnBytes } from './publish-request.js'
import type { SingleMessages } from './single-messages.js'
import { mayShare, placeCountOf, placesOf } from './window-places.js'

/** What the producer needs from its session. */
export interface ProducerPort {
  readonly random: Random
  readonly crc32: Crc32
  /** Compresses batches, if the broker accepts that; undefined: never. */
  readonly deflate?: Deflate | undefined
  readonly inflate?: Inflate | undefined
  /** If this many bytes of records have no answer, further publishes wait. */
  readonly bufferBytesMax: number
  /**
   * The default timeout of publishes. It is extended while a large packet is being sent or received, and while the
   * order of keys slows publishes down. Undefined if the program has set the timeout.
   */
  readonly patientTimeoutMs?: number | undefined
  /**
   * Whether messages of different topics keep their order. Then only messages to the same topic that follow each other
   * share a batch.
   */
  readonly keepsOrder?: boolean
  /** The time `nowMs` in milliseconds since 1970. Without it, `nowMs` itself counts from 1970. */
  wallMs?(nowMs: number): number
  nextRequestId(): number
  send(packet: Packet): void
  /** Whether the connection accepts packets: it is established, not stale, and its output is not blocked. */
  isWritable(): boolean
  /** The session's time. Only needed for messages with an id. */
  nowMs?(): number
  /** The calls of the session; by default the producer numbers its own. */
  readonly calls?: OpenCalls
  /** Sends messages with an id one by one. */
  readonly singles?: SingleMessages
}

/** A request that must keep its place among the publishes, such as a transaction. */
interface OrderedRequest {
  /** Its topics, and the {@link laneOfKey} of its keys. */
  readonly topics: ReadonlySet<string>
  /** The request is sent after batches with a smaller `turn`, and before the others. */
  readonly turn: number
  /** Whether the caller keeps the order among such requests itself, so that this one need not wait for a hold. */
  readonly holds: boolean
  send(): void
}

/**
 * The idempotent producer of a client. Its sequence numbers count the records of all topics. A batch keeps its bytes
 * until the broker has answered, so that the broker recognises it when it is sent again after a reconnect.
 *
 * If the broker refuses a batch, the sequence has a gap, and the broker answers the batches after it with
 * OUT_OF_SEQUENCE. The producer waits for the answers to everything it has sent. Then it begins the next producer epoch
 * at sequence 0, and resends the batches that are certainly not stored.
 *
 * After DISK_FULL the producer retries the refused batch, and later batches wait behind it, in order. If the batch
 * times out, its publishes fail with DISK_FULL, and it is certainly not stored.
 *
 * A batch of messages with ids is sent as PUBIDS, and takes its sequence numbers like any other, even if the broker
 * leaves out duplicates. If it is refused at a limit, its messages are sent one by one, because known ids need no
 * capacity.
 */
export class Producer {
  /** See {@link extendedUntilMsOf}. @internal */
  extendedUntilMs = 0
  readonly #port: ProducerPort
  readonly #calls: OpenCalls
  #producerId: ProducerId
  #producerEpoch = 0
  #nextSequence = 0
  /**
   * Batches that are not sent yet, in the order in which they were opened. The last one of a topic may still take
   * records.
   */
  readonly #queue = new BatchQueue()
  readonly #openByTopic = new Map<string, PublishBatch>()
  readonly #keyOrder = new KeyOrder()
  #openedCount = 0
  /** Batches that were sent and have no answer, in the order of their sequence numbers. */
  #inflight: PublishBatch[] = []
  readonly #parked = new ParkedPublishes()
  readonly #idleBuilders: BatchBuilder[] = []
  #idleBuildersBytes = 0
  readonly #memory = new BatchMemory()
  #bufferedBytes = 0
  /**
   * Bytes of batches that were sent and have timed out. They stay in memory until a broker answers, but no publisher
   * waits for them.
   */
  #timedOutBytes = 0
  /** Number of places in the broker's window. */
  #window = 1
  /** Set while the broker accepts compressed batches. */
  #deflate: Deflate | undefined
  /** The broker would close the connection if a batch were larger. */
  #batchBytesMax = Number.POSITIVE_INFINITY
  #isRecovering = false
  #needsNewIdentity = false
  readonly #diskFullWait: DiskFullWait
  /** Requests that wait for their place, in the order of the calls. */
  readonly #ordered: OrderedRequest[] = []
  /** For each topic or key, the number of transactions that later publishes wait for. */
  readonly #holds = new Map<string, number>()
  /** The `turn` of new publishes. It grows by one with each ordered request that has to wait. */
  #turn = 0
  #paced: { readonly share: number; readonly waiter: Waiter<void> }[] = []
  readonly #isBelowBufferMax = (): boolean => this.#bufferedBytes < this.#port.bufferBytesMax

  constructor(port: ProducerPort) {
    this.#port = port
    this.#calls = port.calls ?? new OpenCalls(port.random)
    this.#producerId = randomIdentity(port.random) as ProducerId
    this.#diskFullWait = new DiskFullWait(port.random)
  }

  /** Bytes of records that have no answer, whether they are sent or not. */
  get bufferedBytes(): number {
    return this.#bufferedBytes
  }

  get inflightCount(): number {
    return this.#inflight.length
  }

  /** Whether more batches wait than may be sent at once. Then a later flush would hardly make them larger. */
  get isBacklogged(): boolean {
    return this.#queue.length > this.#window
  }

  /** @internal See {@link diskRefusalOf}. */
  get diskRefusal(): GomqError | undefined {
    return this.#diskFullWait.refusal
  }

  /** Whether every publish has its outcome. */
  get isIdle(): boolean {
    return this.#queue.length === 0 && this.#parked.count === 0 && this.#inflight.every((batch) => batch.isSettled)
  }

  /**
   * Whether a program that respects backpressure should publish more: less than `share` of the buffer is in use
   * (`BUFFER_SHARE`, `BULK_BUFFER_SHARE`), or the waiting batches are so small that they should grow first.
   */
  hasBufferSpace(share: number): boolean {
    if (this.#parked.count > 0) return false
    const { bufferBytesMax } = this.#port
    const bytes = this.#bufferedBytes
    return (
      bytes < bufferBytesMax * share ||
      (bytes < this.#queue.length * SMALL_BATCH_BYTES && bytes < bufferBytesMax * SMALL_BATCHES_BUFFER_SHARE) ||
      bytes - this.#timedOutBytes < bufferBytesMax * share
    )
  }

  /** Resolves `waiter` when {@link hasBufferSpace} is true, at once if it is. */
  waitForBufferSpace(share: number, waiter: Waiter<void>): void {
    if (this.hasBufferSpace(share)) waiter.resolve()
    else this.#paced.push({ share, waiter })
  }

  /**
   * Adds a message to a batch. While the buffer is full, the message waits, in order. `waiter` gets the outcome.
   *
   * @returns whether to call {@link flush} soon
   */
  publish(request: PublishRequest, waiter: Waiter<PublishAck>, nowMs: number): boolean {
    const turn = this.#turn
    if (this.#parked.count > 0 || this.#bufferedBytes >= this.#port.bufferBytesMax) {
      if (this.#parked.isFull) {
        const message = `${this.#bufferedBytes} bytes are buffered and ${this.#parked.count} publishes of ${this.#parked.bytes} bytes wait for buffer space; await publish or writable()`
        waiter.reject(new GomqError('BUFFER_FULL', message))
      } else this.#parked.add({ request: withOwnBytes(request), waiter, deadlineMs: nowMs + request.timeoutMs, turn })
      return false
    }
    this.#add(request, request.timeoutMs, waiter, nowMs, turn)
    return this.isFlushDue(request)
  }

  /**
   * Adds a message whose publisher shares a {@link BatchTail} with others. For thousands of publishers this is cheaper
   * than a waiter for each.
   *
   * @returns the tail; undefined if there is no buffer space or the message has an id, and then nothing was done
   */
  publishToTail<Tail extends BatchTail>(request: PublishRequest, newTail: () => Tail, nowMs: number): Tail | undefined {
    if (request.dedupe !== undefined) return undefined
    if (this.#parked.count > 0 || this.#bufferedBytes >= this.#port.bufferBytesMax) return undefined
    const batch = this.#batchFor(request, request.timeoutMs, nowMs, this.#turn)
    const bytesBefore = batch.recordsBytes
    const tail = batch.appendToTail(request, newTail)
    this.#bufferedBytes += batch.recordsBytes - bytesBefore
    return tail
  }

  /** Whether to call {@link flush} soon after a message was added. */
  isFlushDue({ attributes }: PublishRequest): boolean {
    return this.#inflight.length === 0 || (attributes & Attribute.QOS_MASK) === 0 || this.#queue.length > 1
  }

  /** Removes a publish that waits for buffer space. Returns false if it is already in a batch, or is settled. */
  cancel(waiter: Waiter<PublishAck>): boolean {
    const isRemoved = this.#parked.remove(waiter)
    // Later publishes may have been waiting behind this one.
    if (isRemoved) this.#admit()
    return isRemoved
  }

  /**
   * Calls `send` when all earlier publishes to these topics have their answers; at once if there are none. It is not
   * enough that they are sent, because a refused batch may be sent again. Later publishes to these topics are sent
   * after `send` is called.
   */
  sendInOrder(topics: ReadonlySet<string>, send: () => void): void {
    this.#order({ topics, turn: this.#turn + 1, holds: false, send })
  }

  /**
   * Like {@link sendInOrder}, for a request that may be sent late or more than once. Later publishes to these topics
   * wait until the function that `onDue` gets is called. Call {@link flush} after that.
   */
  holdInOrder(topics: ReadonlySet<string>, onDue: (release: () => void) => void): void {
    const change = (by: number) => {
      for (const topic of topics) {
        const count = (this.#holds.get(topic) ?? 0) + by
        if (count > 0) this.#holds.set(topic, count)
        else this.#holds.delete(topic)
      }
    }
    const send = () => {
      change(1)
      onDue(() => change(-1))
    }
    this.#order({ topics, turn: this.#turn + 1, holds: true, send })
  }

  /** Sends the waiting batches, as far as the broker's window and the connection allow. */
  flush(): void {
    this.#recoverIfAnswered()
    if (this.#isRecovering) return
    while (this.#ordered.length > 0 && !this.#mustWait(this.#ordered[0]!)) this.#ordered.shift()!.send()
    if (this.#diskFullWait.retryAtMs !== undefined) this.#sendUnlogged()
    while (this.#queue.length > 0 && this.#port.isWritable() && this.#diskFullWait.retryAtMs === undefined) {
      const batch = this.#queue.first!
      const window = this.#diskFullWait.refusal === undefined ? this.#window : 1
      if (this.#isHeld(batch) || (!batch.isUnlogged && placeCountOf(this.#inflight) >= window)) return
      const singles = this.#singlesFor(batch)
      // Single messages have no sequence number, so they would pass an earlier batch that is refused and sent again.
      if (singles !== undefined && (singles.isFull || this.#inflight.length > 0)) return
      this.#queue.shift()
      if (singles === undefined) this.#sendNew(batch)
      else this.#sendSingly(batch, singles)
    }
    this.#admit()
  }

  /**
   * Called when the client has connected. Sends everything again that has no answer, with the same bytes and in order.
   *
   * @param takesDeflate   whether the broker accepts compressed batches. If not, the client decompresses its batches:
   *   the broker treats them as the same batches, so they keep their sequence numbers
   * @param batchBytesMax  largest batch that the broker accepts. Larger ones are rejected, even if they were sent
   *   before the limit was lowered
   */
  handleConnected(
    inflightBatchesMax: number,
    takesDeflate: boolean = false,
    batchBytesMax: number = Number.POSITIVE_INFINITY,
  ): void {
    this.#window = inflightBatchesMax
    this.#batchBytesMax = batchBytesMax
    const { deflate, inflate, crc32 } = this.#port
    this.#deflate = takesDeflate ? deflate : undefined
    if (!takesDeflate && inflate !== undefined)
      for (const batch of [...this.#inflight, ...this.#queue]) batch.decompress(inflate, crc32)
    for (const batch of this.#inflight.filter((each) => each.bytes.byteLength > batchBytesMax)) {
      // The sequence has a gap, as after a refusal.
      this.#isRecovering = true
      this.#inflight.splice(this.#inflight.indexOf(batch), 1)
      this.#release(batch)
      batch.reject(tooLargeError(batch, batchBytesMax, !batch.isSurvivor))
    }
    for (const batch of this.#inflight) {
      if (batch.isSurvivor || this.#singlesFor(batch) === undefined) continue
      // This broker does not know PUBIDS. If it has stored the messages, it recognises each by its call id.
      batch.isDoubted = true
      batch.isSurvivor = true
      this.#isRecovering = true
    }
    for (const place of placesOf(this.#inflight.filter((batch) => !batch.isSurvivor))) this.#send(place)
    this.#recoverIfAnswered()
    this.flush()
  }

  /** Called when the broker has stored a batch. Ignores answers to unknown batches. */
  handlePuback(packet: PubackPacket): void {
    const batch = this.#takeInflight(packet.requestId)
    if (batch === undefined) return
    this.#release(batch)
    // If the producer is recovering from a refusal, this batch was sent before the refused one, and its sync only took
    // longer. So its answer does not prove that the disk has space.
    if (!this.#isRecovering) this.#diskFullWait.handleStored()
    // Time that the order of keys costs must not fail the publishes behind, as long as the broker stores them.
    const isPatient = batch.isCutByKey && batch.timeoutMs === this.#port.patientTimeoutMs && !batch.isSettled
    if (isPatient && this.#nowMs() > batch.deadlineMs - batch.timeoutMs / 2) {
      this.extendedUntilMs = this.#nowMs() + batch.timeoutMs
      this.handleWaiting(this.#nowMs())
    }
    batch.resolve(packet.baseOffset, packet.epoch, packet.durability, packet.duplicates)
    this.#recoverIfAnswered()
  }

  /**
   * Restarts the default timeout of publishes. Called while a large packet is being sent or received and delays the
   * other packets.
   */
  handleWaiting(nowMs: number): void {
    const { patientTimeoutMs } = this.#port
    // While the disk is full, the large packet is not what delays the publishes.
    if (patientTimeoutMs === undefined || this.#diskFullWait.refusal !== undefined) return
    for (const batch of [...this.#inflight, ...this.#queue])
      if (batch.timeoutMs === patientTimeoutMs) batch.deadlineMs = nowMs + patientTimeoutMs
    this.#parked.postpone(patientTimeoutMs, nowMs)
  }

  /** Called when the broker has refused a request. Returns false if the request was not a batch. */
  handleRefused(packet: ErrorPacket, nowMs: number): boolean {
    const batch = this.#inflight.find((each) => each.requestId === packet.requestId)
    if (batch === undefined) return false
    this.#isRecovering = true
    // A broker that has stored nothing of this producer cannot recognise a gap in its sequence, and answers
    // OUTCOME_UNKNOWN. Still, the batch is certainly not stored if it was sent only once, or follows a batch that is
    // not stored.
    const isBehindSurvivor = this.#inflight.find((each) => each.isSurvivor || each === batch) !== batch
    const isBehindRefused =
      packet.code === 'OUT_OF_SEQUENCE' ||
      (packet.code === 'OUTCOME_UNKNOWN' && (batch.sends === 1 || isBehindSurvivor))
    if (packet.code === 'DISK_FULL') {
      this.#diskFullWait.handleRefused(errorOfPacket(packet), nowMs)
      batch.isSurvivor = true
    } else if (packet.code === 'LIMIT_EXCEEDED' && batch.ids !== undefined && batch.recordCount > 1) {
      batch.isSplit = true
      batch.isSurvivor = true
    } else if (isBehindRefused && batch.restamps < BATCH_RESTAMPS_MAX) batch.isSurvivor = true
    else {
      if (packet.code === 'PRODUCER_FENCED') this.#needsNewIdentity = true
      this.#takeInflight(packet.requestId)
      this.#release(batch)
      batch.reject(errorOfPacket(packet, { retriable: batch.ids !== undefined }))
    }
    this.#recoverIfAnswered()
    return true
  }

  /** Rejects publishes that have timed out. A batch that was sent keeps its place in the sequence. */
  handleTick(nowMs: number): void {
    const isTimeToRetry = this.#diskFullWait.handleTick(nowMs)
    for (const batch of this.#inflight) {
      if (nowMs < batch.deadlineMs || batch.isSettled) continue
      this.#timedOutBytes += batch.recordsBytes
      this.#timeOut(batch, !batch.isSurvivor)
    }
    for (const batch of this.#queue.take((each) => nowMs >= each.deadlineMs)) {
      this.#seal(batch)
      this.#release(batch)
      this.#timeOut(batch, false)
    }
    for (const { waiter, request } of this.#parked.takeLate(nowMs))
      waiter.reject(this.#diskFullWait.refusal ?? timeoutError(request.timeoutMs, false))
    if (isTimeToRetry) this.flush()
    else this.#admit()
  }

  /** The earliest deadline of a publish; undefined if none waits. */
  nextDeadlineMs(): number | undefined {
    let earliest = this.#parked.nextDeadlineMs()
    const consider = (deadlineMs: number) => {
      if (earliest === undefined || deadlineMs < earliest) earliest = deadlineMs
    }
    for (const batch of this.#inflight) if (!batch.isSettled) consider(batch.deadlineMs)
    for (const batch of this.#queue) consider(batch.deadlineMs)
    if (this.#diskFullWait.retryAtMs !== undefined && !this.isIdle) consider(this.#diskFullWait.retryAtMs)
    return earliest
  }

  /** Rejects all publishes and forgets them. */
  abandon(error: GomqError): void {
    const batches = [...this.#inflight, ...this.#queue.takeAll()]
    const parked = this.#parked.takeAll()
    this.#inflight = []
    this.#openByTopic.clear()
    this.#ordered.length = 0
    this.#bufferedBytes = 0
    this.#timedOutBytes = 0
    for (const batch of batches) batch.reject(error)
    for (const { waiter } of parked) waiter.reject(error)
    for (const { waiter } of this.#paced.splice(0)) waiter.reject(error)
  }

  #order(request: OrderedRequest): void {
    const isBehindOther = this.#ordered.some((other) => [...request.topics].some((topic) => other.topics.has(topic)))
    if (!isBehindOther && !this.#mustWait(request)) return request.send()
    this.#turn++
    this.#ordered.push(request)
  }

  /** Whether the batch must wait for an ordered request. */
  #isHeld(batch: PublishBatch): boolean {
    if (this.#holds.size > 0 && isAmong(batch, this.#holds)) return true
    return this.#ordered.some(({ topics, turn }) => turn <= batch.turn && isAmong(batch, topics))
  }

  #mustWait({ topics, turn, holds }: OrderedRequest): boolean {
    if (!holds && [...topics].some((topic) => this.#holds.has(topic))) return true
    const isBefore = (batch: PublishBatch) => batch.turn < turn && isAmong(batch, topics)
    for (const batch of this.#queue) if (isBefore(batch)) return true
    const isMeant = ({ topic, key }: PublishRequest) =>
      topics.has(topic) || (key !== null && topics.size > 1 && topics.has(laneOfKey(key)))
    return this.#inflight.some(isBefore) || this.#parked.has((parked) => parked.turn < turn && isMeant(parked.request))
  }

  #add(request: PublishRequest, timeoutMs: number, waiter: Waiter<PublishAck>, nowMs: number, turn: number): void {
    const batch = this.#batchFor(request, timeoutMs, nowMs, turn)
    const bytesBefore = batch.recordsBytes
    batch.append(request, waiter)
    this.#bufferedBytes += batch.recordsBytes - bytesBefore
  }

  /** The batch for a message, a new one if necessary. */
  #batchFor(request: PublishRequest, timeoutMs: number, nowMs: number, turn: number): PublishBatch {
    let batch = this.#openByTopic.get(request.topic)
    const { key } = request
    if (batch !== undefined && key !== null) batch.isCutByKey = !this.#keyOrder.allows(key, batch.number)
    const mayGrow =
      (this.#port.keepsOrder !== true || batch === this.#queue.last) && batch?.turn === turn && !batch.isCutByKey
    if (batch === undefined || !mayGrow || !batch.takes(request, timeoutMs, recordBytesBound(request), nowMs)) {
      // The earlier batch is sent first, so that messages of a topic keep their order.
      if (batch !== undefined) this.#seal(batch)
      const ids = request.dedupe && newBatchIds(request.dedupe, this.#port.random)
      batch = new PublishBatch(this.#builderFor(request), timeoutMs, nowMs, this.#port.wallMs?.(nowMs), turn, ids)
      batch.number = ++this.#openedCount
      this.#queue.push(batch)
      this.#openByTopic.set(request.topic, batch)
    }
    if (key === null) return batch
    batch.keys ??= new BatchKeys()
    batch.keys.add(key)
    // A later message can pass this one only in another batch that is open now.
    if (this.#openByTopic.size > 1) this.#keyOrder.add(key, batch.number)
    else this.#keyOrder.forget()
    return batch
  }

  #builderFor({ topic, attributes, ttlMs, delay }: PublishRequest): BatchBuilder {
    const builder = this.#idleBuilders.pop()
    if (builder === undefined) return new BatchBuilder(topic, attributes, ttlMs, delay)
    this.#idleBuildersBytes -= builder.bufferBytes
    builder.begin(topic, attributes, ttlMs, delay)
    return builder
  }

  #seal(batch: PublishBatch): void {
    const builder = batch.seal(this.#deflate, this.#memory.allocate)
    if (builder === null) return
    if (this.#openByTopic.get(builder.topic) === batch) this.#openByTopic.delete(builder.topic)
    if (this.#idleBuildersBytes >= IDLE_BUILDERS_BYTES_MAX) return
    this.#idleBuilders.push(builder)
    this.#idleBuildersBytes += builder.bufferBytes
  }

  /** Sends a batch for the first time in this producer epoch. */
  #sendNew(batch: PublishBatch): void {
    this.#seal(batch)
    if (batch.bytes.byteLength > this.#batchBytesMax) {
      this.#release(batch)
      batch.reject(tooLargeError(batch, this.#batchBytesMax, false))
    } else if (batch.isUnlogged) {
      stampProducer(batch.bytes, NO_PRODUCER, this.#port.crc32)
      this.#port.send({ type: PacketType.PUBLISH, requestId: 0, batch: batch.bytes })
      this.#release(batch)
      batch.resolve(NO_OFFSET, 0 as Epoch, 'written')
    } else this.#stampAndSend(this.#fillPlace(batch))
  }

  /** Takes the batches from the queue that can share the place of `first`. A full disk is tried with one batch. */
  #fillPlace(first: PublishBatch): PublishBatch[] {
    const place = [first]
    if (this.#diskFullWait.refusal !== undefined) return place
    for (let next = this.#queue.first; next !== undefined; next = this.#queue.first) {
      if (!mayShare(place, next) || this.#isHeld(next)) break
      place.push(next)
      this.#queue.shift()
    }
    return place
  }

  /** Undefined if the batch can be sent as a whole. */
  #singlesFor(batch: PublishBatch): SingleMessages | undefined {
    const { singles } = this.#port
    return singles?.isNeededFor(batch) ? singles : undefined
  }

  /** The batch keeps its buffer space until all its messages have their outcome. */
  #sendSingly(batch: PublishBatch, singles: SingleMessages): void {
    this.#seal(batch)
    batch.call?.close()
    singles.send(batch, this.#nowMs(), () => {
      this.#bufferedBytes -= batch.recordsBytes
      this.#admit()
    })
  }

  /** Sends messages with QoS 0 ahead of batches that wait for disk space, because the broker does not store them. */
  #sendUnlogged(): void {
    if (!this.#port.isWritable()) return
    for (const batch of this.#queue.take((each) => each.isUnlogged)) this.#sendNew(batch)
  }

  /** Gives the batches the next place in the window, and the next sequence numbers. */
  #stampAndSend(place: readonly PublishBatch[]): void {
    const number = (this.#inflight.at(-1)?.place ?? 0) + 1
    for (const batch of place) {
      batch.place = number
      batch.requestId = this.#port.nextRequestId()
      batch.firstSequence = this.#nextSequence
      this.#nextSequence = (this.#nextSequence + batch.recordCount) >>> 0
      const stamp = {
        producerId: this.#producerId,
        producerEpoch: this.#producerEpoch,
        firstSequence: batch.firstSequence,
      }
      stampProducer(batch.bytes, stamp, this.#port.crc32)
      batch.sends = 0
      this.#inflight.push(batch)
    }
    this.#send(place)
  }

  #send(place: readonly PublishBatch[]): void {
    for (const batch of place) batch.sends++
    if (place.length > 1) {
      const publishes = place.map(({ requestId, bytes }) => ({ requestId, batch: bytes }))
      this.#port.send({ type: PacketType.PUBLIST, publishes })
    } else for (const batch of place) this.#sendAlone(batch)
  }

  #sendAlone(batch: PublishBatch): void {
    const { requestId, ids, bytes } = batch
    if (ids === undefined) return this.#port.send({ type: PacketType.PUBLISH, requestId, batch: bytes })
    batch.call ??= this.#calls.open()
    this.#port.send({ type: PacketType.PUBIDS, requestId, call: batch.call.send(this.#nowMs()), ids, batch: bytes })
  }

  #nowMs(): number {
    return this.#port.nowMs?.() ?? 0
  }

  #takeInflight(requestId: number): PublishBatch | undefined {
    const at = this.#inflight.findIndex((batch) => batch.requestId === requestId && !batch.isSurvivor)
    return at < 0 ? undefined : this.#inflight.splice(at, 1)[0]
  }

  /** Frees the buffer space of a batch. Must be called before its publishes are settled. */
  #release(batch: PublishBatch): void {
    batch.call?.close()
    this.#bufferedBytes -= batch.recordsBytes
    if (batch.isSettled) this.#timedOutBytes -= batch.recordsBytes
    this.#admit()
  }

  /** Adds waiting publishes to batches, in order, while there is buffer space. */
  #admit(): void {
    this.#parked.admit(this.#isBelowBufferMax, ({ request, waiter, deadlineMs, turn }) => {
      // The timeout counts from the program's call to `publish`, so the time of that call is passed as `nowMs`.
      this.#add(request, request.timeoutMs, waiter, deadlineMs - request.timeoutMs, turn)
    })
    if (this.#paced.length === 0) return
    const ready = this.#paced.filter(({ share }) => this.hasBufferSpace(share))
    if (ready.length === 0) return
    this.#paced = this.#paced.filter((each) => !ready.includes(each))
    for (const { waiter } of ready) waiter.resolve()
  }

  /**
   * Recovers from a gap in the sequence, once all inflight batches are answered: begins a new sequence, and resends the
   * batches that are certainly not stored.
   */
  #recoverIfAnswered(): void {
    if (!this.#isRecovering || !this.#port.isWritable()) return
    if (this.#inflight.some((batch) => !batch.isSurvivor)) return
    this.#isRecovering = false
    this.#nextSequence = 0
    if (this.#producerEpoch === 0xffff || this.#needsNewIdentity) {
      this.#producerId = randomIdentity(this.#port.random) as ProducerId
      this.#producerEpoch = 0
      this.#needsNewIdentity = false
    } else this.#producerEpoch++
    const survivors = this.#inflight
    this.#inflight = []
    // These batches have timed out and are not stored, so they are not sent again.
    for (const batch of survivors) if (batch.isSettled) this.#release(batch)
    const waited = survivors.filter((batch) => !batch.isSettled)
    for (const batch of waited) batch.isSurvivor = false
    const hasSingles = waited.some((batch) => this.#singlesFor(batch) !== undefined)
    if (this.#diskFullWait.refusal !== undefined || hasSingles) this.#queue.unshift(waited)
    else {
      for (const batch of waited) batch.restamps++
      for (const place of placesOf(waited)) this.#stampAndSend(place)
    }
  }

  /** @param isSent  whether the batch was sent with its present sequence number, and was not refused */
  #timeOut(batch: PublishBatch, isSent: boolean): void {
    const isUnknown = isSent || batch.isDoubted
    batch.reject((isUnknown ? undefined : this.#diskFullWait.refusal) ?? timeoutError(batch.timeoutMs, isUnknown))
  }
}

/** The time to which the order of keys has last extended the default timeout of publishes; 0: it has not. */
export function extendedUntilMsOf(producer: Producer): number {
  return producer.extendedUntilMs
}

/** Whether the topic of the batch, or one of its keys, is in `lanes`. */
function isAmong({ topic, keys }: PublishBatch, lanes: ReadonlySet<string> | ReadonlyMap<string, number>): boolean {
  return lanes.has(topic) || keys?.hasAny(lanes.keys()) === true
}

/** @param isUnknown  whether the message may be stored */
function tooLargeError({ bytes }: PublishBatch, bytesMax: number, isUnknown: boolean): GomqError {
  const message = `the message has ${bytes.byteLength} bytes, and since its restart the broker accepts at most ${bytesMax}; send less or raise --message-bytes-max`
  return new GomqError('MESSAGE_TOO_LARGE', isUnknown ? `${message}. The message may still be stored` : message)
}

/** @param isUnknown  whether the message may be stored */
function timeoutError(timeoutMs: number, isUnknown: boolean): GomqError {
  const message = isUnknown
    ? `the publish was not acknowledged within ${timeoutMs} ms; the message may still be stored, and publishing it again may store it twice`
    : `no broker accepted the publish within ${timeoutMs} ms; the message is not stored`
  return new GomqError('TIMEOUT', message)
}

/** The refusal for which the producer's publishes wait, while the broker's disk is full. */
export function diskRefusalOf(producer: Producer): GomqError | undefined {
  return producer.diskRefusal
}
