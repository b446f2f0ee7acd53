import { FIRST_TOPICS } from './choices.js'
import { type Begin, type Entry, type Fact, type Job, ofType, type Settings } from './history.js'
import { Troubles } from './troubles.js'

/** One call of a handler. */
export interface Run extends Begin {
  readonly story: Story
  readonly beginMs: number
  /** The broker has handed the job out for this run after this time. */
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
  offset: number
  readonly runs: Run[]
  readonly redrivesMs: number[]
}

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
  readonly #changes = new Map<string, Change>()

  constructor(entries: readonly Entry[]) {
    this.#entries = [...entries]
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

  /** Whether the group must hand the job out: it had the job's topic at some time before the job was published. */
  owes({ job, publishingMs }: Story): boolean {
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

  #take(entry: Entry): void {
    const { atMs } = entry
    if (entry.type === 'publishing') {
      const unknown = { publishedMs: Number.POSITIVE_INFINITY, offset: Number.NaN }
      this.stories.push({ job: entry.value, publishingMs: atMs, ...unknown, runs: [], redrivesMs: [] })
    } else if (entry.type === 'published') {
      Object.assign(this.#story(entry.job), { publishedMs: atMs, offset: entry.offset })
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
