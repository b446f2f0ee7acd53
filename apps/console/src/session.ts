import { RequestError } from './request-error.js'

/** How long a sign-in lasts. */
const LIFETIME = '12h'

/** The signed-in user. The page keeps a token of the broker, never the password. */
interface SignedIn {
  readonly user: string
  /** Name of the token, by which it is revoked. */
  readonly name: string
  readonly token: string
}

const KEY = 'gomq-session'
let session = stored()
let onNeeded = () => {}

function stored(): SignedIn | undefined {
  const text = sessionStorage.getItem(KEY)
  return text === null ? undefined : (JSON.parse(text) as SignedIn)
}

function keep(next: SignedIn | undefined): void {
  session = next
  if (next === undefined) sessionStorage.removeItem(KEY)
  else sessionStorage.setItem(KEY, JSON.stringify(next))
}

/** Name of the signed-in user; undefined if there is none. */
export function signedInUser(): string | undefined {
  return session?.user
}

/** Headers for every request. `x-requested-with` keeps the browser from showing its own password prompt. */
export function sessionHeaders(): Record<string, string> {
  return { 'x-requested-with': 'gomq-console', ...(session && { authorization: `Bearer ${session.token}` }) }
}

/** Calls `handle` when the broker refuses a request because nobody is signed in, or because the sign-in has ended. */
export function whenSignInIsNeeded(handle: () => void): void {
  onNeeded = handle
}

/** Called when the broker refuses a request because it does not know the user. */
export function handleUnknownUser(): void {
  keep(undefined)
  onNeeded()
}

/** Signs in and stores a token for the session. @throws RequestError  the broker refuses */
export async function signIn(user: string, password: string): Promise<void> {
  // The name of a token may not contain a colon.
  const name = `console ${new Date().toISOString().replaceAll(':', '.')}`
  const response = await fetch('/v1/tokens', {
    method: 'POST',
    headers: { ...sessionHeaders(), ...passwordHeader(user, password), 'content-type': 'application/json' },
    body: JSON.stringify({ name, lifetimeMs: LIFETIME }),
  })
  const answer = (await response.json()) as { readonly token: string; readonly detail: string }
  if (!response.ok)
    throw new RequestError(response.status === 401 ? 'The name or the password is wrong.' : answer.detail)
  keep({ user, name, token: answer.token })
}

/** Forgets the user, and revokes the token. */
export async function signOut(): Promise<void> {
  if (session === undefined) return
  const url = `/v1/tokens?name=${encodeURIComponent(session.name)}`
  await fetch(url, { method: 'DELETE', headers: sessionHeaders() }).catch(() => undefined)
  handleUnknownUser()
}

/** The Basic authorization header, for requests that need the password and not a token. */
export function passwordHeader(user: string, password: string): Record<string, string> {
  const bytes = new TextEncoder().encode(`${user}:${password}`)
  return { authorization: `Basic ${btoa(String.fromCharCode(...bytes))}` }
}
