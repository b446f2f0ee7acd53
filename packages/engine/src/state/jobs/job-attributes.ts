import { type JobTraits, jobTraitsOf } from '@gomq/protocol'
import type { JobAttributes } from './job.js'

/** The attributes that rows share. They stay as long as a row has them. */
export class SharedAttributes {
  readonly #byText = new Map<string, JobAttributes>()
  readonly #uses = new Map<JobAttributes, { count: number; readonly traits: JobTraits }>()

  /** Counts a row. @returns the equal attributes that the row must have */
  add(attributes: JobAttributes): JobAttributes {
    const shared = this.#uses.has(attributes) ? attributes : (this.#byText.get(textOf(attributes)) ?? attributes)
    const use = this.#uses.get(shared)
    if (use !== undefined) use.count++
    else {
      this.#byText.set(textOf(attributes), attributes)
      this.#uses.set(attributes, { count: 1, traits: jobTraitsOf(attributes.topic) })
    }
    return shared
  }

  /** Like {@link add}. The texts of a snapshot are slices, which are slow to compare and keep their block in memory. */
  restore(attributes: JobAttributes): JobAttributes {
    return this.add(this.#byText.get(textOf(attributes)) ?? copyOf(attributes))
  }

  /** @param attributes  of a row that is removed */
  remove(attributes: JobAttributes): void {
    if (--this.#uses.get(attributes)!.count > 0) return
    this.#uses.delete(attributes)
    this.#byText.delete(textOf(attributes))
  }

  /** @param attributes  of a row */
  traitsOf(attributes: JobAttributes): JobTraits {
    return this.#uses.get(attributes)!.traits
  }
}

function copyOf(attributes: JobAttributes): JobAttributes {
  const [group, topic, user] = JSON.parse(JSON.stringify([attributes.group, attributes.topic, attributes.user]))
  return { group, topic, user, keepMs: attributes.keepMs, ttlMs: attributes.ttlMs }
}

function textOf({ keepMs, ttlMs, group, topic, user }: JobAttributes): string {
  return `${keepMs} ${ttlMs} ${group}\0${topic}${user === null ? '' : `\0${user}`}`
}
