import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'
import type { BrokerLog } from '../../broker-log.js'
import type { Authentication } from '../../clients/authentication.js'
import { passwordIn } from './password-file.js'

/** Name of the administrator that the broker creates itself. */
const NAME = 'admin'

/** Interval between checks whether this broker of a cluster leads and must create the administrator. */
const CHECK_INTERVAL_MS = 250

/** Options for creating the first administrator. */
export interface FirstAdministratorOptions {
  readonly broker: Broker
  /** File with the password. */
  readonly passwordFile: string
  readonly authentication: Authentication
  readonly log: BrokerLog
}

/**
 * Creates the user `admin` if there are no users: at once if this broker leads, otherwise when it begins to lead and
 * there is still no user.
 * @returns a function that cancels the creation
 * @throws GomqError CONFIG_INVALID  the password is needed now and cannot be used
 */
export async function makeFirstAdministrator(options: FirstAdministratorOptions): Promise<() => void> {
  const { broker, log } = options
  if (broker.state === 'serving') await make(options)
  if ((broker.users?.count ?? 0) > 0) return () => undefined
  let isMaking = false
  const timer = setInterval(() => {
    if ((broker.users?.count ?? 0) > 0) return clearInterval(timer)
    if (isMaking || broker.state !== 'serving') return
    isMaking = true
    make(options)
      .catch((error: Error) =>
        log.warn({ reason: error.message }, 'the first administrator cannot be created; the broker tries again'),
      )
      .finally(() => {
        isMaking = false
      })
  }, CHECK_INTERVAL_MS).unref()
  return () => clearInterval(timer)
}

async function make({ broker, passwordFile, authentication, log }: FirstAdministratorOptions): Promise<void> {
  if ((broker.users?.count ?? 0) > 0) return
  const secret = await authentication.secretOf(await passwordIn(passwordFile))
  const everything = ['#']
  const user = { name: NAME, secret, roles: [], publish: everything, subscribe: everything, administer: everything }
  await broker.command(({ users }, nowMs) => users.change({ kind: 'addUser', user }, nowMs))
  log.info({ user: NAME }, 'the first administrator was created, with the password of --admin-password-file')
}
