import { GomqError } from '@gomq/protocol'

/**
 * The minor version of the oldest broker that a client can use. An older one lacks one of `CURRENT_FEATURES`, or makes
 * the change of a dry run.
 */
const MINOR_MIN = { native: 14, admin: 13 }

/** Whether a broker of this version is older than the admin client needs. A text that is not a version is not. */
export function isOldVersion(version: string): boolean {
  const [, minor] = /^0\.(\d+)\./.exec(version) ?? []
  return Number(minor) < MINOR_MIN.admin
}

/**
 * The refusal of a broker that is too old.
 *
 * @param broker   names it, as in "the broker at host:9000"
 * @param version  undefined: it is not known
 */
export function oldBrokerError(client: keyof typeof MINOR_MIN, broker: string, version: string | undefined): GomqError {
  const age = version === undefined ? 'is too old' : `has version ${version}`
  const message = `${broker} ${age}, and this client needs 0.${MINOR_MIN[client]}.0 or newer; upgrade the brokers first`
  return new GomqError('UNSUPPORTED_VERSION', message)
}
