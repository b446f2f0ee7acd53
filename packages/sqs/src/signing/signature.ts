import { createHmac, timingSafeEqual } from 'node:crypto'
import { sha256 } from '../digest.js'
import { CLOCK_SKEW_MS_MAX } from '../limits.js'
import { SqsError } from '../sqs-error.js'
import { prefixOf, type SqsRequest, TARGET_HEADER } from '../wire/protocol.js'

const AUTHORIZATION =
  /^AWS4-HMAC-SHA256 +Credential=([^/]*)\/(\d{8}\/[^/]{0,64}\/sqs\/aws4_request), *SignedHeaders=([^,]+), *Signature=([0-9a-f]{64})$/

/** What the header Authorization claims, by AWS Signature Version 4. */
export interface Signature {
  readonly accessKeyId: string
  /** `day/region/sqs/aws4_request` */
  readonly scope: string
  readonly headerNames: readonly string[]
  readonly hex: string
}

/** Undefined: the header has another form. */
export function signatureOf({ headers }: SqsRequest): Signature | undefined {
  const [, accessKeyId = '', scope = '', names = '', hex] = AUTHORIZATION.exec(String(headers['authorization'])) ?? []
  return hex === undefined ? undefined : { accessKeyId, scope, headerNames: names.split(';'), hex }
}

/** Checks the signatures of one secret access key. */
export class SignatureCheck {
  readonly secretKey: string
  /** The key of the last scope. A client keeps its scope for a day, so this saves four of five HMACs. */
  #derived: { readonly scope: string; readonly key: string | Buffer } | undefined

  constructor(secretKey: string) {
    this.secretKey = secretKey
  }

  /** @throws SqsError */
  check(request: SqsRequest, body: string, { scope, headerNames, hex }: Signature, nowMs: number): void {
    const { headers } = request
    // With an unsigned action, a recorded receive could be sent again as a purge.
    if (!headerNames.includes('host') || (TARGET_HEADER in headers && !headerNames.includes(TARGET_HEADER)))
      throw new SqsError('IncompleteSignature', 'The signature must cover the headers Host and X-Amz-Target.', 403)
    const date = String(headers['x-amz-date'])
    const dateMs = Date.parse(date.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)/, '$1-$2-$3:$4:'))
    if (!(Math.abs(dateMs - nowMs) <= CLOCK_SKEW_MS_MAX) || date.slice(0, 8) !== scope.slice(0, 8))
      throw new SqsError(
        'RequestExpired',
        `X-Amz-Date must be within ${CLOCK_SKEW_MS_MAX / 60_000} minutes of the broker's time, ${new Date(nowMs).toISOString()}. Set the clocks.`,
        403,
      )
    if (this.#derived?.scope !== scope)
      this.#derived = { scope, key: scope.split('/').reduce<string | Buffer>(hmac, `AWS4${this.secretKey}`) }
    const signed = `AWS4-HMAC-SHA256\n${date}\n${scope}\n${sha256(canonicalOf(request, body, headerNames))}`
    if (timingSafeEqual(hmac(this.#derived.key, signed), Buffer.from(hex, 'hex'))) return
    throw new SqsError(
      'SignatureDoesNotMatch',
      'The signature does not match. Check the secret access key. A proxy must keep the header Host, and name a path prefix that it removes in X-Forwarded-Prefix.',
      403,
    )
  }
}

/** Paths need no encoding, because the names of served queues are plain. */
function canonicalOf(request: SqsRequest, body: string, names: readonly string[]): string {
  const { method, url, host, headers } = request
  const [path, query = ''] = (prefixOf(request) + url).split('?', 2)
  const lines = names.map((name) => `${name}:${name === 'host' ? host : String(headers[name]).replace(/\s+/g, ' ')}\n`)
  return [method, path, query.split('&').sort().join('&'), lines.join(''), names.join(';'), sha256(body)].join('\n')
}

function hmac(key: string | Buffer, text: string): Buffer {
  return createHmac('sha256', key).update(text).digest()
}
