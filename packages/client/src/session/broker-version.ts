import { GomqError } from '@gomq/protocol'

/** The minor version of the first broker that reads all fields of this client's packets. */
const MINOR_MIN = 14

/** Whether a broker of this version is older than this client needs. A text that is not a version is not. */
export function isOldVersion(version: string): boolean {
  const [, minor] = /^0\.(\d+)\./.exec(version) ?? []
  return Number(minor) < MINOR_MIN
}

/**
 * The refusal of a broker that is too old.
 *
 * @param broker   names it, as in "the broker at host:9000"
 * @param version  undefined: it is not known
 */
export function oldBrokerError(broker: string, version: string | undefined): GomqError {
  const age = version === undefined ? 'is too old' : `has version ${version}`
  const message = `${broker} ${age}, and this client needs 0.${MINOR_MIN}.0 or newer; upgrade the brokers first`
  return new GomqError('UNSUPPORTED_VERSION', message)
}
