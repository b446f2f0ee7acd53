import { GomqError, groupOfQueue, jobTopicOf, PacketType } from '@gomq/protocol'
import { batchOf } from './client-batch.js'
import type { Handed } from './group-bench.js'
import { CALLER, idOf, numberOf } from './job-bench.js'
import { OPERATOR, QueueBench } from './queue-bench.js'

const QUEUES = ['q', 'r'] as const

/** A job of one of two queues. Its name does not make it a duplicate of a job that has started. */
export interface FlowJob {
  readonly id: number
  readonly queue?: (typeof QUEUES)[number]
  readonly key?: string | Uint8Array | undefined
  readonly name?: string | undefined
  readonly delay?: number
  readonly after?: readonly number[]
}

/** What a running job waits for. */
export interface FlowWait {
  readonly id: number
  readonly after: readonly number[]
  readonly exclusive?: boolean
  /** Null: the job runs although a child has failed. */
  readonly onChildFailure?: 'wait' | 'fail' | null
}

/** Two queues, each with a worker that takes every job. A failed child lets its parent wait. */
export class FlowBench extends QueueBench {
  /** By id, the jobs that the workers have. */
  readonly running: Map<number, Handed & { readonly worker: number }> = new Map()
  #hasWorkers = false

  /** Lets the workers take what they can. They join at the first call, and after each crash. @returns the new jobs */
  begin(ms = 20): number[] {
    for (const [i, queue] of QUEUES.entries()) {
      const claims = [...this.running.values()].filter(({ worker }) => worker === i + 1)
      if (!this.#hasWorkers) this.work(i + 1, { settings: {}, claims }, groupOfQueue(queue))
    }
    this.#hasWorkers = true
    this.pass(ms)
    const handed = [1, 2].flatMap((worker) => this.takeHanded(worker).map((each) => ({ ...each, worker })))
    for (const each of handed) this.running.set(numberOf(each), each)
    return handed.map(numberOf)
  }

  /** Crashes the broker. Its workers stay away until {@link begin}. */
  restart(hasSnapshot = false): void {
    if (hasSnapshot) this.takeSnapshot()
    this.crash()
    this.#hasWorkers = false
  }

  enqueue(...jobs: readonly FlowJob[]): void {
    this.#send(CALLER, jobs, [])
    this.commitAll()
  }

  /** Sends a suspension, by default an exclusive one. Nothing commits. @returns a function that gives its refusal */
  sendSuspend(waits: readonly FlowWait[], added: readonly FlowJob[] = []): () => string | undefined {
    const { worker } = this.running.get(waits[0]!.id)!
    const requestId = this.#send(worker, added, waits)
    return () => {
      const answer = this.answerTo(requestId, worker)!
      if (answer.type === PacketType.ERROR) return `${answer.code} ${answer.message}`
      for (const { id } of waits) this.running.delete(id)
      return undefined
    }
  }

  /** Suspends a job for new children and stored ones. @returns the ids of the cycle for which it is refused */
  suspend(id: number, children: readonly (FlowJob | number)[], exclusive = true): number[] | undefined {
    const after = children.map((child) => (typeof child === 'number' ? child : child.id))
    const added = children.filter((child) => typeof child === 'object')
    return cycleIn(this.sendSuspend([{ id, after, exclusive }], added)())
  }

  end(id: number, outcome: 'done' | 'dead' = 'done'): void {
    const job = this.running.get(id)!
    this.running.delete(id)
    this.settle(job.worker, [job], outcome)
  }

  /** @returns its refusal */
  retry(id: number, clearsCheckpoint = false): string | undefined {
    const { group } = this.state.jobs.get(this.state.jobs.rowIdOf(idOf(id))!)!.attributes
    const address = { group, id: idOf(id), name: null }
    const [answer] = this.ask(({ jobCommands }, reply) =>
      jobCommands.retry(OPERATOR, address, reply, { clearsCheckpoint }),
    )
    return answer instanceof GomqError ? `${answer.code} ${answer.message}` : undefined
  }

  /** The ids of the jobs that are not done. */
  unfinished(): number[] {
    const { jobs } = this.state
    return [...jobs.values()].flatMap(({ rowId, stage }) =>
      stage === 'done' ? [] : Number.parseInt(jobs.idOf(rowId)!, 16),
    )
  }

  /** Ends every job that a worker has or gets. @returns the jobs that are left */
  finish(): number[] {
    do for (const id of this.running.keys()) this.end(id)
    while (this.begin(2_000).length > 0)
    return this.unfinished()
  }

  #send(from: number, jobs: readonly FlowJob[], waits: readonly FlowWait[]): number {
    const requestId = this.requestId()
    const suspensions = waits.map(({ id, after, exclusive = true, onChildFailure = 'wait' }) => {
      const { dispatchId, offset } = this.running.get(id)!
      const terms = { after: after.map(idOf), borrowed: [], onChildFailure, checkpoint: null }
      return { ...terms, exclusive, subscriptionId: 1, dispatchId, offset }
    })
    this.packet(from, {
      ...{ type: PacketType.TRANSACT, requestId, acks: [], suspensions },
      batches: jobs.map(({ id, queue = 'q', key, after, delay = after ? 1 : 0 }) =>
        batchOf(jobTopicOf(groupOfQueue(queue), {}), [`job ${id}`], { delay, ...(key && { keys: [key] }) }),
      ),
      jobs: jobs.map(({ id, queue = 'q', name, after }) => ({
        ...{ group: groupOfQueue(queue), keepMs: 0, ids: [idOf(id)], names: name ? [name] : null },
        ...{ after: after?.map(idOf) ?? null, onChildFailure: after && ('wait' as const), isUniqueWhileWaiting: true },
      })),
    })
    return requestId
  }
}

/** The ids that the refusal of a cycle names. @throws  for any other refusal */
export function cycleIn(refusal: string | undefined): number[] | undefined {
  if (refusal === undefined) return undefined
  const ids = /^INVALID_ARGUMENT the job would wait for itself, in the cycle (.*?);/.exec(refusal)?.[1]
  if (ids === undefined) throw new Error(refusal)
  return ids.split(' -> ').map((id) => Number.parseInt(id, 16))
}
