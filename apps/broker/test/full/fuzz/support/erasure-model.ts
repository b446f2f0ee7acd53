// What erasures must take, by the words of the manual. This file uses no code of the product.

/** The topic with a policy that compacts. */
export const COMPACTED = 't/table'

/** A message that was published. All texts that belong to it have its number: see {@link markOf}. */
export interface Sent {
  readonly number: number
  /** A topic, or the group of a queue. */
  readonly place: string
  readonly key: string | undefined
  readonly isDelayed: boolean
  readonly hasDedupeId: boolean
  /** Where it was seen. A delayed message gets a further offset in each log in which it becomes due. */
  readonly offsets: number[]
  jobId?: string
  hasFailed?: boolean
}

/** One thing that a broker shows, such as a message, a job or a dead letter. */
export interface Fact {
  readonly about: Sent
  readonly text: string
}

/** A text that can be found in files, and that names its message. */
export function markOf({ number }: Pick<Sent, 'number'>, part: string): string {
  return `<${number}:${part}>`
}

/** A key that can be found in files. */
export function keyOf(person: number): string {
  return `<key:${person}>`
}

/** All messages that any broker at one address has stored, and which of them are erased. */
export class ErasureModel {
  readonly sent: Sent[] = []
  readonly #erased = new Set<Sent>()
  /** Messages that an erasure may or may not have taken. */
  readonly #unsure = new Set<Sent>()

  add(message: Omit<Sent, 'number' | 'offsets'>): Sent {
    this.sent.push({ ...message, number: this.sent.length, offsets: [] })
    return this.sent.at(-1)!
  }

  /** The message whose mark is in the text. */
  markedIn(text: string): Sent {
    const message = this.sent[Number(/<(\d+):/.exec(text)?.[1])]
    if (message === undefined) throw new Error(`no message has ${text}`)
    return message
  }

  at(offset: number): Sent {
    const message = this.sent.find(({ offsets }) => offsets.includes(offset))
    if (message === undefined) throw new Error(`no message was seen at offset ${offset}`)
    return message
  }

  isErased(message: Sent): boolean {
    return this.#erased.has(message)
  }

  /** @param isStored  whether log or archive had the value of a message before the erasure */
  eraseKey(filter: string, key: string, isStored: (message: Sent) => boolean): void {
    for (const message of this.sent) {
      if (filter === 't/#' ? !message.place.startsWith('t/') : message.place !== filter) continue
      if (message.key === key) this.#erased.add(message)
      // Nothing tells the key of a message that is gone, so its errors go with every key.
      else if (message.hasFailed && !isStored(message)) this.#unsure.add(message)
    }
  }

  /** @param isMissing  whether the erasure has answered that no message is stored at the offset */
  eraseOffset(offset: number, isMissing: boolean): void {
    const message = this.at(offset)
    // Only a stored delayed message leads to its other offsets.
    if (isMissing && message.isDelayed) this.#unsure.add(message)
    else this.#erased.add(message)
    if (isMissing || message.place !== COMPACTED || message.key === undefined) return
    for (const older of this.sent)
      if (older.place === COMPACTED && older.key === message.key && older.offsets[0]! < offset) this.#erased.add(older)
  }

  /** The texts of the facts that no erasure has touched, in a fixed order. */
  lessErased(facts: readonly Fact[]): string[] {
    const kept = facts.filter(({ about }) => !this.#erased.has(about) && !this.#unsure.has(about))
    return kept.map(({ text }) => text).sort()
  }

  /** The marks of erased messages in a text, and the keys that only erased messages had. */
  erasedIn(text: string): string[] {
    return [...new Set(text.match(/<(\d+|key):\w+>/g))].filter((mark) =>
      mark.startsWith('<key')
        ? this.sent.every((message) => message.key !== mark || this.#erased.has(message))
        : this.#erased.has(this.markedIn(mark)),
    )
  }
}
