import { createInterface } from 'node:readline'
import type { DryRunInput } from '@gomq/api/internal'
import { isJobEnd, JOB_STATES, queueOf } from '@gomq/protocol/internal'
import { ask } from '../connecting/admin.js'
import { Exit, ExitCode } from '../output/exit.js'
import { printable } from '../output/format.js'
import { print, say } from '../output/output.js'
import type { AdminRun } from '../program/command.js'

/** The action of `queues delete`. @param name  of the queue's group */
export async function deleteQueue(
  { call, report, globals, notes }: AdminRun<'deleteGroup'>,
  name: string,
  { dryRun, yes }: DryRunInput & { readonly yes?: boolean },
): Promise<void> {
  const queue = queueOf(name)!
  if (dryRun || (!yes && !globals.json && isInteractive())) {
    // A queue that does not exist would have counts too.
    const { members } = (await ask(globals, 'listGroups', { name })).items[0]!
    const counts = await ask(globals, 'countJobs', { queue })
    const open = JOB_STATES.reduce((sum, state) => sum + (isJobEnd(state) ? 0 : counts[state]), 0)
    const what = `the queue ${printable(queue)} with ${open} unfinished ${open === 1 ? 'job' : 'jobs'} and ${counts.dead} dead`
    if (dryRun) {
      notes.report(
        `nothing is changed; ${what} would be removed${members > 0 ? ', once its workers have stopped' : ''}`,
      )
      if (globals.json) await print(`${JSON.stringify({ queue, open, counts, workers: members, dryRun })}\n`)
      return
    }
    if (open + counts.dead > 0 && !(await isConfirmed(`Remove ${what}?`))) {
      notes.report('nothing is changed')
      throw new Exit(ExitCode.INTERRUPTED)
    }
  }
  await report(`the queue ${queue} is removed, with its jobs and its schedules`, await call({ name }))
}

/** A script that is started from a terminal inherits the streams that it does not redirect. */
function isInteractive(): boolean {
  return process.stdin.isTTY && process.stdout.isTTY && process.stderr.isTTY
}

async function isConfirmed(question: string): Promise<boolean> {
  say(process.stderr, `${question} [y/N] `)
  const lines = createInterface({ input: process.stdin })
  const { value = '' } = await lines[Symbol.asyncIterator]().next()
  lines.close()
  return /^y(es)?$/i.test(value.trim())
}
