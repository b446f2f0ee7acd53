import { type Access, accessOf, type RoleInfo } from '@gomq/api'
import { GomqError, shown } from '@gomq/protocol'
import { StatusError } from './handler.js'

/**
 * Refuses a change that is based on an old version of a role or a user, because it could give back access that was
 * taken away. A change that is stored already passes, so that it can be sent again after a lost answer.
 *
 * @param read    null: there was none; undefined: the request names no version
 * @param wanted  the role or user after the change
 * @throws GomqError USER_EXISTS, NO_SUCH_USER, INVALID_ARGUMENT
 */
export function checkUnchanged(
  what: 'role' | 'user',
  stored: Access | undefined,
  read: Access | null | undefined,
  wanted: Access & Pick<RoleInfo, 'name'>,
): void {
  if (read === undefined || [read, wanted].map(versionOf).includes(versionOf(stored))) return
  const name = shown(wanted.name)
  if (read === null)
    throw new GomqError('USER_EXISTS', `there is a ${what} ${name} already; change it, or choose another name`, {
      field: 'name',
    })
  if (stored === undefined) throw new GomqError('NO_SUCH_USER', `the ${what} ${name} was removed meanwhile`)
  throw new StatusError(
    409,
    'INVALID_ARGUMENT',
    `the ${what} ${name} was changed meanwhile; start again from what it is now`,
  )
}

function versionOf(holder: Access | null | undefined): string {
  return holder == null ? 'none' : JSON.stringify(accessOf(holder))
}
