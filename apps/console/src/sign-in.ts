import { ask, call } from './broker.js'
import { RequestError } from './request-error.js'
import { keepSession, passwordHeader, tokenName } from './session.js'

/** How long a sign-in lasts. */
const LIFETIME = '12h'

/** Signs in and stores a token for the session. @throws RequestError  the broker refuses */
export async function signIn(user: string, password: string): Promise<void> {
  // The name of a token may not contain a colon.
  const name = `console ${new Date().toISOString().replaceAll(':', '.')}`
  const headers = passwordHeader(user, password)
  const { token } = await ask(call('addToken', { name, lifetimeMs: LIFETIME }), { headers })
  keepSession({ user, name, token: token! })
}

/** Forgets the user, and revokes the token. @throws RequestError  the token may still be valid */
export async function signOut(): Promise<void> {
  const name = tokenName()
  if (name === undefined) return
  try {
    await ask(call('revokeToken', { name }))
  } catch (error) {
    const { status, message } = error as RequestError
    if (status !== 401)
      throw new RequestError(
        `This tab is signed out, but its token "${name}" could not be revoked, and may work for up to twelve hours. Revoke it on the page Users. ${message}`,
      )
  } finally {
    keepSession(undefined)
  }
}
