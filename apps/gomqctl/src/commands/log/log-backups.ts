import { sizeText } from '@gomq/api'
import { crc32 } from '@gomq/protocol/node'
import { type ListedBackup, listBackups, removeOldBackups } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { Exit, ExitCode } from '../../output/exit.js'
import { print } from '../../output/output.js'
import type { Reporter } from '../../output/reporter.js'
import { tableOf } from '../../output/table.js'
import type { OutputOptions } from '../../program/options.js'

const HEAD = ['NAME', 'TIME', 'FROM', 'END', 'SIZE', 'PROBLEM']

/** Prints the backups in a directory. With `keep`, first removes the oldest ones beyond that number. */
export async function backups(
  { directory, keep }: { readonly directory: string; readonly keep?: number },
  { json }: OutputOptions,
  reporter: Reporter,
): Promise<void> {
  const fs = nodeFileSystem()
  if (keep !== undefined) {
    const removed = await removeOldBackups(fs, directory, keep, crc32)
    reporter.report(removed.length === 0 ? 'no backup is too old' : `removed: ${removed.join(', ')}`)
  }
  const found = await listBackups(fs, directory, crc32)
  await print(backupsText(found, process.stdout.isTTY, json))
  if (found.length === 0) reporter.report(`${directory} holds no backup`)
  if (found.some(({ problem }) => problem !== undefined)) throw new Exit(ExitCode.DATA)
}

/** The backups as they are printed: a table, tab-separated fields, or a line of JSON for each. */
export function backupsText(found: readonly ListedBackup[], isTable: boolean, isJson: boolean): string {
  const rows = found.map(({ name, manifest, problem }) => ({
    name,
    createdAt: manifest === undefined ? null : new Date(manifest.createdAtMs).toISOString(),
    logStartOffset: manifest?.logStartOffset ?? null,
    logEndOffset: manifest?.logEndOffset ?? null,
    bytes: manifest?.files.reduce((sum, { bytes }) => sum + bytes, 0) ?? null,
    problem: problem ?? null,
  }))
  if (isJson) return rows.map((row) => `${JSON.stringify(row)}\n`).join('')
  if (rows.length === 0) return ''
  const cells = rows.map((row) => {
    const bytes = isTable && row.bytes !== null ? sizeText(row.bytes) : row.bytes
    return Object.values({ ...row, bytes }).map((value) => String(value ?? ''))
  })
  return isTable ? `${tableOf(HEAD, cells)}\n` : cells.map((row) => `${row.join('\t')}\n`).join('')
}
