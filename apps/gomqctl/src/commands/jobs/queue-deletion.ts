import { isJobEnd, JOB_STATES, queueOf } from '@gomq/protocol'
import { ask } from '../../connecting/admin.js'
import { printable } from '../../output/format.js'
import { print } from '../../output/output.js'
import type { AdminRun } from '../../program/command.js'
import { confirmRemoval, mayAsk, type RemovalOptions } from '../../program/confirmation.js'

/** The action of `queues delete`. @param name  of the queue's group */
export async function deleteQueue(
  { call, report, globals, reporter }: AdminRun<'deleteGroup'>,
  name: string,
  options: RemovalOptions,
): Promise<void> {
  const queue = queueOf(name)!
  const { dryRun } = options
  if (dryRun || mayAsk(options)) {
    // A queue that does not exist would have counts too.
    const { members } = (await ask(globals, 'listGroups', { name })).items[0]!
    const counts = await ask(globals, 'countJobs', { queue })
    const open = JOB_STATES.reduce((sum, state) => sum + (isJobEnd(state) ? 0 : counts[state]), 0)
    const what = `the queue ${printable(queue)} with ${open} unfinished ${open === 1 ? 'job' : 'jobs'} and ${counts.dead} dead`
    if (dryRun) {
      reporter.report(
        `nothing is changed; ${what} would be removed${members > 0 ? ', once its workers have stopped' : ''}`,
      )
      if (globals.json) await print(`${JSON.stringify({ queue, open, counts, workers: members, dryRun })}\n`)
      return
    }
    await confirmRemoval(globals, `Remove ${what}?`, open + counts.dead > 0 && !globals.json)
  }
  await report(`the queue ${queue} is removed, with its jobs and its schedules`, await call({ name }))
}
