import type { UserInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { SharedState } from '../shared-state.js'
import { useShared } from '../use-shared.js'

/** The user whose password the broker has just made. */
export const newUser: SharedState<UserInfo | undefined> = new SharedState<UserInfo | undefined>(undefined)

/** Shows a generated password on every page, also the sign-in, until the user has saved it. */
export function NewPassword(): JSX.Element | null {
  const user = useShared(newUser)
  return user === undefined ? null : (
    <div class="need" role="status">
      <div>
        The password of {user.name} is <code class="copy">{user.password}</code>. It cannot be shown again.
      </div>
      <button type="button" onClick={() => newUser.set(undefined)}>
        I have saved it
      </button>
    </div>
  )
}
