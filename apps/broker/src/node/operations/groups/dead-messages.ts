import type { DeadLetterInfo } from '@gomq/api'
import { DEAD_LETTER_HEADERS, type DeadMessageView, maySeeMessage } from '@gomq/engine'
import { appendTimeMsOf, isExpired, type Offset, topicOf, ttlMsOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { textOrBase64 } from '../messages/message-json.js'
import { StoredBatches } from '../messages/stored-batches.js'
import { recordAt, storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'

const NO_LETTER = { topic: null, key: null, cause: null, attempts: null, diedAt: null }

/** Reads the content of dead letters. */
export class DeadLetters {
  /** The first time at which one of the descriptions so far changes, because a message expires. */
  expiresMs: number = Number.POSITIVE_INFINITY
  readonly #broker: Broker
  readonly #requester: Requester
  readonly #batches: StoredBatches

  constructor(broker: Broker, requester: Requester) {
    this.#broker = broker
    this.#requester = requester
    this.#batches = new StoredBatches(broker)
  }

  /**
   * Returns the message with the fields from its dead letter. They are null if the requester may not see the message's
   * topic, which can happen if the group had other topics when the message died.
   */
  async describe({ offset, letterOffset, error, details }: DeadMessageView): Promise<DeadLetterInfo> {
    const batch = await this.#batchAt(letterOffset)
    let letter = batch === undefined ? NO_LETTER : this.#letterOf(offset, letterOffset, batch)
    // The topic of the letter was deleted, or a policy removed it under an earlier release. The message is still kept.
    const own = letter.topic === null ? await this.#batchAt(offset) : undefined
    if (own !== undefined && !this.#broker.listing.isDeleted(topicOf(own), own))
      letter = this.#letterOf(offset, offset, own)
    // The message may be the dead letter of a denied one.
    const [stored, at] = own === undefined ? [batch, letterOffset] : [own, offset]
    const isShown =
      letter.topic !== null &&
      maySeeMessage(this.#requester, letter.topic) &&
      !this.#requester.isDeniedLetter(stored!, at)
    return {
      offset,
      letterOffset,
      ...(isShown ? { ...letter, cause: error ?? letter.cause, ...(details && { details }) } : NO_LETTER),
    }
  }

  async #batchAt(offset: Offset): Promise<Uint8Array | undefined> {
    const batch = await this.#batches.at(offset)
    if (batch !== undefined && isExpired(batch, this.expiresMs)) this.expiresMs = appendTimeMsOf(batch) + ttlMsOf(batch)
    return batch
  }

  #letterOf(offset: Offset, letterOffset: Offset, batch: Uint8Array): Omit<DeadLetterInfo, 'offset' | 'letterOffset'> {
    // If the message is itself the dead letter of another group, its cause, attempts and time of death belong to that
    // group. So they are left out.
    if (letterOffset === offset)
      return {
        ...NO_LETTER,
        topic: this.#broker.listing.topicAt(offset, topicOf(batch)),
        key: letterIn(batch, offset).key,
      }
    return this.#broker.listing.isDeleted(topicOf(batch), batch) ? NO_LETTER : letterIn(batch, letterOffset)
  }
}

function letterIn(batch: Uint8Array, offset: Offset): Omit<DeadLetterInfo, 'offset' | 'letterOffset'> {
  const records = storedRecords(batch)
  const letter = recordAt(batch, records, offset)
  if (letter === undefined) return NO_LETTER
  const { key, headers } = letter
  const text = (name: string) => textOrBase64(headers?.[name] ?? '')
  const detail = (name: string) => (headers?.[name] === undefined ? null : text(name))
  const { code, causes, stack } = DEAD_LETTER_HEADERS
  const details = { code: detail(code), causes: detail(causes), stack: detail(stack) }
  return {
    topic: text(DEAD_LETTER_HEADERS.topic),
    key: key === null ? null : textOrBase64(key),
    cause: text(DEAD_LETTER_HEADERS.cause),
    attempts: Number(text(DEAD_LETTER_HEADERS.attempts)),
    diedAt: records.appendTimeMs,
    ...(Object.values(details).some((each) => each !== null) && { details }),
  }
}
