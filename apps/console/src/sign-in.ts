import { ask, call, HEALTH } from './broker.js'
import { RequestError } from './request-error.js'
import { keepSession, passwordHeader, sessionHeaders, tokenName } from './session.js'
import { sentenceOf } from './words.js'

/** How long a sign-in lasts. */
const LIFETIME = '12h'
/** While a sign-in has no answer, the page asks this often whether the broker can store it. */
const CHECK_MS = 4000

/** Signs in and stores a token for the session. @throws RequestError  the broker refuses, or cannot store the token */
export async function signIn(user: string, password: string): Promise<void> {
  // The name of a token may not contain a colon.
  const name = `console ${new Date().toISOString().replaceAll(':', '.')}`
  const headers = passwordHeader(user, password)
  const { token } = await withCause(ask(call('addToken', { name, lifetimeMs: LIFETIME }), { headers }), headers)
  keepSession({ user, name, token: token! })
}

/** Waits for a sign-in. If it hangs or fails because the broker stores nothing, the error names that cause. */
export function withCause<Answer>(signingIn: Promise<Answer>, headers: Record<string, string> = {}): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const timer = setInterval(() => checkStores(headers).catch(reject), CHECK_MS)
    const fail = async (error: RequestError) => {
      if (error.status === 0 || error.status >= 500) await checkStores(headers)
      throw error
    }
    signingIn
      .finally(() => clearInterval(timer))
      .then(resolve, fail)
      .catch(reject)
  })
}

async function checkStores(headers: Record<string, string>): Promise<void> {
  const health = await ask(HEALTH, { headers }).catch(() => undefined)
  if (health?.publishes === undefined) return
  const usual = health.publishes === 'waiting' ? 'In a cluster, that needs a majority of the brokers.' : ''
  const reason = health.reason === undefined ? "The broker's log says more." : sentenceOf(health.reason)
  throw new RequestError(`You cannot sign in now, because your session cannot be stored. ${usual} ${reason}`)
}

/** Forgets the user at once, and then revokes the token. @throws RequestError  the token may still be valid */
export async function signOut(): Promise<void> {
  const [name, headers] = [tokenName(), sessionHeaders()]
  if (name === undefined) return
  keepSession(undefined)
  // The address may name a job, or hold the text of a search.
  location.hash = ''
  try {
    await ask(call('revokeToken', { name }), { headers })
  } catch (error) {
    const { status, message } = error as RequestError
    if (status !== 401)
      throw new RequestError(
        `This tab is signed out, but its token "${name}" could not be revoked, and may work for up to twelve hours. Revoke it on the page Tokens. ${message}`,
      )
  }
}
