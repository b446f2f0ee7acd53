import type { MessageHistory } from '@gomq/api'
import { GomqError } from '@gomq/client'
import type { BrokerView } from '@gomq/client/internal'
import { groupOfQueue } from '@gomq/protocol'
import type { ImportedJob } from './exported-message.js'

/** The requests that a {@link TargetLog} makes. */
export interface TargetPort {
  /** Of all brokers of the cluster; undefined: the user may not know them. */
  storeIds(): Promise<readonly string[] | undefined>
  history(topic: string, offset: number): Promise<MessageHistory>
  createQueue(queue: string): Promise<unknown>
}

/**
 * - `safe`: the job is not known to come from this log, has not finished in it, or is still kept.
 * - `finished`: it has finished in this log, or was erased.
 * - `unknown`: it came from this log, and the broker does not tell how it ended.
 */
export type ImportStatus = 'safe' | 'finished' | 'unknown'

type AskedJob = Pick<ImportedJob, 'queue' | 'id' | 'origin'>

/** Asks the broker of an import what became of exported jobs. Its queues remember which offsets were cancelled. */
export class TargetLog {
  readonly #view: Pick<BrokerView, 'end' | 'runs' | 'skipped'>
  readonly #port: TargetPort
  /** The queues whose history the broker has refused or failed to give. */
  readonly #unreadable = new Set<string>()
  #storeIds: ReturnType<TargetPort['storeIds']> | undefined

  /** @param view  from before the import */
  constructor(view: Pick<BrokerView, 'end' | 'runs' | 'skipped'>, port: TargetPort) {
    this.#view = view
    this.#port = port
  }

  /** False if the job cannot have come from this log. It asks nothing about the job itself. */
  async mayHaveHad(job: AskedJob): Promise<boolean> {
    const [{ end, skipped }, { offset }] = [this.#view, job.origin]
    if (offset > end.offset || skipped.some(([from, to]) => from <= offset && offset < to)) return false
    return skipped.length > 0 || (await this.#namesThisLog(job)) !== false
  }

  /** Whether importing the job would run it a second time. */
  async statusOf(job: AskedJob): Promise<ImportStatus> {
    if (!(await this.mayHaveHad(job))) return 'safe'
    const { offset, timestamp } = job.origin
    const namesThisLog = await this.#namesThisLog(job)
    const history = await this.#historyOf(job, offset)
    // An old export may name no log, and a restore gives a log new ids. Then only the job's message is proof.
    return namesThisLog || history?.publishedAt === timestamp ? this.#statusIn(history, job) : 'safe'
  }

  async #namesThisLog({ origin }: AskedJob): Promise<boolean | undefined> {
    if (!origin.notInto?.length) return undefined
    const storeIds = (await (this.#storeIds ??= this.#port.storeIds())) ?? []
    return origin.notInto.some((id) => storeIds.includes(id) || this.#view.runs.some((run) => run.id === id))
  }

  async #statusIn(history: MessageHistory | undefined, job: AskedJob, mayCreate = true): Promise<ImportStatus> {
    if (history === undefined) return 'unknown'
    const { offset, gone, deliveredOffset, delayOutcome, groups } = history
    if (history.job?.id === job.id) return history.job.state === 'done' ? 'finished' : 'safe'
    if (gone === 'erased' || delayOutcome === 'completed') return 'finished'
    if (deliveredOffset !== null) return this.#statusIn(await this.#historyOf(job, deliveredOffset), job)
    if (gone === 'delivered') return delayOutcome === 'cancelled' ? 'safe' : 'unknown'
    const state = groups.find(({ group }) => group === groupOfQueue(job.queue))?.state
    if (state === undefined && mayCreate) {
      // The cancellations of a deleted queue show only in a new queue of its name.
      await this.#port.createQueue(job.queue)
      return this.#statusIn(await this.#historyOf(job, offset), job, false)
    }
    if (state === 'cancelled' || state === 'missed') return 'safe'
    return state === 'done' || state === 'dead' || state === 'passedOver' ? 'finished' : 'unknown'
  }

  async #historyOf({ queue, origin }: AskedJob, offset: number): Promise<MessageHistory | undefined> {
    if (this.#unreadable.has(queue)) return undefined
    try {
      return await this.#port.history(origin.topic, offset)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      // That code says only that another topic has this offset.
      if (error.code !== 'INVALID_ARGUMENT') this.#unreadable.add(queue)
      return undefined
    }
  }
}
