import type { StartedSignIn } from '@gomq/api'
import { errorMessage, GomqError } from '@gomq/protocol'
import * as client from 'openid-client'
import { OIDC_EXCHANGES_MAX, OIDC_TIMEOUT_SEC } from '../../../limits.js'
import { printable } from '../../../printable.js'
import { type ClaimRules, type Claims, needsUserInfo, withUserInfo } from './claims.js'
import { fetchThrough } from './proxy-fetch.js'

/** A provider, and the console's registration there. */
export interface ProviderOptions {
  readonly issuer: string
  readonly clientId: string
  /** Empty: a public client. */
  readonly clientSecret: string
  readonly scopes: readonly string[]
  /** Undefined: the broker connects directly. */
  readonly proxy: string | undefined
}

/** OpenSSL's codes for a certificate whose authority is not trusted. */
const UNKNOWN_AUTHORITY = /SELF_SIGNED_CERT|^UNABLE_TO_(GET_ISSUER_CERT|VERIFY_LEAF)|^CERT_UNTRUSTED/

/** The codes for a certificate of another host or another time. */
const INVALID_CERTIFICATE = /^ERR_TLS_CERT_ALTNAME_INVALID|^CERT_(HAS_EXPIRED|NOT_YET_VALID)/

/** The library's codes for an answer that is late, cut off, or the error page of a proxy. */
const OUTAGE_CODES: readonly unknown[] = [
  'OAUTH_TIMEOUT',
  'OAUTH_PARSE_ERROR',
  'OAUTH_RESPONSE_IS_NOT_CONFORM',
  'OAUTH_RESPONSE_IS_NOT_JSON',
]

/** The authorization code flow of OpenID Connect, with PKCE. */
export class OpenIdProvider {
  readonly #options: ProviderOptions
  #discovering: Promise<client.Configuration> | undefined
  #exchanges = 0

  constructor(options: ProviderOptions) {
    this.#options = options
  }

  /**
   * Asks the provider for its addresses each time, so that no browser is sent to a provider that is down.
   * @throws GomqError UNAVAILABLE
   */
  async start(redirectUri: string): Promise<StartedSignIn> {
    const [state, nonce, verifier] = [client.randomState(), client.randomNonce(), client.randomPKCECodeVerifier()]
    try {
      const url = client.buildAuthorizationUrl(await this.#discover(), {
        redirect_uri: redirectUri,
        scope: this.#options.scopes.join(' '),
        state,
        nonce,
        code_challenge: await client.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      })
      return { url: url.href, state, nonce, verifier }
    } catch (error) {
      throw this.#unavailable(reasonOf(error), adviceOn(error) ?? this.#adviceOnConnection(error))
    }
  }

  /**
   * Exchanges the code in `url` for the claims of the person.
   * @param rules  if the ID token lacks a claim that these need, the userinfo endpoint is asked too
   * @throws GomqError AUTH_FAILED, UNAVAILABLE
   */
  async finish({ url, state, nonce, verifier }: StartedSignIn, rules: ClaimRules): Promise<Claims> {
    if (this.#exchanges >= OIDC_EXCHANGES_MAX) throw this.#unavailable(`${OIDC_EXCHANGES_MAX} sign-ins wait for it`)
    this.#exchanges++
    try {
      const provider = await this.#discover()
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true }
      const tokens = await client.authorizationCodeGrant(provider, new URL(url), checks)
      const claims = tokens.claims()!
      if (!needsUserInfo(claims, rules) || !provider.serverMetadata().userinfo_endpoint) return claims
      return withUserInfo(claims, await client.fetchUserInfo(provider, tokens.access_token, claims.sub))
    } catch (error) {
      // The error is not kept as the cause, because it may hold the provider's tokens.
      if (isOutage(error)) throw this.#unavailable(reasonOf(error), this.#adviceOnConnection(error))
      const advice = adviceOn(error) ?? 'try again, or ask an administrator'
      throw new GomqError(
        'AUTH_FAILED',
        `the sign-in at ${this.#options.issuer} has failed (${reasonOf(error)}); ${advice}`,
      )
    } finally {
      this.#exchanges--
    }
  }

  /** Concurrent calls share one request. The result is not kept, because it caches keys that may be rotated. */
  #discover(): Promise<client.Configuration> {
    const { issuer, clientId, clientSecret, proxy } = this.#options
    const url = new URL(issuer)
    // By default the library trusts TLS, and does not check the signature of the ID token.
    const execute = [client.enableNonRepudiationChecks]
    if (url.protocol === 'http:') execute.push(client.allowInsecureRequests)
    const options: client.DiscoveryRequestOptions = { execute, timeout: OIDC_TIMEOUT_SEC }
    if (proxy !== undefined)
      options[client.customFetch] = (target, request) => fetchThrough(new URL(proxy), new URL(target), request)
    this.#discovering ??= client
      .discovery(url, clientId, undefined, authenticationWith(clientSecret), options)
      .finally(() => (this.#discovering = undefined))
    return this.#discovering
  }

  /** The setting that helps if a company's network is in the way. */
  #adviceOnConnection(error: unknown): string | undefined {
    if (!isOutage(error)) return undefined
    const { code } = ((error as Error).cause ?? {}) as { code?: unknown }
    if (UNKNOWN_AUTHORITY.test(String(code)))
      return "set the broker's variable NODE_EXTRA_CA_CERTS to a file with your company's CA certificate"
    if (INVALID_CERTIFICATE.test(String(code))) return 'check the certificate of the provider or the proxy'
    return this.#options.proxy === undefined
      ? 'set --oidc-proxy if the broker needs a proxy to reach it; otherwise try again'
      : 'check --oidc-proxy and try again'
  }

  #unavailable(reason: string, advice = 'try again'): GomqError {
    return new GomqError(
      'UNAVAILABLE',
      `the provider ${this.#options.issuer} is not available (${reason}); ${advice}, or sign in with a password`,
    )
  }
}

/** Prefers the secret in the body, because providers disagree on how it is escaped in the header. */
function authenticationWith(secret: string): client.ClientAuth {
  if (secret === '') return client.None()
  return (provider, ...request) => {
    const takesBody = provider.token_endpoint_auth_methods_supported?.includes('client_secret_post')
    return (takesBody ? client.ClientSecretPost : client.ClientSecretBasic)(secret)(provider, ...request)
  }
}

function isOutage(error: unknown): boolean {
  // `fetch` reports a failed connection as a TypeError.
  return error instanceof TypeError || (error instanceof client.ClientError && OUTAGE_CODES.includes(error.code))
}

/** What to do about a mistake in the setup, which another attempt would meet again. */
function adviceOn(error: unknown): string | undefined {
  if (reasonOf(error) === 'invalid_client')
    return 'check --oidc-client-id and --oidc-client-secret, and choose client_secret_post at the provider'
  if (!(error instanceof client.ClientError)) return undefined
  if (error.code === 'OAUTH_JWT_TIMESTAMP_CHECK_FAILED') return 'check the clocks of the broker and the provider'
  const { attribute, body } = (error.cause ?? {}) as { attribute?: string; body: client.ServerMetadata }
  return attribute === 'issuer' ? `set --oidc-issuer to "${printable(body.issuer)}"` : undefined
}

/** The provider's error code, or else what the library has found. The provider's own text could quote the secret. */
function reasonOf(error: unknown): string {
  if (error instanceof client.ResponseBodyError || error instanceof client.AuthorizationResponseError)
    return printable(error.error)
  if (error instanceof client.WWWAuthenticateChallengeError)
    return printable(error.cause[0]?.parameters.error ?? `status ${error.status}`)
  const { cause } = error as Error
  if (cause instanceof Response && !cause.ok) return `status ${cause.status}`
  return printable(errorMessage(cause instanceof Error ? cause : error))
}
