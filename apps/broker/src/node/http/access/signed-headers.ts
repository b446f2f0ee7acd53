import { createHmac, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'

type Signed = Pick<FastifyRequest, 'method' | 'url' | 'headers'>

/** Headers that only a broker of the cluster can write: a text in base64url, and HMACs with the cluster's secret. */
export class SignedHeaders {
  readonly #secrets: readonly string[]

  /**
   * @param secrets  the cluster's secret, and its form in older releases if that differs; if empty, no header is
   *   written or believed
   */
  constructor(secrets: readonly string[]) {
    this.#secrets = secrets
  }

  get hasSecret(): boolean {
    return this.#secrets.length > 0
  }

  /** The text of a header; undefined if it is missing or not signed for this request. */
  read(request: Signed, header: string): string | undefined {
    const [encoded = '', ...proofs] = String(request.headers[header] ?? '').split('.')
    if (encoded === '') return undefined
    const text = Buffer.from(encoded, 'base64url').toString()
    const expected = this.#proofsOf(request, header, text)
    return proofs.slice(0, 2).some((proof) => expected.some((each) => isSame(each, proof))) ? text : undefined
  }

  /** The header with this text, for a request that is forwarded; no header without a text. */
  write(request: Signed, header: string, text: string | undefined): Record<string, string> {
    if (text === undefined || !this.hasSecret) return {}
    return { [header]: [Buffer.from(text).toString('base64url'), ...this.#proofsOf(request, header, text)].join('.') }
  }

  /**
   * One HMAC for each form of the secret, valid only for this header, text, method and URL. The order is reversed,
   * because older releases check only the first HMAC and know only the last form of the secret.
   */
  #proofsOf({ method, url }: Signed, header: string, text: string): string[] {
    const signed = JSON.stringify([header, method, url, text])
    return this.#secrets.map((secret) => createHmac('sha256', secret).update(signed).digest('base64url')).reverse()
  }
}

function isSame(expected: string, given: string): boolean {
  const [a, b] = [Buffer.from(expected), Buffer.from(given)]
  return a.length === b.length && timingSafeEqual(a, b)
}
