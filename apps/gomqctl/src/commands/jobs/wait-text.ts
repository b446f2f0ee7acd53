import type { JobWaitInfo, QueueWaitInfo } from '@gomq/api'
import type { JobWaitReason } from '@gomq/protocol'
import { printable, timeText } from '../../output/format.js'
import { wrapped } from '../../output/table.js'
import { roundDurationText } from '../../output/units.js'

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

/** Sentences and a command. A job's error, in double quotes, may have words that look like a command. */
const ADVICE = /^((?:[^"]|"(?:[^"\\]|\\.)*")*?:) (gomqctl .*)$/

/** A reason in a word or two, for a table. */
export function reasonCell(wait: (JobWaitInfo & Pick<QueueWaitInfo, 'others'>) | undefined): string | undefined {
  if (wait === undefined) return undefined
  const { reason, tenant, kind, others, postponements } = wait
  if (kind !== undefined || others === 'kinds') return 'unhandled kind'
  if (postponements !== undefined) return 'postponed'
  if (wait.isIsolating) return 'crash suspects'
  if (wait.heldBy !== undefined && (reason === 'busy' || reason === 'limit')) return 'cancelled handler'
  return `${(tenant ?? others) === undefined ? '' : 'tenant '}${LABELS[reason] ?? reason}`
}

/** How long ago a time was. */
export function ageCell(atMs: number | null | undefined): string | undefined {
  return atMs == null ? undefined : roundDurationText(Math.max(0, Date.now() - atMs))
}

/** Why a job waits, and what to do. */
export function waitLines(wait: JobWaitInfo): string[] {
  return [...sentenceLines(`waits for ${wait.text}, ${timesText(wait)}`, '  '), ...adviceLines(wait, '    ')]
}

/** The same for all jobs of a queue. */
export function queueWaitsText(waits: readonly QueueWaitInfo[]): string {
  const lines = waits.flatMap(({ count, isExact, job, ...wait }) => [
    ...sentenceLines(`${isExact ? '' : 'about '}${count} ${doingText(wait, count)}`, ''),
    `  longest: ${job === undefined ? '' : `${job}, `}${timesText(wait)}`,
    ...adviceLines(wait, '  '),
  ])
  return lines.map(printable).join('\n') || 'no job waits or runs'
}

/** A pipe keeps the words that scripts may look for. */
function doingText({ reason, text, worker }: JobWaitInfo, count: number): string {
  if (reason !== 'running' || !process.stdout.isTTY) return `${count === 1 ? 'job waits' : 'jobs wait'} for ${text}`
  return `${count === 1 ? 'job is' : 'jobs are'} running${worker === undefined ? '' : ` (${worker})`}`
}

/** On a terminal the sentences are wrapped, and each command has a line of its own, to be copied. */
function adviceLines({ advice, reason }: JobWaitInfo, indent: string): string[] {
  if (!process.stdout.isTTY) return [indent + advice]
  // Only the advice about children has two commands, and it has no text of a user.
  return (reason === 'children' ? advice.split('. ') : [advice]).flatMap((part) => {
    const [, text = part, command] = ADVICE.exec(part) ?? []
    return [...sentenceLines(text, indent), ...(command === undefined ? [] : [`${indent}  ${command}`])]
  })
}

function sentenceLines(text: string, indent: string): string[] {
  if (!process.stdout.isTTY) return [indent + text]
  const width = (process.stdout.columns || Number.POSITIVE_INFINITY) - indent.length
  const lines = wrapped(printable(text), width).split('\n')
  return lines.map((line) => indent + line)
}

function timesText({ since, until }: JobWaitInfo): string {
  return `${ageCell(since)} so far${until === undefined ? '' : `, until ${timeText(until)}`}`
}
