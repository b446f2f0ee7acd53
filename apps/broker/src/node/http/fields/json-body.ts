import type { IncomingMessage } from 'node:http'
import { OPERATIONS, type RequiredPermission } from '@gomq/api'
import { decodeUtf8, GomqError, parseJson } from '@gomq/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { JSON_ELEMENT_BYTES, OPEN_BODY_BYTES_MAX, SETTLE_READ_BYTES_MAX } from '../../../limits.js'
import { countElements } from './json-size.js'
import type { RequestMemory } from './request-memory.js'
import { ResultFilter } from './result-filter.js'

const NO_BYTES = new Uint8Array(0)

/** The fields of requests that hold a program's own values, which the broker only stores. */
const VALUE_FIELDS: ReadonlySet<string> = new Set(['body', 'result', 'checkpoint', 'progress', 'chunks'])

/** What the body of a request may take. */
interface BodyLimits {
  readonly bytesMax: number
  /** A longer result of a job is dropped from its body. */
  readonly resultBytesMax: number
  /** See {@link countElements}. */
  readonly elementsMax: number
  /** Counts the bodies of all requests. */
  readonly held: RequestMemory
}

/**
 * Accepts only JSON bodies. There are limits for each body, and one for all bodies together. A body must be valid
 * UTF-8. A key `__proto__` becomes an own property, so copy objects by spreading and never by assignment. An integer
 * beyond 2^53 becomes a bigint.
 */
export function takeJsonBodies(server: FastifyInstance, limits: BodyLimits): void {
  server.removeAllContentTypeParsers()
  const parser = server.getDefaultJsonParser('ignore', 'ignore')
  const parse = (request: FastifyRequest, text: string) => {
    let parsed: unknown
    // The parser calls back at once, so its promise is not needed.
    void parser(request, text, (error, value) => {
      parsed = error ?? value
    })
    if (parsed instanceof Error) throw parsed
    return parsed
  }
  server.addContentTypeParser('application/json', (request, payload, done) => {
    readText(request, payload, limits, (error, text) => {
      // Many clients send a content type with DELETE, but no body.
      if (error !== null || (text === '' && request.method === 'DELETE')) return done(error)
      // One result must not keep the other items of a request from counting.
      const allowsOverflow = isSettle(request)
      let body: unknown
      try {
        body = parseJson(text, () => parse(request, text), { allowsOverflow, packedParts: VALUE_FIELDS })
      } catch (refusal) {
        return done(refusal as Error)
      }
      done(null, body)
    })
  })
}

/** Accepts bodies of any type as text, within the same limits. */
export function takeTextBodies(server: FastifyInstance, limits: BodyLimits): void {
  server.removeAllContentTypeParsers()
  server.addContentTypeParser('*', (request, payload, done) => readText(request, payload, limits, done))
}

/** Most bytes of a request's body that are read. It may have more than are kept. */
export function readBytesMax(request: FastifyRequest, bytesMax: number): number {
  return isSettle(request) ? Math.max(bytesMax, SETTLE_READ_BYTES_MAX) : bytesMax
}

function isSettle(request: FastifyRequest): boolean {
  return request.routeOptions.url === OPERATIONS.settleMessages.path
}

/** Reads the body, counts its memory as parsed JSON, and calls `done` once. After an error, bytes are dropped. */
function readText(
  request: FastifyRequest,
  payload: IncomingMessage,
  { bytesMax: userBytesMax, resultBytesMax, elementsMax, held }: BodyLimits,
  done: (error: GomqError | null, text: string) => void,
): void {
  const isOpen = (request.routeOptions.config as { readonly permission?: RequiredPermission }).permission === 'open'
  const bytesMax = isOpen ? OPEN_BODY_BYTES_MAX : userBytesMax
  let unreadBytes = readBytesMax(request, bytesMax)
  if (Number(request.headers['content-length'] ?? 0) > unreadBytes) {
    done(tooLarge(bytesMax, isOpen), '')
    return
  }
  // One buffer, because a list would have an object for each chunk, which may be a single byte.
  let body: Uint8Array = NO_BYTES
  let bytes = 0
  let isDone = false
  const finish = (error: GomqError | null, text = ''): void => {
    if (isDone) return
    isDone = true
    body = NO_BYTES
    done(error, text)
  }
  const results = isSettle(request) ? new ResultFilter(resultBytesMax, elementsMax) : undefined
  const kept = {
    append(part: Uint8Array) {
      held.hold(request.raw, part.byteLength)
      bytes += part.byteLength
      body = withChunk(body, bytes, part)
    },
    drop: (count: number) => void (bytes -= count),
  }
  payload.on('data', (chunk: Uint8Array) => {
    if (isDone) return
    unreadBytes -= chunk.byteLength
    if (unreadBytes < 0) return finish(tooLarge(bytesMax, isOpen))
    try {
      if (results === undefined) kept.append(chunk)
      else results.handleChunk(chunk, kept)
    } catch (error) {
      return finish(GomqError.from(error))
    }
    if (bytes - (results?.undecidedBytes ?? 0) > bytesMax) finish(tooLarge(bytesMax, isOpen))
  })
  payload.on('end', () => {
    if (isDone) return
    let text: string
    try {
      text = decodeUtf8(body.subarray(0, bytes))
    } catch (cause) {
      return finish(new GomqError('INVALID_ARGUMENT', 'the body is not valid UTF-8; send JSON in UTF-8', { cause }))
    }
    try {
      if (/^\s*[[{]/.test(text)) held.hold(request.raw, countElements(text, elementsMax) * JSON_ELEMENT_BYTES)
    } catch (error) {
      return finish(GomqError.from(error))
    }
    // A file that an editor of Windows has saved may begin with a byte order mark.
    finish(null, text.startsWith('\ufeff') ? text.slice(1) : text)
  })
  const lost = () => {
    if (!isDone) finish(new GomqError('CONNECTION_LOST', 'the connection ended inside the body'))
  }
  payload.on('error', (error) => (error instanceof GomqError ? finish(error) : lost()))
  payload.on('close', lost)
}

/** Adds a chunk that ends at `end`. The first one is not copied. */
function withChunk(body: Uint8Array, end: number, chunk: Uint8Array): Uint8Array {
  if (body === NO_BYTES) return chunk
  const grown = end <= body.byteLength ? body : new Uint8Array(2 * end)
  if (grown !== body) grown.set(body)
  grown.set(chunk, end - chunk.byteLength)
  return grown
}

function tooLarge(bytesMax: number, isFixed: boolean): GomqError {
  return new GomqError(
    'MESSAGE_TOO_LARGE',
    `the body has more than ${bytesMax} bytes; send less${isFixed ? '' : ' or raise --message-bytes-max'}`,
  )
}
