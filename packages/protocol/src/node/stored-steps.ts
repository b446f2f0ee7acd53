import type { PackedResult } from '../jobs/job-result.js'
import { encodeStep, type FailedChild, type Step, stepsIn } from '../jobs/steps.js'
import type { ListedJob } from '../packets/job.js'

/** Where a run finds the steps of its job, and stores further ones. */
export interface StepStore {
  /** The records of all steps. */
  readSteps(): Promise<Uint8Array[]>
  /** The job's children from an index on; none after the last. */
  childrenFrom(from: number): Promise<readonly (ListedJob | null)[]>
  /** Resolves when the record is stored. */
  storeStep(record: Uint8Array): Promise<void>
}

/** The steps that earlier runs of a job have stored, with the ends of the children that they have called. */
export class StoredSteps {
  readonly byName: ReadonlyMap<string, Step>
  readonly #children: ReadonlyMap<string, ListedJob>

  private constructor(byName: ReadonlyMap<string, Step>, children: ReadonlyMap<string, ListedJob>) {
    this.byName = byName
    this.#children = children
  }

  /**
   * Also stores the failures of calls. So a handler that has compensated for one takes the same branch in each run,
   * whatever an operator does with the child.
   */
  static async read(store: StepStore): Promise<StoredSteps> {
    const steps = stepsIn(await store.readSteps())
    const calls = [...steps.values()].filter(({ children, failure }) => children.length > 0 && failure === null)
    const children = calls.length === 0 ? new Map<string, ListedJob>() : await childrenIn(store)
    const failed = calls.flatMap((call) => {
      const child = call.children.map((id) => children.get(id)).find((each) => each && each.state !== 'done')
      return child === undefined ? [] : { ...call, failure: failedChildOf(child) }
    })
    await Promise.all(failed.map((call) => store.storeStep(encodeStep(call))))
    for (const call of failed) steps.set(call.name, call)
    return new StoredSteps(steps, children)
  }

  get resultBytes(): number {
    const results = this.byName.values().flatMap((step) => step.results)
    return results.reduce((sum, { value }) => sum + (value?.byteLength ?? 0), 0)
  }

  /** The results of a step that has not failed; undefined: the job has lost one of its children. */
  resultsOf({ children, results }: Step): readonly PackedResult[] | undefined {
    if (children.length === 0) return results
    const found = children.flatMap((id, i) => {
      const child = this.#children.get(id)
      if (child !== undefined) return { value: child.result, code: child.code, error: child.error }
      return (id === '' && results[i]) || []
    })
    return found.length < children.length ? undefined : found
  }
}

async function childrenIn(store: StepStore): Promise<Map<string, ListedJob>> {
  const children = new Map<string, ListedJob>()
  for (let index = 0; ;) {
    const page = await store.childrenFrom(index)
    if (page.length === 0) return children
    index += page.length
    // A child that is erased or hidden has no id.
    for (const child of page) if (child?.id) children.set(child.id, child)
  }
}

/** A dead child that an operator has just retried still counts as dead. */
function failedChildOf({ id, group, state, code, error }: ListedJob): FailedChild {
  return { id, group, state: state === 'cancelled' ? state : 'dead', code, error }
}
