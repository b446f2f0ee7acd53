import { Deadlines } from '../../collections/deadlines.js'
import { pairsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import { DEAD_CHECK_MS_MAX, DEAD_CHECK_MS_MIN, GROUP_MESSAGES_PER_TURN } from '../../limits.js'
import type { ControlRecord } from '../../state/control-record.js'
import { DueOffsets } from '../../state/delays/due-offsets.js'
import { deleteOffsets, type Group } from '../../state/groups/groups.js'
import type { Timed } from '../../time/timed.js'
import type { ConsumerGroups } from '../consumer-groups.js'

/** The dead messages of a group with `keep.dead`. */
interface Watched {
  readonly group: Group
  /** The messages by the offsets of their letters, so the first to die comes first. Some may be dead no more. */
  readonly order: DueOffsets
  /** The jobs that a parent needs. They are not in `order`, and do not count. */
  readonly spared: Set<number>
  /** Those that are not in `order` yet. */
  loading: Iterator<[offset: number, letterOffset: number]> | undefined
  /** The letters below this offset are older than `keep.dead.ms`. */
  oldBefore: number
  /** Whether some messages are being discarded. */
  isPending: boolean
}

/** Discards the dead messages that are beyond the setting `keep.dead` of their group. */
export class DeadLetterLimits implements Timed {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #watched = new Map<string, Watched>()
  /** The groups that may be beyond a limit. */
  readonly #toCheck = new Set<Watched>()
  /** When to find the next `oldBefore` of each group. */
  readonly #checks = new Deadlines<Watched>()

  constructor(context: EngineContext, groups: ConsumerGroups) {
    this.#context = context
    this.#groups = groups
  }

  get nextDeadlineMs(): number | undefined {
    return this.#checks.nextMs
  }

  /** Called when this broker becomes the leader. */
  start(): void {
    for (const { name } of this.#context.state.groups.values()) this.#watch(name)
  }

  /** Called with each committed record. */
  handleRecord(record: ControlRecord): void {
    if (record.kind === 'group' || record.kind === 'forgetGroup' || record.kind === 'seekGroup')
      return this.#watch(record.name)
    if (record.kind !== 'groupProgress') return
    const watched = this.#watched.get(record.name)
    if (watched === undefined) return
    const { group, order, spared } = watched
    if (spared.size > 0) {
      for (const [from, to] of pairsOf(record.done)) deleteOffsets(spared, from, to)
      for (let i = 0; i < record.retries.length; i += 3) spared.delete(record.retries[i]!)
    }
    if (record.dead.length === 0) return
    if (order.count > 2 * group.dead.size + GROUP_MESSAGES_PER_TURN) return this.#watch(record.name)
    if (order.count + spared.size === 0) this.#checkSoon(watched)
    for (let i = 0; i < record.dead.length; i += 2) this.#file(watched, record.dead[i]!, record.dead[i + 1]!)
    this.#toCheck.add(watched)
  }

  /** Called when a dead job has got a parent, or has lost its last one. */
  review(name: string, offset: number): void {
    const watched = this.#watched.get(name)
    const letterOffset = watched?.group.dead.get(offset)
    if (watched === undefined || letterOffset === undefined) return
    if (watched.spared.has(offset)) this.#checkLater(watched)
    this.#file(watched, offset, letterOffset)
  }

  handleTick(nowMs: number): void {
    for (let due = this.#checks.takeDue(nowMs); due !== undefined; due = this.#checks.takeDue(nowMs)) {
      const watched = due
      const keepMs = watched.group.settings.keep!.dead!.ms!
      this.#groups.findOffset(Math.max(0, nowMs - keepMs), (result) => {
        if (this.#watched.get(watched.group.name) !== watched) return
        if ('offset' in result) watched.oldBefore = result.offset
        if (watched.group.dead.size + watched.order.count > 0) this.#checkSoon(watched)
        this.#checkLater(watched)
      })
    }
  }

  /** Takes the next portion. Must be called after each commit, and in each turn that the engine has asked for. */
  work(nowMs: number): void {
    if (this.#toCheck.size === 0) return
    const [watched] = this.#toCheck
    this.#toCheck.delete(watched!)
    if (watched!.loading !== undefined) this.#load(watched!)
    else if (!watched!.isPending) this.#discard(watched!, nowMs)
    if (this.#toCheck.size > 0) this.#context.turns.wake()
  }

  /** Called when this broker is no longer the leader. */
  clear(): void {
    for (const name of this.#watched.keys()) this.#unwatch(name)
  }

  #watch(name: string): void {
    this.#unwatch(name)
    const group = this.#context.state.groups.get(name)
    if (group?.settings.keep?.dead === undefined) return
    const loading = group.dead[Symbol.iterator]()
    const watched = {
      group,
      order: new DueOffsets(),
      spared: new Set<number>(),
      loading,
      oldBefore: 0,
      isPending: false,
    }
    this.#watched.set(name, watched)
    if (group.settings.keep.dead.ms !== undefined) this.#checks.set(watched, this.#context.delivery.nowMs)
    this.#checkLater(watched)
  }

  #unwatch(name: string): void {
    const watched = this.#watched.get(name)
    if (watched === undefined) return
    this.#watched.delete(name)
    this.#toCheck.delete(watched)
    this.#checks.delete(watched)
  }

  #checkSoon(watched: Watched): void {
    const keepMs = watched.group.settings.keep!.dead!.ms
    if (keepMs === undefined) return
    const waitMs = Math.min(Math.max(keepMs / 100, DEAD_CHECK_MS_MIN), DEAD_CHECK_MS_MAX)
    this.#checks.set(watched, this.#context.delivery.nowMs + Math.ceil(waitMs))
  }

  #checkLater(watched: Watched): void {
    this.#toCheck.add(watched)
    this.#context.turns.wake()
  }

  #load(watched: Watched): void {
    for (let left = GROUP_MESSAGES_PER_TURN; left > 0 && watched.loading !== undefined; left--) {
      const { done, value } = watched.loading.next()
      if (done) watched.loading = undefined
      else this.#file(watched, ...value)
    }
    this.#checkLater(watched)
  }

  #file({ group, order, spared }: Watched, offset: number, letterOffset: number): void {
    if (this.#context.jobPort.of(group.name).isNeeded(offset)) {
      spared.add(offset)
      order.delete(offset)
    } else {
      spared.delete(offset)
      order.set(offset, letterOffset)
    }
  }

  #discard(watched: Watched, nowMs: number): void {
    const { group, order, spared, oldBefore } = watched
    const jobs = this.#context.jobPort.of(group.name)
    const tooMany = group.dead.size - (group.settings.keep!.dead!.count ?? Number.POSITIVE_INFINITY)
    const offsets: number[] = []
    let left = GROUP_MESSAGES_PER_TURN
    for (
      ;
      left > 0 && order.count > 0 && (offsets.length + spared.size < tooMany || order.firstMs! < oldBefore);
      left--
    ) {
      const [offset] = order.earliest()
      const isDead = group.dead.get(offset!) === order.firstMs
      // Its parent may not have committed yet.
      if (isDead && jobs.isNeeded(offset!)) spared.add(offset!)
      else if (isDead) offsets.push(offset!)
      order.delete(offset!)
    }
    if (offsets.length === 0) return left === 0 ? this.#checkLater(watched) : undefined
    watched.isPending = true
    this.#groups.changeMessages(group, 'discard', offsets, nowMs, () => {
      watched.isPending = false
      if (this.#watched.get(group.name) === watched) this.#checkLater(watched)
    })
  }
}
