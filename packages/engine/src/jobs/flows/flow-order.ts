import type { JobParents } from '../../job-table/job-parents.js'

/**
 * Puts the ancestors of each job before it, up to the age of the first job. A suspended job is older than its
 * children, so a change that went by age alone would end these first, and let the parent run.
 * @param keys  descending
 * @returns undefined if none of the jobs has an older parent
 */
export function withAncestorsFirst(parents: JobParents, keys: readonly number[]): number[] | undefined {
  const hasOlderParent = (key: number) => [...parents.parentsOf(key)].some((parent) => parent < key)
  if (parents.heldCount === 0 || !keys.some(hasOlderParent)) return undefined
  const [seen, ordered] = [new Set<number>(), new Set<number>()]
  for (const stack = keys.toReversed(); stack.length > 0;) {
    const key = stack.at(-1)!
    if (seen.has(key)) ordered.add(stack.pop()!)
    else for (const parent of parents.parentsOf(key)) if (parent <= keys[0]! && !seen.has(parent)) stack.push(parent)
    seen.add(key)
  }
  return [...ordered]
}
