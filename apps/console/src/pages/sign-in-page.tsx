import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Failure, Heading } from '../parts.js'
import type { RequestError } from '../request-error.js'
import { signIn } from '../sign-in.js'
import { NewPassword } from './new-password.js'

/** Asks for a name and a password. */
export function SignInPage({ hasEnded }: { readonly hasEnded: boolean }): JSX.Element {
  const [error, setError] = useState<RequestError>()
  const [isBusy, setBusy] = useState(false)
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    const fields = new FormData(event.currentTarget as HTMLFormElement)
    setBusy(true)
    await signIn(String(fields.get('user')), String(fields.get('password'))).catch(setError)
    setBusy(false)
  }
  return (
    <main class="sign-in">
      <Heading title="Sign in to GoMQ" />
      {hasEnded && <p role="alert">You were signed out because your token expired or was revoked.</p>}
      <NewPassword />
      <form class="fields" onSubmit={submit}>
        <label>
          Name
          <input name="user" autocomplete="username" required autofocus />
        </label>
        <label>
          Password
          <input name="password" type="password" autocomplete="current-password" required />
        </label>
        <button type="submit" class="main" disabled={isBusy}>
          Sign in
        </button>
      </form>
      <Failure error={error} />
    </main>
  )
}
