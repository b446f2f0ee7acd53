import type { FinishedSignIn } from '@gomq/api'
import { SharedState } from './shared-state.js'

/** The signed-in user. The page keeps a token of the broker, never the password. */
interface SignedIn extends FinishedSignIn {
  readonly isSingleSignOn?: true
}

const KEY = 'gomq-session'
let session = stored()

/** `needed`: the broker asks for a sign-in. `ended`: it no longer accepts the token. */
type SignInState = 'needed' | 'ended' | 'signedIn' | undefined

/** Undefined until the broker refuses a request or the user signs in. */
export const signInState: SharedState<SignInState> = new SharedState<SignInState>(undefined)

function stored(): SignedIn | undefined {
  const text = sessionStorage.getItem(KEY)
  return text === null ? undefined : (JSON.parse(text) as SignedIn)
}

/** Stores the sign-in for this tab; undefined: removes it. */
export function keepSession(next: SignedIn | undefined): void {
  session = next
  if (next === undefined) sessionStorage.removeItem(KEY)
  else sessionStorage.setItem(KEY, JSON.stringify(next))
  signInState.set(next === undefined ? 'needed' : 'signedIn')
}

/** Name of the signed-in user; undefined if there is none. */
export function signedInUser(): string | undefined {
  return session?.user
}

/** Whether the user has signed in at the provider, and so has no password. */
export function isSingleSignOn(): boolean {
  return session?.isSingleSignOn === true
}

/** Name of the session's token; undefined if nobody is signed in. */
export function tokenName(): string | undefined {
  return session?.name
}

/** Headers for every request. `x-requested-with` keeps the browser from showing its own password prompt. */
export function sessionHeaders(): Record<string, string> {
  return { 'x-requested-with': 'gomq-console', ...(session && { authorization: `Bearer ${session.token}` }) }
}

/** Called when the broker refuses a request because it does not know the user. */
export function handleUnknownUser(): void {
  const hasEnded = session !== undefined
  keepSession(undefined)
  if (hasEnded) signInState.set('ended')
}

/** The Basic authorization header, for requests that need the password and not a token. */
export function passwordHeader(user: string, password: string): Record<string, string> {
  const bytes = new TextEncoder().encode(`${user}:${password}`)
  return { authorization: `Basic ${btoa(String.fromCharCode(...bytes))}` }
}
