import { jobTraitsOf } from '@gomq/protocol'
import { isOpen, type Job, resultOffsetOf } from './job.js'
import { isLasting, jobRulesOf } from './job-rules.js'
import { ENDED_JOB_BYTES, JobUsage } from './job-usage.js'
import type { Jobs } from './jobs.js'

/**
 * Describes where the indexes, counts and pins of the jobs differ from their rows.
 * @param pinned  the offsets that the cleaner leaves alone
 */
export function* verifyJobTable(jobs: Jobs, pinned: ReadonlySet<number>): Generator<string> {
  const all = [...jobs.values()]
  for (const job of all) for (const text of verifyRow(jobs, job, pinned)) yield `${describeJob(jobs, job)}, and ${text}`
  for (const [what, counted, found] of countsOf(jobs, all))
    if (counted !== found) yield `${what}: the table counts ${counted}, and its rows have ${found}`
}

/** Names a job in a finding. */
export function describeJob(jobs: Jobs, { rowId, offset, stage }: Job): string {
  return `job ${jobs.idOf(rowId)} at offset ${offset} is ${stage}`
}

function* verifyRow(jobs: Jobs, job: Job, pinned: ReadonlySet<number>): Generator<string> {
  const { rowId, offset, attributes, name } = job
  const group = jobs.ofGroup(attributes.group)
  if (jobs.rowIdOf(jobs.idOf(rowId)!) !== rowId) yield 'its id does not find it'
  if (jobs.rowIdAt(offset) !== rowId) yield 'its offset does not find it'
  if ((group?.open.get(offset) === rowId) !== isOpen(job)) yield 'the index of open jobs says otherwise'
  for (const needed of neededBy(jobs, job))
    if (!pinned.has(needed)) yield `its value or result at ${needed} is not pinned`
  if (name !== undefined && ![...group!.names.rowIdsOf(name)].includes(rowId)) yield 'its name does not find it'
}

function* countsOf(jobs: Jobs, all: readonly Job[]): Generator<[what: string, counted: number, found: number]> {
  yield ['open jobs', jobs.openCount, all.filter(isOpen).length]
  const needed = new Set(all.flatMap((job) => neededBy(jobs, job)))
  yield ['pins', new Set(jobs.pinnedOffsets()).size + jobs.outputs.pinned.size, needed.size]
  const lasting = new Set(all.filter(({ stage, attributes }) => isLasting(stage, jobRulesOf(attributes.group))))
  for (const what of ['kept', 'lasting'] as const) {
    const found = new JobUsage()
    for (const job of what === 'kept' ? all.filter(({ rowId }) => !jobs.isInherited(rowId)) : lasting)
      found.change(job.attributes, jobs.extraBytesOf(job.rowId) + (lasting.has(job) ? 0 : ENDED_JOB_BYTES), 1)
    yield [`${what} jobs`, jobs[what].count, found.count]
    yield [`bytes of ${what} jobs`, jobs[what].extraBytes, found.extraBytes]
  }
  for (const name of jobs.groupNames) {
    const { count, open, unpublishedCount, queuedCounts = [] } = jobs.ofGroup(name)!
    const own = all.filter(({ attributes }) => attributes.group === name)
    const queued = own.filter(({ stage }) => stage === 'queued')
    yield [`jobs of ${name}`, count, own.length]
    yield [`open jobs of ${name}`, open.size, own.filter(isOpen).length]
    yield [`unpublished jobs of ${name}`, unpublishedCount, own.filter(isOpen).length - queued.length]
    for (const [priority, counted = 0] of queuedCounts.entries()) {
      const found = queued.filter(({ attributes }) => jobTraitsOf(attributes.topic).priority === priority)
      yield [`queued jobs of ${name} with priority ${priority}`, counted, found.length]
    }
  }
}

/** The offsets that must stay in the log. A queue shows the values of ended jobs, too. */
function neededBy(jobs: Jobs, job: Job): number[] {
  if (job.stage === 'dead' && jobRulesOf(job.attributes.group).ownsMessages)
    return [job.offset, job.detail, ...jobs.extrasOf(job.rowId)]
  const value = isOpen(job) || jobRulesOf(job.attributes.group).ownsMessages ? job.offset : undefined
  return [value, resultOffsetOf(job), ...jobs.extrasOf(job.rowId)].filter((offset) => offset !== undefined)
}
