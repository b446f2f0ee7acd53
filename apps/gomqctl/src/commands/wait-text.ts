import type { JobWaitInfo, JobWaitReason, QueueWaitInfo } from '@gomq/protocol/api/internal'
import { printable, timeText } from '../output/format.js'
import { roundDurationText } from '../output/units.js'

const LABELS: Partial<Record<JobWaitReason, string>> = {
  disk: 'full disk',
  memory: 'full broker',
  lostWorker: 'lost worker',
  noWorker: 'no worker',
  name: 'unique name',
  window: 'full window',
  rate: 'rate limit',
  busy: 'busy workers',
}

/** A reason in a word or two, for a table. */
export function reasonCell(wait: (JobWaitInfo & Pick<QueueWaitInfo, 'others'>) | undefined): string | undefined {
  if (wait === undefined) return undefined
  const { reason, tenant, kind, others, postponements } = wait
  if (kind !== undefined || others === 'kinds') return 'unhandled kind'
  if (postponements !== undefined) return 'postponed'
  return `${(tenant ?? others) === undefined ? '' : 'tenant '}${LABELS[reason] ?? reason}`
}

/** How long ago a time was. */
export function ageCell(atMs: number | null | undefined): string | undefined {
  return atMs == null ? undefined : roundDurationText(Math.max(0, Date.now() - atMs))
}

/** Why a job waits, and what to do. */
export function waitLines(wait: JobWaitInfo): string[] {
  return [`  waits for ${wait.text}, ${timesText(wait)}`, `    ${wait.advice}`]
}

/** The same for all jobs of a queue. */
export function queueWaitsText(waits: readonly QueueWaitInfo[]): string {
  const lines = waits.flatMap(({ count, isExact, job, ...wait }) => [
    `${isExact ? '' : 'about '}${count} ${count === 1 ? 'job waits' : 'jobs wait'} for ${wait.text}`,
    `  longest: ${job === undefined ? '' : `${job}, `}${timesText(wait)}`,
    `  ${wait.advice}`,
  ])
  return lines.map(printable).join('\n') || 'no job waits or runs'
}

function timesText({ since, until }: JobWaitInfo): string {
  return `${ageCell(since)} so far${until === undefined ? '' : `, until ${timeText(until)}`}`
}
