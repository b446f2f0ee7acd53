import { DeliveredRecords, type DescribedJob, decodeUtf8, GomqError, JOB_STATES, jobTopicOf } from '@gomq/protocol'
import type { World } from '../world.js'
import type { JobClient } from './job-client.js'
import type { JobHistory } from './job-history.js'
import { jobValue } from './job-value.js'

const AGREE = 'get, counts and lists agree'
/** The filter of the second list. */
const SOME = { kind: 'welcome', tenant: 'acme', isNewestFirst: true, limit: 5 }

/**
 * Compares the lists and counts of a queue, and `get` of one job in each state, with each other and with what was
 * added. The queue must dispatch nothing. It starts again if a job changes meanwhile.
 * @returns all jobs
 */
export async function takeCensus(world: World, client: JobClient, history: JobHistory): Promise<DescribedJob[]> {
  for (; ; await client.sleep(500)) {
    const known = [...history.jobs.values()].filter(({ added }) => added === 'ok')
    const askedMs = world.clock.nowMs()
    const all = await client.askPages('list', {})
    if (all instanceof GomqError) continue
    const findings = await compareAnswers(client, history, all)
    const again = await client.askPages('list', {})
    // A job whose worker has returned and postponed it may be in its former state again, but with another start.
    const isSame = (each: DescribedJob, i: number) => each.startedMs === all[i]!.startedMs
    if (again instanceof GomqError || textOf(again) !== textOf(all) || !again.every(isSame)) continue
    for (const text of findings) world.report(AGREE, text)
    for (const each of all) checkListed(world, history, each, askedMs)
    const byId = new Map(all.map(({ job }) => [job.id, job]))
    for (const job of known) history.handleReport(job, byId.get(job.id), world.clock.nowMs())
    return all
  }
}

async function compareAnswers(client: JobClient, history: JobHistory, all: readonly DescribedJob[]): Promise<string[]> {
  const findings: string[] = []
  const compare = (what: string, reported: string, listed: string) => {
    if (reported !== listed) findings.push(`${what} says [${reported}], and the list of all jobs [${listed}]`)
  }
  const byState = JOB_STATES.map((state) => all.filter(({ job }) => job.state === state))
  const counted = await client.askQueue('counts')
  compare(
    'counts',
    'counts' in counted ? counted.counts.join() : counted.code,
    byState.map(({ length }) => length).join(),
  )
  for (const [i, state] of JOB_STATES.entries()) {
    const jobs = byState[i]!
    compare(`the list of ${state} jobs`, textOf(await client.askPages('list', { states: [state] })), textOf(jobs))
    const got = jobs[0] && (await client.askQueue('get', jobs[0].job.id))
    if (got !== undefined) compare('get', textOf('jobs' in got ? got.jobs : got), textOf(jobs.slice(0, 1)))
  }
  const some = all.filter(({ job }) => {
    const { kind, tenant } = history.jobs.get(job.id)!.traits
    return kind === SOME.kind && tenant === SOME.tenant
  })
  compare('a filtered list', textOf(await client.askPages('list', SOME)), textOf(some.reverse()))
  return findings
}

function checkListed(
  { report, crc32 }: World,
  history: JobHistory,
  { job, message }: DescribedJob,
  askedMs: number,
): void {
  const { id, state, topic, attempt } = job
  const { traits, runs, goneMs } = history.jobs.get(id)!
  const { group, settings } = history.plan
  const value = message && decodeUtf8(DeliveredRecords.ofBatch(message, crc32).record(0).value)
  if (value !== jobValue(id) || topic !== jobTopicOf(group, traits))
    report('a job keeps its value and traits', `${id} is ${state}, with ${value} in ${topic}`)
  if (goneMs < askedMs) report(AGREE, `${id} was gone, and is ${state}`)
  const isSpent =
    attempt >= (traits.maxAttempts ?? settings.maxAttempts) || attempt > (settings.maxInterruptions ?? attempt)
  if (state === 'dead' && !isSpent && !runs.some(({ end }) => end?.outcome === 'dead'))
    report('attempts are right', `${id} is dead after ${attempt} attempts`)
}

function textOf(jobs: readonly DescribedJob[] | GomqError): string {
  return jobs instanceof GomqError ? jobs.code : jobs.map(({ job }) => `${job.id} ${job.state} ${job.attempt}`).join()
}
