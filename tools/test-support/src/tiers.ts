/** The tiers of tests, which `npm test`, `npm run test:full` and `npm run test:nightly` run. */
export const TIERS = ['quick', 'full', 'nightly'] as const

/** One of {@link TIERS}. */
export type Tier = (typeof TIERS)[number]

/**
 * A file below `test/full/` or `test/nightly/` is in the tier of that name, and any other is in the quick one.
 * @param path  of a test file, from the root of the repository
 */
export function tierOf(path: string): Tier {
  return TIERS.find((tier) => path.includes(`/test/${tier}/`)) ?? 'quick'
}

/**
 * Whether Vitest runs a test file in this mode. A tier has its own files, and the mode `package` has those of the quick
 * tier. Any other mode has all files.
 */
export function runsInMode(path: string, mode: string): boolean {
  const tier = mode === 'package' ? 'quick' : TIERS.find((each) => each === mode)
  return tier === undefined || tier === tierOf(path)
}
