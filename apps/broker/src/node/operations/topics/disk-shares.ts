import type { Keeper } from '@gomq/engine'

/** Up to this many topics with one keeper and first level are listed one by one. */
const FEW = 5

/** The bytes of some topics that have one keeper. */
export interface Share {
  readonly keeper: Keeper
  /** The largest of the topics. */
  topic: string
  topics: number
  bytes: number
  /** The levels that the topics have in common, with the last slash. */
  prefix?: string
}

/** Puts a share into the list of the `top` largest, if it is one of them. */
export function rank(largest: Share[], share: Share, top: number): void {
  largest.splice(largest.findLastIndex(({ bytes }) => bytes >= share.bytes) + 1, 0, share)
  if (largest.length > top) largest.pop()
}

/** The topics with one keeper and first level. */
interface Branch {
  prefix: string
  topics: number
  bytes: number
  readonly largest: Share[]
}

/** Sums many small topics by their prefix, so that they do not hide behind a few topics of medium size. */
export class PrefixSums {
  readonly #branches = new Map<Keeper, Map<string, Branch>>()

  /** Adds the share of one topic. @returns false if it has no prefix or is the broker's own, and so stays by itself */
  add(share: Share): boolean {
    const { keeper, topic, bytes } = share
    const level = topic.slice(0, topic.indexOf('/') + 1)
    if (level === '' || topic.startsWith('$')) return false
    const branches = this.#branches.get(keeper) ?? new Map<string, Branch>()
    const branch = branches.get(level) ?? { prefix: parentOf(topic), topics: 0, bytes: 0, largest: [] }
    this.#branches.set(keeper, branches.set(level, branch))
    while (!topic.startsWith(branch.prefix)) branch.prefix = parentOf(branch.prefix.slice(0, -1))
    branch.topics++
    branch.bytes += bytes
    rank(branch.largest, share, FEW)
    return true
  }

  /** The sums, and the topics that are too few or too large for a sum. */
  *shares(): Generator<Share> {
    for (const branches of this.#branches.values())
      for (const { prefix, topics, bytes, largest } of branches.values()) {
        const singles = topics <= FEW ? largest : largest.filter((share) => share.bytes > bytes / FEW)
        yield* singles
        if (singles.length === topics) continue
        const restBytes = singles.reduce((left, share) => left - share.bytes, bytes)
        yield { ...largest[singles.length]!, prefix, topics: topics - singles.length, bytes: restBytes }
      }
  }
}

function parentOf(topic: string): string {
  return topic.slice(0, topic.lastIndexOf('/') + 1)
}
