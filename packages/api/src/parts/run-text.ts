import type { SkipReason } from '@gomq/protocol'
import type { ScheduleRunInfo } from '../operations/schedules.js'

const REASONS: Readonly<Record<SkipReason, string>> = {
  unfinished: 'an earlier run was unfinished',
  missed: 'no broker could start it in time',
  noWorker: 'the last job had no worker',
}

/** What has become of a run of a schedule: `done`, `skipped (an earlier run was unfinished)`. */
export function runText({ outcome, skipReason }: ScheduleRunInfo): string {
  if (skipReason !== undefined) return `${outcome} (${REASONS[skipReason] ?? skipReason})`
  return outcome === 'open' ? 'unfinished' : outcome
}
