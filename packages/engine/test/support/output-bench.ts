import {
  decodeStep,
  decodeUtf8,
  encodeStep,
  isJobEnd,
  type OutputPage,
  outputItemsOf,
  PacketType,
  type QueuereqPacket,
} from '@gomq/protocol'
import type { Handed } from './group-bench.js'
import { CALLER, idOf } from './job-bench.js'
import { QUEUE, QueueBench, queueJob } from './queue-bench.js'

/** A delivery of the job. The number of its member is also that of its connection. */
export interface Run {
  readonly member: number
  readonly handed: Handed
}

/** Follows the output of the job as the manual says. */
export interface Reader {
  chunks: string[]
  cursor: string | null
  resets: number
  requestId?: number | undefined
  /** With it, the reader's requests stay open. */
  readonly creditBytes: number | undefined
}

/** A reader before the first chunk. @param creditBytes  null: a client of release 0.10.0 */
export const newReader = (creditBytes: number | null = 32 * 1024): Reader => ({
  chunks: [],
  cursor: null,
  resets: 0,
  creditBytes: creditBytes ?? undefined,
})

/** The record of a step without a result. */
export const stepOf = (name: string): Uint8Array => encodeStep({ name, kind: 'step', startedMs: 1 })

const SETTINGS = { maxAttempts: 1000, maxInterruptions: 20, ackTimeoutMs: 2_000 }
const bytesOf = (text: string) => new TextEncoder().encode(text)

/** A queue with one job, which a new worker gets for each attempt. */
export class OutputBench extends QueueBench {
  /** False: each write is a QUEUEREQ, as in release 0.10.0. */
  listsWrites = true
  #lastMember = 100

  constructor(init: ConstructorParameters<typeof QueueBench>[0] = {}) {
    super(init)
    this.work(1, { settings: SETTINGS, messages: 0 }, QUEUE)
    this.leave(1)
    this.add(queueJob(1))
  }

  /** Waits until a new worker has the job. */
  start(): Run {
    const member = ++this.#lastMember
    this.work(member, { settings: SETTINGS, messages: 1 }, QUEUE)
    for (let tries = 0; tries < 100; tries++) {
      const [handed] = this.takeHanded(member)
      if (handed !== undefined) return { member, handed }
      this.pass(1_000)
    }
    throw new Error(`the job does not start: it is ${this.status(1)}`)
  }

  /** The worker connects again, and claims the job. @param sequence  how much it says that it has written */
  rejoin({ member, handed }: Run, sequence?: number): void {
    const written = sequence === undefined ? undefined : [handed.offset, sequence]
    this.work(member, { settings: {}, messages: 0, claims: [handed], written }, QUEUE)
  }

  /** Nothing commits. */
  sendWrite(run: Run, sequence: number, chunks: readonly string[]): number {
    if (this.listsWrites) return this.sendWrites(run, [[sequence, chunks]])[0]!
    return this.#send(run, { action: 'write', output: { sequence, chunks: chunks.map(bytesOf) } })
  }

  /** Sends one WRITES. Nothing commits. @returns the request ids */
  sendWrites(
    { member, handed: { dispatchId } }: Run,
    all: readonly (readonly [sequence: number, chunks: readonly string[], job?: number])[],
  ): number[] {
    const writes = all.map(([sequence, chunks, job = 1]) => ({
      requestId: this.requestId(),
      id: idOf(job),
      member,
      dispatchId,
      sequence,
      chunks: chunks.map(bytesOf),
    }))
    this.packet(member, { type: PacketType.WRITES, writes })
    return writes.map(({ requestId }) => requestId)
  }

  /** @returns `stored`, or the code of the refusal */
  write(run: Run, sequence: number, chunks: readonly string[]): string | undefined {
    return this.outcomeOf(run, this.sendWrite(run, sequence, chunks))
  }

  /** Nothing commits. */
  sendSteps(run: Run, sequence: number, chunks: Uint8Array[]): number {
    return this.#send(run, { action: 'write', output: { sequence, chunks, isSteps: true } })
  }

  /** @returns `stored`, or the code of the refusal */
  storeSteps(run: Run, sequence: number, names: readonly string[]): string | undefined {
    return this.outcomeOf(run, this.sendSteps(run, sequence, names.map(stepOf)))
  }

  /** The name of each record of the first page of steps, or the code of the refusal. */
  readSteps(id: string = idOf(1), group: string = QUEUE): string[] | string {
    const answer = this.answerTo(this.sendAsk(1, 'steps', { id, group }))!
    if (answer.type === PacketType.ERROR) return answer.code
    return (answer.type === PacketType.JOBRESP ? answer.output!.chunks : []).map((each) => decodeStep(each).name)
  }

  save(run: Run, checkpoint: string): string | undefined {
    const update = { value: null, delay: null, priority: null, checkpoint: bytesOf(checkpoint) }
    return this.outcomeOf(run, this.#send(run, { action: 'update', update }))
  }

  /** Nothing commits. */
  sendRead(reader: Reader): number {
    const { cursor: seen, creditBytes } = reader
    return (reader.requestId ??= this.sendAsk(1, 'output', { seen, waitMs: 60_000, creditBytes }))
  }

  /** The reader leaves its request. */
  withdraw(reader: Reader): void {
    if (reader.requestId !== undefined) this.packet(CALLER, { type: PacketType.WITHDRAW, requestId: reader.requestId })
    reader.requestId = undefined
  }

  /**
   * Takes the first items of what has come for the reader. If it leaves some, it will ask again.
   * @returns the end of the job, or the code of an error
   */
  read(reader: Reader, itemsMax = Number.POSITIVE_INFINITY): string | undefined {
    const requestId = this.sendRead(reader)
    const answer = this.answerTo(requestId)
    const pages = this.takePushed(requestId)
    if (answer?.type === PacketType.JOBRESP && answer.output) pages.push(answer.output)
    const items = pages.flatMap((page) => outputItemsOf(page, (chunk) => decodeUtf8(chunk)))
    for (const item of items.slice(0, itemsMax)) {
      reader.chunks = item.type === 'reset' ? [] : [...reader.chunks, item.value as string]
      reader.resets += Number(item.type === 'reset')
      reader.cursor = item.cursor
    }
    if (answer !== undefined || items.length > itemsMax) this.withdraw(reader)
    if (answer?.type !== PacketType.JOBRESP) return answer?.type === PacketType.ERROR ? answer.code : undefined
    const state = answer.jobs[0]?.state
    return state && isJobEnd(state) && items.length <= itemsMax ? state : undefined
  }

  /** Takes the pages that were pushed for a request. The engine sends each in a packet of its own. */
  takePushed(requestId: number, connectionId = CALLER): OutputPage[] {
    const packets = this.sent.get(connectionId) ?? []
    const own = packets
      .filter((packet) => packet.type === PacketType.PAGES)
      .filter(({ pages }) => pages[0]!.requestId === requestId)
    for (const packet of own) packets.splice(packets.indexOf(packet), 1)
    return own.map(({ pages }) => ({ isReset: false, ...pages[0]! }))
  }

  /** Everything commits. @returns `stored`, or the code of the refusal */
  outcomeOf({ member }: Run, requestId: number): string | undefined {
    const answer = this.answerTo(requestId, member)
    if (answer !== undefined) return answer.type === PacketType.ERROR ? answer.code : 'stored'
    return this.hasWritten(member, requestId) ? 'stored' : undefined
  }

  /** Whether a WRITTEN has named this write. */
  hasWritten(member: number, requestId: number): boolean {
    return (this.sent.get(member) ?? []).some(
      (packet) => packet.type === PacketType.WRITTEN && packet.requestIds.includes(requestId),
    )
  }

  #send({ member, handed }: Run, fields: Pick<QueuereqPacket, 'action' | 'update' | 'output'>): number {
    const requestId = this.requestId()
    const usual = {
      group: QUEUE,
      id: idOf(1),
      selection: null,
      settings: null,
      holder: { member, dispatchId: handed.dispatchId },
    }
    this.packet(member, { type: PacketType.QUEUEREQ, requestId, ...usual, ...fields })
    return requestId
  }
}
