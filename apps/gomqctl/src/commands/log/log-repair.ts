import { crc32, systemRandom } from '@gomq/protocol/node'
import { planRepair, type RepairPlan, repairDirectory } from '@gomq/storage'
import { nodeFileSystem } from '@gomq/storage/node'
import { print } from '../../output/output.js'
import { Progress } from '../../output/progress.js'
import type { Reporter } from '../../output/reporter.js'
import type { OutputOptions } from '../../program/options.js'
import { findingText } from './log-verify.js'

/** Prints what a repair would do, and what is lost. With `--apply` it makes the repair and prints what it did. */
export async function repair(
  { directory, apply }: { readonly directory: string; readonly apply: boolean },
  { json }: OutputOptions,
  reporter: Reporter,
): Promise<void> {
  const progress = new Progress(process.stderr)
  const options = {
    fs: nodeFileSystem(),
    directory,
    crc32,
    nowMs: Date.now(),
    onProgress: (done: number, total: number) => progress.update(done, total),
  }
  let plan: RepairPlan
  try {
    plan = apply ? await repairDirectory({ ...options, random: systemRandom }) : await planRepair(options)
  } finally {
    progress.stop()
  }
  await print(planText(plan, apply, json))
  if (plan.steps.length === 0) reporter.report('there is nothing to repair')
  else if (apply) reporter.report(`repaired: offsets ${plan.logStartOffset} to ${plan.logEndOffset}`)
  else reporter.report('nothing is changed; repair it with --apply')
}

/** Formats a plan for output: steps, losses and consequences, one per line, or as JSON. */
export function planText(plan: RepairPlan, isApplied: boolean, isJson: boolean): string {
  const { steps, losses, consequences, isNewIdentity, logStartOffset, logEndOffset } = plan
  if (isJson)
    return `${JSON.stringify({ isApplied, steps, losses, consequences, isNewIdentity, logStartOffset, logEndOffset })}\n`
  const lines = [
    ...steps.map((step) => `do\t${step}`),
    ...losses.map((loss) => `lost\t${findingText(loss)}`),
    ...consequences.map((consequence) => `then\t${consequence}`),
  ]
  return lines.map((line) => `${line}\n`).join('')
}
