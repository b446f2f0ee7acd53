import type { StepInfo } from '@gomq/api'
import { type OutputPage, type Step, shownResultOf, stepsIn } from '@gomq/protocol'
import { packedJson } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Caller, Handlers } from '../handler.js'
import { addressOf } from './job-address.js'
import { shortResult } from './job-json.js'

/** The operations on the named steps of jobs. The engine checks who may read them. */
export function stepHandlers(broker: Broker): Pick<Handlers, 'getJobSteps'> {
  return {
    getJobSteps: async ({ skip = 0, limit, valueLength, ...choice }, caller) => {
      const all = [...stepsIn(await readSteps(broker, choice, caller)).values()]
      const steps = all
        .slice(skip)
        .slice(0, limit)
        .map((step) => stepJson(step, valueLength))
      return { steps, total: all.length }
    },
  }
}

/** The records of all steps of a job. */
export async function readSteps(
  broker: Broker,
  choice: Parameters<typeof addressOf>[0],
  caller: Caller,
): Promise<Uint8Array[]> {
  let records: Uint8Array[] = []
  for (let seen: string | null = null; ;) {
    const page: OutputPage = await broker.whileServing(
      commandAnswer<OutputPage>(broker, ({ outputReads }, _, then) =>
        outputReads.readSteps(caller.requester, { ...addressOf(choice), seen }, then),
      ),
    )
    if (page.isReset) records = []
    if (page.chunks.length === 0) return records
    caller.hold(page.chunks.reduce((bytes, chunk) => bytes + chunk.byteLength, 0))
    records.push(...page.chunks)
    seen = `${page.offsets.at(-1)}`
  }
}

function stepJson(step: Step, valueLength: number | undefined): StepInfo {
  const { name, kind, startedMs: startedAt, durationMs } = step
  const { value, error, code } = shownResultOf(step)
  const result = packedJson(value)
  const children = step.children.filter(Boolean)
  return { name, kind, startedAt, durationMs, result, ...shortResult(result, valueLength), error, code, children }
}
