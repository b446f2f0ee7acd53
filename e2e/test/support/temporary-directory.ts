import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'

/** A new empty folder that is removed when the current test ends. Not for concurrent tests. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-test-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}
