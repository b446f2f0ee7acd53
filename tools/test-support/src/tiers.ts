import { SLOW_FILES } from './slow-files.js'

/** The tiers of tests, which `npm test`, `npm run test:full` and `npm run test:nightly` run. */
export const TIERS = ['quick', 'full', 'nightly'] as const

/** One of {@link TIERS}. */
export type Tier = (typeof TIERS)[number]

/** The first folder that has a test file decides its tier. */
const FOLDERS: readonly (readonly [RegExp, Tier])[] = [
  [/\/test\/nightly\//, 'nightly'],
  [/\/test\/(full|fuzz|contract\/full)\//, 'full'],
  [/^e2e\/test\/(contract|smoke)\//, 'quick'],
  [/^(e2e|packages\/postgres)\//, 'full'],
]

/** @param path  of a test file, from the root of the repository */
export function tierOf(path: string): Tier {
  return SLOW_FILES.includes(path) ? 'full' : tierOfFolder(path)
}

/**
 * Whether Vitest runs a test file in this mode. A tier has its own files. The mode `package` has the quick tier and
 * the slow files, and any other mode has all files.
 */
export function runsInMode(path: string, mode: string): boolean {
  if (mode === 'package') return tierOfFolder(path) === 'quick'
  return tierOf(path) === mode || !TIERS.some((tier) => tier === mode)
}

function tierOfFolder(path: string): Tier {
  return FOLDERS.find(([folder]) => folder.test(path))?.[1] ?? 'quick'
}
