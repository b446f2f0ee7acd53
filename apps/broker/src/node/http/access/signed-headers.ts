import { createHmac, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'

type Signed = Pick<FastifyRequest, 'method' | 'url' | 'headers'>

/** Headers that only a broker of the cluster can write: a text in base64url, and an HMAC with the cluster's secret. */
export class SignedHeaders {
  readonly #secret: string

  /** @param secret  the cluster's secret; if empty, no header is written or believed */
  constructor(secret: string) {
    this.#secret = secret
  }

  get hasSecret(): boolean {
    return this.#secret !== ''
  }

  /** The text of a header; undefined if it is missing or not signed for this request. */
  read(request: Signed, header: string): string | undefined {
    const [encoded = '', proof = ''] = String(request.headers[header] ?? '').split('.')
    if (encoded === '' || !this.hasSecret) return undefined
    const text = Buffer.from(encoded, 'base64url').toString()
    return isSame(this.#proofOf(request, header, text), proof) ? text : undefined
  }

  /** The header with this text, for a request that is forwarded; no header without a text. */
  write(request: Signed, header: string, text: string | undefined): Record<string, string> {
    if (text === undefined || !this.hasSecret) return {}
    return { [header]: `${Buffer.from(text).toString('base64url')}.${this.#proofOf(request, header, text)}` }
  }

  /** An HMAC that is valid only for this header, text, method and URL. */
  #proofOf({ method, url }: Signed, header: string, text: string): string {
    return createHmac('sha256', this.#secret)
      .update(JSON.stringify([header, method, url, text]))
      .digest('base64url')
  }
}

function isSame(expected: string, given: string): boolean {
  const [a, b] = [Buffer.from(expected), Buffer.from(given)]
  return a.length === b.length && timingSafeEqual(a, b)
}
