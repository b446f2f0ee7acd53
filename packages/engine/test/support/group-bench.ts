import {
  type CrashHint,
  DeliveredRecords,
  type FailureDetails,
  type GroupSettingsPart,
  type Headers,
  hasHoles,
  type JoinPacket,
  type Packet,
  PacketType,
  partOfBatch,
  presentRanges,
  type SettledPacket,
  type SettleOutcome,
  type TenantChange,
  type TenantInfo,
} from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import type { BatchShape } from './client-batch.js'
import { EngineBench, NATIVE } from './engine-bench.js'

/** A message that the engine delivered to a member of a group. */
export interface Handed {
  readonly subscriptionId: number
  readonly dispatchId: number
  readonly attempt: number
  readonly topic: string
  readonly offset: number
  readonly text: string
  readonly headers: Headers | null
  readonly afterCrash?: CrashHint
  readonly checkpoint?: string
}

/** The texts of messages. */
export const texts = (messages: readonly { readonly text: string }[]): string[] => messages.map(({ text }) => text)

/** How a client joins a group. */
export interface JoinOptions {
  subscriptionId?: number
  settings?: GroupSettingsPart
  /** Those of a queue's worker that joins again. */
  ownSettings?: GroupSettingsPart
  messages?: number
  bytes?: number
  from?: JoinPacket['from']
  /** Identifies the member across all its connections. */
  member?: number
  /** Messages from an earlier connection that the member still processes. */
  claims?: readonly Handed[]
  /** Messages from an earlier connection that the member has given up without settling them. */
  abandoned?: readonly Handed[]
  /** Messages from an earlier connection that the member has reported as done without getting an answer. */
  done?: readonly Handed[]
  /** The topics that the member consumes if the settings do not name any. */
  filters?: string[]
  /** Given if the member reports its starts. */
  consumer?: 'loop' | 'worker'
  /** Whether the member releases the messages that a seek takes from it. */
  returnsRevoked?: boolean
  answersRecalls?: boolean
  repeatsResults?: boolean
  kinds?: string[] | undefined
  slots?: number
  keepsSlots?: boolean
  lastDispatchId?: number | undefined
  written?: number[] | undefined
}

/** An {@link EngineBench} whose clients are members of groups. */
export class GroupBench extends EngineBench {
  /** What the clients announce that connect from now on. MQTT clients announce nothing. */
  features: string[] = ['deflate', ...NATIVE]

  /** Opens a connection and joins `group`, by default with the topics `jobs/#`. Everything commits. */
  join(connectionId: number, group: string, options: JoinOptions = {}): void {
    this.connect(connectionId, `c${connectionId}`, { features: this.features })
    this.sendJoin(connectionId, group, options)
    this.commitAll()
  }

  /** Sends JOIN. Nothing commits. */
  sendJoin(
    connectionId: number,
    group: string,
    {
      subscriptionId = 1,
      settings = { filters: ['jobs/#'] },
      messages = 1000,
      bytes = 1_000_000,
      from = { kind: 'earliest' },
      member,
      claims,
      abandoned,
      done,
      filters,
      consumer,
      returnsRevoked,
      answersRecalls,
      repeatsResults,
      kinds,
      ownSettings,
      slots,
      keepsSlots,
      lastDispatchId,
      written,
    }: JoinOptions = {},
  ): void {
    this.packet(connectionId, {
      type: PacketType.JOIN,
      requestId: this.requestId(),
      subscriptionId,
      group,
      settings,
      from,
      creditMessages: messages,
      creditBytes: bytes,
      member,
      filters,
      consumer,
      returnsRevoked,
      answersRecalls,
      repeatsResults,
      kinds,
      ownSettings,
      slots,
      keepsSlots,
      lastDispatchId,
      written,
      claims: claims?.flatMap(claimOf),
      abandoned: abandoned?.flatMap(claimOf),
      done: done?.flatMap(claimOf),
    })
  }

  /** Messages delivered to a connection since the last call. Other packets are discarded. */
  takeHanded(connectionId: number): Handed[] {
    const all: Handed[] = []
    let start = 0
    for (const packet of this.take(connectionId)) {
      const turns = 'turns' in packet ? packet.turns : undefined
      if (turns?.includes(0) ?? true) start = all.length
      for (const [i, handed] of handedIn(packet).entries()) all[start + (turns?.[i] ?? i)] = handed
    }
    return all
  }

  /** Sends BEGIN. Nothing commits. @param how  `reported`: no answer is wanted */
  sendBegin(
    connectionId: number,
    messages: readonly Handed[],
    how: 'reported' | 'answered' | 'stored' = 'reported',
  ): void {
    this.packet(connectionId, {
      type: PacketType.BEGIN,
      requestId: how === 'reported' ? 0 : this.requestId(),
      subscriptionId: messages[0]?.subscriptionId ?? 1,
      messages: messages.flatMap(({ dispatchId, offset }) => [dispatchId, offset, offset + 1]),
      isStored: how === 'stored',
    })
  }

  /** Settles messages one by one in a SETTLE packet. Everything commits. @returns the request id */
  settle(...settlement: Parameters<GroupBench['sendSettle']>): number {
    const requestId = this.sendSettle(...settlement)
    this.commitAll()
    return requestId
  }

  /** Sends SETTLE. Nothing commits. */
  sendSettle(
    connectionId: number,
    messages: readonly Handed[],
    outcome: SettleOutcome = 'done',
    {
      delayMs = null,
      reason = null,
      details,
      lacksRoom,
      isUnstarted,
      pauses,
    }: {
      delayMs?: number | null
      reason?: string | null
      details?: FailureDetails
      lacksRoom?: boolean | undefined
      isUnstarted?: boolean
      pauses?: 'tenant' | 'group' | undefined
    } = {},
  ): number {
    const requestId = this.requestId()
    this.packet(connectionId, {
      type: PacketType.SETTLE,
      requestId,
      subscriptionId: messages[0]?.subscriptionId ?? 1,
      outcome,
      messages: messages.flatMap(({ dispatchId, offset }) => [dispatchId, offset, offset + 1]),
      delayMs,
      reason,
      details,
      lacksRoom,
      isUnstarted,
      pauses,
    })
    return requestId
  }

  /** Answers to SETTLE since the last call. Other packets stay in the queue. */
  takeSettled(connectionId: number): SettledPacket[] {
    const packets = this.take(connectionId)
    const isSettled = (packet: Packet): packet is SettledPacket => packet.type === PacketType.SETTLED
    this.sent.set(
      connectionId,
      packets.filter((packet) => !isSettled(packet)),
    )
    return packets.filter(isSettled)
  }

  /** Reports what an attempt has cost so far. Nothing commits. */
  charge(connectionId: number, { subscriptionId, dispatchId, offset }: Handed, total: number): void {
    const report = { subscriptionId, offset, value: new Uint8Array(0), charge: { dispatchId, total } }
    this.packet(connectionId, { type: PacketType.PROGRESS, ...report })
  }

  credit(connectionId: number, messages: number, bytes = 1_000_000): void {
    this.packet(connectionId, { type: PacketType.CREDIT, subscriptionId: 1, messages, bytes })
  }

  /** The tenants of a group, the busiest first. Everything commits. */
  tenants(group = 'g'): TenantInfo[] {
    let tenants: TenantInfo[] = []
    this.command(({ groups }) => groups.tenants.list(group, undefined, 1000, (found) => (tenants = found)))
    return tenants
  }

  /** Changes the limits of a tenant of the group `g`. Everything commits. */
  setTenant(tenant: string, change: TenantChange): void {
    this.command(({ groups }, nowMs) => groups.tenants.set('g', tenant, change, nowMs))
  }

  /** Values and headers of all messages of a topic in the log. */
  stored(topic: string): { text: string; headers: Headers | null; offset: number }[] {
    return this.dataBatches().flatMap((batch) => {
      const part = hasHoles(batch)
        ? partOfBatch(batch, presentRanges(batch))
        : { header: null, ranges: null, payload: batch }
      const records = DeliveredRecords.ofPacket(part, crc32, inflate)
      if (records.topic !== topic) return []
      return Array.from({ length: records.count }, (_, i) => {
        const { value, headers } = records.record(i)
        return { text: new TextDecoder().decode(value), headers, offset: records.offsetAt(i) }
      })
    })
  }
}

/** A bench whose group `g` has one member, on connection 1. The messages `values` are published in `jobs/a`. */
export function working(values: readonly string[], options?: JoinOptions, shape?: BatchShape): GroupBench {
  const bench = new GroupBench()
  bench.join(1, 'g', options)
  bench.publishFrom('jobs/a', values, shape)
  return bench
}

function claimOf({ dispatchId, attempt, offset }: Handed): number[] {
  return [dispatchId, attempt, offset, offset + 1]
}

function handedIn(packet: Packet): Handed[] {
  if (packet.type !== PacketType.DISPATCH) return []
  const { subscriptionId, dispatchId, attempt, afterCrash } = packet
  const records = DeliveredRecords.ofPacket(packet, crc32, inflate)
  return Array.from({ length: records.count }, (_, i) => {
    const { value, headers, checkpoint } = records.record(i)
    const text = new TextDecoder().decode(value).trimEnd()
    return {
      subscriptionId,
      dispatchId,
      attempt,
      topic: records.topicAt(i),
      offset: records.offsetAt(i),
      text,
      headers,
      ...(afterCrash && { afterCrash }),
      ...(checkpoint && { checkpoint: new TextDecoder().decode(checkpoint) }),
    }
  })
}
