import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto'
import { BoundedMap } from '@gomq/protocol'
import { KNOWN_KEYS_MAX } from '../limits.js'
import { SqsError } from '../sqs-error.js'
import type { SqsRequest } from '../wire/protocol.js'
import { SignatureCheck, signatureOf } from './signature.js'

const PREFIX = 'GOMQ'
const CIPHER = 'aes-256-gcm'
const NONCE_BYTES = 12
const TAG_BYTES = 16

/** The token that a request claims to have. An access key id is no secret, so only `prove` shows that it does. */
interface TokenClaim {
  readonly token: string
  /** @throws SqsError  the request is not signed with the token */
  prove(body: string, nowMs: number): void
}

/**
 * A signature can be checked only with its secret key, and the broker stores only hashes. So the secret access key is a
 * token, and the access key id is that token, encrypted:
 *
 *     GOMQ base64url( nonce | encrypted token | tag )
 */
export class AccessKeys {
  readonly #key: Buffer | undefined
  readonly #known = new BoundedMap<string, SignatureCheck>(KNOWN_KEYS_MAX)

  /** @param secret  shared by all brokers; undefined: no access key is valid, and none can be made */
  constructor(secret: string | undefined) {
    this.#key = secret ? Buffer.from(hkdfSync('sha256', secret, '', 'gomq sqs access key id', 32)) : undefined
  }

  /** A new access key id for a token. */
  idOf(token: string): string {
    const nonce = randomBytes(NONCE_BYTES)
    const cipher = createCipheriv(CIPHER, this.#key!, nonce)
    const sealed = Buffer.concat([nonce, cipher.update(token), cipher.final(), cipher.getAuthTag()])
    return PREFIX + sealed.toString('base64url')
  }

  /**
   * @param users  those of the broker; undefined: not known yet
   * @returns undefined if the request has no user
   * @throws SqsError
   */
  claimOf(
    request: SqsRequest,
    users: { readonly count: number; readonly admitsAnonymous: boolean } | undefined,
  ): TokenClaim | undefined {
    // Also without users: an image on a foreign web page sends a GET without an origin.
    if (request.method !== 'POST' || request.headers['authorization'] === undefined)
      throw new SqsError('MissingAuthenticationToken', 'Send a POST with the header Authorization, as SDKs do.', 403)
    if (!users?.count) return undefined
    const signature = signatureOf(request)
    const known = signature && (this.#known.get(signature.accessKeyId) ?? this.#open(signature.accessKeyId))
    if (known) return { token: known.secretKey, prove: (body, nowMs) => known.check(request, body, signature, nowMs) }
    if (users.admitsAnonymous) return undefined
    if (signature === undefined)
      throw new SqsError('IncompleteSignature', 'Sign the request with Signature Version 4, for the service sqs.', 403)
    const why = this.#key ? "was not made with this broker's --sqs-secret" : 'needs a broker with --sqs-secret'
    throw new SqsError('InvalidClientTokenId', `The access key id ${why}. Make one with gomqctl tokens add --sqs.`, 403)
  }

  #open(id: string): SignatureCheck | undefined {
    if (this.#key === undefined) return undefined
    const sealed = Buffer.from(id.slice(PREFIX.length), 'base64url')
    try {
      const cipher = createDecipheriv(CIPHER, this.#key, sealed.subarray(0, NONCE_BYTES), { authTagLength: TAG_BYTES })
      cipher.setAuthTag(sealed.subarray(-TAG_BYTES))
      const token = Buffer.concat([cipher.update(sealed.subarray(NONCE_BYTES, -TAG_BYTES)), cipher.final()])
      const known = new SignatureCheck(token.toString())
      this.#known.set(id, known)
      return known
    } catch {
      return undefined
    }
  }
}
