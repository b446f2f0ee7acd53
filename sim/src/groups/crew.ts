import type { Broker } from '@gomq/broker'
import { done, type Fault } from '../faults/fault-schedule.js'
import { type Served, watchCall } from '../served.js'
import type { World } from '../world.js'
import { GroupHistory } from './group-history.js'
import { GroupMember, type Mood } from './group-member.js'
import { GROUP_PLANS, TENANT_PLANS } from './group-plan.js'

/** Time without unfinished messages after which the groups count as finished. */
const QUIET_MS = 600
const CHECK_MS = 50

/** The members of all groups of a run, and their faults. */
export class Crew {
  readonly groups: readonly GroupHistory[]
  readonly faults: readonly Fault[]
  readonly #world: World
  readonly #site: Served
  readonly #members: readonly GroupMember[]
  #mood: Mood = 'faulty'
  /** Time since which no group has had unfinished messages; infinite while a group has some. */
  #idleSinceMs = Number.POSITIVE_INFINITY
  #isDone = false

  constructor(world: World, site: Served) {
    this.#world = world
    this.#site = site
    this.groups = (world.hasTenants ? TENANT_PLANS : GROUP_PLANS).map((plan) => new GroupHistory(plan))
    const members: GroupMember[] = []
    this.#members = members
    for (const group of this.groups)
      for (let i = 0; i < group.plan.members; i++)
        members.push(new GroupMember(`${group.plan.name}-${i}`, group, members, world))
    const pick = () => world.random.pick(this.#members)
    this.faults = [
      { name: 'member-restart', weight: 4, strike: () => done(pick().restart()) },
      {
        name: 'member-stands-still',
        weight: 2,
        strike: () => done(pick().standStill(100 + world.random.below(3_000))),
      },
      { name: 'member-leaves', weight: 2, strike: () => done(pick().leave()) },
    ]
  }

  /** Whether all messages are done, including the redriven ones. */
  get isDone(): boolean {
    return this.#isDone
  }

  /** Lets the groups finish all messages. Then redrives the dead messages, and lets the groups finish those too. */
  finish(): void {
    this.#become('calm')
    this.#look()
  }

  end(): void {
    for (const member of this.#members) member.end()
  }

  #become(mood: Mood): void {
    this.#mood = mood
    this.#idleSinceMs = Number.POSITIVE_INFINITY
    for (const member of this.#members) member.mood = mood
  }

  #look(): void {
    const { clock } = this.#world
    clock.schedule(CHECK_MS, () => {
      const broker = this.#site.serving
      const isIdle = broker !== undefined && this.groups.every(({ plan }) => hasNothingToDo(broker, plan.name))
      this.#idleSinceMs = isIdle ? Math.min(this.#idleSinceMs, clock.nowMs()) : Number.POSITIVE_INFINITY
      if (!isIdle || clock.nowMs() - this.#idleSinceMs < QUIET_MS) this.#look()
      else if (this.#mood === 'calm') this.#redrive(broker)
      else this.#isDone = true
    })
  }

  #redrive(broker: Broker): void {
    const { clock, trace, witness } = this.#world
    this.#become('mended')
    witness?.deliveries.handleRedriven()
    let waiting = this.groups.length
    for (const group of this.groups) {
      const { name } = group.plan
      const { listing } = broker
      group.dead = listing.deadOf(name, 0, Number.MAX_SAFE_INTEGER)
      group.redrivenMs = clock.nowMs()
      const offsets = listing.deadOf(name, 0, Number.POSITIVE_INFINITY).map(({ offset }) => offset)
      const settle = (what: string) => {
        trace.add('crew', `${name}: ${offsets.length} dead messages: ${what}`)
        if (--waiting === 0) this.#look()
      }
      const redriven = broker.command(({ groups }, nowMs) => groups.redrive(name, offsets, nowMs))
      const called = { world: this.#world, site: this.#site, broker }
      watchCall(
        called,
        redriven,
        () => settle('dispatched again'),
        (reason) => settle(String(reason)),
      )
    }
  }
}

function hasNothingToDo(broker: Broker, name: string): boolean {
  const group = broker.listing.group(name)
  return group !== undefined && group.lag === 0 && group.inWork === 0 && group.waiting === 0
}
