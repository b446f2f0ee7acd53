import type { BatchesAtRisk, Commands, WantedFloor } from '@gomq/engine'
import { GomqError, type Offset, type RetentionPolicy, TRANSIENT_TTL_MS } from '@gomq/protocol'
import type { Log, SurveyRules } from '@gomq/storage'

/** Runs a command for policies on the leader. Settles when its records have committed. */
export type PolicyCommand = <T>(run: (policies: Commands['policies'], nowMs: number) => T) => Promise<T>

/** What {@link raiseFloors} works with. */
export interface FloorRaising {
  readonly log: Log
  readonly policies: PolicyCommand
  nowMs(): number
  isStopped(): boolean
}

/**
 * Raises the floors that a survey wants. First reads which messages they take from groups, because afterwards any
 * broker may remove them. A long search raises the floors in several steps.
 *
 * Must be called even without floors: before anything is removed, the engine records what consumers work on.
 */
export async function raiseFloors(parts: FloorRaising, floors: readonly WantedFloor[], version: number): Promise<void> {
  await raiseInSteps(
    parts,
    (policies) => policies.doomedBy(floors),
    (policies, nowMs, doomed) => policies.handleSurvey(floors, version, nowMs, doomed),
  )
}

/**
 * Like {@link raiseFloors}, for transient batches. Those that are finished or have expired go.
 * @param isDiskShort  whether all others go too
 */
export async function raiseTransientFloor(parts: FloorRaising, isDiskShort: boolean): Promise<void> {
  const { log, nowMs } = parts
  const before = isDiskShort ? log.highWatermark : await log.offsetForTime(nowMs() - TRANSIENT_TTL_MS + 1)
  await raiseInSteps(
    parts,
    ({ transient }) => transient.doomedBy(before),
    ({ transient }, atMs, doomed) => transient.handleSurvey(before, atMs, doomed),
  )
}

async function raiseInSteps(
  parts: FloorRaising,
  begin: (policies: Commands['policies']) => BatchesAtRisk,
  raise: (policies: Commands['policies'], nowMs: number, doomed: BatchesAtRisk) => unknown,
): Promise<void> {
  for (let reached = -1; !parts.isStopped();) {
    const doomed = await parts.policies(begin)
    await search(parts, doomed)
    if (parts.isStopped()) return
    await parts.policies((policies, nowMs) => raise(policies, nowMs, doomed))
    // If a search ends where the last one did, the engine has not raised the floors.
    if (doomed.searchedTo === Number.POSITIVE_INFINITY || doomed.searchedTo <= reached) return
    reached = doomed.searchedTo
  }
}

/** For each policy with `keepAckedMs`, the offset below which its messages are old enough. */
export async function agedFloors(
  log: Pick<Log, 'offsetForTime'>,
  { rules, nowMs }: Pick<SurveyRules, 'rules' | 'nowMs'>,
): Promise<WantedFloor[]> {
  const floors: WantedFloor[] = []
  for (const { filter, keepAckedMs } of rules.map(({ policy }) => policy))
    if (keepAckedMs !== undefined)
      floors.push({ filter, before: 0 as Offset, agedBefore: await log.offsetForTime(nowMs - keepAckedMs + 1) })
  return floors
}

/** The policy with half of its limits of age, size and count. What it would remove is at risk. */
export function halved(policy: RetentionPolicy): RetentionPolicy {
  const half = (limit: number | null) => limit && Math.ceil(limit / 2)
  const { maxAgeMs, maxBytes, maxCount } = policy
  return { ...policy, maxAgeMs: half(maxAgeMs), maxBytes: half(maxBytes), maxCount: half(maxCount) }
}

async function search({ log, nowMs, isStopped }: FloorRaising, doomed: BatchesAtRisk): Promise<void> {
  for (let read = doomed.nextRead; read !== undefined && !isStopped(); read = doomed.nextRead) {
    try {
      const { batches, nextOffset } = await log.read({
        ...read,
        from: Math.max(read.from, log.logStartOffset) as Offset,
      })
      doomed.handleRead(batches, nextOffset > read.from ? nextOffset : doomed.range.to, nowMs())
    } catch (error) {
      if (!(error instanceof GomqError) || error.code !== 'CORRUPT_BATCH') throw error
      // Damage must not stop retention, or the disk would fill. The messages behind it are not counted.
      doomed.handleRead([], doomed.range.to, nowMs())
    }
  }
}
