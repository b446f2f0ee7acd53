import { randomInt } from 'node:crypto'
import { crc32 } from '@gomq/protocol/node'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { settle } from '../../src/node/settle.js'
import { simulate } from '../../src/simulation.js'

/** The seeds of the full tier. They begin above those that its other files run. */
export const fixedSeeds = (count: number): number[] => seedsOf(100, count)

/** Other seeds in each run, unless the environment names them. */
export const newSeeds = (count: number): number[] => seedsOf(randomInt(1_000_000, 1_000_000_000), count)

/** Defines a test for each seed, with all random faults. Its name has the command that repeats it. */
export function testSeeds(options: { brokers: number; hasQueue: boolean }, seeds: readonly number[]): void {
  const command = `npm run sim -- --steps 400 --brokers ${options.brokers}${options.hasQueue ? ' --queue' : ''}`
  test.for(seeds)(`no guarantee breaks in ${command} --seed %i`, async (seed) => {
    const { violations } = await simulate({ seed, steps: 400, crc32, settle, ...options })
    expect(violations).toEqual([])
  })
}
