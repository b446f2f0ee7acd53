import { DeliveredRecords, GomqError, type SettleOutcome } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { allowAll } from '../../src/access/authorizer.js'
import { Principal } from '../../src/access/principal.js'
import type { ReceiptErrors } from '../../src/groups/http-workers/http-worker-commands.js'
import type { Taken } from '../../src/groups/http-workers/long-polls.js'
import type { GroupChange } from '../../src/groups/operating/group-commands.js'
import { GroupBench } from './group-bench.js'

const WORKER = { principal: new Principal(allowAll, { user: null }), remote: 'worker' }

/** A message in the answer to a take. */
export interface Item {
  readonly receipt: string
  readonly attempt: number
  readonly offset: number
  readonly text: string
  readonly checkpoint?: string | undefined
  readonly isPrefetched?: true | undefined
}

/** A request whose answer may come later: its content, or the code of its error. */
export interface Asked<T> {
  answer?: T | string
}

interface TakeOptions {
  readonly name?: string
  readonly max?: number
  readonly prefetch?: number
  readonly bytesMax?: number
  readonly waitMs?: number
  readonly leaseMs?: number
  readonly key?: number
}

type Receipts = readonly Pick<Item, 'receipt'>[]

/** A {@link GroupBench} with the group `g` for `jobs/#`, and workers that take its messages as HTTP does. */
export class TakingBench extends GroupBench {
  /** Whether the workers ask that a late `done` counts. */
  mayBeLate = false
  /** Whether the workers return messages because they are closing. */
  handOver = false
  /** What the workers send as the cost of their attempts. */
  cost: number | undefined

  constructor(settings: GroupChange = {}, init: ConstructorParameters<typeof GroupBench>[0] = {}) {
    super(init)
    this.putGroup('g', settings)
  }

  get view() {
    return this.engine.listing.group('g')!
  }

  putGroup(name: string, settings: GroupChange = {}): void {
    this.command(({ groups }, nowMs) => groups.put(name, { filters: ['jobs/#'], ...settings }, undefined, nowMs))
  }

  /** Nothing commits. */
  sendTake({
    name = 'g',
    max = 100,
    prefetch,
    bytesMax = 1_000_000,
    waitMs = 0,
    leaseMs,
    key,
  }: TakeOptions = {}): Asked<Item[]> & { taken?: Taken; hangUp(): void } {
    const request = { ...WORKER, messagesMax: max, prefetch, bytesMax, waitMs, leaseMs, key }
    const asked: Asked<Item[]> & { taken?: Taken } = {}
    const undo = this.engine.command(this.nowMs, ({ taking }) =>
      taking.take(name, request, this.nowMs, (answer) => {
        Object.assign(
          asked,
          answer instanceof GomqError ? { answer: answer.code } : { answer: itemsOf(answer), taken: answer },
        )
      }),
    )
    return Object.assign(asked, { hangUp: () => undo(this.nowMs) })
  }

  /** The messages that are free now. Everything commits. */
  takeNow(options?: TakeOptions): Item[] {
    return this.#answered(this.sendTake(options))
  }

  /** Nothing commits. The answer has `ok` or a code for each receipt. */
  sendFinish(
    items: Receipts,
    outcome: SettleOutcome = 'done',
    delayMs: number | null = null,
    pauses: 'group' | null = null,
  ): Asked<string[]> {
    const asked: Asked<string[]> = {}
    const report = {
      outcome,
      delayMs,
      pauses,
      mayBeLate: this.mayBeLate,
      handOver: this.handOver,
      cost: this.cost,
      reason: 'no luck',
      result: null,
    }
    const all = items.map(({ receipt }) => ({ receipt, ...report }))
    this.engine.commands.taking.settle(WORKER, all, this.nowMs, answerTo(asked))
    return asked
  }

  finish(...given: Parameters<TakingBench['sendFinish']>): string[] {
    return this.#answered(this.sendFinish(...given))
  }

  /** Nothing commits. */
  sendExtend(items: Receipts, leaseMs?: number): Asked<string[]> {
    const asked: Asked<string[]> = {}
    const receipts = items.map(({ receipt }) => receipt)
    this.engine.commands.taking.extend(
      WORKER,
      receipts,
      { leaseMs, progress: undefined, cost: this.cost },
      this.nowMs,
      answerTo(asked),
    )
    return asked
  }

  extend(items: Receipts, leaseMs?: number): string[] {
    return this.#answered(this.sendExtend(items, leaseMs))
  }

  #answered<T>(asked: Asked<T[]>): T[] {
    this.commitAll()
    if (Array.isArray(asked.answer)) return asked.answer
    throw new Error(`the answer is ${asked.answer}`)
  }
}

function answerTo(asked: Asked<string[]>): (errors: ReceiptErrors | GomqError) => void {
  return (errors) => {
    asked.answer = errors instanceof GomqError ? errors.code : errors.map((error) => error?.code ?? 'ok')
  }
}

/** The messages in the answer to a take. */
export function itemsOf({ parts, messages }: Taken): Item[] {
  return parts.flatMap((part) => {
    const records = DeliveredRecords.ofPacket(part, crc32, inflate)
    return Array.from({ length: records.count }, (_, i) => i).flatMap((i) => {
      const offset = records.offsetAt(i)
      const taken = messages.get(offset)
      if (taken === undefined) return []
      const { value, checkpoint } = records.record(i)
      const text = new TextDecoder().decode(value).trimEnd()
      return { ...taken, offset, text, ...(checkpoint && { checkpoint: new TextDecoder().decode(checkpoint) }) }
    })
  })
}
