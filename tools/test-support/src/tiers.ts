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
  if (SLOW_FILES.includes(path)) return 'full'
  return FOLDERS.find(([folder]) => folder.test(path))?.[1] ?? 'quick'
}
