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
