import type { IncomingMessage } from 'node:http'
import { OPERATIONS, type RequiredPermission } from '@gomq/api'
import { concatBytes, decodeUtf8, GomqError, parseJson } from '@gomq/protocol'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import { OPEN_BODY_BYTES_MAX } from '../../../limits.js'
import type { RequestMemory } from './request-memory.js'

/**
 * Accepts only JSON bodies. There is a size limit for each body, and one for all bodies together. A body must be valid
 * UTF-8, and must not have keys such as `__proto__`, which could change a prototype. An integer beyond 2^53
 * becomes a bigint.
 *
 * @param bytesMax  largest body
 */
export function takeJsonBodies(server: FastifyInstance, bytesMax: number, held: RequestMemory): void {
  server.removeAllContentTypeParsers()
  const parse = server.getDefaultJsonParser('error', 'error')
  server.addContentTypeParser('application/json', (request, payload, done) => {
    readText(request, payload, bytesMax, held, (error, text) => {
      if (error !== null) done(error)
      // Many clients send a content type with DELETE, but no body.
      else if (text === '' && request.method === 'DELETE') done(null)
      else {
        // `parse` calls back at once, so the promise is not needed.
        void parse(request, text, (error, value) => {
          if (error !== null) return done(error)
          try {
            // One result must not keep the other items of a request from counting.
            const allowsOverflow = request.routeOptions.url === OPERATIONS.settleMessages.path
            done(
              null,
              parseJson(text, () => value, allowsOverflow),
            )
          } catch (refusal) {
            done(GomqError.from(refusal))
          }
        })
      }
    })
  })
}

/** Accepts bodies of any type as text, within the same limits. */
export function takeTextBodies(server: FastifyInstance, bytesMax: number, held: RequestMemory): void {
  server.removeAllContentTypeParsers()
  server.addContentTypeParser('*', (request, payload, done) => readText(request, payload, bytesMax, held, done))
}

/** Reads the body and calls `done` once. After an error, further bytes are dropped. */
function readText(
  request: FastifyRequest,
  payload: IncomingMessage,
  userBytesMax: number,
  held: RequestMemory,
  done: (error: GomqError | null, text: string) => void,
): void {
  const isOpen = (request.routeOptions.config as { readonly right?: RequiredPermission }).right === 'open'
  const bytesMax = isOpen ? OPEN_BODY_BYTES_MAX : userBytesMax
  if (Number(request.headers['content-length'] ?? 0) > bytesMax) {
    done(tooLarge(bytesMax, isOpen), '')
    return
  }
  let chunks: Uint8Array[] = []
  let bytes = 0
  let isDone = false
  const finish = (error: GomqError | null, text = ''): void => {
    if (isDone) return
    isDone = true
    chunks = []
    done(error, text)
  }
  payload.on('data', (chunk: Uint8Array) => {
    if (isDone) return
    bytes += chunk.byteLength
    if (bytes > bytesMax) return finish(tooLarge(bytesMax, isOpen))
    try {
      held.hold(request.raw, chunk.byteLength)
    } catch (error) {
      return finish(GomqError.from(error))
    }
    chunks.push(chunk)
  })
  payload.on('end', () => {
    if (isDone) return
    let text: string
    try {
      text = decodeUtf8(chunks.length === 1 ? chunks[0]! : concatBytes(chunks))
    } catch (cause) {
      return finish(new GomqError('INVALID_ARGUMENT', 'the body is not valid UTF-8; send JSON in UTF-8', { cause }))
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

function tooLarge(bytesMax: number, isFixed: boolean): GomqError {
  return new GomqError(
    'MESSAGE_TOO_LARGE',
    `the body has more than ${bytesMax} bytes; send less${isFixed ? '' : ' or raise --message-bytes-max'}`,
  )
}
