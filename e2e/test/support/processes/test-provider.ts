import { generateKeyPairSync } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { freePort } from '@gomq/test-support'
import Provider, { type AccountClaims, type ClientAuthMethod } from 'oidc-provider'

export const CLIENT_SECRET = 'only-for-tests+0f9a'

const SCOPE = 'openid email profile'

function newKeys(kid = 'k') {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  return [privateKey, publicKey].map((key) => ({ keys: [{ ...key.export({ format: 'jwk' }), kid }] }))
}

/** A real OpenID provider on loopback, in the test's process. It signs in {@link person} without asking. */
export class TestProvider {
  readonly issuer: string
  person: AccountClaims | 'denied' = 'denied'
  /** By path: replaces the provider's answer. */
  faults: Record<string, RequestListener> = {}
  #serve: RequestListener | undefined
  #keys = newKeys()[0]!
  readonly #server = createServer((request, response) => (this.faults[request.url!] ?? this.#serve!)(request, response))

  private constructor(port: number) {
    this.issuer = `http://127.0.0.1:${port}`
    this.#server.listen(port, '127.0.0.1')
  }

  static async start(): Promise<TestProvider> {
    const provider = new TestProvider(await freePort())
    await once(provider.#server, 'listening')
    return provider
  }

  /** The options of a broker. Older releases ignore them. */
  get env(): Record<string, string> {
    return {
      GOMQ_OIDC_ISSUER: this.issuer,
      GOMQ_OIDC_CLIENT_ID: 'gomq',
      GOMQ_OIDC_CLIENT_SECRET: CLIENT_SECRET,
      GOMQ_OIDC_ROLES: '/teams/sre=operator,developers=monitor,interns=misspelt',
    }
  }

  /** Starts afresh with these consoles. Names and groups are only at the userinfo endpoint, unless `isInToken`. */
  register(urls: readonly string[], method: ClientAuthMethod = 'client_secret_post', isInToken = false): void {
    const redirect_uris = urls.map((url) => `${url}/`)
    const provider = new Provider(this.issuer, {
      clients: [{ client_id: 'gomq', client_secret: CLIENT_SECRET, redirect_uris, token_endpoint_auth_method: method }],
      clientAuthMethods: [method],
      jwks: this.#keys,
      claims: { email: ['email', 'email_verified'], profile: ['groups'] },
      conformIdTokenClaims: !isInToken,
      pkce: { required: () => true },
      findAccount: (_, accountId) => ({ accountId, claims: () => this.person as AccountClaims }),
      // The provider's own pages load fonts from the internet.
      features: { devInteractions: { enabled: false } },
      renderError: (context, error) => void (context.body = error),
    })
    const serve = provider.callback()
    this.faults = {}
    this.#serve = async (request, response) => {
      if (!request.url!.startsWith('/interaction/')) return serve(request, response)
      if (this.person === 'denied') return provider.interactionFinished(request, response, { error: 'access_denied' })
      const login = { accountId: this.person.sub }
      const grant = new provider.Grant({ ...login, clientId: 'gomq' })
      grant.addOIDCScope(SCOPE)
      return provider.interactionFinished(request, response, { login, consent: { grantId: await grant.save() } })
    }
  }

  /** Signs with a new key from the next {@link register} on. */
  rotateKey(): void {
    this.#keys = newKeys('rotated')[0]!
  }

  /** Publishes another key than the one that signs. */
  publishWrongKey(): void {
    this.faults['/jwks'] = (_, response) =>
      response.setHeader('content-type', 'application/json').end(JSON.stringify(newKeys()[1]))
  }

  /** Follows the provider's redirects as a new browser does. @returns the address to which it is sent back */
  async visit(url: string): Promise<string> {
    const cookies: string[] = []
    while (url.startsWith(`${this.issuer}/`)) {
      const answer = await fetch(url, { redirect: 'manual', headers: { cookie: cookies.join('; ') } })
      const text = await answer.text()
      if (answer.status !== 303) throw new Error(`the provider says: ${text}`)
      cookies.unshift(...answer.headers.getSetCookie().map((cookie) => cookie.split(';')[0]!))
      url = new URL(answer.headers.get('location')!, url).href
    }
    return url
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections()
  }
}
