import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect } from 'vitest'

/** Files with the expected results, stored next to a test. */
export interface GoldenFiles {
  /**
   * Compares bytes with the file `<name>.bin`. If the file is missing, it is written; after that it never changes,
   * because a released format does not change. If `CI` is set, a missing file fails the test.
   */
  expectBytes(name: string, bytes: Uint8Array): void
  /** The bytes in `<name>.bin`, which may come from an older version. */
  readBytes(name: string): Buffer
  /**
   * Compares a text with the file `<name>.txt`. With `GOMQ_UPDATE_GOLDEN=1` the file is written instead, so that the
   * difference can be reviewed.
   */
  expectText(name: string, text: string): void
}

/** @param folder  URL of the folder with the files, or of a file in it, such as `import.meta.url` */
export function goldenFiles(folder: string | URL): GoldenFiles {
  const fileOf = (name: string): string => fileURLToPath(new URL(name, folder))
  return {
    expectBytes(name, bytes) {
      const file = fileOf(`${name}.bin`)
      if (!existsSync(file)) {
        expect(process.env['CI'], `${name}.bin is missing; run the test without CI and commit the file`).toBeUndefined()
        writeFileSync(file, bytes)
      }
      expect(Buffer.from(bytes).toString('hex')).toBe(readFileSync(file).toString('hex'))
    },
    readBytes: (name) => readFileSync(fileOf(`${name}.bin`)),
    expectText(name, text) {
      const file = fileOf(`${name}.txt`)
      if (process.env['GOMQ_UPDATE_GOLDEN'] === '1') writeFileSync(file, text)
      expect(existsSync(file), `${name}.txt is missing; write it with GOMQ_UPDATE_GOLDEN=1`).toBe(true)
      expect(text).toBe(readFileSync(file, 'utf8'))
    },
  }
}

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
  if (/^\d+$/.test(text)) return Number(text)
  throw new Error(`'${text}' is not a seed; GOMQ_FIRST_SEED takes a whole number, and GOMQ_SEED a list such as 7,12`)
}
