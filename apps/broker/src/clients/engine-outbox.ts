import type { DiedMessages, Engine, EngineRead, GroupHistory, LostConsumer, Outbox } from '@gomq/engine'
import { type EngineAnswer, GomqError, isControl, nextOffsetOf, type Offset, PacketType } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import { GROUP_LINES } from '../group-lines.js'
import { CROWDED_OUTPUT_BYTES } from '../limits.js'
import type { TransientPressure } from '../maintenance/transient-pressure.js'
import type { ClientMeasures } from '../measuring/client-measures.js'
import type { JobMeasures } from '../measuring/job-measures.js'
import { printable } from '../printable.js'
import { monotonicMsOf, type Scheduler, type Timer } from '../scheduler.js'
import type { ClientAudit } from './client-audit.js'
import { ClientConnection } from './client-connection.js'
import type { EngineDeadlines } from './engine-deadlines.js'
import type { EngineHost } from './engine-host.js'
import type { HistoryRecorder } from './history-recorder.js'
import { PauseReason, type Peer } from './peer.js'
import type { PendingOutput } from './pending-output.js'
import type { StepLoop } from './step-loop.js'
import { TimeSlicer } from './time-slicer.js'
import type { UnsyncedBytes } from './unsynced-bytes.js'

/** Dependencies of an outbox. */
export interface EngineOutboxParts {
  readonly host: EngineHost
  readonly log: Log
  /** Settles when a read that has found damage should be repeated; undefined if the engine is to get the error. */
  readonly whenReadable?: ((from: Offset) => Promise<void> | undefined) | undefined
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Rate-limited log for events that clients cause. */
  readonly pacedLog: BrokerLog
  readonly audit: ClientAudit
  readonly recorder: HistoryRecorder
  readonly measures: ClientMeasures
  readonly peers: ReadonlyMap<number, Peer>
  readonly steps: Pick<StepLoop, 'markDirty' | 'flushEarly'>
  readonly unsynced: UnsyncedBytes
  readonly output: PendingOutput
  readonly deadlines: EngineDeadlines
  /** Called after each append to the log. */
  onAppended(bytes: number): void
  readonly disk?: DiskCapacity | undefined
}

/** What the engine asks about the disk. */
export interface DiskCapacity {
  readonly resultSpaceBytes: number
  readonly transientPressure: TransientPressure
}

/** Carries out the requests of the engine: sends, appends, reads, and pauses publishers. */
export class EngineOutbox implements Outbox {
  readonly #parts: EngineOutboxParts
  readonly #readTurns: TimeSlicer
  /** Publishers that wait for subscribers, each with the timer that ends the wait. */
  readonly #paused = new Map<number, Timer>()

  constructor(parts: EngineOutboxParts) {
    this.#parts = parts
    this.#readTurns = new TimeSlicer(parts.scheduler)
  }

  send(connectionId: number, packet: EngineAnswer): void {
    const { peers, audit, measures, steps } = this.#parts
    const peer = peers.get(connectionId)
    if (peer === undefined) return
    measures.handleAnswer(peer.traffic, packet, peer.isEstablished)
    peer.send(packet)
    if (packet.type === PacketType.ERROR || packet.type === PacketType.DISCONNECT) {
      audit.handleRefusal(peer, packet)
      this.#parts.recorder.handleRefusal(peer, packet)
    }
    steps.markDirty(peer)
  }

  flushEarly(isMeant: (connectionId: number) => boolean): void {
    this.#parts.steps.flushEarly((peer) => peer instanceof ClientConnection && isMeant(peer.connectionId))
  }

  close(connectionId: number): void {
    this.#parts.peers.get(connectionId)?.close()
  }

  /**
   * Appends a batch to the log. If the log has failed, this ends the step with {@link LogFailed}. The publisher gets no
   * refusal: a refusal promises that the batch is not stored, but the next leader may have a copy.
   */
  append(batch: Uint8Array): void {
    const { log, unsynced, measures, onAppended } = this.#parts
    try {
      log.append(batch)
    } catch (error) {
      throw error instanceof GomqError && error.code !== 'CLOSED' ? new LogFailed(error.message) : error
    }
    const endOffset = nextOffsetOf(batch)
    unsynced.handleAppended(endOffset, batch.byteLength)
    if (!isControl(batch)) measures.publishTimes.handleAppended(endOffset)
    onAppended(batch.byteLength)
  }

  resultSpaceBytes(): number {
    return this.#parts.disk?.resultSpaceBytes ?? Number.POSITIVE_INFINITY
  }

  isDiskShort(): boolean {
    return this.#parts.disk?.transientPressure === 'short'
  }

  /**
   * Reads the log. The result becomes output, so reads are short while the output is crowded. A read returns at least
   * one batch: if that is large, it is dropped, and read again when there is space.
   */
  read(token: number, request: EngineRead): void {
    const { host, log, output } = this.#parts
    const answer = (result: Parameters<Engine['handleRead']>[1]) => {
      host.step(() => host.engine.handleRead(token, result, host.nowMs()))
      output.admitNext()
    }
    const again = () => this.read(token, request)
    const bytesMax = output.isCrowded ? Math.min(request.bytesMax, CROWDED_OUTPUT_BYTES) : request.bytesMax
    log.read({ ...request, bytesMax }).then(
      (result) =>
        this.#readTurns.run(() => {
          if (output.isCrowded && isLarge(result.batches)) output.wait(again)
          else answer(result)
        }),
      (error: unknown) => {
        const readable = this.#parts.whenReadable?.(request.from)
        if (readable === undefined) answer({ error, logStartOffset: log.logStartOffset })
        else void readable.then(again)
      },
    )
  }

  findOffset(token: number, timeMs: number): void {
    const { host, log } = this.#parts
    log.offsetForTime(timeMs).then(
      (offset) => host.step(() => host.engine.handleOffset(token, { offset }, host.nowMs())),
      (error: unknown) => host.step(() => host.engine.handleOffset(token, { error }, host.nowMs())),
    )
  }

  clockSlowUntilMs(): number {
    return this.#parts.scheduler.slowUntilMs?.() ?? 0
  }

  monotonicMs(): number {
    return monotonicMsOf(this.#parts.scheduler)
  }

  silentMs(connectionId: number): number {
    return this.#parts.peers.get(connectionId)?.silentMs ?? 0
  }

  factsOf(connectionId: number): ClientConnection | undefined {
    const peer = this.#parts.peers.get(connectionId)
    return peer instanceof ClientConnection ? peer : undefined
  }

  hold(connectionId: number, msMax: number): void {
    const { host, peers, scheduler } = this.#parts
    peers.get(connectionId)?.pause(PauseReason.SUBSCRIBER)
    const over = () => {
      this.release(connectionId)
      host.step(() => host.engine.handleHoldOver(connectionId, host.nowMs()))
    }
    this.#paused.set(connectionId, scheduler.schedule(msMax, over))
  }

  release(connectionId: number): void {
    this.#paused.get(connectionId)?.cancel()
    this.#paused.delete(connectionId)
    this.#parts.peers.get(connectionId)?.resume(PauseReason.SUBSCRIBER)
  }

  stalled(clientId: string, name: string, unackedRanges: number): void {
    this.#parts.brokerLog.warn(
      { clientId: printable(clientId), subscription: printable(name), unackedRanges },
      'a subscription gets nothing more until it acknowledges some of its messages; the consumer should also acknowledge the messages that it skips',
    )
  }

  groupChanged(name: string, { changedBy, change, passedOver }: GroupHistory): void {
    const { brokerLog } = this.#parts
    const group = { group: printable(name), by: printable(changedBy) }
    brokerLog.info({ ...group, change: printable(change) }, GROUP_LINES.changed)
    if (change === 'made' && passedOver !== null)
      brokerLog.warn(
        { ...group, storedOffset: passedOver },
        "the new group gets no messages that were stored before; 'gomqctl groups seek <group> earliest' delivers them, and so does from: 'earliest' in the program",
      )
  }

  requestEnded(...ended: Parameters<ClientAudit['handleEnded']>): void {
    this.#parts.audit.handleEnded(...ended)
  }

  consumerLost(group: string, { clientId, remote, cause, messages, jobError }: LostConsumer): void {
    this.#parts.pacedLog.warn(
      { group: printable(group), clientId: printable(clientId), remote, reason: cause, messages, jobError },
      GROUP_LINES.lost,
    )
  }

  messagesDied(group: string, { messages, first: { topic, offset, attempts, cause } }: DiedMessages): void {
    const job = this.#parts.host.engine.listing.jobAt(offset)
    const jobId = job?.group === group ? job.id : undefined
    this.#parts.pacedLog.warn(
      { group: printable(group), messages, topic: printable(topic), offset, attempts, reason: printable(cause), jobId },
      GROUP_LINES.died,
    )
  }

  jobNotCopied(group: string, jobId: string): void {
    this.#parts.pacedLog.warn(
      { group: printable(group), jobId },
      'a dead job is larger than 16 MiB, or its steps exceed 8 MiB or the free capacity, so the dead-letter queue gets no copy; retry or remove it in its own queue',
    )
  }

  messagesMissed(group: string, missed: Parameters<NonNullable<Outbox['messagesMissed']>>[1]): void {
    this.#parts.brokerLog.warn(
      { group: printable(group), ...missed },
      "a retention policy has removed messages that a group had not delivered, or QoS 0 messages have gone; add consumers, or use 'gomqctl policy set <filter> --replace --keep-acked 7d', which removes only finished messages, and 'gomqctl groups set <group> --store-qos0 on'",
    )
  }

  subscriptionExpired(clientId: string, name: string, offset: number): void {
    this.#parts.pacedLog.warn(
      { clientId: printable(clientId), subscription: printable(name), offset },
      'a durable subscription has expired with unacknowledged messages; a subscription from this offset gets those that are still stored',
    )
  }

  jobsMeasured(group: string, what: Parameters<JobMeasures['add']>[1], value: number): void {
    this.#parts.measures.jobs.add(group, what, value)
  }

  tableOverLimit(found: { readonly option: string }): void {
    this.#parts.brokerLog.warn(
      found,
      `a table holds more than its limit; what an earlier release has stored stays, but new entries may be refused; give the broker more memory, or raise ${found.option}`,
    )
  }

  idsNearLimit(ids: number, idsMax: number): void {
    this.#parts.brokerLog.warn(
      { ids, idsMax },
      'the ids of messages are near their limit, at which messages with a new dedupeId are refused; raise --dedupe-ids-max, or publish with a shorter dedupeMs',
    )
  }

  delayedDamaged(offset: Offset, { message }: GomqError): void {
    this.#parts.brokerLog.error(
      { offset, reason: message },
      'a delayed message is damaged on the disk and is not delivered; a broker with an intact copy delivers it when it leads',
    )
  }

  scheduleFailed(name: string, { code, message }: GomqError): void {
    this.#parts.brokerLog.warn(
      { schedule: printable(name), code, reason: printable(message) },
      'a schedule could not run; the broker tries again',
    )
  }

  wake(): void {
    this.#parts.deadlines.wake()
  }

  wakeLater(): void {
    this.#parts.deadlines.wakeLater()
  }

  /** Cancels the timers, and drops the results of reads. */
  stop(): void {
    this.#readTurns.stop()
    this.#parts.output.stop()
    for (const timer of this.#paused.values()) timer.cancel()
  }
}

/** Whether these batches are more than a short read returns of small batches. */
function isLarge(batches: readonly Uint8Array[]): boolean {
  return batches.reduce((bytes, batch) => bytes + batch.byteLength, 0) > 2 * CROWDED_OUTPUT_BYTES
}

/**
 * Thrown when the log has failed and accepts no more batches. It is not a GomqError, because the engine would send a
 * GomqError to the client.
 */
export class LogFailed extends Error {}
