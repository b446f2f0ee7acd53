import { type Epoch, GomqError, type Offset } from '@gomq/protocol'
import type { Checkpoint } from '../checkpoint.js'
import { SEGMENT_SPAN_MAX } from '../limits.js'
import { offsetAfterLoss } from '../skipped-offsets.js'
import type { Finding } from './finding.js'
import type { SegmentInspection } from './segment-inspection.js'
import type { Inspection } from './verification.js'

/** One step of a repair. */
export type RepairStep =
  /**
   * Writes the intact batches of a segment into a cleaned segment that covers everything up to `endOffset`. With
   * `newActive`, the log continues there in a new segment.
   */
  | {
      readonly kind: 'rewrite'
      readonly segment: SegmentInspection
      readonly endOffset: Offset
      readonly newActive: boolean
    }
  /**
   * Adds a cleaned segment without batches between two others or after the last one. With `newActive`, the log
   * continues after it in a new segment.
   */
  | { readonly kind: 'skip'; readonly from: Offset; readonly to: Offset; readonly newActive: boolean }
  | { readonly kind: 'rebuildIndex'; readonly segment: SegmentInspection }
  /** Removes the index of the active segment; a start does not need it. */
  | { readonly kind: 'removeIndex'; readonly segment: SegmentInspection }
  | { readonly kind: 'removeSnapshot'; readonly name: string; readonly reason: string }

/** What a repair would do, or did, and what is lost. */
export interface RepairPlan {
  /** Descriptions of the steps, in order; empty if there is nothing to repair. */
  readonly steps: readonly string[]
  /** The damage that the check found. This data cannot be recovered. */
  readonly losses: readonly Finding[]
  /** Descriptions of the consequences. */
  readonly consequences: readonly string[]
  /** Whether the log gets a new identity. Other brokers may rely on messages that it has lost. */
  readonly isNewIdentity: boolean
  /** Range of the log after the repair. */
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
}

/** A repair plan with the steps to execute. */
export interface DecidedRepair extends RepairPlan {
  readonly actions: readonly RepairStep[]
  /** The new checkpoint without its new identity; undefined if the checkpoint stays. */
  readonly checkpoint: Omit<Checkpoint, 'storeId'> | undefined
  /** Files that are copied to a separate folder before anything changes. Paths are relative to the data directory. */
  readonly aside: readonly string[]
}

/**
 * Decides how to repair a data directory. Every intact batch keeps its offset, and lost offsets become a gap. If the
 * end of the log is or may be lost, the log continues above every offset that it may have used.
 *
 *     before:  0.log [0..99] xx [140..199]    200.log (active) [200..249] xx
 *     after:   0.1.log [0..99] gap [140..199]    200.1.log [200..249]    250.1.log [250..9000, nothing]    9000.log (active)
 *
 * @param nowMs  current time, ms since 1970
 * @throws GomqError CORRUPT_LOG  the directory cannot be repaired; the message says what to do
 */
export function decideRepair(directory: string, inspection: Inspection, nowMs: number): DecidedRepair {
  const { log, checkpoint, isCheckpointDamaged, inspectedSnapshots, findings } = inspection
  refuseWhatCannotBeDecided(directory, inspection)
  const last = log.segments.at(-1)
  const isEndLost = mayLackItsEnd(inspection)
  const logEndOffset = isEndLost ? offsetAfterLoss(knownEndOf(inspection), nowMs) : log.logEndOffset
  const actions: RepairStep[] = []
  for (const segment of log.segments) {
    const newActive = segment === last && isEndLost
    const gapTo = newActive ? logEndOffset : log.gaps.find(({ after }) => after === segment)?.toOffset
    actions.push(...stepsFor(segment, gapTo, newActive))
  }
  const { logStartOffset } = log
  const neededFrom = Math.max(logStartOffset, checkpoint?.snapshotNeededFrom ?? 0, lostSnapshotNeed(inspection))
  let hasState = neededFrom === 0
  for (const { file, endOffset, reason } of inspectedSnapshots) {
    const fits = endOffset !== undefined && endOffset <= logEndOffset && file.beginOffset >= neededFrom
    if (fits) hasState = true
    else actions.push({ kind: 'removeSnapshot', name: file.name, reason: reason ?? 'it does not fit the log' })
  }
  if (!hasState)
    throw new GomqError(
      'CORRUPT_LOG',
      `the log in ${directory} cannot be repaired: no snapshot has the state at offset ${neededFrom} or later, and the log below that offset is not complete enough to rebuild it; restore a backup with gomqctl log restore`,
    )
  const losses = findings.filter(({ severity }) => severity === 'damage')
  const isNewIdentity = losses.length > 0
  return {
    actions,
    steps: [
      ...(isNewIdentity ? ['give the log a new identity, in a new checkpoint'] : []),
      ...actions.map((step) => textOf(step)),
    ],
    losses,
    consequences: consequencesOf(inspection, losses, isEndLost),
    isNewIdentity,
    logStartOffset,
    logEndOffset,
    checkpoint: isNewIdentity
      ? {
          syncedOffset: isEndLost ? logEndOffset : (checkpoint?.syncedOffset ?? (0 as Offset)),
          epoch: checkpoint?.epoch ?? ((last?.epochStarts.at(-1)?.epoch ?? 0) as Epoch),
          logStartOffset,
          snapshotNeededFrom: Math.max(checkpoint?.snapshotNeededFrom ?? 0, lostSnapshotNeed(inspection)) as Offset,
          ...(checkpoint?.runs !== undefined && { runs: checkpoint.runs }),
        }
      : undefined,
    aside: [
      ...(isCheckpointDamaged ? ['checkpoint'] : []),
      ...actions.flatMap((step) =>
        step.kind === 'rewrite' ? [step.segment.file.name] : step.kind === 'removeSnapshot' ? [step.name] : [],
      ),
    ],
  }
}

/** The steps for one segment, and for the missing offsets from its end to `gapTo`, if there are any. */
function stepsFor(segment: SegmentInspection, gapTo: Offset | undefined, newActive: boolean): RepairStep[] {
  const { file, isActive, damages, isHeadDamaged, isPaddingDamaged, index } = segment
  const isEmpty = segment.endOffset === file.baseOffset
  // A segment with batches cannot cover more offsets than its index allows. So a gap that is too wide becomes an empty
  // segment of its own.
  const isWide = gapTo !== undefined && !isEmpty && gapTo - file.baseOffset > SEGMENT_SPAN_MAX
  const endOffset = isWide ? segment.endOffset : (gapTo ?? segment.endOffset)
  const skip: RepairStep[] = isWide ? [{ kind: 'skip', from: segment.endOffset, to: gapTo, newActive }] : []
  const isDamaged = damages.length > 0 || isHeadDamaged || isPaddingDamaged
  const isShort = endOffset > segment.endOffset || (isActive && newActive)
  if ((isDamaged || isShort) && endOffset > file.baseOffset)
    return [{ kind: 'rewrite', segment, endOffset, newActive: (isActive || newActive) && !isWide }, ...skip]
  if (isActive) return index === 'damaged' || index === 'stale' ? [{ kind: 'removeIndex', segment }] : []
  return index === 'intact' ? skip : [{ kind: 'rebuildIndex', segment }, ...skip]
}

/**
 * If the checkpoint is damaged, `snapshotNeededFrom` is unknown. Returns its upper bound: the end of the last cleaned
 * segment.
 */
function lostSnapshotNeed({ isCheckpointDamaged, log }: Inspection): number {
  if (!isCheckpointDamaged) return 0
  return log.segments.findLast(({ file }) => file.generation > 0)?.endOffset ?? 0
}

/** Whether there may have been batches after the last intact one. */
function mayLackItsEnd({ log, isCheckpointDamaged }: Inspection): boolean {
  const isEndDamaged = log.segments.at(-1)?.damages.some(({ toOffset }) => toOffset === undefined)
  return isEndDamaged === true || log.isEndLost || log.isActiveLost || isCheckpointDamaged
}

/** The highest offset that the log is known to have reached. */
function knownEndOf({ log, checkpoint, inspectedSnapshots }: Inspection): Offset {
  const ends = inspectedSnapshots.map(({ endOffset }) => endOffset ?? 0)
  return Math.max(log.logEndOffset, checkpoint?.syncedOffset ?? 0, ...ends) as Offset
}

function refuseWhatCannotBeDecided(directory: string, inspection: Inspection): void {
  const { log, checkpoint, isCheckpointDamaged, isFilling } = inspection
  const refuse = (why: string): never => {
    throw new GomqError('CORRUPT_LOG', `the log in ${directory} cannot be repaired: ${why}`)
  }
  if (isFilling || checkpoint?.isEmptying === true)
    refuse(
      'it is still being copied from the other brokers of its cluster; empty the data directory, and the copy starts again',
    )
  if (log.segments.length === 0 && (isCheckpointDamaged || checkpoint!.syncedOffset > checkpoint!.logStartOffset))
    refuse('its segments are gone; restore a backup with gomqctl log restore')
  const [overlap] = log.overlaps
  if (overlap !== undefined)
    refuse(
      `${overlap.name} has the same offsets as another segment, and it is unknown which one is right; move the one away that does not belong here, and run gomqctl log verify`,
    )
  const disordered = log.segments.find(({ disorders }) => disorders.length > 0)
  if (disordered !== undefined)
    refuse(
      `the batch at byte ${disordered.disorders[0]!.position} of ${disordered.file.name} is intact but out of order, as if the file belonged to another log; restore a backup with gomqctl log restore`,
    )
}

function textOf(step: RepairStep): string {
  switch (step.kind) {
    case 'rewrite': {
      const { segment, endOffset, newActive } = step
      const { file, batches } = segment
      const next = newActive ? `; the log continues in a new segment at offset ${endOffset}` : ''
      return `write the ${batches} intact batches of ${file.name} into a new file for offsets ${file.baseOffset} to ${endOffset}${next}`
    }
    case 'skip':
      return `skip offsets ${step.from} to ${step.to}${step.newActive ? ', which may have been used, and continue there in a new segment' : ''}`
    case 'rebuildIndex':
      return `rebuild the index of ${step.segment.file.name}`
    case 'removeIndex':
      return `remove the index of ${step.segment.file.name}`
    case 'removeSnapshot':
      return `move ${step.name} to the folder of this repair: ${step.reason}`
  }
}

function consequencesOf({ isCheckpointDamaged }: Inspection, losses: readonly Finding[], isEndLost: boolean): string[] {
  if (losses.length === 0) return []
  const consequences = ['a new identity: in a cluster this broker copies the whole log from the others again']
  if (isCheckpointDamaged)
    consequences.push('the checkpoint is lost, so it is unknown whether the end of the log was complete')
  if (losses.some(({ offsets }) => offsets !== undefined))
    consequences.push(
      'messages at the lost offsets are never delivered; acknowledgements, subscriptions and sessions that were recorded there are lost, so some messages may be delivered again',
    )
  if (isEndLost) consequences.push('offsets that may have been used before are not used again')
  return consequences
}
