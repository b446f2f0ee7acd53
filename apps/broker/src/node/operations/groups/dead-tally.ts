import { hash } from 'node:crypto'
import { type DeadLetterInfo, errorKindOf } from '@gomq/api'
import type { DeadMessageView, Listing } from '@gomq/engine'
import type { Offset } from '@gomq/protocol'
import { LongWork } from '../long-work.js'
import type { DeadLetters } from './dead-messages.js'

/** Most dead letters in a part. A change of one of them makes the next count read them all. */
export const PART_LETTERS_MAX = 256
/** Number of kinds that are counted. Bounds the memory of a request if every error is different. */
const KINDS_MAX = 10_000
/** Number of messages and of topics that are noted for a kind. */
const [OFFSETS_MAX, TOPICS_MAX] = [100, 10]
/** Memory for a part, for a kind in it, and for a topic besides its name. */
const [PART_BYTES, KIND_BYTES, TOPIC_BYTES] = [400, 500, 60]

/** Some dead letters with one kind of error. */
export interface KindCount {
  count: number
  lastDiedAt: number | null
  readonly topics: string[]
  /** The offsets of the first messages, and of the last one. */
  readonly first: Offset[]
  last: Offset
}

/** By {@link digestOf} their kind, so that no text of an error outlasts its erasure here. */
type KindCounts = Map<string, KindCount>

/** The dead messages from an offset up to that of the next part. */
interface Part {
  readonly from: number
  /** When it must be read again; 0: now. */
  staleMs: number
  kinds: KindCounts | undefined
  bytes: number
}

/** What one count needs. */
export interface TallyRequest {
  /** Dead letters from this offset on are left out. It must not be lower than in an earlier count. */
  readonly before: number
  readonly nowMs: number
  newReader(): DeadLetters
  /** Whether so much more may stay in memory. */
  mayKeep(bytes: number): boolean
}

/** Counts the dead letters of a group by their kind of error. A repeated count reads only the parts that changed. */
export class DeadTally {
  /** Ends the watch of the group. The tally must not count afterwards. */
  readonly close: () => void
  readonly #listing: Pick<Listing, 'deadOf'>
  readonly #name: string
  /** Ascending, and the first begins at 0. */
  readonly #parts: Part[] = [newPart(0)]
  #bytes = 0

  constructor(listing: Pick<Listing, 'deadOf' | 'watchDead'>, name: string) {
    this.#listing = listing
    this.#name = name
    this.close = listing.watchDead(name, (from, to) => this.#handleChange(from, to))
  }

  get bytes(): number {
    return this.#bytes + PART_BYTES * this.#parts.length
  }

  /** Only one count may run at a time. */
  async count(request: TallyRequest): Promise<{ readonly count: number; readonly kinds: KindCounts }> {
    const [kinds, work]: [KindCounts, LongWork] = [new Map(), new LongWork()]
    let count = 0
    for (let at = 0; at < this.#parts.length;) {
      if (work.isPauseDue) await work.pause()
      const part = this.#parts[at]!
      const known = request.nowMs < part.staleMs ? part.kinds : undefined
      for (const [digest, some] of known ?? (await this.#read(at, request, work))) {
        count += some.count
        if (kinds.size < KINDS_MAX || kinds.has(digest)) add(kinds, digest, some)
      }
      if (this.#parts[at] === part) at++
    }
    return { count, kinds }
  }

  /** Splits the part if it has grown, and joins it to the one before if it is empty. */
  async #read(at: number, { before, newReader, mayKeep }: TallyRequest, work: LongWork): Promise<KindCounts> {
    const part = this.#parts[at]!
    this.#bytes -= part.bytes
    Object.assign(part, { staleMs: Number.POSITIVE_INFINITY, kinds: undefined, bytes: 0 })
    const to = this.#parts[at + 1]?.from ?? Number.POSITIVE_INFINITY
    const dead = this.#listing.deadOf(this.#name, part.from, PART_LETTERS_MAX + 1).filter(({ offset }) => offset < to)
    if (dead.length > PART_LETTERS_MAX) this.#parts.splice(at + 1, 0, newPart(dead.pop()!.offset))
    if (dead.length === 0 && at > 0) {
      this.#parts.splice(at, 1)
      return new Map()
    }
    const counted = dead.filter(({ letterOffset }) => letterOffset < before)
    const letters = newReader()
    const kinds = await countKinds(counted, letters, work)
    const bytes = bytesOf(kinds)
    if (counted.length === dead.length && mayKeep(bytes)) {
      this.#bytes += bytes
      Object.assign(part, { staleMs: Math.min(part.staleMs, letters.expiresMs), kinds, bytes })
    }
    return kinds
  }

  #handleChange(from: number, to: number): void {
    const parts = this.#parts
    let at = 0
    for (let last = parts.length - 1; at < last;) {
      const middle = (at + last + 1) >> 1
      if (parts[middle]!.from <= from) at = middle
      else last = middle - 1
    }
    for (; at < parts.length && parts[at]!.from < to; at++) parts[at]!.staleMs = 0
  }
}

/** The error of a dead letter, without the parts that change. */
export function kindOf({ cause, details }: DeadLetterInfo): string {
  return errorKindOf(cause, details?.causes)
}

/** Stands for a kind of error, and does not tell its text. */
export function digestOf(kind: string): string {
  return hash('sha256', kind, 'base64')
}

function newPart(from: number): Part {
  return { from, staleMs: 0, kinds: undefined, bytes: 0 }
}

async function countKinds(dead: readonly DeadMessageView[], letters: DeadLetters, work: LongWork): Promise<KindCounts> {
  const byText = new Map<string, KindCount>()
  for (const message of dead) {
    if (work.isPauseDue) await work.pause()
    const letter = await letters.describe(message)
    const { offset } = message
    const topics = letter.topic === null ? [] : [letter.topic]
    add(byText, kindOf(letter), { count: 1, lastDiedAt: letter.diedAt, topics, first: [offset], last: offset })
  }
  return new Map(byText.entries().map(([kind, some]) => [digestOf(kind), some]))
}

/** @param later  has higher offsets than all that was added for this kind */
function add(kinds: Map<string, KindCount>, kind: string, later: KindCount): void {
  const sum = kinds.get(kind) ?? { count: 0, lastDiedAt: null, topics: [], first: [], last: later.last }
  kinds.set(kind, sum)
  sum.count += later.count
  sum.last = later.last
  if (later.lastDiedAt !== null) sum.lastDiedAt = Math.max(sum.lastDiedAt ?? 0, later.lastDiedAt)
  for (const topic of later.topics)
    if (sum.topics.length < TOPICS_MAX && !sum.topics.includes(topic)) sum.topics.push(topic)
  sum.first.push(...later.first.slice(0, OFFSETS_MAX - sum.first.length))
}

function bytesOf(kinds: KindCounts): number {
  let bytes = 0
  for (const { topics, first } of kinds.values())
    bytes += topics.reduce((sum, topic) => sum + TOPIC_BYTES + 2 * topic.length, KIND_BYTES + 12 * first.length)
  return bytes
}
