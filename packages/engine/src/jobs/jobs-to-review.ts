import { GROUP_PRIORITY_MAX } from '@gomq/protocol'
import { offsetsOf, pairsOf } from '../flat-ranges.js'
import type { ControlRecord } from '../state/control-record.js'
import type { GroupProgress } from '../state/groups/group-records.js'
import type { Jobs } from '../state/jobs/jobs.js'

/** Up to this length, looking up each offset of a range is faster than sorting the pages of the index. */
const SHORT_RANGE = 4_096

/** The open jobs of a group with an offset in [from, to). */
interface Span {
  readonly group: string
  from: number
  readonly to: number
}

/** The jobs that committed records may have affected, and at which the leader has not looked since. */
export class JobsToReview {
  readonly #jobs: Jobs
  readonly #keys = new Set<number>()
  readonly #spans = new Set<Span>()
  /** The span of all jobs of a group, as long as nothing is taken from it. */
  readonly #whole = new Map<string, Span>()
  /** The positions of each group with jobs, as of its last progress record. */
  readonly #positions = new Map<string, readonly number[]>()
  /** The rows that a new leader has not looked at yet. */
  #rows: Generator<number> | undefined

  constructor(jobs: Jobs) {
    this.#jobs = jobs
  }

  get isEmpty(): boolean {
    return this.#keys.size === 0 && this.#spans.size === 0 && this.#rows === undefined
  }

  add(key: number): void {
    this.#keys.add(key)
  }

  addAll(): void {
    this.#rows = this.#jobs.rows.rows()
  }

  handleRecord(record: ControlRecord): void {
    switch (record.kind) {
      case 'jobsAdded':
        for (let i = 0; i < record.ids.length; i++) this.add(record.offset + i)
        // Children that have ended no longer count for `keep`.
        for (const child of record.wait?.after ?? []) this.add(child)
        return
      case 'jobsChanged':
        for (const { key } of record.changes) this.add(key)
        return
      case 'delays':
        for (let i = 0; i < record.due.length; i += 3)
          if (record.due[i + 2] === 0) this.#addOffsets(record.due.slice(i, i + 2))
        return
      case 'erasure':
        return this.#addOffsets(record.ranges)
      case 'groupProgress':
        this.#addOffsets(record.cancelled ?? [])
        if (this.#jobs.ofGroup(record.name) !== undefined)
          for (let i = 0; i < record.retries.length; i += 3) this.add(this.#jobs.keyAt(record.retries[i]!))
        return this.#handleProgress(record.name, record)
      case 'missed':
        return record.untold === null ? undefined : this.#addSpan(record.name, ...record.untold)
      case 'group':
      case 'seekGroup':
      case 'forgetGroup':
        this.#positions.delete(record.name)
        return this.#addGroup(record.name)
      case 'retentionTick':
        if (record.isDeletion) for (const name of this.#jobs.groupNames) this.#addGroup(name)
    }
  }

  /** Takes the keys of at most `countMax` jobs. Those of a group come in the order of their offsets. */
  take(countMax: number): number[] {
    const keys: number[] = []
    for (const key of this.#keys) {
      if (keys.push(key) > countMax) return keys.slice(0, -1)
      this.#keys.delete(key)
    }
    for (const span of this.#spans) {
      if (keys.length === countMax) return keys
      this.#takeFrom(span, keys, countMax)
    }
    while (this.#rows !== undefined && keys.length < countMax) {
      const { done, value } = this.#rows.next()
      if (done) this.#rows = undefined
      else keys.push(this.#jobs.rows.keyAt(value))
    }
    return keys
  }

  #takeFrom(span: Span, keys: number[], countMax: number): void {
    if (this.#whole.get(span.group) === span) this.#whole.delete(span.group)
    const open = this.#jobs.ofGroup(span.group)?.open
    if (open !== undefined && span.to - span.from > SHORT_RANGE)
      for (const [offset, key] of open.ascendingFrom(span.from)) {
        if (offset >= span.to) break
        span.from = offset
        if (keys.length === countMax) return
        keys.push(key)
      }
    else
      for (; span.from < span.to && open?.size; span.from++) {
        const key = open.get(span.from)
        if (key === undefined) continue
        if (keys.length === countMax) return
        keys.push(key)
      }
    this.#spans.delete(span)
  }

  /** Adds the jobs that the group has finished, or has passed without handing them out. */
  #handleProgress(group: string, { positions, opened, done }: GroupProgress): void {
    const jobs = this.#jobs.ofGroup(group)
    if (jobs === undefined) return void this.#positions.delete(group)
    const before = this.#positions.get(group)
    this.#positions.set(group, positions)
    for (let level = 0; level < positions.length; level++) {
      // The position of a queue's empty level passes the jobs of all other levels.
      if (jobs.queuedCounts !== undefined && !jobs.queuedCounts[GROUP_PRIORITY_MAX - level]) continue
      let from = before?.[level] ?? 0
      for (let i = 0; i < opened.length; i += 2) {
        this.#addSpan(group, from, Math.min(opened[i]!, positions[level]!))
        from = Math.max(from, opened[i + 1]!)
      }
      this.#addSpan(group, from, positions[level]!)
    }
    for (const [from, to] of pairsOf(done)) this.#addSpan(group, from, to)
  }

  #addOffsets(ranges: readonly number[]): void {
    for (const offset of offsetsOf(ranges)) this.add(this.#jobs.keyAt(offset))
  }

  #addSpan(group: string, from: number, to: number): void {
    if (from < to) this.#spans.add({ group, from, to })
  }

  #addGroup(group: string): void {
    if (this.#jobs.ofGroup(group) === undefined || this.#whole.has(group)) return
    const span = { group, from: 0, to: Number.POSITIVE_INFINITY }
    this.#whole.set(group, span)
    this.#spans.add(span)
  }
}
