import {
  type AnswerOf,
  effectText,
  type InputOf,
  OPERATIONS,
  type OperationName,
  type Preview,
  type WithEffect,
} from '@gomq/api'
import { type AskOptions, ask, call } from '../broker.js'
import { sentenceOf } from '../words.js'

interface DryRunConfirmation<Name extends OperationName> {
  readonly dryRun: (answer: AnswerOf<Name>) => string
  /** Input that keeps the change to what the dry run has seen. */
  readonly fixed?: (answer: AnswerOf<Name>) => Partial<InputOf<Name>>
}

/** A change, and how to ask for it. */
export interface Proposal<Name extends OperationName> {
  readonly operation: Name
  readonly input: NoInfer<InputOf<Name>>
  /**
   * The confirmation that the user must confirm. If the operation has a dry run, its effect follows. Use `dryRun` for a
   * confirmation that needs more of that answer.
   */
  readonly confirmation: string | ('dryRun' extends keyof InputOf<Name> ? DryRunConfirmation<Name> : never)
}

/** A confirmation that waits for its answer. */
export interface Confirmation<Name extends OperationName> {
  readonly text: string
  /** What a Yes sends. */
  readonly input: InputOf<Name>
  /** What the dry run has counted; undefined: the confirmation does not promise an amount. */
  readonly amount?: number
}

/** The confirmation for a change, with the effect of its dry run if it has one. @throws RequestError */
export async function confirmationOf<Name extends OperationName>(
  { operation, input, confirmation }: Proposal<Name>,
  options: AskOptions,
): Promise<Confirmation<Name>> {
  if (!('dryRun' in OPERATIONS[operation].input)) return { text: confirmation as string, input }
  const answer = await ask(call(operation, { ...input, dryRun: true }), options)
  const { dryRun, fixed } =
    typeof confirmation === 'string' ? { dryRun: () => confirmation, fixed: undefined } : confirmation
  return {
    text: dryRun(answer) + sentencesOf(answer),
    input: { ...input, ...fixed?.(answer) },
    amount: amountOf(answer as Preview),
  }
}

/** How much an effect takes or starts. What stays, or is delivered anyway, does not count. */
function amountOf({ effect }: Preview): number {
  return effect.reduce((sum, { fate, count }) => sum + (fate === 'kept' || fate === 'delivered' ? 0 : count), 0)
}

/** The effect of an answer as sentences, each after a space. */
export function sentencesOf(answer: unknown): string {
  const { effect = [] } = answer as WithEffect
  return effect.length === 0
    ? ''
    : ` ${effectText(answer as WithEffect)
        .map(sentenceOf)
        .join(' ')}`
}
