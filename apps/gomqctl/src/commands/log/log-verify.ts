import { crc32 } from '@gomq/protocol/node'
import { type Finding, isUnusedBackup, type Verification, verifyBackup, verifyDirectory } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { Exit, ExitCode } from '../../output/exit.js'
import { printable } from '../../output/format.js'
import { print } from '../../output/output.js'
import { Progress } from '../../output/progress.js'
import type { Reporter } from '../../output/reporter.js'
import { tableOf } from '../../output/table.js'
import type { OutputOptions } from '../../program/options.js'

/** Maximum width of the column with topics on a terminal. */
const TOPICS_COLUMNS = 40
const HEAD = ['SEVERITY', 'FILE', 'BYTES', 'OFFSETS', 'BATCHES', 'TOPICS', 'WHAT']

/** Checks a data directory and prints the findings. Exits with code 65 if something is damaged. */
export async function verify(
  { directory, live }: { readonly directory: string; readonly live: boolean },
  options: OutputOptions,
  reporter: Reporter,
): Promise<void> {
  const progress = new Progress(process.stderr)
  const fs = nodeFileSystem()
  let verification: Verification
  try {
    // A restore compares every file with the backup's manifest. So in a backup any damage counts, even damage that a
    // broker would repair when it starts.
    if (await isUnusedBackup(fs, directory, crc32)) await verifyBackup({ fs, backup: directory, crc32 })
    verification = await verifyDirectory({
      fs,
      directory,
      crc32,
      isLive: live,
      onProgress: (done, total) => progress.update(done, total),
    })
  } finally {
    progress.stop()
  }
  const text = findingsText(verification, process.stdout.isTTY, options.json)
  await print(text)
  reporter.report(summaryText(verification))
  if (verification.isDamaged) {
    reporter.hint(`see what can be saved with gomqctl log repair ${directory}`)
    throw new Exit(ExitCode.DATA)
  }
}

/** Formats the findings for output: a table, tab-separated fields, or JSON with a summary at the end. */
export function findingsText(verification: Verification, isTable: boolean, isJson: boolean): string {
  const { findings, isDamaged, segments, batches, records, bytes, logStartOffset, logEndOffset, snapshots } =
    verification
  if (isJson) {
    const summary = { isDamaged, segments, batches, records, bytes, logStartOffset, logEndOffset, snapshots }
    return [...findings, summary].map((each) => `${JSON.stringify(each)}\n`).join('')
  }
  return findingsTable(findings, isTable)
}

/** Formats findings as a table, or as tab-separated fields. */
export function findingsTable(findings: readonly Finding[], isTable: boolean): string {
  if (findings.length === 0) return ''
  const rows = findings.map((finding) => rowOf(finding, isTable))
  return isTable ? `${tableOf(HEAD, rows)}\n` : rows.map((row) => `${row.join('\t')}\n`).join('')
}

/** A one-line summary of the directory's size and state. */
export function summaryText(verification: Verification): string {
  const { isDamaged, findings, segments, batches, records, bytes, logStartOffset, logEndOffset } = verification
  const size = [
    counted(segments, 'segment'),
    counted(batches, 'batch', 'batches'),
    counted(records, 'record'),
    `${bytes} bytes`,
  ].join(', ')
  const count = findings.filter(({ severity }) => severity !== 'harmless').length
  const state = isDamaged ? `damaged in ${count === 1 ? 'one place' : `${count} places`}` : 'clean'
  return `offsets ${logStartOffset} to ${logEndOffset}: ${size}; ${state}`
}

/** A finding in one line. */
export function findingText(finding: Finding): string {
  const [, file, bytes, offsets, batches, topics, what] = rowOf(finding, false)
  const parts = [
    offsets === '' ? '' : `offsets ${offsets}`,
    bytes === '' ? '' : `bytes ${bytes}`,
    batches === '' ? '' : `batches ${batches}`,
    topics === '' ? '' : `topics ${topics}`,
  ]
  return [`${file}: ${what}`, ...parts.filter((part) => part !== '')].join(', ')
}

function rowOf({ severity, file, bytes, offsets, batches, topics, what }: Finding, isTable: boolean): string[] {
  const range = (pair: readonly [number, number | null] | undefined) =>
    pair === undefined ? '' : `${pair[0]}..${pair[1] ?? '?'}`
  const names = (topics ?? []).map(printable).join(' ')
  const shortened = isTable && names.length > TOPICS_COLUMNS ? `${names.slice(0, TOPICS_COLUMNS - 1)}…` : names
  return [severity, printable(file), range(bytes), range(offsets), String(batches ?? ''), shortened, what]
}

function counted(count: number, one: string, many: string = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`
}
