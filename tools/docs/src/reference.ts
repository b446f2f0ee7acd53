import { readdirSync, readFileSync } from 'node:fs'
import { ERROR_TABLE, PACKET_TABLES } from '../../../packages/protocol/src/index.js'
import { type PacketDoc, packetDocs } from './packet-docs.js'
import { markdownTable } from './printed-block.js'

const PACKETS = new URL('../../../packages/protocol/src/packets/', import.meta.url)

/** Every packet with its fields, ordered by packet number. */
export function printPackets(): string {
  const docs = new Map<string, PacketDoc>()
  for (const file of readdirSync(PACKETS))
    for (const [name, doc] of packetDocs(readFileSync(new URL(file, PACKETS), 'utf8'))) docs.set(name, doc)
  return Object.entries(PACKET_TABLES)
    .map(([type, { name, fields }]) => {
      const doc = docs.get(name)
      const rows = Object.entries(fields).map(([field, { description }], i) => [
        i + 1,
        `\`${field}\``,
        inNotation(description),
        doc?.fields.get(field) ?? '',
      ])
      return `### ${type} ${name}\n\n${doc?.summary ?? ''}\n\n${markdownTable(['#', 'field', 'on the wire', 'meaning'], rows)}`
    })
    .join('\n\n')
}

/** A field's description with the short names that the page defines for the usual types. */
function inNotation(description: string): string {
  return description
    .replaceAll(`integer from 0 to ${2 ** 32 - 1}`, 'u32')
    .replaceAll(`integer from 0 to ${Number.MAX_SAFE_INTEGER}`, 'u53')
    .replaceAll(`integer from -1 to ${Number.MAX_SAFE_INTEGER}`, 'offset')
    .replace(/text of at most (\d+) characters/g, 'text($1)')
    .replace(', or nil; may be missing', ', optional')
}

/** Every error code, with its value in each interface. */
export function printErrors(): string {
  return markdownTable(
    ['code', 'wire', 'again?', 'HTTP', 'exit', 'meaning'],
    Object.entries(ERROR_TABLE).map(([code, { wire, retriable, httpStatus, exitCode, summary }]) => [
      `\`${code}\``,
      wire,
      retriable ? 'yes' : 'no',
      httpStatus,
      exitCode,
      summary,
    ]),
  )
}
