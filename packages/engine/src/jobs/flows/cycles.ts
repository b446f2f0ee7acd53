/**
 * Searches the ancestors of a job for the job itself. A job may have thousands of descendants, but has few ancestors.
 * @returns a path from the job to itself, in which each job waits for the next; undefined: there is none
 */
export function cycleThrough<Job>(start: Job, parentsOf: (child: Job) => Iterable<Job>): Job[] | undefined {
  const childOf = new Map<Job, Job>([[start, start]])
  for (const child of childOf.keys())
    for (const parent of parentsOf(child)) {
      if (!childOf.has(parent)) childOf.set(parent, child)
      if (parent !== start) continue
      const path = [start, child]
      while (path.at(-1) !== start) path.push(childOf.get(path.at(-1)!)!)
      return path
    }
  return undefined
}
