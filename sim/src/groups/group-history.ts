import type { SettleOutcome } from '@gomq/protocol'
import type { Delivered, Outcome } from '../history.js'
import type { GroupPlan } from './group-plan.js'

/** A delivery of a message to a member. */
export interface Dispatch {
  readonly member: string
  readonly offset: number
  readonly attempt: number
  /** When the broker sent it. */
  readonly sentMs: number
}

/** A member's answer to a message, such as `done` or `retry`. */
export interface Word {
  readonly member: string
  readonly offset: number
  readonly said: SettleOutcome
  readonly saidMs: number
  /** When the broker sent the last packet that the member got without delay, before the member gave this answer. */
  readonly heardMs: number
  /** Value of the result that was published in the same transaction; null if there was none. */
  readonly result: string | null
  /** `info` means that it is unknown whether the broker accepted the answer. */
  outcome: Outcome
  /** When the member learned the outcome. */
  settledMs: number
}

/** A message that was taken away from the member that worked on it. */
export interface Loss {
  readonly member: string
  readonly offset: number
  /** Longest time without a packet from the broker, since the member got the message. */
  readonly silenceMs: number
}

/** A dead message as the broker lists it. */
export interface DeadEntry {
  readonly offset: number
  readonly letterOffset: number
}

/** A time in which an operator's pause of a tenant was certainly in force. */
export interface TenantPause {
  readonly tenant: string
  readonly fromMs: number
  toMs: number
}

/** Everything that the members of a group did and saw in a run. */
export class GroupHistory {
  readonly plan: GroupPlan
  /** With tenants: the messages that were acknowledged or dispatched, by offset. A policy removes them from the log. */
  readonly messages: Map<number, Delivered> = new Map()
  readonly pauses: TenantPause[] = []
  readonly dispatches: Dispatch[] = []
  readonly words: Word[] = []
  /** Transactions on another client's message that were wrongly accepted, or refused with the wrong error code. */
  readonly strays: string[] = []
  readonly losses: Loss[] = []
  /** The messages that were dead when all others were done. They were then redriven. */
  dead: readonly DeadEntry[] = []
  /** When the redrive began; infinite until then. */
  redrivenMs: number = Number.POSITIVE_INFINITY

  constructor(plan: GroupPlan) {
    this.plan = plan
  }
}
