import { PREFIX_LEVELS_MAX } from '../limits.js'
import { FNV_FACTOR, FNV_START, NamesByHash, type SearchBudget } from './names-by-hash.js'

/**
 * Finds topic names by any level after the first: `a/b/c` by `b` at level 1, and by `c` at level 2. This serves filters
 * such as `+/b/#`. Levels from {@link PREFIX_LEVELS_MAX} on are not stored.
 */
export class NameLevels {
  readonly #names = new NamesByHash()

  get memoryBytes(): number {
    return this.#names.memoryBytes
  }

  add(name: string, number: number): void {
    for (const [level, text] of levelsOf(name).entries()) if (level > 0) this.#names.put(hashOf(level, text), number)
  }

  /**
   * Returns the numbers of the names that may match a filter; some may not match. Of the filter's literal levels, it
   * searches by the one that occurs in the fewest names.
   * @returns undefined if each level of the filter occurs in more than `countMax` names, or if all levels after the
   *   first are wildcards
   */
  candidatesFor(filter: string, countMax: number, budget: SearchBudget): readonly number[] | undefined {
    let fewest: readonly number[] | undefined
    for (const [level, text] of levelsOf(filter).entries()) {
      if (level === 0 || text === '+' || text === '#') continue
      fewest = budget.take(this.#names.under(hashOf(level, text)), fewest?.length ?? countMax) ?? fewest
    }
    return fewest
  }
}

function levelsOf(text: string): string[] {
  return text.split('/', PREFIX_LEVELS_MAX)
}

function hashOf(level: number, text: string): number {
  let hash = Math.imul(FNV_START ^ level, FNV_FACTOR)
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_FACTOR)
  return hash >>> 0
}
