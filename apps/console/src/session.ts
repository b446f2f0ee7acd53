import type { FinishedSignIn } from '@gomq/api'
import { SharedState } from './shared-state.js'

/** The signed-in user. The tab stores a token of the broker, never the password. */
interface SignedIn extends FinishedSignIn {
  readonly isSingleSignOn?: true
}

const KEY = 'gomq-session'
let session = stored()

/** After the user has given the password for a change, the page holds it for this long, in memory only. */
const PASSWORD_KEPT_MS = 300_000
let password: { readonly text: string; readonly timer: ReturnType<typeof setTimeout> } | undefined

let replacement: Promise<unknown> | undefined

const forgetters: (() => void)[] = []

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
  forgetPassword()
  if (next === undefined) for (const forget of forgetters) forget()
  if (next === undefined) sessionStorage.removeItem(KEY)
  else sessionStorage.setItem(KEY, JSON.stringify(next))
  signInState.set(next === undefined ? 'needed' : 'signedIn')
}

/** Runs a step that ends the session and begins another. See {@link sessionReplaced}. */
export function replaceSession<Result>(step: () => Promise<Result>): Promise<Result> {
  const replacing = step()
  replacement = replacing.catch(() => undefined)
  return replacing
}

/** Waits while the session is being replaced. The broker refuses requests in that time, which is no fault. */
export async function sessionReplaced(): Promise<void> {
  await replacement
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

/** Calls `forget` at the end of each session. */
export function whenSignedOut(forget: () => void): void {
  forgetters.push(forget)
}

/** Whether the page shows the sign-in, in place of a user's pages. */
export function isSignedOut(): boolean {
  return signInState.value === 'needed' || signInState.value === 'ended'
}

/** Holds the password of the signed-in user for the next changes of users, roles and tokens. */
export function keepPassword(text: string): void {
  forgetPassword()
  password = { text, timer: setTimeout(forgetPassword, PASSWORD_KEPT_MS) }
}

/** The next such change asks for the password again. */
export function forgetPassword(): void {
  clearTimeout(password?.timer)
  password = undefined
}

/** The headers for a request that a token does not suffice for; undefined: the user must give the password. */
export function ownPasswordHeader(): Record<string, string> | undefined {
  return session === undefined ? {} : password && passwordHeader(session.user, password.text)
}

/** The Basic authorization header, for requests that need the password and not a token. */
export function passwordHeader(user: string, password: string): Record<string, string> {
  const bytes = new TextEncoder().encode(`${user}:${password}`)
  return { authorization: `Basic ${bytes.toBase64()}` }
}
