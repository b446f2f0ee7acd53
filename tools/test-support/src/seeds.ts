/**
 * The seeds of a random test: `count` of them from `first` on. A test with one long run takes the first.
 *
 *     GOMQ_FIRST_SEED=5000    as many seeds, from 5000 on
 *     GOMQ_SEED=7,7,12        only these seeds, to repeat a failure
 *
 * @param found  seeds that have found a bug, and run with every range
 */
export function seedsOf(first: number, count = 1, found: readonly number[] = []): [number, ...number[]] {
  const { GOMQ_SEED, GOMQ_FIRST_SEED } = process.env
  const from = GOMQ_FIRST_SEED ? parseSeed(GOMQ_FIRST_SEED) : first
  const range = Array.from({ length: count }, (_, i) => from + i)
  const [seed = from, ...others] = GOMQ_SEED ? GOMQ_SEED.split(',').map(parseSeed) : new Set([...range, ...found])
  return [seed, ...others]
}

function parseSeed(text: string): number {
  if (/^-?\d+$/.test(text)) return Number(text)
  throw new Error(`'${text}' is not a seed; GOMQ_FIRST_SEED takes a whole number, and GOMQ_SEED a list such as 7,12`)
}
