import { setTimeout } from 'node:timers/promises'
import type { AnswerOf, CheckedInputOf, OperationName, SomeGroupSettings, TakenItem } from '@gomq/api'
import {
  checkSetsGroup,
  coveredSettings,
  maySeeGroup,
  mergedLimitsOf,
  noSuchGroup,
  parseReceipt,
  pinnedSettingsOf,
} from '@gomq/engine'
import {
  GomqError,
  type GroupSettings,
  groupOfQueue,
  jobTopicOf,
  queueOf,
  queueTopics,
  REDRIVE_LABEL,
  withZeroForNone,
} from '@gomq/protocol'
import type { MoveTask, QueuePort } from '@gomq/sqs'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../../operations/command-answer.js'
import { checkRedrivePermissions } from '../../operations/groups/redrive-permissions.js'
import type { Caller, Handlers } from '../../operations/handler.js'
import { jobsReviewed } from '../../operations/jobs/jobs-reviewed.js'
import { smallestAbove } from '../../operations/listing-page.js'
import type { Poll, Polls } from './polls.js'

/** Writes the audit line of a change. */
type Audit = (change: string, queue: string, answer?: object) => void

/** What outlasts a request. It is not stored. */
export interface SqsMemory {
  readonly polls: Polls
  /** By the queue that they empty. */
  readonly moveTasks: Map<string, MoveTask[]>
}

/**
 * The queues for one SQS request, through the handlers of the HTTP API. Some methods check a permission before their
 * handler does, because the handler would tell a producer that its queue does not exist.
 */
export class SqsQueues implements QueuePort {
  readonly #broker: Broker
  readonly #handlers: Handlers
  readonly #polls: Polls
  readonly #moveTasks: Map<string, MoveTask[]>
  readonly #caller: Caller
  readonly #audit: Audit

  constructor(broker: Broker, handlers: Handlers, { polls, moveTasks }: SqsMemory, caller: Caller, audit: Audit) {
    this.#broker = broker
    this.#handlers = handlers
    this.#polls = polls
    this.#moveTasks = moveTasks
    this.#caller = caller
    this.#audit = audit
  }

  nowMs(): number {
    return this.#broker.nowMs()
  }

  call<Name extends OperationName>(name: Name, input: CheckedInputOf<Name>): AnswerOf<Name> | Promise<AnswerOf<Name>> {
    // No call of this door is a dry run.
    return this.#handlers[name](input, this.#caller) as AnswerOf<Name> | Promise<AnswerOf<Name>>
  }

  settingsOf(queue: string): GroupSettings | undefined {
    const settings = this.#visibleSettings(groupOfQueue(queue))
    if (settings !== undefined) this.#polls.checkOpen(queue)
    return settings
  }

  settingsWithoutPins(queue: string): GroupSettings {
    const view = this.#broker.listing.group(groupOfQueue(queue))!
    return coveredSettings(view.name, pinnedSettingsOf(view))
  }

  isProvisional(queue: string): boolean {
    return this.#broker.listing.group(groupOfQueue(queue))!.history?.isProvisional === true
  }

  list(isWanted: Parameters<QueuePort['list']>[0], after: string, countMax: number): Promise<string[]> {
    return smallestAbove(this.#names(isWanted), after, countMax)
  }

  /** As in Node.js, a producer may make its queue. */
  async create(queue: string, settings: SomeGroupSettings): Promise<void> {
    const [name, { requester }] = [groupOfQueue(queue), this.#caller]
    if (!requester.mayManage([name])) requester.publishes(jobTopicOf(name, {}))
    await checkRedrivePermissions(this.#broker, requester, name, settings)
    await this.#broker.command(({ groups }, nowMs) =>
      groups.makeQueue(name, withZeroForNone(settings), nowMs, 'an SQS client'),
    )
    this.#audit('create', queue)
  }

  async change(queue: string, settings: SomeGroupSettings): Promise<void> {
    await this.call('setGroup', { name: groupOfQueue(queue), ...settings })
    this.#audit('change', queue)
  }

  async restorePolicy(queue: string, policy: string): Promise<boolean> {
    const [name, { requester }] = [groupOfQueue(queue), this.#caller]
    const isMerged = () => {
      const view = this.#broker.listing.group(name)
      return view !== undefined && mergedLimitsOf(name, view).includes('maxReceiveCount')
    }
    if (!isMerged()) return false
    const labels = { [REDRIVE_LABEL]: policy }
    try {
      checkSetsGroup(requester, name, this.#broker.listing.settingsOf(name), {}, queueTopics(name).filters)
      await checkRedrivePermissions(this.#broker, requester, name, { labels })
    } catch (error) {
      // A program that may not set the policy must start too.
      if (error instanceof GomqError) return true
      throw error
    }
    await this.#broker.command(({ groups }, nowMs) => {
      if (isMerged()) groups.put(name, { labels, by: 'an SQS client', isImplicit: true }, undefined, nowMs)
    })
    this.#audit('change', queue)
    return true
  }

  async take(
    queue: string,
    max: number,
    waitMs: number,
    leaseMs: number,
    idempotencyKey?: string,
  ): Promise<readonly TakenItem[]> {
    if (this.settingsOf(queue) === undefined) throw noSuchGroup(queue)
    this.#caller.requester.reads(groupOfQueue(queue))
    const poll: Poll = { queue }
    const ifUnanswered = (abort: () => void) => {
      poll.end = abort
      this.#caller.ifUnanswered?.(abort)
    }
    const caller = { ...this.#caller, ifUnanswered, idempotencyKey }
    this.#polls.waiting.add(poll)
    try {
      return (await this.#handlers.takeMessages({ queue, max, waitMs, leaseMs }, caller)).items
    } catch (error) {
      if (error instanceof GomqError && ['ABORTED', 'SHUTTING_DOWN'].includes(error.code)) return []
      throw error
    } finally {
      this.#polls.waiting.delete(poll)
    }
  }

  async finishLate(queue: string, receipt: string, evenIfHeld: boolean): Promise<boolean> {
    const { group, offset } = parseReceipt(receipt)!
    if (group !== groupOfQueue(queue)) return false
    return this.#broker.whileServing(
      commandAnswer<boolean>(this.#broker, ({ lateFinishes }, _, then) =>
        lateFinishes.finish(group, offset, evenIfHeld, then),
      ),
    )
  }

  moveTasksOf(queue: string): MoveTask[] {
    this.#caller.requester.manages(groupOfQueue(queue))
    if (!this.#moveTasks.has(queue)) this.#moveTasks.set(queue, [])
    return this.#moveTasks.get(queue)!
  }

  async move(...[queue, countMax, route, labelsAfter]: Parameters<QueuePort['move']>): Promise<number> {
    const request = { principal: this.#caller.requester, group: groupOfQueue(queue), countMax, route, labelsAfter }
    request.principal.staysKnown()
    const count = await this.#broker.whileServing(
      commandAnswer<number>(this.#broker, ({ jobMoves }, _, then) => jobMoves.move(request, then)),
    )
    this.#audit('move', queue, { count })
    return count
  }

  sleep(ms: number): Promise<void> {
    return setTimeout(ms, undefined, { ref: false })
  }

  async purge(queue: string): Promise<void> {
    this.#caller.requester.manages(groupOfQueue(queue))
    const purged = await this.call('purgeGroup', { name: groupOfQueue(queue), reset: true })
    await jobsReviewed(this.#broker)
    this.#audit('purge', queue, purged)
  }

  delete(queue: string): Promise<void> {
    const [name, broker] = [groupOfQueue(queue), this.#broker]
    this.#caller.requester.manages(name)
    return this.#polls.without(queue, async () => {
      // A deletion that a worker prevents must not purge.
      await broker.command(({ groups }) => groups.checkHasNoMembers(name))
      await this.purge(queue)
      await this.call('deleteGroup', { name })
      await jobsReviewed(broker)
      this.#moveTasks.delete(queue)
      this.#audit('delete', queue)
    })
  }

  /** A user who may only add jobs sees the queue too, because SDKs look for its URL before they send. */
  #visibleSettings(group: string): GroupSettings | undefined {
    const [settings, { requester }] = [this.#broker.listing.settingsOf(group), this.#caller]
    if (settings === undefined || requester.isDenied(group)) return undefined
    return requester.mayPublish(jobTopicOf(group, {})) || maySeeGroup(requester, settings.filters)
      ? settings
      : undefined
  }

  /** Yields undefined for each other group, so that the caller can pause. */
  *#names(isWanted: Parameters<QueuePort['list']>[0]): Generator<string | undefined> {
    for (const group of this.#broker.listing.groupNames()) {
      const queue = queueOf(group)
      const settings = queue === undefined ? undefined : this.#visibleSettings(group)
      yield settings && isWanted(queue!, settings) ? queue : undefined
    }
  }
}
