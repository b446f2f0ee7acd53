import { Transform, type TransformCallback } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { GomqError } from '@gomq/protocol'
import type { preParsingHookHandler, RequestPayload } from 'fastify'
import { readBytesMax } from './json-body.js'

/**
 * Decompresses bodies with `Content-Encoding: gzip`. Other encodings are refused with 415. The decompressed size counts
 * against `bytesMax`, because a small body may become a large one.
 */
export function inflateBodies(bytesMax: number): preParsingHookHandler {
  return (request, reply, payload, done) => {
    const encoding = (request.headers['content-encoding'] ?? 'identity').trim().toLowerCase()
    if (encoding === 'identity' || encoding === '') return done(null, payload)
    if (encoding !== 'gzip' && encoding !== 'x-gzip') {
      reply.header('accept-encoding', 'gzip')
      return done(new UnsupportedEncoding(encoding))
    }
    done(null, inflated(payload, readBytesMax(request, bytesMax)))
  }
}

/** The error for a body with an encoding that is not supported. */
export class UnsupportedEncoding extends Error {
  readonly statusCode = 415

  constructor(encoding: string) {
    super(`the body is encoded as ${JSON.stringify(encoding.slice(0, 40))}; send it uncompressed, or in gzip`)
  }
}

/** The decompressed body. The stream ends with a GomqError if the body is not valid gzip, or too large. */
function inflated(payload: RequestPayload, bytesMax: number): RequestPayload {
  const gunzip = createGunzip()
  const bounded = new Bounded(bytesMax)
  const stop = (error: Error) => {
    payload.unpipe(gunzip)
    gunzip.destroy()
    bounded.destroy(error)
  }
  gunzip.on('error', () =>
    stop(new GomqError('INVALID_ARGUMENT', 'the body is declared as gzip, but it is not gzip or is incomplete')),
  )
  bounded.on('error', stop)
  payload.on('error', stop)
  payload.on('close', () => {
    if (!gunzip.writableEnded) stop(new GomqError('CONNECTION_LOST', 'the connection ended inside the body'))
  })
  payload.pipe(gunzip).pipe(bounded)
  return bounded
}

class Bounded extends Transform {
  readonly #bytesMax: number
  #bytes = 0

  constructor(bytesMax: number) {
    super()
    this.#bytesMax = bytesMax
  }

  override _transform(chunk: Uint8Array, _: BufferEncoding, done: TransformCallback): void {
    this.#bytes += chunk.byteLength
    if (this.#bytes <= this.#bytesMax) return done(null, chunk)
    done(
      new GomqError(
        'MESSAGE_TOO_LARGE',
        `the body has more than ${this.#bytesMax} bytes when it is inflated; send less or raise --message-bytes-max`,
      ),
    )
  }
}
