import type { Users } from '@gomq/engine'
import { signedNameOf } from '@gomq/engine'
import { errorMessage } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import { decodeProtectedHeader } from 'jose/decode/protected_header'
import { JOSEAlgNotAllowed, JWSSignatureVerificationFailed, JWTClaimValidationFailed, JWTExpired } from 'jose/errors'
import { jwtVerify } from 'jose/jwt/verify'
import type { BrokerLog } from '../../../broker-log.js'
import type { SignedLogin, TokenFault, TokenVerifier } from '../../../clients/signed-logins.js'
import { AUDIENCE, readKeyFile, type TokenKey } from './key-file.js'

/** A token cannot be revoked. The limit also catches an `exp` in milliseconds. */
const LIFETIME_SEC_MAX: number = 24 * 60 * 60
/** How far the signer's clock may be ahead. */
const SKEW_SEC = 60
/** Two names of one algorithm, which libraries mix (RFC 9864). */
const EDWARDS = ['EdDSA', 'Ed25519']
/** Interval between checks of the file. */
const CHECK_INTERVAL_MS = 10_000

const MALFORMED: TokenFault = {
  reason: 'token',
  message: 'the password is not a signed JSON Web Token; send the token alone as the password, with the user name jwt',
}
const KEY_REMOVED: TokenFault = {
  reason: 'token-key',
  message:
    'the key of the token was removed from --jwt-keys, or changed there; connect again with a token of a current key',
}

/** Verifies tokens with the keys in `--jwt-keys` (docs/decisions/0115). A changed file is used without a restart. */
export class SignedTokens implements TokenVerifier {
  readonly #file: string
  readonly #log: BrokerLog
  /** A key stays the same object while the file has it unchanged. */
  #keys: ReadonlySet<TokenKey>
  /** Why the file could not be used at the last check. Each problem is logged only once. */
  #problem: string | undefined
  #timer: NodeJS.Timeout | undefined

  private constructor(file: string, keys: readonly TokenKey[], log: BrokerLog) {
    this.#file = file
    this.#keys = new Set(keys)
    this.#log = log
  }

  /** @throws GomqError CONFIG_INVALID */
  static async load(file: string, log: BrokerLog): Promise<SignedTokens> {
    return new SignedTokens(file, await readKeyFile(file), log)
  }

  /** Checks the file every 10 seconds, until {@link close}. */
  watch(): void {
    this.#timer = setInterval(() => void this.renew(), CHECK_INTERVAL_MS).unref()
  }

  /** Reads the file again. If it cannot be used, the old keys stay. */
  async renew(): Promise<void> {
    try {
      const read = await readKeyFile(this.#file)
      const before = [...this.#keys]
      this.#keys = new Set(read.map((key) => before.find((old) => isSameKey(old, key)) ?? key))
      this.#problem = undefined
      if (before.length !== read.length || before.some((old) => !this.#keys.has(old)))
        this.#log.info({ keys: read.length }, 'new keys of --jwt-keys are in use')
    } catch (error) {
      const reason = errorMessage(error)
      if (reason !== this.#problem)
        this.#log.warn(
          { reason },
          'the keys of --jwt-keys have changed and cannot be used; those from before stay in use',
        )
      this.#problem = reason
    }
  }

  close(): void {
    clearInterval(this.#timer)
  }

  async verify(users: Users, password: string): Promise<SignedLogin | TokenFault> {
    // A token from a file or an HTTP answer may end with a line break.
    const token = password.trim()
    let key: TokenKey | undefined
    try {
      const { kid } = decodeProtectedHeader(token)
      key = [...this.#keys].find((each) => each.kid === kid)
      if (key === undefined) return unknownKey(kid)
      const { payload } = await jwtVerify(token, key.key, {
        // The clock that the checks below read.
        currentDate: new Date(Date.now()),
        algorithms: EDWARDS.includes(key.alg) ? EDWARDS : [key.alg],
        audience: AUDIENCE,
        ...(key.issuer !== undefined && { issuer: key.issuer }),
        requiredClaims: ['sub', 'exp'],
        clockTolerance: SKEW_SEC,
      })
      return this.#loginOf(users, key, payload.sub, payload.exp!)
    } catch (error) {
      return faultOf(error, key)
    }
  }

  #loginOf(users: Users, key: TokenKey, sub: unknown, exp: number): SignedLogin | TokenFault {
    if (exp - Date.now() / 1000 > LIFETIME_SEC_MAX + SKEW_SEC)
      return invalid('the token lasts longer than a day; give it an earlier exp, in seconds since 1970')
    if (typeof sub !== 'string') return invalid('the claim sub of the token is not text; sign String(id)')
    let user: string
    try {
      user = signedNameOf(key.role, key.namespace ?? '', sub)
    } catch (error) {
      return invalid(`the claim sub of the token is refused: ${errorMessage(error)}`)
    }
    if (users.role(key.role) === undefined)
      return {
        reason: 'token-role',
        message: `the key of the token has the role ${JSON.stringify(key.role)}, which does not exist; add it with gomqctl roles set`,
      }
    // The tolerance of jose also extends `exp`, so that is checked here.
    const fault = () => (Date.now() >= exp * 1000 ? expired(exp) : this.#keys.has(key) ? undefined : KEY_REMOVED)
    return fault() ?? { user, fault }
  }
}

function isSameKey(one: TokenKey, other: TokenKey): boolean {
  const fields = ['kid', 'role', 'issuer', 'namespace'] as const
  return fields.every((field) => (one[field] ?? '') === (other[field] ?? '')) && one.key.equals(other.key)
}

function unknownKey(kid: unknown): TokenFault {
  const message =
    kid === undefined
      ? 'the header of the token has no kid, and --jwt-keys has no key without one; name the key in the header'
      : '--jwt-keys has no key with the kid in the header of the token, or it is not for signatures; add the key on every broker'
  return { reason: 'token-key', message }
}

/** The library's messages are not passed on, because they may quote the token. */
function faultOf(error: unknown, key: TokenKey | undefined): TokenFault {
  if (error instanceof JOSEAlgNotAllowed)
    return { reason: 'token-key', message: `the token is not signed with ${key!.alg}, the algorithm of its key` }
  if (error instanceof JWSSignatureVerificationFailed) {
    const cure = key!.alg === 'HS256' ? 'the bytes that "k" holds in base64url, not with that text' : 'its private key'
    return { reason: 'token-key', message: `the signature of the token does not match its key; sign with ${cure}` }
  }
  if (error instanceof JWTExpired) return expired(error.payload.exp!)
  if (!(error instanceof JWTClaimValidationFailed)) return MALFORMED
  const { claim, reason } = error
  if (claim === 'aud')
    return { reason: 'token-audience', message: `the token is not for this broker; sign it with aud: '${AUDIENCE}'` }
  if (claim === 'iss')
    return {
      reason: 'token-key',
      message: 'the claim iss of the token is not the "issuer" of its key; make them equal',
    }
  if (reason === 'missing') return invalid(`the token has no claim ${claim}; sign it with sub, aud and exp`)
  return invalid(
    reason === 'invalid'
      ? `the claim ${claim} of the token is not a number; give seconds since 1970`
      : 'the token is not valid yet; check its nbf, in seconds since 1970, and the clock of its signer',
  )
}

function expired(exp: number): TokenFault {
  return {
    reason: 'expired',
    // Made when the connection is closed, because one sweep may find thousands.
    get message() {
      return `the token expired at ${new Date(Math.max(0, exp) * 1000).toISOString()}; connect with a new one`
    },
  }
}

function invalid(message: string): TokenFault {
  return { reason: 'token', message }
}
