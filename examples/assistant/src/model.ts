// A scripted model, so that the example needs no service. To use a real one, install its provider for version 6 of
// `ai`, and replace this file:
//
//     import { anthropic } from '@ai-sdk/anthropic'
//     export const model = anthropic('claude-sonnet-4-5')
import { randomUUID } from 'node:crypto'
import { APICallError, type LanguageModel, simulateReadableStream } from 'ai'

type Model = Extract<LanguageModel, { specificationVersion: 'v3' }>
type Prompt = Parameters<Model['doStream']>[0]['prompt']
type Part = Awaited<ReturnType<Model['doStream']>>['stream'] extends ReadableStream<infer Each> ? Each : never

interface Reply {
  readonly text: string
  readonly call?: { readonly toolName: string; readonly order: number }
}

/** The prompts whose last request has failed, each with the word that asked for it. */
const failed = new Set<string>()

export const model: Model = {
  specificationVersion: 'v3',
  provider: 'example',
  modelId: 'script',
  supportedUrls: {},
  doGenerate: () => Promise.reject(new Error('the scripted model only streams')),
  doStream: async ({ prompt }) => {
    if (fails(prompt, 'busy')) throw apiError(429, 'Too Many Requests')
    const parts = partsOf(prompt, replyTo(prompt))
    const broken: Part[] = [...parts.slice(0, 3), { type: 'error', error: apiError(500, 'Internal Server Error') }]
    const chunks = fails(prompt, 'flaky') ? broken : parts
    return { stream: simulateReadableStream({ chunks, chunkDelayInMs: 60 }) }
  },
}

function replyTo(prompt: Prompt): Reply {
  const { question, earlier, results } = lastTurnOf(prompt)
  if (/count/i.test(question)) return { text: Array.from({ length: 60 }, (_, index) => index + 1).join(' ') }

  const orders = /order/i.test(question) ? question.match(/\d+/g) : null
  if (orders === null) return { text: `You wrote "${question}". I remember ${earlier} earlier messages.` }
  if (results === orders.length) return { text: 'That is all done.' }

  const order = Number(orders[results])
  const toolName = /refund/i.test(question) ? 'refund' : 'findOrder'
  return { text: `Let me see to order ${order}.`, call: { toolName, order } }
}

/** The last question, the number of messages before it, and the number of tool results after it. */
function lastTurnOf(prompt: Prompt) {
  const messages = prompt.filter((message) => message.role !== 'system')
  const last = messages.findLast((message) => message.role === 'user')!
  const earlier = messages.indexOf(last)
  return {
    question: last.content.map((part) => (part.type === 'text' ? part.text : '')).join(''),
    earlier,
    results: messages.slice(earlier).filter(({ role }) => role === 'tool').length,
  }
}

/** If the question has this word, every other request of a step fails. */
function fails(prompt: Prompt, word: string): boolean {
  const key = word + JSON.stringify(prompt)
  if (!lastTurnOf(prompt).question.toLowerCase().includes(word) || failed.delete(key)) return false
  failed.add(key)
  return true
}

function apiError(statusCode: number, message: string): APICallError {
  const responseHeaders = { 'retry-after': '2' }
  return new APICallError({ message, statusCode, responseHeaders, url: 'script', requestBodyValues: {} })
}

function partsOf(prompt: Prompt, { text, call }: Reply): Part[] {
  const id = randomUUID()
  const words = text.split(/(?<= )/).map((delta): Part => ({ type: 'text-delta', id, delta }))
  const parts: Part[] = [{ type: 'text-start', id }, ...words, { type: 'text-end', id }]
  if (call !== undefined) {
    const input = JSON.stringify({ order: call.order })
    parts.push({ type: 'tool-call', toolCallId: randomUUID(), toolName: call.toolName, input })
  }
  const finishReason = { unified: call === undefined ? 'stop' : 'tool-calls', raw: undefined } as const
  return [...parts, { type: 'finish', finishReason, usage: usageOf(prompt, text) }]
}

/** Four characters are about one token. */
function usageOf(prompt: Prompt, reply: string) {
  const input = Math.ceil(JSON.stringify(prompt).length / 4)
  const output = Math.ceil(reply.length / 4)
  return {
    inputTokens: { total: input, noCache: input, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: output, text: output, reasoning: 0 },
  }
}
