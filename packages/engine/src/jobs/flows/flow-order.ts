import type { JobParents } from '../../job-table/job-parents.js'

/**
 * Puts the ancestors of each job before it, up to the age of the first job. A suspended job is older than its
 * children, so a change that went by age alone would end these first, and let the parent run.
 * @param rowIds  descending
 * @returns undefined if none of the jobs has an older parent
 */
export function withAncestorsFirst(parents: JobParents, rowIds: readonly number[]): number[] | undefined {
  const hasOlderParent = (rowId: number) => [...parents.parentsOf(rowId)].some((parent) => parent < rowId)
  if (parents.heldCount === 0 || !rowIds.some(hasOlderParent)) return undefined
  const [seen, ordered] = [new Set<number>(), new Set<number>()]
  for (const stack = rowIds.toReversed(); stack.length > 0;) {
    const rowId = stack.at(-1)!
    if (seen.has(rowId)) ordered.add(stack.pop()!)
    else
      for (const parent of parents.parentsOf(rowId)) if (parent <= rowIds[0]! && !seen.has(parent)) stack.push(parent)
    seen.add(rowId)
  }
  return [...ordered]
}
