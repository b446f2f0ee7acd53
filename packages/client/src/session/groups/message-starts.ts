import type { GroupSettings } from '@gomq/protocol'
import { StartQueue } from './start-queue.js'
import type { Startable, StartReports } from './start-reports.js'

/**
 * Whether the program may start on a message.
 *
 * - `now`: yes.
 * - `after a flush`: yes, but the report should be written to the socket first.
 * - `later`: not yet. Ask again when `onAnswer` is called.
 * - `never`: the message is no longer with this consumer.
 */
export type StartAnswer = 'now' | 'after a flush' | 'later' | 'never'

/** The part of a held message that its start changes. */
export interface Starting extends Startable {
  /** When the group requeues the message. The program may ask for more time. */
  deadlineMs: number
  /** Called when the wait for the broker's permission to start has ended, in whatever way. */
  onAnswer: (() => void) | undefined
}

/** What {@link MessageStarts} needs from the membership. */
interface StartsPort<M> {
  /** Whether the consumer keeps the order of its messages itself. In a worker, several loops begin side by side. */
  readonly isLoop: boolean
  settings(): GroupSettings
  isStillOurs(message: M): boolean
  /** Tells the session that there is something to send. */
  markDirty(): void
}

/**
 * Starts the messages that the program has taken: in their order, and with the broker's permission if
 * {@link StartReports} asks for that.
 */
export class MessageStarts<M extends Starting> {
  readonly #reports: StartReports<M>
  readonly #port: StartsPort<M>
  readonly #queue = new StartQueue<M>()

  constructor(reports: StartReports<M>, port: StartsPort<M>) {
    this.#reports = reports
    this.#port = port
  }

  /** Called when the program has taken a message. */
  add(message: M): void {
    this.#queue.add(message)
  }

  /** Takes out the messages that would start after this one. */
  takeBehind(message: M): M[] {
    return this.#queue.takeBehind(message)
  }

  /** Starts the message if it has the permission and the turn. */
  begin(message: M, nowMs: number): StartAnswer {
    const answer = this.prepare(message, nowMs)
    if (answer !== 'now') return answer
    if (!this.#port.isLoop && !this.#queue.hasTurn(message)) return 'later'
    if (!this.markStarted(message, nowMs)) return 'now'
    // A message that may have ended a process is always reported first. So it counts if it does that again.
    if (message.dispatch.afterCrash !== undefined) return 'after a flush'
    return this.#reports.takePromptReport(nowMs) ? 'after a flush' : 'now'
  }

  /** Asks for the broker's permission, if the message needs it. */
  prepare(message: M, nowMs: number): Exclude<StartAnswer, 'after a flush'> {
    if (message.isSettled || !this.#port.isStillOurs(message)) return 'never'
    if (message.start === 'asked') return 'later'
    if (!this.#reports.mustAsk(message.dispatch, message.isStartStored, this.#port.settings(), nowMs)) return 'now'
    this.#reports.ask(message)
    this.#port.markDirty()
    return 'later'
  }

  /** Wakes the loops of the messages that the broker has permitted. @param isStored  their start is in its log */
  allow(asked: readonly M[], isStored: boolean): void {
    const allowed = asked.filter(({ isSettled }) => !isSettled)
    for (const message of allowed) {
      message.start = 'allowed'
      message.isStartStored ||= isStored
    }
    for (const message of allowed) message.onAnswer?.()
  }

  /** Marks a message as started. @returns whether the broker is still to be notified */
  markStarted(message: M, nowMs: number): boolean {
    const needsReport = !message.isStartStored
    message.start = 'started'
    this.#reports.handleStarted()
    message.onAnswer = undefined
    this.wakeNext()
    message.deadlineMs = nowMs + this.#port.settings().ackTimeoutMs
    if (needsReport && this.#reports.report(message) === 1) this.#port.markDirty()
    return needsReport
  }

  /** Wakes the loop whose message has the turn now. */
  wakeNext(): void {
    const { first } = this.#queue
    if (first !== undefined && first.start !== 'asked' && !this.#port.isLoop) first.onAnswer?.()
  }
}
