import { seedsOf } from '@gomq/test-support/seeds'

/** Runs a random program for `count` seeds. The error of a program that fails names its seed. */
export function eachSeed(count: number, run: (seed: number) => void): void {
  for (const seed of seedsOf(1, count)) {
    try {
      run(seed)
    } catch (error) {
      throw new Error(`GOMQ_SEED=${seed}: ${error instanceof Error ? error.stack : String(error)}`, { cause: error })
    }
  }
}
