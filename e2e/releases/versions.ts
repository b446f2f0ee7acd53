import { readdirSync } from 'node:fs'

/** Sorts versions, the oldest first. */
export const byAge = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })

/** Every release with which this version must stay compatible, oldest first. */
export const RELEASED: readonly string[] = readdirSync(new URL('.', import.meta.url))
  .filter((name) => /^\d/.test(name))
  .sort(byAge)

const tier = process.env['TEST_TIER']
const BETWEEN = RELEASED.slice(1, -2)

/**
 * The releases whose programs and types this run tests. The full tier takes the first and the last two, so that it does
 * not grow with each release. The nightly tier takes those between, and a run outside the tiers takes all.
 */
export const TESTED: readonly string[] = RELEASED.filter(
  (version) => !tier || BETWEEN.includes(version) === (tier === 'nightly'),
)
