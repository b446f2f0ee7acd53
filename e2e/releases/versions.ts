import { readdirSync } from 'node:fs'

const byAge = (a: string, b: string): number => a.localeCompare(b, 'en', { numeric: true })

/** Every release whose data this version must open, oldest first. */
export const RELEASED: readonly string[] = readdirSync(new URL('.', import.meta.url))
  .filter((name) => /^\d/.test(name))
  .sort(byAge)

/** The release from which a cluster must upgrade. Only its folder has programs. */
export const PREVIOUS: string = RELEASED.at(-1)!

/** Whether `version` is the release `first` or a later one. */
export function isSince(version: string, first: string): boolean {
  return byAge(version, first) >= 0
}

/** The release `first` and all later ones. */
export function releasesSince(first: string): string[] {
  return RELEASED.filter((version) => isSince(version, first))
}
