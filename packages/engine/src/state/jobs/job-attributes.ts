import { type JobTraits, jobTraitsOf } from '@gomq/protocol'
import type { JobAttributes } from './job.js'

/** The kinds that rows share. Each stays as long as a row has it. */
export class JobKinds {
  readonly #byText = new Map<string, JobAttributes>()
  readonly #uses = new Map<JobAttributes, { count: number; readonly traits: JobTraits }>()

  /** Counts a row. @returns the equal kind that the row must have */
  add(kind: JobAttributes): JobAttributes {
    const shared = this.#uses.has(kind) ? kind : (this.#byText.get(textOf(kind)) ?? kind)
    const use = this.#uses.get(shared)
    if (use !== undefined) use.count++
    else {
      this.#byText.set(textOf(kind), kind)
      this.#uses.set(kind, { count: 1, traits: jobTraitsOf(kind.topic) })
    }
    return shared
  }

  /** Like {@link add}. The texts of a snapshot are slices, which are slow to compare and keep their block in memory. */
  restore(kind: JobAttributes): JobAttributes {
    return this.add(this.#byText.get(textOf(kind)) ?? copyOf(kind))
  }

  /** @param kind  of a row that is removed */
  remove(kind: JobAttributes): void {
    if (--this.#uses.get(kind)!.count > 0) return
    this.#uses.delete(kind)
    this.#byText.delete(textOf(kind))
  }

  /** @param kind  of a row */
  traitsOf(kind: JobAttributes): JobTraits {
    return this.#uses.get(kind)!.traits
  }
}

function copyOf(kind: JobAttributes): JobAttributes {
  const [group, topic, user] = JSON.parse(JSON.stringify([kind.group, kind.topic, kind.user]))
  return { group, topic, user, keepMs: kind.keepMs, ttlMs: kind.ttlMs }
}

function textOf({ keepMs, ttlMs, group, topic, user }: JobAttributes): string {
  return `${keepMs} ${ttlMs} ${group}\0${topic}${user === null ? '' : `\0${user}`}`
}
