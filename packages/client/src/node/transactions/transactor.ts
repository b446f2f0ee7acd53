import { NO_OFFSET, randomIdentity, topicOf } from '@gomq/protocol'
import { crc32, systemRandom } from '@gomq/protocol/node'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { Transacted } from '../../session/publishing/transactions.js'
import { abortError, withSignal } from '../abort.js'
import type { ClientDriver } from '../client-driver.js'
import type { GroupPort } from '../groups/group.js'
import type { HookedPublish } from '../hooks.js'
import { followUps, lacksRoom } from '../jobs/follow-ups.js'
import type { Job } from '../jobs/job.js'
import { JobAdder } from '../jobs/job-adder.js'
import { withJobId } from '../jobs/job-ids.js'
import { childrenIn, type JobOptions, jobRequest } from '../jobs/job-options.js'
import type { PendingAdds } from '../jobs/pending-adds.js'
import type { TrackedJob } from '../jobs/tracked-job.js'
import * as internal from '../member-keys.js'
import { refuse, warnOnce } from '../options/option-rules.js'
import type { Publisher } from '../publishing/publisher.js'
import type { TransactionContent } from '../publishing/transaction-batches.js'
import type { Queue } from '../queues/queue.js'
import { checkJob, type QueueJobOptions, type QueueTarget, queueJobRequest } from '../queues/queue-options.js'
import type { SettingWarnings } from '../queues/setting-warnings.js'
import type { PreparedJob } from '../steps/prepared-job.js'
import { Message } from '../subscribing/message.js'
import { silent } from '../subscribing/silent.js'
import { after } from '../timer.js'
import type { PublishOrder } from '../typed/publish-order.js'
import type { StandardSchema } from '../typed/standard-schema.js'
import { TypedMessage } from '../typed/typed-message.js'
import { checkTyped, type TypedTopic } from '../typed/typed-topic.js'
import type { FencePort } from './fence.js'
import { type logViewOf, otherLogText, refusalOfOtherLog } from './log-view.js'
import { Transaction } from './transaction.js'

/** What a {@link Transactor} needs from its client. */
interface TransactorPort {
  readonly keepsOrder: boolean
  readonly jobs: GroupPort
  readonly typedOrder: PublishOrder
  readonly pendingAdds: PendingAdds
  readonly settingWarnings: SettingWarnings
  readonly logViewer: () => ReturnType<typeof logViewOf>
  queue(name: string): Queue
}

/** Sends all that a client stores by TRANSACT: the program's transactions, new jobs, and suspensions. */
export class Transactor {
  readonly #driver: ClientDriver
  readonly #publisher: Publisher
  readonly #port: TransactorPort
  /** Gathers the jobs of several calls into one transaction. */
  readonly adder: JobAdder

  constructor(driver: ClientDriver, publisher: Publisher, port: TransactorPort) {
    this.#driver = driver
    this.#publisher = publisher
    this.#port = port
    this.adder = new JobAdder({
      ...port.jobs,
      crc32,
      random: systemRandom,
      keepsOrder: port.keepsOrder,
      canPipeline: () => driver.session.canPipeline,
      after,
      commit: (content, running, timeoutMs) => this.#transact(content, [], running, timeoutMs),
    })
  }

  /** See `GomqClient.transaction`. */
  transaction(): Transaction {
    return this.#transaction((content, done) => this.#commit(content, done))
  }

  /** For the relay of an outbox, whose transactions have a fence. */
  fencePort(): FencePort {
    return {
      connack: () => this.#driver.session.connack,
      newToken: () => randomIdentity(systemRandom),
      ask: (request) => this.#port.jobs.ask(request),
      transaction: (fence, onStored) =>
        this.#transaction(async (content, done) => {
          const packet = await this.#commit({ ...content, fence }, done)
          onStored(packet)
          return packet
        }),
    }
  }

  /** See `Group.add`. */
  addJob(group: string, topic: string | TypedTopic<StandardSchema>, value: unknown, given: JobOptions): Promise<Job> {
    try {
      const request = jobRequest(group, given)
      const { name, checking } = checkTyped(topic, value)
      const other = otherLogText(topic, this.#port.logViewer)
      if (other !== undefined) warnOnce(other, `${other}; group.add stores the job in the cluster of the group`)
      const add = () => this.#storeJob(name, value, request)
      return this.#port.pendingAdds.track(
        group,
        name === topic ? add() : this.#port.typedOrder.run(name, checking, add),
      )
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /** See `Queue.add`. */
  addToQueue(queue: QueueTarget, value: unknown, given: QueueJobOptions): Promise<Job> {
    try {
      const request = queueJobRequest(queue, given)
      const checking = checkJob(queue, value, given)
      const add = () => this.#storeJob(request.topic, value, request)
      return this.#port.pendingAdds.track(queue.group, this.#port.typedOrder.run(queue.group, checking, add))
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /** See `GroupMessageOwner.commit`. */
  suspend(message: TransactedMessage, children: readonly PreparedJob[]): Promise<unknown> {
    if (children.length === 0)
      return this.#transact({ batches: [], ids: undefined, jobs: undefined }, [message], undefined)
    const suspension = { ...message.suspension!, after: [...message.suspension!.after] }
    const tx = this.#transaction((content) => this.#commit(content, [{ ...message, suspension }]))
    for (const { queue: name, value, '~settings': settings = null, '~id': id, ...options } of children) {
      const queue = this.#port.queue(name)
      queue[internal.target] = { ...queue[internal.target], settings }
      suspension.after.push(tx.add(queue, value, id === undefined ? options : withJobId(options, id)).id)
    }
    // Refuses too many children.
    childrenIn(suspension.after, undefined)
    return tx.commit()
  }

  #storeJob(topic: string, value: unknown, { job, options }: ReturnType<typeof jobRequest>): Promise<Job> {
    const { signal } = options
    if (signal?.aborted) throw abortError(signal, 'add')
    const { request, call } = this.#publisher.encodeHooked(topic, value, options, job)
    const adding = withSignal(this.adder.add(request, job), signal, 'add', () => {})
    return (
      call?.settle(adding, ({ id, isDuplicate }) => ({
        count: 1,
        lastOffset: NO_OFFSET,
        ...(isDuplicate && { jobId: id }),
      })) ?? adding
    )
  }

  #transaction(
    send: (content: TransactionContent, done: readonly TransactedMessage[]) => Promise<Transacted>,
  ): Transaction {
    const calls: HookedPublish[] = []
    return new Transaction({
      crc32,
      random: systemRandom,
      keepsOrder: this.#port.keepsOrder,
      jobs: this.#port.jobs,
      encode: (topic, value, options, job) => {
        const { request, call } = this.#publisher.encodeHooked(topic, value, options, job)
        if (call !== undefined) calls.push(call)
        return request
      },
      transactedOf: (message, result) => {
        const source = message instanceof TypedMessage ? message.source : message
        const transacted = source instanceof Message ? source[internal.transacted](result) : undefined
        return (
          transacted ?? refuse('the message', message, 'one of a group, or of a durable subscription of QoS 1 or 2')
        )
      },
      commit: (content, done, checking, named = []) => {
        const refusal = () => refusalOfOtherLog(named, this.#port.logViewer)
        const commit = () => send({ ...content, refusal }, done)
        const committing = checking?.then(commit) ?? commit()
        for (const group of groupsOf(content.jobs)) void silent(this.#port.pendingAdds.track(group, committing))
        // The broker reports one offset per batch, and messages may share a batch, so the hooks get no offset.
        for (const call of calls) void silent(call.settle(committing, () => ({ count: 1, lastOffset: NO_OFFSET })))
        return committing
      },
    })
  }

  /** Commits a transaction of the program, after the jobs that it added before. */
  async #commit(content: TransactionContent, done: readonly TransactedMessage[]): Promise<Transacted> {
    for (const batch of content.batches) this.adder.sendBefore(topicOf(batch))
    const answer = this.#transact(content, done, followUps.running)
    if (content.batches.length > 0) return answer
    for (const message of done) {
      const end = message.result && message.handleMayWait?.()
      if (end !== undefined) answer.then(end, end)
    }
    return answer
  }

  #transact(
    { batches, ids, jobs, fence, promoted, orderNames, keyLanes, refusal }: TransactionContent,
    done: readonly TransactedMessage[],
    running: TrackedJob | undefined,
    timeoutMs?: number,
  ): Promise<Transacted> {
    return new Promise((answer, fail) => {
      this.#driver.assertOpen()
      const reject = (cause: unknown) => {
        if (lacksRoom(cause)) followUps.handleRefused(cause)
        // A refusal for another cluster depends on this process's connections, so the next attempt may succeed.
        if (refusal?.() === undefined) for (const message of done) message.handleRefused?.(cause)
        // A refused login is the reason why nothing was sent.
        fail(this.#driver.loginRefusal ?? cause)
      }
      const handleBrokerFull = () => {
        for (const group of groupsOf(jobs)) this.#port.pendingAdds.handleBrokerFull(group)
      }
      const resolve = (packet: Transacted) => answer(this.#port.settingWarnings.handleAnswer(packet))
      const nowMs = this.#driver.clock.nowMs()
      const followUp = running && {
        ...running,
        promoted: promoted && (() => promoted(running.priority)),
        orderNames,
        handleBrokerFull,
      }
      const options = { ids, jobs, timeoutMs, fence, followUp, keyLanes, refusal }
      this.#driver.session.transact(batches, done, { resolve, reject }, nowMs, options)
    })
  }
}

function groupsOf(jobs: TransactionContent['jobs']): Set<string> {
  return new Set(jobs?.flatMap((each) => each?.group ?? []))
}
