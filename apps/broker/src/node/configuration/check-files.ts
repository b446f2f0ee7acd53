import { checkRole, checkUser, MONITOR_ROLE } from '@gomq/engine'
import { errorMessage, GomqError } from '@gomq/protocol'
import type { BrokerLog } from '../../broker-log.js'
import { archiveAt } from '../archive.js'
import { etcdCertificatesOf } from '../cluster-ports.js'
import { certificatesOf } from '../tls/server-certificates.js'
import { passwordIn } from '../users/password-file.js'
import { unknownRoles } from '../users/sign-on/unknown-roles.js'
import { readKeyFile } from '../users/signed-tokens/key-file.js'
import { administratorsIn, readUsersFile, type UsersFile } from '../users/users-file.js'
import type { Configuration } from './configuration.js'

/**
 * Reads the files that the configuration names, as a start does. It opens no port and leaves the data directory alone,
 * so it can run beside the broker.
 * @throws GomqError CONFIG_INVALID
 */
export async function checkFiles(configuration: Configuration, log: BrokerLog): Promise<void> {
  const { adminPasswordFile, usersFile, jwtKeys, archive } = configuration
  await certificatesOf(configuration, log)
  await etcdCertificatesOf(configuration, log)
  if (archive !== undefined) await archiveAt(archive, configuration)
  const keys = jwtKeys === undefined ? [] : await readKeyFile(jwtKeys)
  if (adminPasswordFile !== undefined) await passwordIn(adminPasswordFile)
  const { roles, users } = usersFile === undefined ? { roles: [], users: [] } : await readUsersFile(usersFile)
  const unknown = unknownRoles(configuration, (role) => roles.some(({ name }) => name === role))
  if (unknown.length > 0)
    log.warn(
      { roles: unknown },
      'these roles of --oidc-roles are not in --users-file, so sign-ins fail unless they exist',
    )
  const ofKeys = [...new Set(keys.map(({ role }) => role))].filter((role) => !roles.some(({ name }) => name === role))
  if (usersFile !== undefined && ofKeys.length > 0)
    log.warn({ roles: ofKeys }, 'these roles of --jwt-keys are not in --users-file, so tokens fail unless they exist')
  try {
    for (const role of roles) checkRole(role)
    for (const user of users) checkUser({ ...user, secret: null })
  } catch (cause) {
    throw new GomqError('CONFIG_INVALID', `--users-file ${usersFile}: ${errorMessage(cause)}`, { cause })
  }
  warnOfMissing({ roles, users }, log)
}

/** These are only warnings, because the data directory may have what the file lacks. */
function warnOfMissing({ roles, users }: UsersFile, log: BrokerLog): void {
  const known = new Set([MONITOR_ROLE, ...roles.map(({ name }) => name)])
  const missing = [...new Set(users.flatMap((user) => user.roles))].filter((name) => !known.has(name))
  if (missing.length > 0)
    log.warn({ roles: missing }, 'these roles are not in --users-file, so a start fails unless they exist')
  if (users.length > 0 && administratorsIn({ roles, users }).every(({ password }) => password === null))
    log.warn({}, '--users-file has no administrator with a password, so a start fails unless one exists')
  const withoutLogin = users.filter(({ password }) => password === undefined).map(({ name }) => name)
  if (withoutLogin.length > 0)
    log.warn({ users: withoutLogin }, 'these users have no passwordFile or login, so a start fails unless they exist')
}
