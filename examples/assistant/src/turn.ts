import { type ModelMessage, streamText } from 'ai'
import type { QueueJob } from 'gomq'
import { type History, messagesOf, type Reply, type Turn } from './history.js'
import { model } from './model.js'
import { isRateLimit, retryAfterMsOf, TokenMeter } from './provider.js'
import type { Chunk, Question, Queues } from './queues.js'
import { approvalTextOf, runTool, type ToolCall, tools } from './tools.js'

const REPLIES_MAX = 10
/** A request that is refused every time must not pause all users for ever. */
const POSTPONEMENTS_MAX = 12
const APPROVAL_TIMEOUT_MS = 86_400_000

export type TurnJob = QueueJob<Question, unknown, Chunk>

export interface Services {
  readonly queues: Queues
  readonly history: History
}

/** The handler of a turn. At a 429 it pauses the queue, because all users share the provider's limit. */
export async function runTurn(job: TurnJob, services: Services): Promise<void> {
  try {
    await answer(job, services)
  } catch (error) {
    if (!isRateLimit(error)) throw error
    if (job.postponements >= POSTPONEMENTS_MAX) return job.fail(error)
    // This uses no attempt. The pauses grow, so that they outlast a limit of one minute even without `Retry-After`.
    await job.postpone(Math.max(retryAfterMsOf(error), 1000 * (job.postponements + 1)), { wholeGroup: true })
  }
}

/** A retry, or the end of an approval, runs this again from the top. Steps that are stored only give their results. */
async function answer(job: TurnJob, { queues, history }: Services): Promise<void> {
  const { user, text: question } = job.value
  const turns = await history.read(user)
  const earlier = turns.slice(0, [...turns.map(({ id }) => id), job.id].indexOf(job.id))
  const turn: Turn = { id: job.id, question, replies: [] }
  try {
    for (let i = 1; i <= REPLIES_MAX; i++) {
      const messages = [...earlier, turn].flatMap(messagesOf)
      const { isLast, ...reply } = await job.step(`reply ${i}`, () => askModel(job, messages))
      const results: string[] = []
      turn.replies.push({ ...(reply as Omit<Reply, 'results'>), results })
      if (isLast) return
      for (const [k, call] of reply.calls.entries()) results.push(await useTool(job, `${i}.${k + 1}`, call, queues))
    }
    await job.fail(`the model has not finished after ${REPLIES_MAX} replies`)
  } finally {
    await history.save(user, turn)
  }
}

async function useTool(job: TurnJob, number: string, call: ToolCall, { approvals }: Queues): Promise<string> {
  const text = approvalTextOf(call)
  let isAllowed = true
  if (text !== undefined) {
    const approvalId = await job.step(`ask ${number}`, async () => {
      const { id } = await approvals.add({ user: job.value.user }, { delayMs: APPROVAL_TIMEOUT_MS })
      await job.write({ type: 'approval', text, id })
      return id
    })
    // Without `exclusive`, the user's next turn would start while this one waits, and read half a history.
    isAllowed = (await job.call(`approval ${number}`, approvals.job(approvalId), { exclusive: true })) === 'approved'
  }
  return job.step(`tool ${number}`, async () => {
    const result = isAllowed ? await runTool(call, `${job.id} ${number}`) : 'The user did not approve.'
    await job.write({ type: 'result', text: result })
    return result
  })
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

  // An invalid call is not among the static ones. Its error is in `messages`, which the model reads next.
  const [text, response, calls] = [await reply.text, await reply.response, await reply.staticToolCalls]
  return { text, messages: response.messages, calls, isLast: (await reply.toolCalls).length === 0 }
}
