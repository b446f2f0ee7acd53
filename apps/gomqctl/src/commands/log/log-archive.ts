import { existsSync, statSync } from 'node:fs'
import { erasesIn, lateErasureBatches, redactedBatch } from '@gomq/engine'
import { appendTimeMsOf, DELAYED_PREFIX, isOfQueue, RESULTS_PREFIX, topicOf } from '@gomq/protocol'
import { crc32, inflate, systemRandom } from '@gomq/protocol/node'
import {
  type ArchivedLog,
  dumpArchive,
  listLogs,
  listObjects,
  readReceipt,
  restoreArchive,
  SKIPPED_OFFSETS_MIN,
  verifyArchive,
} from '@gomq/storage/archive'
import { isUrl, nodeFileSystem, openStore } from '@gomq/storage/node'
import { ExportWriter } from '../../messages/export-writer.js'
import { storedRecordsOf } from '../../messages/stored-records.js'
import { loadState } from '../../messages/stored-state.js'
import { Exit, ExitCode, usageError } from '../../output/exit.js'
import { timeText } from '../../output/format.js'
import { print } from '../../output/output.js'
import { withProgress } from '../../output/progress.js'
import type { Reporter } from '../../output/reporter.js'
import type { LogPoint, OutputOptions } from '../../program/options.js'
import { unixTimeAmong } from '../../program/unix-times.js'
import { findingsTable } from './log-verify.js'

/** Without a terminal, a restore reports its progress in a line this often. */
const PROGRESS_LINE_MS = 10_000

/** The logs at one address; at least one. */
type Logs = readonly ArchivedLog[]

/** The option that chooses one of several logs at an address. */
export interface ArchiveFlags {
  readonly log?: string
}

/**
 * Runs `onArchive` if the address is that of an archive, and `onDirectory` if it may be a data directory or a backup.
 * @throws GomqError INVALID_ARGUMENT  the bucket has no log, or none with this id
 */
export async function onArchiveOr(
  address: string,
  { log: wanted }: ArchiveFlags,
  onArchive: (logs: Logs) => Promise<void>,
  onDirectory: () => Promise<void>,
): Promise<void> {
  const store = await openStore(address)
  try {
    const ids = isUrl(address) || mayBeArchive(address) ? await listLogs(store) : []
    if (ids.length === 0 && !isUrl(address) && wanted === undefined) return await onDirectory()
    if (ids.length === 0) throw usageError(`there is no archive at ${address}; name the address of gomq --archive`)
    const logs = ids.map((logId) => ({ store, logId, crc32 }))
    const chosen =
      wanted === 'latest' ? [await latestOf(logs)] : logs.filter(({ logId }) => logId === (wanted ?? logId))
    if (chosen.length === 0) throw usageError(`${address} has no log ${wanted}; it has ${ids.join(', ')}`)
    await onArchive(chosen)
  } finally {
    store.close()
  }
}

function mayBeArchive(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory() && !existsSync(`${path}/log`)
}

/** The times of the first and the last batch of a log. */
async function timesOf(log: ArchivedLog): Promise<[firstMs: number, lastMs: number]> {
  const times = (await listObjects(log))
    .flatMap(({ firstTimeMs, lastTimeMs }) => [firstTimeMs, lastTimeMs])
    .filter(Boolean)
  return [times[0] ?? 0, times.at(-1) ?? 0]
}

/** The log that was written last. */
async function latestOf(logs: Logs): Promise<ArchivedLog> {
  const ends: number[] = []
  for (const log of logs) ends.push((await timesOf(log))[1])
  return logs[ends.indexOf(Math.max(...ends))]!
}

/** @throws GomqError INVALID_ARGUMENT  there are several logs; the message describes them */
async function onlyLog(logs: Logs): Promise<ArchivedLog> {
  if (logs.length === 1) return logs[0]!
  let text = `${logs[0]!.store.address} has ${logs.length} logs; choose one, or --log latest:`
  for (const log of logs)
    text += `\n  --log ${log.logId}   ${(await timesOf(log)).map((ms) => timeText(ms)).join(' to ')}`
  throw usageError(text)
}

/** @throws GomqError INVALID_ARGUMENT  see {@link unixTimeAmong} */
async function refuseUnixTime(log: ArchivedLog, places: Record<string, LogPoint>): Promise<void> {
  const mistake = await unixTimeAmong(places, async (offset) => {
    // A restored log has skipped the offsets of its longest object.
    const objects = (await listObjects(log)).filter(({ from, to }) => to - from < SKIPPED_OFFSETS_MIN)
    return objects.some(({ from, to }) => from <= offset && offset <= to)
  })
  if (mistake !== undefined) throw usageError(mistake)
}

/**
 * Whether the same command has made the directory before; if so, says it. A broker may have run on the directory since,
 * and have added a log to the archive. The archive is not asked, so it may be away.
 */
export async function reportIfRestored(
  address: string,
  { directory, to = {}, log = 'latest' }: { readonly directory: string; readonly to?: LogPoint } & ArchiveFlags,
  { json }: OutputOptions,
  reporter: Reporter,
): Promise<boolean> {
  const receipt = await readReceipt({ fs: nodeFileSystem(), directory, crc32 })
  if (receipt === undefined) return false
  const store = await openStore(address)
  store.close()
  const isSameLog = receipt.address === store.address && (log === 'latest' || log === receipt.logId)
  if (!isSameLog || receipt.to.offset !== to.offset || receipt.to.timeMs !== to.timeMs) return false
  const { logId, timeMs, logStartOffset, logEndOffset, nextOffset } = receipt
  const answer = { log: logId, time: timeText(timeMs), logStartOffset, logEndOffset, nextOffset, wasRestored: true }
  if (json) await print(`${JSON.stringify(answer)}\n`)
  reporter.warn(`${directory} was restored from this archive before, as of ${answer.time}; nothing was changed`)
  return true
}

/** Creates a data directory from an archive. */
export async function restoreFromArchive(
  logs: Logs,
  { directory, to = {} }: { readonly directory: string; readonly to?: LogPoint },
  { json }: OutputOptions,
  reporter: Reporter,
): Promise<void> {
  const log = await onlyLog(logs)
  await refuseUnixTime(log, { to })
  const nowMs = Date.now()
  let lineMs = nowMs
  const { timeMs, ...restored } = await withProgress((showBar) =>
    restoreArchive({
      log,
      to,
      directory,
      fs: nodeFileSystem(),
      crc32,
      inflate,
      random: systemRandom,
      nowMs,
      redact: redactedBatch,
      recordErasures: async (ranges) =>
        lateErasureBatches((await loadState(directory, () => true)).state, ranges, nowMs, crc32),
      onWarning: (text) => reporter.warn(text),
      onProgress(done, total) {
        showBar(done, total)
        if (process.stderr.isTTY || Date.now() - lineMs < PROGRESS_LINE_MS) return
        lineMs = Date.now()
        reporter.report(`${Math.floor((100 * done) / total)}% of ${total} bytes restored`)
      },
    }),
  )
  const { logStartOffset, logEndOffset, nextOffset, resumedAt } = restored
  if (json) await print(`${JSON.stringify({ log: log.logId, time: timeText(timeMs), ...restored })}\n`)
  if (resumedAt !== undefined) reporter.report(`an earlier restore was continued at offset ${resumedAt}`)
  reporter.report(
    `offsets ${logStartOffset} to ${logEndOffset} restored to ${directory}, as of ${timeText(timeMs)}; the next message gets offset ${nextOffset}, above all offsets that were used since`,
  )
}

/** Prints the messages of an archive for `log import`. Reports what cannot be read, and then exits with code 65. */
export async function exportFromArchive(
  logs: Logs,
  { topics, from = {}, to = {} }: { readonly topics: readonly string[]; from?: LogPoint; to?: LogPoint },
  reporter: Reporter,
): Promise<void> {
  const log = await onlyLog(logs)
  await refuseUnixTime(log, { from, to })
  const writer = new ExportWriter(reporter, topics)
  let thinned = 0
  let hasMetQueue = false
  // A delayed message is in the log again when it is due.
  const wants = (topic: string) =>
    topic !== '' && !topic.startsWith(DELAYED_PREFIX) && !topic.startsWith(RESULTS_PREFIX) && writer.selects(topic)
  const isWithin = (value: number, start = 0, end = Number.POSITIVE_INFINITY) => value >= start && value < end
  for await (const piece of dumpArchive({ log, inflate, from, to, wants })) {
    if (piece.kind === 'damage') writer.warn(piece.problem)
    else if (piece.kind === 'thinned') thinned = piece.to
    else
      for (const batch of piece.batches.filter((batch) => isWithin(appendTimeMsOf(batch), from.timeMs, to.timeMs)))
        for (const record of storedRecordsOf(batch)) {
          if (!isWithin(record.offset, from.offset, to.offset)) continue
          const isJob = isOfQueue(topicOf(batch))
          hasMetQueue ||= isJob
          const drained = isJob ? undefined : writer.write(batch, record)
          if (drained !== undefined) await drained
        }
    if (!writer.hasReader) return
  }
  await writer.flush()
  if (thinned > 0)
    reporter.warn(`below offset ${thinned}, the archive may lack messages that retention had removed first`)
  if (hasMetQueue)
    reporter.warn(
      "the jobs of queues are left out, because their states are not known; use 'gomqctl log restore', and export that directory",
    )
  writer.report()
}

/** Checks the logs of an archive and prints the findings. Exits with code 65 if something is missing or damaged. */
export async function verifyLogs(logs: Logs, { json }: OutputOptions, reporter: Reporter): Promise<void> {
  let isAnyDamaged = false
  for (const log of logs) {
    const { findings, firstTimeMs, lastTimeMs, ...rest } = await withProgress((show) =>
      verifyArchive(log, erasesIn, show),
    )
    const { isDamaged, objects, bases, bytes } = rest
    const [from, to] = [timeText(firstTimeMs), timeText(lastTimeMs)]
    const lines = [...findings, { log: log.logId, from, to, ...rest }].map((each) => `${JSON.stringify(each)}\n`)
    await print(json ? lines.join('') : findingsTable(findings, process.stdout.isTTY))
    reporter.report(
      `log ${log.logId}, ${from} to ${to}: objects ${objects}, bases ${bases}, bytes ${bytes}; ${isDamaged ? 'damaged' : 'clean'}`,
    )
    isAnyDamaged ||= isDamaged
  }
  if (isAnyDamaged) throw new Exit(ExitCode.DATA)
}
