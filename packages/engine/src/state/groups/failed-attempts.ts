import type { FailureDetails } from '@gomq/protocol'
import { BoundedMap } from '@gomq/protocol'
import { GROUP_ERRORS_MAX } from '../../limits.js'
import { Evictable } from '../evictable.js'
import type { Inheritance } from '../inheritance.js'
import { MemoryPart, type SharedMemory } from '../shared-memory.js'
import { bytesOfTexts } from '../usage-by-user.js'

/** Number of attempts that are remembered for each message. These are the newest ones. */
export const ATTEMPTS_MAX = 20

/** A failed delivery of a message, or the note that an operator has cancelled the message. Shown to people. */
export interface FailedAttempt {
  /** How often the message had been dispatched, this time included. */
  readonly attempt: number
  /** When it failed, ms since 1970. */
  readonly atMs: number
  readonly clientId: string
  /** As in `JobRun`. Only the failures that a queue's job keeps have this and `process`. */
  readonly startedMs?: number
  readonly process?: string
  readonly error: string
  /** Kept only for the newest attempt of a message, because details are long. */
  readonly details?: FailureDetails
  /** Whether the dead letter of the message must not contain the error. */
  readonly isWithheld: boolean
  /** Whether an operator has cancelled the message. If so, `atMs` is the only other field with a meaning. */
  readonly isCancelled?: boolean
  /** Whether the message was redriven afterwards, so this attempt no longer counts. Set only on the newest attempt. */
  readonly isRedriven?: boolean
}

/** A failed delivery of the message at `offset`. */
export interface FailedDelivery extends FailedAttempt {
  readonly offset: number
}

/**
 * The failed attempts for the messages of a group, including messages that are already done or dead. Above
 * {@link GROUP_ERRORS_MAX} messages, the one whose last failure is the oldest is forgotten. That also happens when the
 * group has filled its part of the memory, except to inherited failures.
 */
export class FailedAttempts {
  messagesMax: number = GROUP_ERRORS_MAX
  readonly #byOffset = new BoundedMap<number, readonly FailedAttempt[]>(Number.POSITIVE_INFINITY)
  readonly #memory: MemoryPart
  readonly #evictable = new Evictable<number>()
  readonly #inheritance: Inheritance
  readonly #onChange: (offset: number) => void
  #hasForgotten = false

  /** @param onChange  called with each message whose attempts change */
  constructor(memory: SharedMemory, inheritance: Inheritance, onChange: (offset: number) => void) {
    this.#onChange = onChange
    this.#memory = new MemoryPart(memory)
    this.#inheritance = inheritance
  }

  handleInheritance(): void {
    this.#evictable.clear()
    this.#memory.bytes = 0
  }

  /** Whether the failures of some messages may have been forgotten. After a restart only the fill tells. */
  get isFull(): boolean {
    return this.#hasForgotten || this.#byOffset.size >= this.messagesMax || this.#memory.fill > 0.9
  }

  /** Failed attempts of a message, the oldest first. */
  of(offset: number): readonly FailedAttempt[] {
    return this.#byOffset.get(offset) ?? []
  }

  /** The newest attempt of a message, if it has this number and still counts. */
  lastOf(offset: number, attempt: number): FailedAttempt | undefined {
    const last = this.of(offset).at(-1)
    return last?.attempt === attempt && !last.isRedriven ? last : undefined
  }

  /** Adds an attempt, unless it is known: a part of the log may be applied twice. */
  add({ offset, ...added }: FailedDelivery): void {
    const known = this.of(offset)
    const index = known.findIndex(({ atMs, attempt }) => atMs === added.atMs && attempt === added.attempt)
    // A redrive that was applied twice may have marked an attempt that came after it.
    if (index >= 0 && known[index]!.isRedriven) this.#set(offset, known.with(index, added))
    if (index >= 0) return
    this.#delete(offset)
    this.#set(offset, [...known.map(asOlder), added].slice(-ATTEMPTS_MAX))
    const { size } = this.#byOffset
    while (this.#memory.fill > 1 && this.#evictable.count > 1) this.#delete(this.#evictable.takeOldest())
    while (this.#byOffset.size > this.messagesMax) this.#delete(this.#byOffset.takeOldestEntry()[0])
    this.#hasForgotten ||= this.#byOffset.size < size
  }

  /** Forgets the attempts of the messages for which `isGone` is true. */
  forget(isGone: (offset: number) => boolean): void {
    for (const offset of this.#byOffset.keys()) if (isGone(offset)) this.#delete(offset)
  }

  /** Notes that the message begins with its first attempt again. */
  handleRedriven(offset: number): void {
    const known = this.of(offset)
    if (known.length > 0) this.#set(offset, known.with(-1, { ...known.at(-1)!, isRedriven: true }))
  }

  /** Removes the cancellations from `position` on. Call it after a seek, when the group gets these messages again. */
  reopen(position: number): void {
    for (const [offset, attempts] of this.#byOffset)
      if (offset >= position && attempts.at(-1)?.isCancelled) this.#set(offset, attempts.slice(0, -1))
  }

  /** The failed attempts of all messages. Reads the state while it is iterated. */
  *values(): Generator<FailedDelivery> {
    for (const [offset, attempts] of this.#byOffset) for (const attempt of attempts) yield { offset, ...attempt }
  }

  #set(offset: number, attempts: readonly FailedAttempt[]): void {
    if (this.#inheritance.hasTime(attempts[0]?.atMs ?? 0)) this.#evictable.delete(offset)
    else this.#evictable.set(offset, bytesOf(attempts))
    this.#memory.bytes = this.#evictable.bytes
    this.#byOffset.set(offset, attempts)
    this.#onChange(offset)
  }

  #delete(offset: number): void {
    this.#evictable.delete(offset)
    this.#memory.bytes = this.#evictable.bytes
    this.#byOffset.delete(offset)
    this.#onChange(offset)
  }
}

function bytesOf(attempts: readonly FailedAttempt[]): number {
  let bytes = 0
  for (const { clientId, error, details } of attempts)
    bytes += 150 + bytesOfTexts([clientId, error, details?.causes ?? '', details?.stack ?? ''])
  return bytes
}

/** Removes the fields that only the newest attempt has. */
function asOlder(attempt: FailedAttempt): FailedAttempt {
  if (attempt.details === undefined && !attempt.isRedriven) return attempt
  const { details: _, isRedriven: __, ...rest } = attempt
  return rest
}

/**
 * Failed deliveries as stored in the log. Many fail for the same reason, so each text is stored once.
 *
 *     [['mailer-1', 'SMTP 421'], [812, 1, 1735689600000, 0, 1, 0]]        offset, attempt, time, client id, error, kind
 *
 * Client id and error are indexes into the texts. The kind is 1 if the error is withheld, 2 if an operator has
 * cancelled the message, otherwise 0.
 *
 * Two optional lists follow, which earlier versions ignore. `details` has four numbers for each delivery with details:
 * its index, and the indexes of its code, causes and stack in the texts, -1 for none. `redriven` has the indexes of the
 * deliveries whose message was redriven afterwards; only snapshots have it.
 */
export type StoredDeliveries = readonly [
  texts: readonly string[],
  numbers: readonly number[],
  details?: readonly number[],
  redriven?: readonly number[],
]

type DeliveryNumbers = [number, number, number, number, number, number]

/** Packs failed deliveries, keeping their order. */
export function storedDeliveries(failed: Iterable<FailedDelivery>): StoredDeliveries {
  const places = new Map<string, number>()
  const placeOf = (text: string) => {
    const place = places.get(text) ?? places.size
    places.set(text, place)
    return place
  }
  const numbers: number[] = []
  const detailed: number[] = []
  const redriven: number[] = []
  for (const { offset, attempt, atMs, clientId, error, details, isWithheld, isCancelled, isRedriven } of failed) {
    const texts = details === undefined ? [] : [details.code, details.causes, details.stack]
    if (texts.length > 0)
      detailed.push(numbers.length / 6, ...texts.map((text) => (text === null ? -1 : placeOf(text))))
    if (isRedriven) redriven.push(numbers.length / 6)
    numbers.push(offset, attempt, atMs, placeOf(clientId), placeOf(error), isCancelled ? 2 : Number(isWithheld))
  }
  const texts = [...places.keys()]
  if (redriven.length > 0) return [texts, numbers, detailed, redriven]
  return detailed.length > 0 ? [texts, numbers, detailed] : [texts, numbers]
}

/** The reverse of {@link storedDeliveries}. */
export function fromStoredDeliveries(stored: StoredDeliveries): FailedDelivery[] {
  const [texts, numbers, detailed = [], redriven = []] = stored
  const failed: FailedDelivery[] = []
  for (let i = 0; i < numbers.length; i += 6) {
    const [offset, attempt, atMs, clientId, error, kind] = numbers.slice(i, i + 6) as DeliveryNumbers
    failed.push({
      offset,
      attempt,
      atMs,
      clientId: texts[clientId]!,
      error: texts[error]!,
      isWithheld: kind === 1,
      ...(kind === 2 && { isCancelled: true }),
    })
  }
  for (let i = 0; i < detailed.length; i += 4) {
    const [code = null, causes = null, stack = null] = detailed.slice(i + 1, i + 4).map((place) => texts[place])
    failed[detailed[i]!] = { ...failed[detailed[i]!]!, details: { code, causes, stack } }
  }
  for (const index of redriven) failed[index] = { ...failed[index]!, isRedriven: true }
  return failed
}
