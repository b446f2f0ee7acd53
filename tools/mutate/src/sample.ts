import { createHash } from 'node:crypto'

interface Mutant {
  readonly id: string
}

/** The ids of `count` of the mutants. The same seed chooses the same ones. */
export function sampleOf(mutants: readonly Mutant[], count: number, seed: string): Set<string> {
  const lots = mutants.map(({ id }) => ({
    id,
    lot: createHash('sha256').update(`${seed} ${id}`).digest().readUInt32BE(),
  }))
  lots.sort((a, b) => a.lot - b.lot)
  return new Set(lots.slice(0, count).map(({ id }) => id))
}

/** Stryker cannot draw a sample. But it asks a checker about all mutants, and runs only those that pass. */
function sampleChecker({ sample }: { readonly sample: { readonly count: number; readonly seed: string } }) {
  return {
    init: async () => {},
    group: async (mutants: Mutant[]) => [mutants.map(({ id }) => id)],
    check: async (mutants: Mutant[]) => {
      const chosen = sampleOf(mutants, sample.count, sample.seed)
      const resultOf = (id: string) => ({ status: chosen.has(id) ? 'passed' : 'compileError', reason: 'not drawn' })
      return Object.fromEntries(mutants.map(({ id }) => [id, resultOf(id)]))
    },
  }
}

/** What Stryker loads from this file. */
export const strykerPlugins: readonly object[] = [
  { kind: 'Checker', name: 'sample', factory: Object.assign(sampleChecker, { inject: ['options'] }) },
]
