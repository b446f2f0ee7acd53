import { decodeStep, GomqError, neededChildrenOf, OUTPUT_START, shown } from '@gomq/protocol'
import type { OutputReads } from '../output/output-reads.js'

/** What a retry from a step leaves of the job's steps. */
export interface StepCut {
  /** Steps, chunks and a checkpoint are discarded from this offset on, which follows the last step that stays. */
  readonly from: number
  /** The newest records of steps that stay, if they lie behind the cut: a call's failure is stored later. */
  readonly rewritten: readonly Uint8Array[]
  /** The ids of the children that the remaining calls need. */
  readonly children: readonly string[]
}

/** The cut of a job that starts over. */
export const WHOLE_CUT: StepCut = { from: OUTPUT_START, rewritten: [], children: [] }

/** Finds the cut that discards the named step and all after it. @param then  gets INVALID_ARGUMENT if there is none */
export function findCut(
  reads: OutputReads,
  rowId: number,
  stepName: string,
  then: (cut: StepCut | GomqError) => void,
): void {
  const names = new Set<string>()
  const keep = (record: Uint8Array, offset: number) => {
    const step = decodeStep(record)
    const replacement = names.has(step.name) ? new Uint8Array(record) : undefined
    names.add(step.name)
    return { name: step.name, offset, children: neededChildrenOf(step), replacement }
  }
  reads.collectSteps(rowId, keep, (all) => {
    if (all instanceof GomqError) return then(all)
    const index = all.findIndex(({ name }) => name === stepName)
    if (index < 0) return then(noSuchStep(stepName, names))
    const from = index === 0 ? OUTPUT_START : all[index - 1]!.offset + 1
    const remaining = new Set(all.slice(0, index).map(({ name }) => name))
    const newest = [...new Map(all.filter(({ name }) => remaining.has(name)).map((each) => [each.name, each])).values()]
    then({
      from,
      rewritten: newest.flatMap(({ offset, replacement }) => (offset >= from ? [replacement!] : [])),
      children: newest.flatMap(({ children }) => children),
    })
  })
}

function noSuchStep(name: string, names: ReadonlySet<string>): GomqError {
  const known = names.size === 0 ? 'it has stored none' : `its last one is ${shown([...names].at(-1))}`
  return new GomqError(
    'INVALID_ARGUMENT',
    `the job has no stored step named ${shown(name)}; ${known}. A step that has failed is not stored, and a plain retry runs it`,
  )
}
