import type { Offset } from '@gomq/protocol'

/** What the key of an object with batches says. */
export interface BatchesName {
  /** The half-open range of offsets that the object covers. Unless it is thinned, no atomic unit crosses its ends. */
  readonly from: Offset
  readonly to: Offset
  /** Append times of the first and the last batch that the log had in this range; 0 if it had none. */
  readonly firstTimeMs: number
  readonly lastTimeMs: number
  /**
   * Whether the range was cleaned before it was copied. Messages and control records may be missing then, so an export
   * can use the object, but a restore cannot.
   */
  readonly isThinned: boolean
}

/** What the key of a base says. */
export interface BaseName {
  /** A restore from this base must reach at least this offset. */
  readonly endOffset: Offset
  /** The earliest moment that the base can restore: the append time of the last batch below `endOffset`. */
  readonly timeMs: number
  /** A restore needs the archived batches from here on. The base itself has those below. */
  readonly batchesFrom: Offset
}

/** The folders of a log in the archive. */
export type ArchiveFolder = 'batches' | 'bases' | 'parts' | 'erasures'

/** The prefix of a log's keys. A broker has one log, which is shard 0. */
export function logPrefix(logId: string): string {
  return `${logId}/0/`
}

/** The prefix of the keys in one folder of a log. */
export function folderPrefix(logId: string, folder: ArchiveFolder): string {
  return `${logPrefix(logId)}${folder}/`
}

/** Numbers with 16 digits each, so that keys sort like their first number. */
export function numbersName(...numbers: readonly number[]): string {
  return numbers.map((number) => String(Math.floor(number)).padStart(16, '0')).join('-')
}

/** The numbers in the last name of a key; none if it is not a name of the archive. */
export function numbersOf(key: string): number[] {
  const [, numbers] = /\/(\d{16}(?:-\d{16})*)(?:\.thinned)?$/.exec(key) ?? []
  return numbers?.split('-').map(Number) ?? []
}

/** The key of an object with batches. It begins with the end offset, so that a listing can begin at an offset. */
export function batchesKey(logId: string, { from, to, firstTimeMs, lastTimeMs, isThinned }: BatchesName): string {
  return `${folderPrefix(logId, 'batches')}${numbersName(to, from, firstTimeMs, lastTimeMs)}${isThinned ? '.thinned' : ''}`
}

/** Undefined if the key is not that of an object with batches. */
export function batchesNameOf(key: string): BatchesName | undefined {
  const [to, from, firstTimeMs, lastTimeMs] = numbersOf(key) as [Offset, Offset, number, number?]
  if (lastTimeMs === undefined) return undefined
  return { from, to, firstTimeMs, lastTimeMs, isThinned: key.endsWith('.thinned') }
}

/** The key of a base's manifest. */
export function baseKey(logId: string, { endOffset, timeMs, batchesFrom }: BaseName): string {
  return `${folderPrefix(logId, 'bases')}${numbersName(endOffset, timeMs, batchesFrom)}`
}

/** Undefined if the key is not that of a base. */
export function baseNameOf(key: string): BaseName | undefined {
  const [endOffset, timeMs, batchesFrom] = numbersOf(key) as [Offset, number, Offset?]
  return batchesFrom === undefined ? undefined : { endOffset, timeMs, batchesFrom }
}
