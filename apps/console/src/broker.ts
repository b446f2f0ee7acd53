import type { Message } from './answers.js'
import { RequestError } from './request-error.js'
import { handleUnknownUser, sessionHeaders } from './session.js'
import { sentenceOf } from './words.js'

/** The body of the broker's answer to a refused request (RFC 9457). */
interface Problem {
  readonly code: string
  readonly detail: string
}

/** Fields for the query of a request; `undefined` ones are left out. */
export type Query = Readonly<Record<string, string | number | undefined>>

/** Builds the URL of a request, with its query encoded. */
export function urlOf(path: string, query: Query = {}): string {
  const fields = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${encodeURIComponent(value)}`],
  )
  return fields.length === 0 ? path : `${path}?${fields.join('&')}`
}

/** Sends a GET request to the broker. @throws RequestError  the broker refuses, or cannot be reached */
export async function ask<Answer>(url: string, signal?: AbortSignal): Promise<Answer> {
  return answerOf<Answer>(await send(url, signal === undefined ? {} : { signal }))
}

/** A request that changes something. */
export interface ChangeRequest {
  readonly url: string
  readonly method?: 'PUT' | 'POST' | 'DELETE'
  readonly body?: object
  readonly headers?: Readonly<Record<string, string>>
}

/** Sends a request that changes something. @throws RequestError  the broker refuses, or cannot be reached */
export async function change<Answer>({ url, method = 'PUT', body, headers }: ChangeRequest): Promise<Answer> {
  const json = body && { headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) }
  return answerOf<Answer>(await send(url, { method, ...(headers && { headers }), ...json }))
}

/**
 * Streams new messages to `onMessage` until `signal` is aborted.
 * @throws RequestError  the broker refuses the request, or the connection was lost
 */
export async function follow(url: string, onMessage: (message: Message) => void, signal: AbortSignal): Promise<void> {
  const response = await send(url, { signal, headers: { accept: 'text/event-stream' } })
  if (!response.ok) await answerOf(response)
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  let rest = ''
  let event = ''
  for (;;) {
    const { done, value } = await reader.read()
    if (done) throw new RequestError('The connection was lost.')
    const lines = (rest + value).split('\n')
    rest = lines.pop()!
    for (const line of lines) {
      if (line === '') event = ''
      else if (line.startsWith('event: ')) event = line.slice(7)
      else if (line.startsWith('data: ') && event === 'message') onMessage(JSON.parse(line.slice(6)) as Message)
    }
  }
}

async function send(url: string, request: RequestInit): Promise<Response> {
  try {
    return await fetch(url, { ...request, headers: { ...sessionHeaders(), ...request.headers } })
  } catch (error) {
    if (request.signal?.aborted) throw error
    throw new RequestError('The broker cannot be reached. This page tries again.')
  }
}

async function answerOf<Answer>(response: Response): Promise<Answer> {
  if (response.ok) return (await response.json()) as Answer
  if (response.status === 401) handleUnknownUser()
  const problem = (await response.json().catch(() => undefined)) as Problem | undefined
  const detail = problem?.detail ?? `the broker answered with status ${response.status}`
  throw new RequestError(sentenceOf(detail), response.status === 403)
}
