import {
  ACK_RANGES_MAX,
  type AttemptLimits,
  BEGIN_STORED_MAX,
  type CrashHint,
  diesOfInterruption,
  type GroupSettings,
  START_PERMIT_MS,
} from '@gomq/protocol'
import { GROUP_DRAIN_MS_MAX, GROUP_KEPT_MS_MAX, GROUP_KEPT_MS_MIN } from '../limits.js'
import { PromptReports } from './prompt-reports.js'
import type { NumberedDispatch } from './settlements.js'

/** A member's first start after so many ms is reported at once, however busy the other members are. */
const RESTED_MS = 10

/** Share of the time for which a broker keeps a member's messages that the client relies on. */
const SURE_SHARE = 3 / 4

/** A process that misses its ticks for this many ms has stalled. */
const STALL_MS = 200

/** A process that stalls in every turn must still work. After so many stalls it trusts the answer that it just read. */
const STALLS_MAX = 3

/** A worker on a very slow link must still work. After so many late answers in a row, a permit runs from the answer. */
const LATE_ANSWERS_MAX = 3

/**
 * How far the start of a message has come.
 *
 *     taken -> started
 *       '-> asked -> allowed -> started
 */
export type StartState = 'taken' | 'asked' | 'allowed' | 'started'

/** The part of a held message that concerns its start. */
export interface Startable {
  readonly dispatch: NumberedDispatch & {
    readonly afterCrash: CrashHint | undefined
    readonly interruptions?: number
    readonly arrivedMs: number
    readonly maxAttempts?: number | undefined
    readonly maxInterruptions?: number | undefined
  }
  readonly offset: number
  readonly isSettled: boolean
  start: StartState
  /** Whether the start is in the broker's log. */
  isStartStored: boolean
}

/** The content of a BEGIN. */
export interface StartReport<M> {
  /** Triples as in SETTLE. */
  readonly messages: number[]
  readonly isStored: boolean
  /** The messages that wait for the answer; empty: no answer is wanted. */
  readonly asked: M[]
}

/**
 * Tells the broker which messages the program starts on, so that exactly these count as attempts if the process dies.
 * Usually the program does not wait for that. It waits for the broker's answer in three cases:
 *
 * - The message is dead if it is interrupted. The start must be in the log, or a crash could cause one more attempt.
 * - The process was blocked or frozen. The news that the message is cancelled may still be unread.
 * - The latest news from the broker is so old that it may have confirmed a pause without this member, or given the
 *   message to another. The news of that may be unread, or stuck in the network.
 */
export class StartReports<M extends Startable> {
  #unreported: M[] = []
  #unasked: M[] = []
  /** The messages that wait for the answer to the last BEGIN which only asks. Empty once it is answered. */
  #awaiting: M[] = []
  /**
   * The earliest time at which the broker can have made its latest answer or dispatch. It counts the client's silence
   * from no earlier time, and has told it of all earlier losses.
   */
  #reachedMs = Number.NEGATIVE_INFINITY
  /** Until then messages may start; see {@link START_PERMIT_MS}. */
  #permitEndMs = Number.NEGATIVE_INFINITY
  /** The answers to BEGIN in a row that came after the end of their permit. */
  #lateAnswers = 0
  #lateMs = Number.NEGATIVE_INFINITY
  /** The last tick, or the end of a later stall. */
  #awakeMs = Number.POSITIVE_INFINITY
  /** The end of the last stall. Answers to earlier requests do not show what the broker has said meanwhile. */
  #stalledMs = Number.NEGATIVE_INFINITY
  /** The stalls since a message first had to wait for one; undefined: none has since the last start. */
  #stalls: number | undefined
  /** Whether a message has started since {@link takeOverdue} was last true. */
  #hasStarted = true
  readonly #ofMember = new PromptReports()
  readonly #ofClient: PromptReports

  /** @param ofClient  shared by all members of a client, so that many queues cause no more writes than one */
  constructor(ofClient: PromptReports = new PromptReports()) {
    this.#ofClient = ofClient
  }

  /** Whether nothing is to be sent. */
  get isEmpty(): boolean {
    return this.#unreported.length === 0 && this.#unasked.length === 0
  }

  /** Whether no message may start before the broker has answered a BEGIN that is on its way. */
  get awaitsPermit(): boolean {
    return this.#awaiting.some(({ isSettled }) => !isSettled)
  }

  /** Called when the broker has answered a request of this member that was sent at `sentMs` or later. */
  handleAnswer(sentMs: number): void {
    this.#reachedMs = Math.max(this.#reachedMs, sentMs)
    this.#permitEndMs = Math.max(this.#permitEndMs, sentMs + START_PERMIT_MS)
  }

  /** Called when a dispatch is read that the broker has made at `madeMs` or later. */
  handleDispatch(madeMs: number, nowMs: number): void {
    this.handleAnswer(madeMs)
    if (nowMs - madeMs < START_PERMIT_MS) this.#lateAnswers = 0
  }

  /**
   * Whether a dispatch has waited so long that it and those behind it should go back. Never twice without a start in
   * between, and never on a link that is always so slow.
   */
  takeOverdue(madeMs: number, nowMs: number): boolean {
    if (nowMs - madeMs < START_PERMIT_MS || !this.#hasStarted || this.#lateAnswers >= LATE_ANSWERS_MAX) return false
    this.#hasStarted = false
    return true
  }

  handleStarted(): void {
    this.#hasStarted = true
  }

  /** Called when the answer to a BEGIN is read. @param asked  of its report */
  handleAllowed(nowMs: number, asked?: readonly M[]): void {
    if (asked === this.#awaiting) this.#awaiting = []
    this.#noteStall(nowMs)
    if (nowMs - this.#reachedMs < START_PERMIT_MS) this.#lateAnswers = 0
    // Answers that were held up together count as one.
    else if (this.#reachedMs >= this.#lateMs) [this.#lateAnswers, this.#lateMs] = [this.#lateAnswers + 1, nowMs]
    if (this.#lateAnswers >= LATE_ANSWERS_MAX) this.#permitEndMs = nowMs + START_PERMIT_MS
    if ((this.#stalls ?? 0) >= STALLS_MAX) this.#stalledMs = Number.NEGATIVE_INFINITY
  }

  handleTick(nowMs: number): void {
    this.#noteStall(nowMs)
    this.#awakeMs = nowMs
  }

  #noteStall(nowMs: number): void {
    if (nowMs - this.#awakeMs < STALL_MS) return
    this.#awakeMs = this.#stalledMs = nowMs
    if (this.#stalls !== undefined) this.#stalls++
  }

  /** Called when earlier answers prove nothing any more: the connection is lost, or the machine has slept. */
  doubt(): void {
    this.#awaiting = []
    this.#reachedMs = Number.NEGATIVE_INFINITY
  }

  /** Whether the program must wait for the broker before it starts on a message of this dispatch. */
  mustAsk(dispatch: Startable['dispatch'], isStored: boolean, settings: GroupSettings, nowMs: number): boolean {
    this.#noteStall(nowMs)
    this.#stalls = this.#reachedMs < this.#stalledMs ? (this.#stalls ?? 1) : undefined
    if (this.#stalls !== undefined || nowMs >= this.#permitEndMs) return true
    const keptMs = Math.min(Math.max(settings.ackTimeoutMs, GROUP_KEPT_MS_MIN), GROUP_KEPT_MS_MAX)
    return (
      (diesOfInterruption(dispatch, limitsOf(dispatch, settings)) && !isStored) ||
      nowMs - this.#reachedMs >= SURE_SHARE * keptMs
    )
  }

  ask(message: M): void {
    message.start = 'asked'
    this.#unasked.push(message)
  }

  /** @returns the number of starts that are not reported yet */
  report(message: M): number {
    return this.#unreported.push(message)
  }

  /** Whether one more report may have a write of its own. */
  takePromptReport(nowMs: number): boolean {
    const hasRested = nowMs - this.#ofMember.lastMs >= RESTED_MS
    const isClientFree = this.#ofClient.take(nowMs)
    return this.#ofMember.take(nowMs) && (isClientFree || hasRested)
  }

  /**
   * Removes and returns what is to be sent. Messages that are settled by now need no report.
   * @param heldCount  number of messages that the program has
   */
  take(settings: GroupSettings, heldCount: number, nowMs: number): StartReport<M>[] {
    const isLast = ({ dispatch }: M) => diesOfInterruption(dispatch, limitsOf(dispatch, settings))
    // A suspect of a crash has its last attempt alone, so that it is not dead-lettered for what another message does.
    const waitsForOthers = (message: M) =>
      heldCount > 1 &&
      isLast(message) &&
      message.dispatch.afterCrash === 'started' &&
      nowMs - message.dispatch.arrivedMs < GROUP_DRAIN_MS_MAX
    const unasked = this.#unasked.filter(({ isSettled }) => !isSettled)
    const asked = unasked.filter((message) => !waitsForOthers(message))
    const mustStore = (message: M) => isLast(message) && !message.isStartStored
    const reports = [
      ...reportsOf(
        this.#unreported.filter(({ isSettled }) => !isSettled),
        'reported',
      ),
      ...reportsOf(asked.filter(mustStore), 'stored'),
      ...this.#askForPermit(asked.filter((message) => !mustStore(message))),
    ]
    this.#unreported = []
    this.#unasked = unasked.filter(waitsForOthers)
    return reports
  }

  /**
   * A permit is for all messages of the member. So those that come while a request is on its way wait for its answer,
   * and {@link mustAsk} then decides again. A BEGIN for each of them would slow a busy broker down further.
   */
  #askForPermit(messages: readonly M[]): StartReport<M>[] {
    if (this.awaitsPermit) {
      for (const message of messages) this.#awaiting.push(message)
      return []
    }
    const reports = [...reportsOf(messages, 'answered')]
    this.#awaiting = reports.at(-1)?.asked ?? []
    return reports
  }
}

/** The limits of a dispatch's messages: those of their group, unless they are jobs with their own. */
export function limitsOf(
  { maxAttempts, maxInterruptions }: Startable['dispatch'],
  settings: GroupSettings,
): AttemptLimits {
  if ((maxAttempts ?? maxInterruptions) === undefined) return settings
  return {
    maxAttempts: maxAttempts ?? settings.maxAttempts,
    maxInterruptions: maxInterruptions ?? settings.maxInterruptions,
  }
}

function* reportsOf<M extends Startable>(
  all: readonly M[],
  how: 'reported' | 'answered' | 'stored',
): Generator<StartReport<M>> {
  const countMax = Math.min(BEGIN_STORED_MAX, ACK_RANGES_MAX)
  for (let first = 0; first < all.length; first += countMax) {
    const some = all.slice(first, first + countMax)
    const messages: number[] = []
    for (const { dispatch, offset } of some)
      if (messages.at(-3) === dispatch.number && messages.at(-1) === offset) messages[messages.length - 1] = offset + 1
      else messages.push(dispatch.number, offset, offset + 1)
    yield { messages, isStored: how === 'stored', asked: how === 'reported' ? [] : some }
  }
}
