import { isDeepStrictEqual } from 'node:util'
import { packValue } from '@gomq/protocol'

/**
 * Applies a handler's changes to a stored payload, as a three-way merge does. All values are as they come off the wire.
 *
 *     stored  { euros: '12.50', trace: 7 }
 *     seen    { euros: 12.5, step: 0 }       what the schema has made of it
 *     wanted  { euros: 12.5, step: 1 }
 *     result  { euros: '12.50', trace: 7, step: 1 }
 *
 * @param byItem  whether the schema is taken to keep the order of arrays. Otherwise a changed array is replaced
 */
export function mergePayload(stored: unknown, seen: unknown, wanted: unknown, byItem: boolean): unknown {
  if (isDeepStrictEqual(seen, wanted)) return stored
  if (byItem && Array.isArray(stored) && Array.isArray(seen) && Array.isArray(wanted) && stored.length === seen.length)
    return originsOf(seen, wanted).map((at, i) => mergePayload(stored[at], seen[at], wanted[i], byItem))
  if (![stored, seen, wanted].every((each) => typeOf(each) === 'Object')) return wanted
  const fields = Object.keys({ ...(stored as object), ...(wanted as object) }).map((name) => [
    name,
    mergePayload(fieldOf(stored, name), fieldOf(seen, name), fieldOf(wanted, name), byItem),
  ])
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined))
}

/** Such as `Object`, `Array`, `Date` or `Number`. */
export function typeOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice(8, -1)
}

/** An own field or an item; undefined if there is none. */
export function fieldOf(value: unknown, name: string | number): unknown {
  return typeof value === 'object' && value !== null && Object.hasOwn(value, name) ? value[name as never] : undefined
}

/** Whether both are arrays, and `whole` has every item of `part`. */
export function isPartOf(part: unknown, whole: unknown): boolean {
  if (!Array.isArray(part) || !Array.isArray(whole)) return false
  const items = new Set(whole.map(textOf))
  return part.every((item) => items.has(textOf(item)))
}

/** For each wanted item the index of the seen one that it comes from, or -1. Items may be added, removed or moved. */
function originsOf(seen: readonly unknown[], wanted: readonly unknown[]): number[] {
  const isSameLength = seen.length === wanted.length
  const stays = wanted.map((item, i) => isSameLength && isDeepStrictEqual(item, seen[i]))
  const unused = new Map<string, number[]>()
  for (let at = seen.length - 1; at >= 0; at--) {
    if (stays[at]) continue
    const text = textOf(seen[at])
    if (unused.get(text)?.push(at) === undefined) unused.set(text, [at])
  }
  const found = wanted.map((item, i) => (stays[i] ? i : unused.get(textOf(item))?.pop()))
  const used = new Set(found)
  const likeliest = wanted.length <= seen.length ? matchByFields(seen, used, isSameLength) : undefined
  // Any other item counts as edited. Without a better match, it comes from the item after its neighbour's origin.
  let next = 0
  return found.map((known, i) => {
    const at = known ?? likeliest?.(wanted[i], next) ?? (used.has(next) ? -1 : next)
    used.add(at)
    if (at >= 0) next = at + 1
    return at
  })
}

/** Finds the unused item with which an edited one shares the most fields that no other has, such as an id. */
function matchByFields(seen: readonly unknown[], used: ReadonlySet<number | undefined>, isSameLength: boolean) {
  const fieldsOf = (item: unknown) => (typeOf(item) === 'Object' ? Object.entries(item!).map(textOf) : [])
  const owners = new Map<string, number | undefined>()
  for (const [at, item] of seen.entries())
    if (!used.has(at)) for (const field of fieldsOf(item)) owners.set(field, owners.has(field) ? undefined : at)
  return (item: unknown, preferred: number): number | undefined => {
    const shared = new Map([[preferred, 0]])
    for (const at of fieldsOf(item).map((field) => owners.get(field)))
      if (at !== undefined && !used.has(at)) shared.set(at, (shared.get(at) ?? 0) + 1)
    // An edit in place is the usual case, and may give an item values that another one had.
    if (isSameLength && shared.get(preferred)! > 0) return preferred
    const [at, count] = [...shared].reduce((best, each) => (each[1] > best[1] ? each : best))
    return count > 0 ? at : undefined
  }
}

function textOf(value: unknown): string {
  return Buffer.from(packValue([value])).toString('latin1')
}
