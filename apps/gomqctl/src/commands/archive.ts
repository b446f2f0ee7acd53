import type { ArchiveStatus } from '@gomq/api'
import type { Command } from 'commander'
import { printable } from '../output/format.js'
import { bytesCell } from '../output/lists.js'
import { print } from '../output/output.js'
import { roundDurationText } from '../output/units.js'
import { addAdminCommand } from '../program/command.js'

/** Adds `archive`. */
export function addArchive(program: Command): void {
  addAdminCommand(program, 'archive', {
    operation: 'getArchive',
    summary: 'print the status of the archive',
    description: 'print the last archived offset and time, the lag, and any error',
    help: `
Examples:
  gomqctl archive
  gomqctl archive --json

'gomqctl log restore' gets every message that was acknowledged up to the time that this prints.
`,
    action: async ({ call, globals }) => {
      const status = await call({})
      await print(`${globals.json ? JSON.stringify(status) : statusText(status)}\n`)
    },
  })
}

function statusText(status: ArchiveStatus): string {
  const { address, logId, archivedTo, archivedAt, highWatermark, lagSec, baseAt, bytes, gaps, error } = status
  if (address === null) return 'the broker has no archive; start it with --archive s3://BUCKET/PREFIX, or a folder'
  const timeText = (ms: number) => new Date(ms).toISOString()
  const upTo = `up to offset ${archivedTo}${archivedAt === null ? '' : ` and ${timeText(archivedAt)}`}`
  const behind = `${roundDurationText(1000 * (lagSec ?? 0))}; the log ends at offset ${highWatermark}`
  const lines = {
    address,
    log: logId,
    archived: archivedTo === null ? (logId === null ? 'not known yet' : 'nothing that can be restored yet') : upTo,
    behind: archivedTo !== null && archivedTo >= highWatermark ? 'no' : behind,
    base: baseAt === null ? null : timeText(baseAt),
    bytes: bytes === null ? null : bytesCell(bytes, true),
    gaps: gaps === 0 ? null : `${gaps} since the broker started; 'gomqctl log verify' names them`,
    error,
  }
  return Object.entries(lines)
    .flatMap(([name, text]) => (text === null ? [] : `${name.padEnd(10)}${printable(String(text))}`))
    .join('\n')
}
