import { type ModelMessage, streamText } from 'ai'
import type { GomqClient, QueueJob } from 'gomq'
import { type History, messagesOf, type Step, type Turn } from './history.js'
import { model } from './model.js'
import { isRateLimit, retryAfterMsOf, TokenMeter } from './provider.js'
import type { Chunk, Question, Queues } from './queues.js'
import { approvalTextOf, type ToolCall, tools } from './tools.js'

const STEPS_MAX = 10
/** A request that is refused every time must not pause all users for ever. */
const POSTPONEMENTS_MAX = 12
const APPROVAL_TIMEOUT_MS = 86_400_000

/**
 * The checkpoint is only the number of finished steps. A conversation soon outgrows the 64 KiB of a checkpoint, so its
 * messages are in the {@link History}.
 */
export type TurnJob = QueueJob<Question, number, Chunk>

export interface Services {
  readonly mq: GomqClient
  readonly queues: Queues
  readonly history: History
}

/** The handler of a turn. At a 429 it pauses the queue, because all users share the provider's limit. */
export async function runTurn(job: TurnJob, services: Services): Promise<void> {
  try {
    await runStep(job, services)
  } catch (error) {
    if (!isRateLimit(error)) throw error
    if (job.postponements >= POSTPONEMENTS_MAX) return job.fail(error)
    // This uses no attempt. The pauses grow, so that they outlast a limit of one minute even without `Retry-After`.
    await job.postpone(Math.max(retryAfterMsOf(error), 1000 * (job.postponements + 1)), { wholeGroup: true })
  }
}

/**
 * Each run of the handler is one step: it asks the model, and suspends the job if the model calls tools. When
 * the tools have finished, the handler runs again from the top. A retry does too, so all of it is safe to repeat.
 */
async function runStep(job: TurnJob, { mq, queues, history }: Services): Promise<void> {
  const { user, text: question } = job.value
  const stepsDone = job.checkpoint ?? 0
  const turns = await history.read(user)
  const stored = turns.find(({ id }) => id === job.id)
  const earlier = stored === undefined ? turns : turns.slice(0, turns.indexOf(stored))
  // A failed attempt may have saved a step after the checkpoint. This attempt replaces that step.
  const turn: Turn = { id: job.id, question, steps: stored?.steps.slice(0, stepsDone) ?? [] }

  await takeResults(job, turn)
  await history.save(user, turn)
  if (stepsDone === STEPS_MAX) return job.fail(`the model has not finished after ${STEPS_MAX} steps`)

  const { step, calls, isLast } = await askModel(job, [...earlier, turn].flatMap(messagesOf))
  turn.steps.push(step)
  if (isLast) return history.save(user, turn)

  // A side effect in this handler would repeat with each retry, such as after a 429. So each tool runs in a child,
  // which is stored once: in one transaction with the checkpoint.
  const tx = mq.transaction()
  for (const call of calls) {
    const child = tx.add(queues.toolCalls, call, { after: await requestApproval(job, call, queues) })
    step.calls[child.id] = { toolCallId: call.toolCallId, toolName: call.toolName }
  }
  await history.save(user, turn)
  // Without `exclusive`, the user's next turn would start while this one waits, and read half a history.
  // With `onChildFailure: 'run'`, the model hears of a failed tool and goes on.
  const after = Object.keys(step.calls)
  await tx.suspend(job, { after, checkpoint: stepsDone + 1, exclusive: true, onChildFailure: 'run' }).commit()
}

/** A retry gets the same children from `job.results()` again, so each result is stored by id, and not appended. */
async function takeResults(job: TurnJob, { steps }: Turn): Promise<void> {
  for await (const { id, result = 'The tool has failed.' } of job.results<string>()) {
    const call = steps.at(-1)?.calls[id]
    if (call === undefined) throw new Error(`the history has no tool call with the job ${id}`)
    call.result = result
    await job.write({ type: 'result', text: result })
  }
}

/** Streams one reply of the model into the job's output. */
async function askModel(job: TurnJob, messages: ModelMessage[]) {
  const reply = streamText({
    model,
    system: 'You help the customers of a shop with their orders.',
    messages,
    tools,
    abortSignal: job.signal,
    // The queue retries, and the worker logs the error.
    maxRetries: 0,
    onError: () => {},
  })
  const meter = new TokenMeter(job, JSON.stringify(messages))
  // `streamText` does not throw for a 429: `textStream` just ends, and the job would be done without its answer.
  // Only `fullStream` has the error.
  for await (const part of reply.fullStream) {
    if (part.type === 'error') throw part.error
    if (part.type === 'text-delta' || part.type === 'reasoning-delta') meter.add(part.text)
    if (part.type === 'finish-step') meter.finish(part.usage.totalTokens)
    if (part.type === 'text-delta') await job.write({ type: 'text', text: part.text })
  }
  job.signal.throwIfAborted()

  const step: Step = { text: await reply.text, messages: (await reply.response).messages, calls: {} }
  // An invalid call is not among the static ones. Its error is in `messages`, and the model reads it in the next step.
  return { step, calls: await reply.staticToolCalls, isLast: (await reply.toolCalls).length === 0 }
}

/** Asks the user if the call needs an approval. Returns the ids of the jobs that the call must wait for. */
async function requestApproval(job: TurnJob, call: ToolCall, { approvals }: Queues): Promise<string[]> {
  const text = approvalTextOf(call)
  if (text === undefined) return []
  // Not in the transaction: the approval must exist when the page shows it. If this attempt fails, nothing waits for it.
  const { id } = await approvals.add({ user: job.value.user }, { delayMs: APPROVAL_TIMEOUT_MS })
  // The page gets the approval's own id. With the turn's id, a second click would approve the next request.
  await job.write({ type: 'approval', text, id })
  return [id]
}
