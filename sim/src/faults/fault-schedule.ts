import type { Publisher } from '../clients/publisher.js'
import type { Subscriber } from '../clients/subscriber.js'
import type { World } from '../world.js'
import type { Connection } from './network.js'

/** The clients that faults may affect. */
export interface FaultTargets {
  readonly publishers: readonly Publisher[]
  readonly subscribers: readonly Subscriber[]
}

/** A kind of fault. The chance that it is chosen is proportional to its `weight`. */
export interface Fault {
  readonly name: string
  readonly weight: number
  /** Injects the fault. Returns false if there was no target, such as no open connection. */
  strike(world: World, targets: FaultTargets): boolean
}

/** The faults that may happen in a run, and how often. */
export interface FaultSource {
  readonly faults: readonly Fault[]
  /** Average time between two faults. */
  readonly faultIntervalMs: number
}

/** Faults that break or stall a connection, restart a client, or take over its session. */
export const CLIENT_FAULTS: readonly Fault[] = [
  { name: 'cut', weight: 6, strike: (world) => strikeConnection(world, (connection) => connection.cut()) },
  {
    name: 'half-open',
    weight: 3,
    strike: (world) =>
      strikeConnection(world, (connection) => connection.halfOpen(world.random.chance(0.5) ? 'client' : 'broker')),
  },
  {
    name: 'stall',
    weight: 5,
    strike: (world) =>
      strikeConnection(world, (connection) =>
        connection.stall(world.random.chance(0.5) ? 'toBroker' : 'toClient', 50 + world.random.below(4_000)),
      ),
  },
  {
    name: 'publisher-restart',
    weight: 2,
    strike: (world, { publishers }) => publishers.length > 0 && done(world.random.pick(publishers).restart()),
  },
  {
    name: 'subscriber-restart',
    weight: 4,
    strike: (world, { subscribers }) => subscribers.length > 0 && done(world.random.pick(subscribers).restart()),
  },
  {
    name: 'take-over',
    weight: 3,
    strike: (world, { subscribers }) => subscribers.length > 0 && done(world.random.pick(subscribers).takeOver()),
  },
]

/** Ignores its argument and returns true, so that a fault that cannot miss is written `done(action())`. */
export function done(_struck: unknown): true {
  return true
}

/** Injects random faults at random intervals until {@link World.isFaulty} is false. */
export function scheduleFaults(world: World, source: FaultSource, targets: FaultTargets): void {
  if (source.faults.length === 0) return
  world.clock.schedule(1 + world.random.below(2 * source.faultIntervalMs), () => {
    if (!world.isFaulty) return
    const fault = pickFault(world, source.faults)
    world.trace.add('fault', fault.name)
    if (fault.strike(world, targets)) world.faults.add(fault.name)
    scheduleFaults(world, source, targets)
  })
}

function pickFault(world: World, faults: readonly Fault[]): Fault {
  let at = world.random.below(faults.reduce((sum, fault) => sum + fault.weight, 0))
  for (const fault of faults) if ((at -= fault.weight) < 0) return fault
  return faults[0]!
}

function strikeConnection({ network, random }: World, strike: (connection: Connection) => void): boolean {
  const { connections } = network
  if (connections.length === 0) return false
  strike(random.pick(connections))
  return true
}
