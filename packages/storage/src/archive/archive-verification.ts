import { baseOffsetOf, GomqError, type Offset } from '@gomq/protocol'
import type { Finding, OnProgress, Severity } from '../inspection/finding.js'
import { partKeysOf, readBase, readSnapshotPart } from './archive-base.js'
import { folderPrefix } from './archive-keys.js'
import { chainOf, listBases, listObjects, replayableOffsets } from './archive-listing.js'
import { fetchAhead, missingText, orDamage } from './archive-reading.js'
import type { ArchivedLog } from './archive-record.js'
import { readErasures } from './archived-erasures.js'
import { readBatches } from './batches-object.js'
import { EMPTY_BASE, firstBase, linksTo } from './restore-plan.js'

/** The result of a check of one log in an archive. The `file` of a finding is a key. */
export interface ArchiveVerification {
  readonly findings: readonly Finding[]
  readonly isDamaged: boolean
  readonly objects: number
  readonly bases: number
  readonly bytes: number
  /** Times of the first and the last moment that the archive has, ms since 1970. */
  readonly firstTimeMs: number
  readonly lastTimeMs: number
  readonly logEndOffset: Offset
}

interface Check {
  readonly key: string
  readonly bytes: number
  readonly from?: Offset
  readonly to?: Offset
  readonly read: () => Promise<unknown>
}

/**
 * Fetches and verifies every object that a restore or an export may need, and looks for gaps.
 * @param erases  whether a batch records an erasure
 */
export async function verifyArchive(
  log: ArchivedLog,
  erases: (batch: Uint8Array) => boolean,
  onProgress?: OnProgress,
): Promise<ArchiveVerification> {
  const findings: Finding[] = []
  const find = (severity: Severity, file: string, what: string, { from, to }: { from?: Offset; to?: Offset } = {}) => {
    const offsets = from === undefined ? undefined : ([from, to ?? null] as const)
    findings.push({ severity, file, what, offsets, bytes: undefined, batches: undefined, topics: undefined })
  }
  const bases = await listBases(log)
  const objects = await listObjects(log)
  const checks = new Map<string, Check>()
  let lastErasure = -1
  const readKey = async (key: string) => {
    const erasure = (await readBatches(log, key)).findLast(erases)
    if (erasure !== undefined) lastErasure = Math.max(lastErasure, baseOffsetOf(erasure))
  }
  const add = (check: Omit<Check, 'read'>, read: Check['read'] = () => readKey(check.key)) =>
    checks.set(check.key, { ...check, read })
  for (const object of objects) add(object)
  const failed: [Omit<Check, 'read'>, GomqError][] = []
  for (const listed of bases) {
    const base = await orDamage(readBase(log, listed.key))
    if (base instanceof GomqError) failed.push([listed, base])
    else {
      for (const part of base.snapshot?.parts ?? []) add(part, () => readSnapshotPart(log, part))
      for (const part of base.segments.flatMap(({ parts }) => parts)) add(part)
    }
  }
  const all = [...checks.values()]
  const bytes = all.reduce((sum, check) => sum + check.bytes, 0)
  let doneBytes = 0
  const run = ({ read }: Check) => orDamage(read().then(() => undefined))
  for await (const [check, error] of fetchAhead(all, ({ bytes }) => bytes, run)) {
    if (error !== undefined) failed.push([check, error])
    onProgress?.((doneBytes += check.bytes), bytes)
  }

  const erasures = await orDamage(readErasures(log))
  const lists = folderPrefix(log.logId, 'erasures')
  if (erasures instanceof GomqError) find('damage', lists, erasures.message)
  else if (erasures.erasedAt <= lastErasure)
    find(
      'damage',
      lists,
      'the newest list of erasures is missing, so erased messages may come back; a restart of the leader stores it again',
    )

  // A running broker may have joined or removed objects meanwhile, so only what is needed now counts.
  const needed = failed.length > 0 ? await neededKeys(log) : undefined
  for (const [check, { message }] of failed) if (needed?.has(check.key)) find('damage', check.key, message, check)
  const folder = folderPrefix(log.logId, 'batches')
  const start = objects.reduce((start, { from }) => Math.min(start, from), Number.POSITIVE_INFINITY) as Offset
  const inner = chainOf(objects, start).filter(({ object }) => object === undefined)
  const blocking = linksTo({}, bases.at(-1) ?? EMPTY_BASE, objects).filter(({ object }) => object === undefined)
  for (const gap of new Map([...inner, ...blocking].map((gap) => [gap.from, gap])).values())
    find('damage', folder, missingText(log, gap.from, gap.to), gap)
  const first = firstBase(bases, objects)
  const thinned = replayableOffsets(objects).gaps(first?.batchesFrom ?? 0, objects.at(-1)?.to ?? 0)
  for (let i = 0; i < thinned.length; i += 2) {
    const from = thinned[i] as Offset
    const to = bases.find(({ batchesFrom }) => batchesFrom >= thinned[i + 1]!)?.endOffset
    if (to !== undefined && !findings.some(({ offsets }) => offsets?.[0] === from))
      find('harmless', folder, 'these moments cannot be restored: the log was cleaned before it was copied', {
        from,
        to,
      })
  }
  return {
    findings,
    isDamaged: findings.some(({ severity }) => severity === 'damage'),
    objects: all.length,
    bases: bases.length,
    bytes,
    firstTimeMs: Math.max(first?.timeMs ?? 0, objects[0]?.firstTimeMs ?? 0),
    lastTimeMs: objects.reduce((timeMs, { lastTimeMs }) => Math.max(timeMs, lastTimeMs), 0),
    logEndOffset: objects.at(-1)?.to ?? (0 as Offset),
  }
}

async function neededKeys(log: ArchivedLog): Promise<Set<string>> {
  const bases = await listBases(log)
  const keys = new Set([...bases, ...(await listObjects(log))].map(({ key }) => key))
  for (const listed of bases) {
    const base = await orDamage(readBase(log, listed.key))
    if (base instanceof GomqError) continue
    for (const key of partKeysOf(base)) keys.add(key)
  }
  return keys
}
