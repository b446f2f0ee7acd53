import type { JSX } from 'preact'
import { call } from '../broker.js'
import { usePolled } from '../poll.js'
import { isSingleSignOn, signedInUser } from '../session.js'
import { OFFER } from '../single-sign-on.js'
import { pageUrl } from '../words.js'

/** What the user may change of users, roles and tokens. Nothing until the broker has answered. */
export interface Access {
  readonly isKnown: boolean
  /** Undefined: not known yet. */
  readonly hasUsers: boolean | undefined
  /** Whether the user is an administrator who has signed in with a password. */
  readonly mayChangeAll: boolean
  /** Whether the user may change their password and make tokens. */
  readonly hasPassword: boolean
}

export function useAccess(): Access {
  const users = usePolled(call('listUsers', { limit: 1 })).answer?.items
  // The list is empty for a visitor without a login too.
  const offer = usePolled(OFFER).answer
  const hasPassword = signedInUser() !== undefined && !isSingleSignOn()
  return {
    // A user's list has that user, unless it is from before the sign-in.
    isKnown: users !== undefined && offer !== undefined && (users.length > 0 || !hasPassword),
    hasUsers: signedInUser() !== undefined || (offer && offer.hasUsers !== false),
    mayChangeAll: hasPassword && users?.[0]?.mayChange === true,
    hasPassword,
  }
}

/** Says why a page has no buttons, if it has none. @param props.what  `users`, `roles` or `tokens` */
export function AccessNote({ access, what }: { readonly access: Access; readonly what: string }): JSX.Element | null {
  if (!access.isKnown || access.mayChangeAll) return null
  return (
    <p class="sub">
      {!access.hasUsers ? (
        <>
          The broker has no users. <a href={pageUrl('users')}>Add the first user</a> before any {what}.
        </>
      ) : access.hasPassword ? (
        `You see only your own. An administrator sees and changes all ${what}.`
      ) : (
        `${isSingleSignOn() ? 'Single sign-on' : 'A visitor without a login'} cannot change ${what}. Sign in as an administrator with a password.`
      )}
    </p>
  )
}
