/** How one test ended. A file that fails outside of its tests counts as one more test. */
export interface Outcome {
  /** The project of `vitest.config.ts`. */
  readonly project: string
  /** Path of the test's file in the repository. */
  readonly file: string
  readonly state: 'passed' | 'failed' | 'skipped'
  /** Why the test skipped itself; undefined if a filter or a failure left it out. */
  readonly reason?: string | undefined
}

/** Reasons that name the flag of a campaign, or of the tests with a container engine. */
const BEHIND_FLAG = /\bGOMQ_(LONG|CONTAINERS)=1\b/

/**
 * The last lines of a run: what passed, what failed, and what was skipped and why.
 * @param isStrict  whether a test may skip itself only if it is behind a flag
 * @returns the lines, and whether a test skipped itself although it may not
 */
export function summarize(outcomes: readonly Outcome[], isStrict: boolean): { lines: string[]; isIncomplete: boolean } {
  const counted = (state: Outcome['state'], field: 'project' | 'file' | 'reason') => {
    const keys = outcomes.filter((each) => each.state === state).flatMap((each) => each[field] ?? [])
    return [...new Set(keys)].sort().map((key) => ({ key, count: keys.filter((other) => other === key).length }))
  }
  const passed = counted('passed', 'project').map(({ key, count }) => `${count} ${key}`)
  const skipped = counted('skipped', 'reason')
  const mustRun = skipped.filter(({ key }) => isStrict && !BEHIND_FLAG.test(key))
  const lines = [
    `passed: ${passed.length === 0 ? 'no' : passed.join(', ')} tests`,
    ...(skipped.length === 0 ? ['skipped: nothing'] : []),
    ...skipped.map((each) => `${mustRun.includes(each) ? 'FAILED to run' : 'skipped'}: ${each.count}, ${each.key}`),
    ...counted('failed', 'file').map(({ key, count }) => `FAILED: ${count} in ${key}`),
  ]
  return { lines, isIncomplete: mustRun.length > 0 }
}

/** How a program of `e2e/test/full/scenarios` does on today's code, compared with a release. */
export interface Comparison {
  readonly program: string
  readonly release: string
  readonly change: (typeof CHANGES)[number]
  /** What is wrong today, or else what was wrong on the release. */
  readonly reason: string | undefined
}

const CHANGES = ['right on both', 'right without a run on the release', 'wrong on both', 'better', 'worse'] as const

/** One line for each program that is wrong on some version, those that got worse last, and a line that counts all. */
export function listChanges(comparisons: readonly Comparison[]): string[] {
  if (comparisons.length === 0) return []
  const groups = CHANGES.map((change) => ({ change, all: comparisons.filter((each) => each.change === change) }))
  const lines = groups
    .filter(({ change }) => !change.startsWith('right'))
    .flatMap(({ change, all }) => all.map(({ program, reason }) => `${change}: ${program} (${reason?.split('\n')[0]})`))
  const counts = groups.map(({ change, all }) => `${all.length} ${change}`)
  return [...lines, `programs against ${comparisons[0]!.release}: ${counts.join(', ')}`]
}

/** One line for each of the `count` files that took longest, the slowest first. */
export function slowest(files: readonly { readonly file: string; readonly ms: number }[], count: number): string[] {
  return files
    .toSorted((a, b) => b.ms - a.ms)
    .slice(0, count)
    .map(({ file, ms }) => `slow: ${(ms / 1000).toFixed(1).padStart(5)} s  ${file}`)
}
