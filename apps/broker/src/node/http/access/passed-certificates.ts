import { createHmac, timingSafeEqual } from 'node:crypto'
import type { FastifyRequest } from 'fastify'
import { originOf } from '../../origin/client-origin.js'

/** Header of a forwarded request: the name in the client's certificate, and an HMAC that proves it. */
export const CERTIFICATE_HEADER = 'gomq-certificate'

/**
 * Finds the name in a client's certificate, even if another broker forwards the request. That broker connects with its
 * own certificate, so it sends the client's name in a header, signed with the cluster's secret.
 */
export class PassedCertificates {
  readonly #secrets: readonly string[]

  /**
   * @param secrets  the cluster's secret, and its form in older releases if that differs; if empty, names cannot be
   *   signed and are not forwarded
   */
  constructor(secrets: readonly string[]) {
    this.#secrets = secrets
  }

  /**
   * The name in the certificate of the client that made a request.
   * @param isPassedOn  whether another broker forwarded the request
   */
  nameOf(request: FastifyRequest, isPassedOn: boolean): string | undefined {
    if (!isPassedOn) return originOf(request.raw.socket)?.certificateName
    const [encoded = '', ...proofs] = String(request.headers[CERTIFICATE_HEADER] ?? '').split('.')
    if (encoded === '') return undefined
    const name = Buffer.from(encoded, 'base64url').toString()
    const expected = this.#proofsOf(request, name)
    return proofs.slice(0, 2).some((proof) => expected.some((each) => isSame(each, proof))) ? name : undefined
  }

  /** The header with the name in the client's certificate, for a request that is forwarded. */
  headersFor(request: FastifyRequest, isPassedOn: boolean): Record<string, string> {
    const name = this.nameOf(request, isPassedOn)
    if (name === undefined || this.#secrets.length === 0) return {}
    const parts = [Buffer.from(name).toString('base64url'), ...this.#proofsOf(request, name)]
    return { [CERTIFICATE_HEADER]: parts.join('.') }
  }

  /**
   * One HMAC for each form of the secret, valid only for this name, method and URL. The order is reversed, because
   * older releases check only the first HMAC and know only the last form of the secret.
   */
  #proofsOf({ method, url }: FastifyRequest, name: string): string[] {
    const text = JSON.stringify([CERTIFICATE_HEADER, method, url, name])
    return this.#secrets.map((secret) => createHmac('sha256', secret).update(text).digest('base64url')).reverse()
  }
}

function isSame(expected: string, given: string): boolean {
  const [a, b] = [Buffer.from(expected), Buffer.from(given)]
  return a.length === b.length && timingSafeEqual(a, b)
}
