import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import { text } from 'node:stream/consumers'
import { GomqError, type Job } from 'gomq'
import type { Reply } from './history.js'
import type { Chunk } from './queues.js'
import type { Services } from './turn.js'

const QUESTION_BYTES_MAX = 32 * 1024
const PAGE = readFileSync(new URL('../src/page.html', import.meta.url))
const SCRIPT = readFileSync(new URL('page.js', import.meta.url))

/** A turn as the page gets it. */
export interface ShownTurn {
  readonly id: string
  readonly question: string
  /** Missing if the turn has not finished. The page then reads the job's output. */
  readonly chunks?: Chunk[]
}

/** What the page learns of its user's budget. */
export interface Budget {
  /** Only while a turn waits for the budget: when it goes on, in milliseconds since 1970. */
  readonly heldUntil?: number | undefined
}

/** Serves the page and its API. */
export function createChatServer(services: Services): Server {
  return createServer((request, response) =>
    route(request, response, services).catch((error) => {
      console.error(error)
      response.writeHead(500).end()
    }),
  )
}

async function route(request: IncomingMessage, response: ServerResponse, services: Services): Promise<unknown> {
  const { turns, approvals } = services.queues
  const [path, query] = request.url!.split('?')
  const parameters = new URLSearchParams(query)
  const id = parameters.get('id') ?? ''
  const user = userOf(request, response)

  switch (`${request.method} ${path}`) {
    case 'GET /':
      return response.writeHead(200, { 'content-type': 'text/html' }).end(PAGE)

    case 'GET /page.js':
      return response.writeHead(200, { 'content-type': 'text/javascript' }).end(SCRIPT)

    case 'GET /turns':
      return sendJson(response, await conversationOf(user, services))

    case 'POST /turns': {
      const bytes = Number(request.headers['content-length'] ?? 0)
      if (bytes === 0 || bytes > QUESTION_BYTES_MAX) return response.writeHead(400).end()
      const question = await text(request)
      // Jobs with the same key run one at a time and in order, so each turn knows the answer before it.
      const job = await turns.add({ user, text: question }, { key: user, tenant: user })
      return sendJson(response, { id: job.id, question })
    }

    case 'GET /budget': {
      const [tenant] = await turns.tenants({ tenant: user })
      return sendJson(response, { heldUntil: tenant?.waitsFor === 'rate' ? tenant.heldUntil : undefined })
    }

    case 'GET /output':
      if (!(await isOwner(user, turns.job(id)))) return response.writeHead(404).end()
      return turns.job(id).serveOutput(response)

    case 'POST /approvals': {
      const decision = parameters.get('decision')
      if (decision !== 'approved' && decision !== 'refused') return response.writeHead(400).end()
      if (!(await isOwner(user, approvals.job(id)))) return response.writeHead(404).end()
      try {
        await approvals.job(id).complete(decision)
        return response.writeHead(204).end()
      } catch (error) {
        // An earlier click, or the timeout, has decided.
        if (hasCode(error, 'WRONG_JOB_STATE')) return response.writeHead(409).end()
        throw error
      }
    }

    default:
      return response.writeHead(404).end()
  }
}

/** Replace this with the sign-in of your application. Here each new browser is a new user. */
function userOf(request: IncomingMessage, response: ServerResponse): string {
  const known = /(?:^|; )assistant-user=([\da-f-]{36})(?:;|$)/.exec(request.headers.cookie ?? '')?.[1]
  if (known !== undefined) return known
  const user = randomUUID()
  response.setHeader('set-cookie', `assistant-user=${user}; HttpOnly; SameSite=Lax`)
  return user
}

/** The id comes from the browser, so it may name the job of another user. */
async function isOwner(user: string, job: Job<unknown, unknown, { user: string }>): Promise<boolean> {
  try {
    return (await job.get()).value.user === user
  } catch (error) {
    if (hasCode(error, 'NO_SUCH_JOB')) return false
    throw error
  }
}

/** Finished turns come from the history, because the broker keeps their jobs only for a day. */
async function conversationOf(user: string, { queues, history }: Services): Promise<ShownTurn[]> {
  // The broker is asked first, so a turn that finishes between the two reads is not missed.
  const open: ShownTurn[] = []
  // A postponed turn is `delayed`.
  const states = ['queued', 'inWork', 'blocked', 'delayed', 'retrying'] as const
  for await (const { id, value } of queues.turns.jobs({ tenant: user, states })) open.push({ id, question: value.text })
  const finished = (await history.read(user)).filter((turn) => !open.some(({ id }) => id === turn.id))
  return [
    ...finished.map(({ id, question, replies }) => ({ id, question, chunks: replies.flatMap(chunksOf) })),
    ...open,
  ]
}

function chunksOf({ text, results }: Reply): Chunk[] {
  return [{ type: 'text', text }, ...results.map((text): Chunk => ({ type: 'result', text }))]
}

function sendJson(response: ServerResponse, body: ShownTurn | ShownTurn[] | Budget): void {
  response.writeHead(200, { 'content-type': 'application/json', 'cache-control': 'no-store' }).end(JSON.stringify(body))
}

function hasCode(error: unknown, code: GomqError['code']): boolean {
  return error instanceof GomqError && error.code === code
}
