import { crc32, systemRandom } from '@gomq/protocol/node'
import { type BackupManifest, backUp, backUpNext, restore, verifyBackup } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { print } from '../../output/output.js'
import { withProgress } from '../../output/progress.js'
import type { Reporter } from '../../output/reporter.js'
import type { OutputOptions } from '../../program/options.js'

/** Options of `log backup`. */
export interface BackupFlags {
  readonly verify?: boolean
  /** If set, the target holds a series of backups, and this many are kept. Otherwise it holds only this backup. */
  readonly keep?: number
}

/** Copies a data directory into a new one. The broker may be running. */
export async function backup(
  { directory, target, verify = false, keep }: { readonly directory: string; readonly target: string } & BackupFlags,
  options: OutputOptions,
  reporter: Reporter,
): Promise<void> {
  const fs = nodeFileSystem()
  if (keep !== undefined) {
    const next = await withProgress((onProgress) =>
      backUpNext({
        fs,
        directory,
        series: target,
        keep,
        isVerified: verify,
        crc32,
        random: systemRandom,
        nowMs: Date.now(),
        onProgress,
      }),
    )
    const { manifest, sharedBytes, previous, damaged, removed } = next
    await report(manifest, options, { directory: next.directory, sharedBytes, removed })
    for (const name of damaged)
      reporter.warn(
        `the backup ${previous} is damaged: ${name} has changed since it was written; the new backup has a fresh copy`,
      )
    const shared = previous === undefined ? '' : `, ${sharedBytes} of them shared with ${previous}`
    reporter.report(`${text(manifest)}${shared}, in ${next.directory}${verify ? ' and read again' : ''}`)
    if (removed.length > 0) reporter.report(`removed: ${removed.join(', ')}`)
    return
  }
  const manifest = await withProgress((onProgress) =>
    backUp({ fs, directory, target, crc32, random: systemRandom, nowMs: Date.now(), onProgress }),
  )
  if (verify) await withProgress((onProgress) => verifyBackup({ fs, backup: target, crc32, onProgress }))
  await report(manifest, options)
  reporter.report(`${text(manifest)} copied to ${target}${verify ? ' and read again' : ''}`)
}

/** Creates a data directory from a backup. */
export async function restoreBackup(
  { backup, directory }: { readonly backup: string; readonly directory: string },
  options: OutputOptions,
  reporter: Reporter,
): Promise<void> {
  const fs = nodeFileSystem()
  const { manifest, nextOffset } = await withProgress((onProgress) =>
    restore({ fs, backup, directory, crc32, random: systemRandom, nowMs: Date.now(), onProgress }),
  )
  await report(manifest, options, { nextOffset })
  reporter.report(
    `${text(manifest)} restored to ${directory}, from a backup of ${timeText(manifest)}; the next message gets offset ${nextOffset}, above all offsets that were used since`,
  )
}

async function report(manifest: BackupManifest, { json }: OutputOptions, more: object = {}): Promise<void> {
  if (!json) return
  const { logStartOffset, logEndOffset, files } = manifest
  const result = {
    createdAt: timeText(manifest),
    logStartOffset,
    logEndOffset,
    files: files.length,
    bytes: bytesOf(manifest),
    ...more,
  }
  await print(`${JSON.stringify(result)}\n`)
}

function text(manifest: BackupManifest): string {
  const { logStartOffset, logEndOffset, files } = manifest
  return `offsets ${logStartOffset} to ${logEndOffset}: ${files.length} files, ${bytesOf(manifest)} bytes`
}

function bytesOf({ files }: BackupManifest): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0)
}

function timeText({ createdAtMs }: BackupManifest): string {
  return new Date(createdAtMs).toISOString()
}
