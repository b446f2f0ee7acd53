import { FIRST_TOPICS } from './choices.js'
import { type Begin, type Entry, type Fact, type Job, ofType, type Settings } from './history.js'
import { Troubles } from './troubles.js'

/** One call of a handler. */
export interface Run extends Begin {
  readonly story: Story
  readonly beginMs: number
  /** The broker has dispatched the job for this run after this time. */
  readonly earliestMs: number
  /** The run of the same job before this one, unless a redrive lies between them. */
  readonly previous: Run | undefined
  /** When the handler acted or its process died. */
  endMs: number
  hasCrashed: boolean
  /** Whether the handler has run for a moment in which its worker could talk to the broker. */
  hasLasted: boolean
  /** When the worker learnt that the job is done. */
  doneMs?: number
  /** `ok`, or the code of the error. */
  answer?: string
}

/** All that happened to one job. */
export interface Story {
  readonly job: Job
  readonly publishingMs: number
  publishedMs: number
  /** Where the job is in its topic. */
  offset: number
  /** The offset that the publish answered with. */
  answeredOffset: number
  isDuplicate: boolean
  isCancelled: boolean
  /** Every place at which the job was found in its topic. */
  readonly storedAt: number[]
  readonly runs: Run[]
  readonly redrivesMs: number[]
}

/** The broker counts whole milliseconds, on another clock than the history. */
export const CLOCKS_DIFFER_MS = 20

/** A program's start or an operator's request. It takes effect at an unknown moment between its two times. */
interface Change {
  readonly settings: Settings
  readonly topics: readonly string[]
  readonly fromMs: number
  toMs: number
}

/** What a history says about jobs, runs and settings. It knows nothing of how a broker works. */
export class Model {
  readonly stories: Story[] = []
  /** In the order in which they began. */
  readonly runs: Run[] = []
  readonly troubles: Troubles
  readonly #entries: readonly Entry[]
  readonly #deletions: Entry<'deleted'>[]
  readonly #changes = new Map<string, Change>()

  constructor(entries: readonly Entry[]) {
    this.#entries = [...entries]
    this.#deletions = ofType(entries, 'deleted')
    this.troubles = new Troubles(entries)
    for (const entry of entries) this.#take(entry)
  }

  all<Type extends Fact['type']>(...types: Type[]): Entry<Type>[] {
    return ofType(this.#entries, ...types)
  }

  /** Every value that the setting may have had in this time. */
  possible<Name extends keyof Settings>(name: Name, fromMs: number, toMs: number): Settings[Name][] {
    const changes = [...this.#changes.values()]
    const lastSureMs = Math.max(...changes.filter((each) => each.toMs < fromMs).map((each) => each.fromMs))
    return changes.filter((each) => each.fromMs <= toMs && each.toMs >= lastSureMs).map((each) => each.settings[name])
  }

  /** Whether a program has started or the operator has changed something in this time. */
  isChanging(fromMs: number, toMs: number): boolean {
    return [...this.#changes.values()].some((each) => each.fromMs <= toMs && each.toMs >= fromMs)
  }

  /** Whether no other process lived in this time. */
  isAlone(process: string, fromMs: number, toMs: number): boolean {
    const ended = this.all('closed', 'crashed').filter(({ atMs }) => atMs < fromMs)
    const others = this.all('changing').filter(({ by, atMs }) => by !== process && by.startsWith('w') && atMs < toMs)
    return others.length === ended.length
  }

  /** Whether the job must be in its topic in the end, or why it must not. `undefined`: both are right. */
  fateOf(story: Story): 'stored' | 'a duplicate' | 'cancelled' | 'replaced' | 'deleted' | undefined {
    const { job, publishingMs, publishedMs } = story
    if (story.isDuplicate) return 'a duplicate'
    if (story.isCancelled) return 'cancelled'
    const waitsAt = (atMs: number) => atMs + CLOCKS_DIFFER_MS < publishingMs + (job.published?.delayMs ?? 0)
    const deletions = this.#deletionsAfter(story)
    if (deletions.some(({ fromMs, atMs }) => fromMs > publishedMs && waitsAt(atMs))) return 'deleted'
    const next = job.published?.replace && this.withIdOf(story).find((other) => other.job.id > job.id)
    if (next) return waitsAt(next.publishedMs) ? 'replaced' : undefined
    return deletions.length > 0 ? undefined : 'stored'
  }

  /** All jobs with the `dedupeId` of this one, in the order of publishing. */
  withIdOf({ job }: Story): Story[] {
    const id = job.published?.dedupeId
    return id === undefined ? [] : this.stories.filter((other) => other.job.published?.dedupeId === id)
  }

  /** Whether the job's topic may have been deleted with the job in it. */
  mayBeDeleted(story: Story): boolean {
    return this.#deletionsAfter(story).length > 0
  }

  /** Whether the group must dispatch the job: the job is stored, and the group had its topic at some time before. */
  owes(story: Story): boolean {
    const { job, publishingMs, storedAt } = story
    if (this.mayBeDeleted(story) || (storedAt.length === 0 && this.fateOf(story) !== 'stored')) return false
    const hadTopic = ({ topics, toMs }: Change) => topics.includes(job.topic) && toMs < publishingMs
    return FIRST_TOPICS.includes(job.topic) || [...this.#changes.values()].some(hadTopic)
  }

  /** How many attempts may have counted by `toMs` though no handler began: their worker was lost just before. */
  unseenAttemptsMax({ publishingMs }: Story, toMs: number): number {
    const crashes = this.all('crashed').filter(({ atMs }) => atMs > publishingMs && atMs < toMs)
    const losses = [...this.#changes.keys()].map((name) => this.troubles.lossesMax(name, publishingMs, toMs))
    return losses.reduce((sum, each) => sum + each, crashes.length)
  }

  /** Whether the broker may have taken the job from this run by `toMs`. */
  mayBeLost(run: Run, toMs: number): boolean {
    const hasKeptIt = run.doneMs !== undefined && run === run.story.runs.at(-1)
    return !hasKeptIt && this.troubles.mayHaveLost(run.process, run.beginMs, toMs)
  }

  /** Whether the run's process died after the broker had had every chance to learn of the run. */
  isSuspect(run: Run): boolean {
    return run.hasCrashed && run.hasLasted
  }

  #deletionsAfter({ job, publishingMs }: Story): Entry<'deleted'>[] {
    return this.#deletions.filter(({ topic, atMs }) => topic === job.topic && atMs > publishingMs)
  }

  #take(entry: Entry): void {
    const { atMs } = entry
    if (entry.type === 'publishing') {
      const unknown = { publishedMs: Number.POSITIVE_INFINITY, offset: Number.NaN, answeredOffset: Number.NaN }
      const nothingYet = { isDuplicate: false, isCancelled: false, storedAt: [], runs: [], redrivesMs: [] }
      this.stories.push({ job: entry.value, publishingMs: atMs, ...unknown, ...nothingYet })
    } else if (entry.type === 'published') {
      const { job, offset, isDuplicate } = entry
      Object.assign(this.#story(job), { publishedMs: atMs, answeredOffset: offset, isDuplicate })
      if (!isDuplicate) this.#story(job).offset = offset
    } else if (entry.type === 'stored') {
      this.#story(entry.job).offset = entry.offset
      this.#story(entry.job).storedAt.push(entry.offset)
    } else if (entry.type === 'cancelled') {
      this.#story(entry.job).isCancelled = entry.count > 0
    } else if (entry.type === 'changing') {
      this.#changes.set(entry.by, { ...entry, fromMs: atMs, toMs: Number.POSITIVE_INFINITY })
    } else if (entry.type === 'changed') {
      this.#changes.get(entry.by)!.toMs = atMs
    } else if (entry.type === 'redriving') {
      for (const job of entry.jobs) this.#story(job).redrivesMs.push(atMs)
    } else if (entry.type === 'crashed') {
      const open = this.runs.filter((run) => run.process === entry.process && run.endMs > atMs)
      for (const run of open) Object.assign(run, { endMs: atMs, hasCrashed: true })
    } else if (entry.type === 'begin') {
      this.#begin(entry)
    } else if ('run' in entry) {
      const run = this.#story(entry.job).runs.find((each) => each.run === entry.run)!
      if (entry.type === 'lasted') run.hasLasted ||= this.#isHeard(run, entry.fromMs, atMs)
      if (entry.type === 'end') run.endMs = atMs
      if (entry.type === 'answer') run.answer = entry.code
      const isConfirmed = run.answer === 'ok' && (run.act === 'ack' || run.act === 'commit')
      if (isConfirmed || entry.type === 'completed') run.doneMs ??= atMs
    }
  }

  #begin(entry: Entry<'begin'>): void {
    const story = this.#story(entry.job)
    const last = story.runs.at(-1)
    const redrivenMs = story.redrivesMs.at(-1) ?? 0
    const run: Run = {
      ...entry,
      story,
      beginMs: entry.atMs,
      earliestMs: Math.max(story.publishingMs, redrivenMs, this.#changes.get(entry.process)!.fromMs),
      previous: last !== undefined && last.beginMs > redrivenMs ? last : undefined,
      endMs: Number.POSITIVE_INFINITY,
      hasCrashed: false,
      hasLasted: false,
    }
    story.runs.push(run)
    this.runs.push(run)
  }

  /** Whether the broker could hear of the run in this time, and had not taken its job away before. */
  #isHeard(run: Run, fromMs: number, toMs: number): boolean {
    return this.troubles.isCalm(run.process, fromMs, toMs) && !this.troubles.isLong(run.process, run.beginMs, fromMs)
  }

  /** Ids count from 1, in the order of publishing. */
  #story(job: number): Story {
    return this.stories[job - 1]!
  }
}
