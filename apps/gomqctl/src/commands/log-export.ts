import { appendTimeMsOf, isControl, type Offset, topicMatches, topicOf } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { dumpLog } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { exportedMessage } from '../messages/exported-message.js'
import { storedRecordsOf } from '../messages/stored-records.js'
import { Exit, ExitCode } from '../output/exit.js'
import type { Notes } from '../output/notes.js'
import { Output } from '../output/output.js'
import { messagesText } from '../output/units.js'
import type { LogPlace, LogRequest } from '../program/log-request.js'

/**
 * Prints the messages of a data directory or a backup, one per line, for `log import`. Reports what cannot be read, and
 * then exits with code 65.
 */
export async function exportMessages(
  { directory, topics, from, to, live = false }: Extract<LogRequest, { action: 'export' }>,
  notes: Notes,
): Promise<void> {
  let hasReader = true
  const output = new Output(process.stdout, () => (hasReader = false))
  let count = 0
  let unreadable = 0
  const warn = (text: string) => {
    unreadable++
    notes.warn(text)
  }
  const range = {
    ...(from?.offset !== undefined && { from: from.offset as Offset }),
    ...(to?.offset !== undefined && { to: to.offset as Offset }),
  }
  for await (const piece of dumpLog({ fs: nodeFileSystem(), directory, crc32, isLive: live, ...range })) {
    if (piece.kind === 'damage') {
      warn(
        `offsets ${piece.offsets[0]} to ${piece.offsets[1] ?? '?'} cannot be read; see gomqctl log verify ${directory}`,
      )
      continue
    }
    const { batch } = piece
    if (to?.timeMs !== undefined && appendTimeMsOf(batch) >= to.timeMs) break
    if (isControl(batch) || isBefore(batch, from)) continue
    if (topics.length > 0 && !topics.some((filter) => topicMatches(filter, topicOf(batch)))) continue
    for (const record of storedRecordsOf(batch)) {
      if (record.offset < (from?.offset ?? 0) || record.offset >= (to?.offset ?? Number.POSITIVE_INFINITY)) continue
      if ('reason' in record) {
        warn(`the record at offset ${record.offset} cannot be read: ${record.reason}`)
        continue
      }
      count++
      const room = output.write(Buffer.from(`${JSON.stringify(exportedMessage(batch, record))}\n`))
      if (room !== undefined) await room
    }
    if (!hasReader) return
  }
  await output.flush()
  notes.report(`${messagesText(count)} exported`)
  if (unreadable > 0) throw new Exit(ExitCode.DATA)
}

function isBefore(batch: Uint8Array, from: LogPlace | undefined): boolean {
  return from?.timeMs !== undefined && appendTimeMsOf(batch) < from.timeMs
}
