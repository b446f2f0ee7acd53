/** Gives a whole number from 0 up to, not including, `count`. */
export type Choose = (count: number) => number

/** A part of a handler. `versions` are the deployments that have it. */
export type Part = { readonly name: string; readonly versions: readonly number[] } & (
  | { readonly is: 'step'; readonly failures: number; readonly isCaught: boolean }
  | { readonly is: 'sleep' }
  /** A child that is `caught` always fails, and one that is `retried` fails until an operator retries its parent. */
  | { readonly is: 'call'; readonly children: number; readonly fails: 'never' | 'caught' | 'retried' }
  | { readonly is: 'sequence' | 'parallel'; readonly parts: readonly Part[] }
)

export const VERSIONS = [0, 1, 2]

/** The most parts in a sequence, or side by side. */
export const PARTS_MAX = 5

/** A random handler. Later deployments add and remove some of its parts. */
export function programOf(choose: Choose, name = 'p', depth = 0): Part {
  const isChanged = depth > 0 && choose(4) === 0
  const own = { name, versions: isChanged ? VERSIONS.filter(() => choose(2) === 0) : VERSIONS }
  const kind = depth === 0 ? 0 : choose(10)
  if (kind < 3 && depth < 3) {
    const parts = Array.from({ length: 2 + choose(PARTS_MAX - 1) }, (_, i) =>
      programOf(choose, `${name}.${i}`, depth + 1),
    )
    return { ...own, is: depth > 0 && choose(3) > 0 ? 'parallel' : 'sequence', parts }
  }
  if (kind < 7)
    return { ...own, is: 'step', failures: Math.max(0, choose(5) - 2), isCaught: depth === 1 && choose(2) === 0 }
  if (kind < 8) return { ...own, is: 'sleep' }
  // A step of another branch would count as compensation, after which a retry does not call the child again.
  const fails = (['never', 'never', 'caught', depth === 1 ? 'retried' : 'never'] as const)[choose(4)]!
  return { ...own, is: 'call', children: 1 + choose(3), fails }
}

/** The parts of a deployment in their order. Odd deployments have them in reverse. */
export function partsIn(parts: readonly Part[], version: number): Part[] {
  const own = parts.filter(({ versions }) => versions.includes(version))
  return version % 2 === 1 ? own.reverse() : own
}

/** What a deployment returns for this part if nothing goes wrong. */
export function expectedOf(part: Part, version: number): unknown {
  if (part.is === 'step') return part.name
  if (part.is === 'sleep') return 'slept'
  if (part.is !== 'call') return partsIn(part.parts, version).map((each) => expectedOf(each, version))
  if (part.fails === 'caught') return `${part.name} undo`
  return Array.from({ length: part.children }, (_, i) => `${part.name} child ${i}`)
}
