import { zoneLibrary } from './zone-library.js'

/** The periods in which the clock of a zone has one offset, in their order. */
export interface ZoneRules {
  /** When each period ends, exclusive. The last one never does. */
  readonly endsMs: readonly number[]
  /** By how much the clock is ahead of UTC in each period. */
  readonly offsetsMs: readonly number[]
}

const known = new WeakMap<object, ZoneRules>()

/**
 * The rules of a zone in the tz database that comes with the broker. Those of Node.js differ between its versions, and
 * are often old.
 * @param name  in any case
 * @returns undefined if the database lacks the name. Node.js has a few more, such as `JST`
 */
export function zoneRules(name: string): ZoneRules | undefined {
  const zone = zoneLibrary().tz.zone(name)
  // The library also takes `_` for `/`.
  if (zone === null || zone.name.toLowerCase() !== name.toLowerCase()) return undefined
  if (!known.has(zone))
    known.set(zone, { endsMs: zone.untils, offsetsMs: zone.offsets.map((minutes) => Math.round(-60_000 * minutes)) })
  return known.get(zone)
}
