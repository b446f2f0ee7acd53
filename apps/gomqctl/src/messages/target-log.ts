import type { BrokerView } from '@gomq/client/internal'
import { UNKNOWN_CLUSTER } from '@gomq/storage/internal'
import type { ExportedMessage } from './exported-message.js'

/** What a broker has told about its log before an import. */
export interface TargetLog extends Pick<BrokerView, 'end' | 'runs' | 'skipped'> {
  /** Of all brokers of its cluster; undefined: the user may not know them. */
  readonly storeIds: readonly string[] | undefined
}

/** Whether an exported job came from this log, where it may have finished since. */
export function cameFrom(
  { end, runs, skipped, storeIds }: TargetLog,
  { offset, notInto }: Pick<ExportedMessage, 'offset' | 'notInto'>,
): 'yes' | 'no' | 'maybe' {
  if (notInto?.some((id) => storeIds?.includes(id) || runs.some((run) => run.id === id))) return 'yes'
  if (offset > end.offset || skipped.some(([from, to]) => from <= offset && offset < to)) return 'no'
  // A cluster does not tell the runs of its members, nor the directories that have left it.
  if (notInto?.includes(UNKNOWN_CLUSTER) && storeIds?.length !== 1) return 'maybe'
  // A log forgets its oldest runs. A restore, which skips offsets, gives it new ids.
  const knowsItsPast = runs[0]?.startOffset === 0 || (storeIds !== undefined && skipped.length === 0)
  return notInto !== undefined && knowsItsPast ? 'no' : 'maybe'
}
