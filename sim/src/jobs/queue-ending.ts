import { type DescribedJob, isJobEnd } from '@gomq/protocol'
import type { Site } from '../site.js'
import type { World } from '../world.js'
import { checkEnds } from './job-checker.js'
import type { JobHistory } from './job-history.js'
import type { JobOffice } from './job-office.js'
import { FOR_EVER_MS } from './job-plan.js'
import { takeCensus } from './queue-census.js'
import { checkRuns } from './run-checker.js'

/** Long enough for the setting `keep` to remove what it must. */
const KEEP_WAIT_MS = 3_000

/**
 * Ends a run with a queue after its last fault. Looks at the paused queue with its backlog, lets the workers finish,
 * looks again under the next leader, and checks all that was seen.
 * @param until  runs the world until the condition holds; returns false if that takes too long
 */
export async function endQueue(
  world: World,
  site: Site,
  office: JobOffice,
  until: (isDone: () => boolean) => Promise<boolean>,
): Promise<void> {
  const { client, history } = office
  const wait = async (what: string, isDone: () => boolean) => {
    if (!(await until(isDone))) world.report('service resumes', `${what} does not end`)
  }
  const complete = (what: string, work: Promise<unknown>) => {
    let isDone = false
    void work.then(() => (isDone = true))
    return wait(what, () => isDone)
  }
  office.stop()
  await wait('an earlier pause', () => office.pauses.isIdle)
  await complete('the pause', client.insist('pause'))
  await wait('the recovery', () => site.serving !== undefined && site.isWell)
  await complete('the first census', takeCensus(world, client, history))
  await complete('the call of resume', client.insist('resume'))
  // A cancelled job is kept while its worker may still run it.
  await wait('the work', () => office.isIdle && office.isResponsive)
  site.changeHands()
  await complete(
    'the change of leaders',
    client.insist('pause').then(() => client.sleep(KEEP_WAIT_MS)),
  )
  await complete('the last census', takeLastCensus(world, office))
  office.end()
  await complete('reading the logs', site.verify())
  checkEnds(history, world.report)
  checkRuns(history, world.report)
}

/**
 * Checks the jobs that are left. A dead worker may hold cancelled jobs, which count for `keep` only when the broker has
 * noticed the silence and the grace period has ended. Each of the two takes about `ackTimeoutMs`.
 */
async function takeLastCensus(world: World, { client, history, hasDeadWorker }: JobOffice): Promise<void> {
  const all = await takeCensus(world, client, history)
  const released = all.filter(({ job }) => !hasDeadWorker || job.state !== 'cancelled')
  checkLeft(world, history, released)
  if (released.length === all.length) return
  await client.sleep(2 * history.plan.settings.ackTimeoutMs)
  checkLeft(world, history, await takeCensus(world, client, history))
}

/** Checks that only ended jobs are left, and no more than `keep` allows. A dead parent keeps its children. */
function checkLeft({ report }: World, history: JobHistory, all: readonly DescribedJob[]): void {
  const held = all.flatMap(({ job }) => (job.state === 'dead' ? history.jobs.get(job.id)!.after : []))
  for (const { job } of all) if (!isJobEnd(job.state)) report('each waiter settles', `${job.id} is still ${job.state}`)
  const kept = all.filter(({ job }) => job.state !== 'dead' && !held.some(({ id }) => id === job.id))
  const { ms, count = all.length } = history.plan.settings.keep!.done!
  if (kept.length > (ms === FOR_EVER_MS ? count : 0)) report('keep removes ended jobs', `${kept.length} are left`)
}
