import type { StepLocations } from '@gomq/engine'
import { encodeStep, neededChildrenOf, type PackedResult, type Step, stepsIn } from '@gomq/protocol'
import type { FoundJob } from './exported-job.js'
import type { StoredRecord, UnreadableRecord } from './stored-records.js'

type RecordAt = (offset: number) => Promise<StoredRecord | UnreadableRecord>

const NO_RESULT: PackedResult = { value: null, code: null, error: null }

/**
 * Adds the named steps to a job. An import leaves out the jobs that have ended, so each call gets the results of its
 * children that are done, and the job no longer names these.
 */
export async function withSteps(
  found: FoundJob,
  { offsets, resultsAt, open }: StepLocations,
  recordAt: RecordAt,
): Promise<FoundJob | UnreadableRecord> {
  const records = new Map<number | null, StoredRecord>()
  for (const offset of [...offsets, ...resultsAt.values().filter((at) => at !== null)]) {
    const record = await recordAt(offset)
    if ('reason' in record) return record
    records.set(offset, record)
  }
  const results = new Map(resultsAt.entries().map(([id, at]) => [id, resultIn(records.get(at))]))
  const stored = stepsIn(offsets.map((offset) => records.get(offset)!.value))
  const steps = [...stored.values()].map((step) => withResults(step, results))
  const needed = new Set(steps.flatMap(neededChildrenOf))
  const hasCalls = steps.some(({ kind }) => kind === 'call')
  const after = found.job.after?.filter((id) => !hasCalls || needed.has(id) || open.has(id))
  return { ...found, job: { ...found.job, after }, steps: steps.map(encodeStep) }
}

function withResults(step: Step, results: ReadonlyMap<string, PackedResult>): Step {
  if (!neededChildrenOf(step).some((id) => results.has(id))) return step
  return {
    ...step,
    results: step.children.map((id, i) => results.get(id) ?? step.results[i] ?? NO_RESULT),
    children: step.children.map((id) => (results.has(id) ? '' : id)),
  }
}

/** The record of a result that could not be stored has the reason in its headers. */
function resultIn(record: StoredRecord | undefined): PackedResult {
  if (record?.headers == null) return { ...NO_RESULT, value: record?.value ?? null }
  const { code, error } = record.headers
  return { value: null, code: String(code), error: String(error) }
}
