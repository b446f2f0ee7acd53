import { decodeUtf8, PacketType } from '@gomq/protocol'
import { isJobEnd, outputItemsOf, type QueuereqPacket } from '@gomq/protocol/internal'
import type { Handed } from './group-bench.js'
import { idOf } from './job-bench.js'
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
}

/** A reader before the first chunk. */
export const newReader = (): Reader => ({ chunks: [], cursor: null, resets: 0 })

const SETTINGS = { maxAttempts: 1000, maxInterruptions: 20, ackTimeoutMs: 2_000 }
const bytesOf = (text: string) => new TextEncoder().encode(text)

/** A queue with one job, which a new worker gets for each attempt. */
export class OutputBench extends QueueBench {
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
    return this.#send(run, { action: 'write', output: { sequence, chunks: chunks.map(bytesOf) } })
  }

  /** @returns `stored`, or the code of the refusal */
  write(run: Run, sequence: number, chunks: readonly string[]): string | undefined {
    return this.#outcomeOf(run, this.sendWrite(run, sequence, chunks))
  }

  save(run: Run, checkpoint: string): string | undefined {
    const update = { value: null, delay: null, priority: null, checkpoint: bytesOf(checkpoint) }
    return this.#outcomeOf(run, this.#send(run, { action: 'update', update }))
  }

  /** Nothing commits. */
  sendRead(reader: Reader): number {
    return (reader.requestId ??= this.sendAsk(1, 'output', { seen: reader.cursor, waitMs: 60_000 }))
  }

  /** Takes the first items of the reader's next page. @returns the end of the job, or the code of an error */
  read(reader: Reader, itemsMax?: number): string | undefined {
    const answer = this.answerTo(this.sendRead(reader))
    if (answer !== undefined) reader.requestId = undefined
    if (answer?.type !== PacketType.JOBRESP) return answer?.type === PacketType.ERROR ? answer.code : undefined
    for (const item of answer.output
      ? outputItemsOf(answer.output, (chunk) => decodeUtf8(chunk)).slice(0, itemsMax)
      : []) {
      reader.chunks = item.type === 'reset' ? [] : [...reader.chunks, item.value as string]
      reader.resets += Number(item.type === 'reset')
      reader.cursor = item.cursor
    }
    const state = answer.jobs[0]?.state
    return state && isJobEnd(state) ? state : undefined
  }

  #send({ member, handed }: Run, fields: Pick<QueuereqPacket, 'action' | 'update' | 'output'>): number {
    const requestId = this.requestId()
    const usual = {
      group: QUEUE,
      id: idOf(1),
      selection: null,
      settings: null,
      holder: { member, handout: handed.handout },
    }
    this.packet(member, { type: PacketType.QUEUEREQ, requestId, ...usual, ...fields })
    return requestId
  }

  #outcomeOf({ member }: Run, requestId: number): string | undefined {
    const answer = this.answerTo(requestId, member)
    return answer?.type === PacketType.ERROR ? answer.code : answer && 'stored'
  }
}
