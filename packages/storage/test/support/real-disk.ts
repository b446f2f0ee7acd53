import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { onTestFinished } from 'vitest'
import type { Log } from '../../src/log.js'
import type { LogOptions } from '../../src/log-options.js'
import { nodeFileSystem } from '../../src/node/node-file-system.js'
import { openLog } from '../../src/open-log.js'

/** A new directory, which is removed after the test. */
export function temporaryDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'gomq-storage-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  return directory
}

/** Opens a log on the real disk. A failure of the log fails the test. */
export function openRealLog(directory: string, options: Partial<LogOptions>): Promise<Log> {
  return openLog({
    fs: nodeFileSystem(),
    directory,
    crc32,
    random: new SeededRandom(1),
    onSynced: () => undefined,
    onFailure: (error) => {
      throw error
    },
    ...options,
  })
}
