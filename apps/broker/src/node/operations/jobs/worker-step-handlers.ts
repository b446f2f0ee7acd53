import type { AnswerOf } from '@gomq/api'
import {
  encodeStep,
  errorOfCall,
  JOB_STEPS_MAX,
  lostChild,
  type PackedResult,
  packResult,
  refuse,
  type Step,
  withinStepBytes,
} from '@gomq/protocol'
import { packedJson, StoredSteps } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'
import type { Caller, Handlers } from '../handler.js'
import { addressOf } from './job-address.js'
import { ask } from './job-handlers.js'
import { readSteps } from './step-handlers.js'

/** Does for a worker in another language what the Node.js client does itself. The engine checks the permissions. */
export function workerStepHandlers(
  broker: Broker,
  messageBytesMax: number,
): Pick<Handlers, 'resumeJobSteps' | 'storeJobStep'> {
  return {
    resumeJobSteps: async ({ id, receipt }, caller) => {
      await broker.command(({ outputReads }) => outputReads.checkLevelOfSteps())
      const stored = await StoredSteps.read({
        readSteps: () => readSteps(broker, { id }, caller),
        childrenFrom: async (from) => {
          const children = await broker.whileServing(
            ask(broker, caller.requester, { id }, { action: 'children', from }),
          )
          caller.hold(children.reduce((bytes, child) => bytes + (child?.result?.byteLength ?? 0), 0))
          return children
        },
        // Without a sequence, because a resent request finds the failures stored, and must give the same answer.
        storeStep: (record) => storeStep(broker, { id, receipt }, record, caller),
      })
      return {
        steps: [...stored.byName.values()].map((step) => resumedJson(step, stored)),
        stepsLeft: Math.max(0, JOB_STEPS_MAX - stored.byName.size),
        resultBytes: stored.resultBytes,
      }
    },
    storeJobStep: async (input, caller) => {
      const { name, result: value, resultError, code, thrown, sequence, resultBytes = 0, durationMs = 0 } = input
      if ([value, resultError, thrown].filter((each) => each !== undefined).length > 1)
        refuse('send only one of result, resultError and thrown')
      const packed =
        value === undefined
          ? {
              value: null,
              code: resultError === undefined ? null : (code ?? 'INVALID_ARGUMENT'),
              error: resultError ?? null,
            }
          : packResult(value, messageBytesMax)
      // The worker carries the sum, so that a resent step does not count against itself.
      const result = withinStepBytes(packed, resultBytes)
      const startedMs = Math.max(0, Math.floor(broker.nowMs()) - durationMs)
      const end = thrown === undefined ? { results: [result] } : { thrown: { ...thrown, code: thrown.code ?? null } }
      await storeStep(broker, input, encodeStep({ name, kind: 'step', startedMs, durationMs, ...end }), caller)
      return { ...resultJson(result), sequence: sequence + 1, resultBytes: resultBytes + (result.value?.length ?? 0) }
    },
  }
}

function storeStep(
  broker: Broker,
  { id, receipt, sequence }: { readonly id: string; readonly receipt: string; readonly sequence?: number },
  record: Uint8Array,
  { requester }: Caller,
): Promise<undefined> {
  return broker.whileServing(
    commandAnswer<undefined>(broker, ({ outputWrites }, _, then) =>
      outputWrites.write(requester, addressOf({ id }), receipt, { sequence, chunks: [record], isSteps: true }, then),
    ),
  )
}

function resumedJson(step: Step, stored: StoredSteps): AnswerOf<'resumeJobSteps'>['steps'][number] {
  const { name, kind, failure } = step
  const thrown = step.thrown ? { ...step.thrown, fields: step.thrown.fields ?? null } : null
  const children = step.children.filter(Boolean)
  const results = failure === null ? stored.resultsOf(step) : undefined
  if (results !== undefined) return { name, kind, results: results.map(resultJson), children, failure: null, thrown }
  const { code, message } = failure === null ? lostChild(name) : errorOfCall(name, failure)
  return {
    name,
    kind,
    results: [],
    children,
    failure: { code, error: message, childCode: failure?.code ?? null },
    thrown,
  }
}

function resultJson({ value, code, error }: PackedResult) {
  // A child that is done may still have the error of an earlier attempt.
  return { result: packedJson(value), error: code === null ? null : error, code }
}
