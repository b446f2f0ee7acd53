import {
  Attribute,
  attributesOf,
  baseOffsetOf,
  DeliveredRecords,
  isControl,
  nextOffsetOf,
  type Packet,
  PacketType,
  topicOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { type ControlRecord, decodeControlBatch } from '../../src/state/control-record.js'
import { packedWait, waitFrom } from '../../src/state/groups/waits.js'
import type { EngineBench } from './engine-bench.js'

const NAMES = new Map<number, string>(Object.entries(PacketType).map(([name, type]) => [type, name]))

/** Fields that the transcript leaves out: they never change, or it shows them in another way. */
const QUIET = new Set(['type', 'version', 'features', 'brokerId', 'brokerVersion', 'frameBytesMax', 'messageBytesMax'])

/** A readable record of a scenario: each action, followed by everything that the engine does in response. */
export class Transcript {
  readonly bench: EngineBench
  readonly #lines: string[] = []
  readonly #reads = new Set<number>()
  #logged: number

  constructor(bench: EngineBench) {
    this.bench = bench
    this.#logged = bench.log.length
    bench.sent.clear()
  }

  get text(): string {
    return `${this.#lines.join('\n')}\n`
  }

  /** Runs an action and records its effects. */
  do(what: string, run: (bench: EngineBench) => void): void {
    this.#lines.push(`> ${what}`)
    run(this.bench)
    this.#notify()
  }

  #notify(): void {
    const { bench } = this
    this.#logged = Math.min(this.#logged, bench.log.length)
    for (const batch of bench.log.slice(this.#logged)) this.#lines.push(`  log      ${describeBatch(batch)}`)
    this.#logged = bench.log.length
    for (const [connectionId, packets] of [...bench.sent].sort(([a], [b]) => a - b))
      for (const packet of packets) this.#lines.push(`  to ${connectionId}     ${describePacket(packet)}`)
    bench.sent.clear()
    for (const connectionId of [...bench.closed].sort()) this.#lines.push(`  close ${connectionId}`)
    bench.closed.clear()
    for (const { token, read } of bench.reads) {
      if (this.#reads.has(token)) continue
      this.#reads.add(token)
      this.#lines.push(`  read     from ${read.from}, at most ${read.bytesMax} bytes`)
    }
  }
}

function describeBatch(batch: Uint8Array): string {
  const range = `[${baseOffsetOf(batch)}, ${nextOffsetOf(batch)})`
  if (!isControl(batch)) {
    const retain = attributesOf(batch) & Attribute.RETAIN ? ', retain' : ''
    return `${range} ${topicOf(batch)}${retain}: ${textsOf(DeliveredRecords.ofBatch(batch, crc32))}`
  }
  return `${range} ${decodeControlBatch(batch).map(describeRecord).join('; ')}`
}

function describeRecord(record: ControlRecord): string {
  const { kind, ...fields } = record
  if (record.kind === 'jobsChanged')
    return record.changes
      .map(({ rowId, stage, attempt }) => `job ${rowId} is ${stage} after attempt ${attempt}`)
      .join('; ')
  if (record.kind === 'jobRuns')
    return record.runs
      .map(({ rowIds, worker, attempt }) => `${worker} began attempt ${attempt} of job ${rowIds}`)
      .join('; ')
  if (record.kind !== 'groupProgress') return `${kind} ${describeFields(fields)}`
  const { positions, opened, done, retries, reasons = [] } = record
  const waits = reasons.map((code, i) => {
    const { reason, failures, dueMs } = waitFrom(packedWait(retries[3 * i + 1]!, retries[3 * i + 2]!), code)
    return `, ${retries[3 * i]} is ${reason} until ${dueMs} with ${failures} failed`
  })
  return `${kind} ${describeFields({ positions, opened, done })}${waits.join('')}`
}

function describePacket(packet: Packet): string {
  const name = NAMES.get(packet.type) ?? `type ${packet.type}`
  if (packet.type === PacketType.JOINED)
    return `${name} ${describeFields({ lost: packet.lost, cancelled: packet.cancelled })}`
  if (packet.type === PacketType.DISPATCH)
    return `${name} attempt ${packet.attempt}: ${textsOf(DeliveredRecords.ofPacket(packet, crc32))}`
  if (packet.type === PacketType.JOBRESP)
    return `${name} ${packet.jobs.map((job) => job?.state).join() || packet.isCancelled}`
  if (packet.type !== PacketType.DELIVER) return `${name} ${describeFields(packet)}`
  const records = DeliveredRecords.ofPacket(packet, crc32)
  return `${name} subscription ${packet.subscriptionId}, ${records.topic}: ${textsOf(records)}`
}

function describeFields(fields: object): string {
  return Object.entries(fields)
    .filter(([name]) => !QUIET.has(name))
    .map(([name, value]) => `${name} ${value instanceof Uint8Array ? describeBatchOf(value) : JSON.stringify(value)}`)
    .join(', ')
}

function describeBatchOf(batch: Uint8Array): string {
  return `<${topicOf(batch)}: ${textsOf(DeliveredRecords.ofBatch(batch, crc32), false)}>`
}

function textsOf(records: DeliveredRecords, withOffsets = true): string {
  return Array.from({ length: records.count }, (_, i) => {
    const text = new TextDecoder().decode(records.record(i).value)
    return withOffsets ? `${text}@${records.offsetAt(i)}` : text
  }).join(' ')
}
