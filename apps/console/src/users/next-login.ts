import { replaceSession } from '../session.js'
import { signIn } from '../sign-in.js'

/** The name and the password of a user. */
export interface Login {
  readonly name: string
  readonly password: string
}

/** Makes a change that ends the session, and signs in again. If that fails, the next request leads to the sign-in. */
export function signInAfter<Answer>(change: () => Promise<Answer>, { name, password }: Login): Promise<Answer> {
  return replaceSession(async () => {
    const answer = await change()
    await signIn(name, password).catch(() => undefined)
    return answer
  })
}
