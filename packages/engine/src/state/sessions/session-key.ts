import { JOB_NAME_BYTES_MAX } from '@gomq/protocol'

/**
 * The session key, under which a client's stored data and its connection are found. It contains the user, so that
 * different users can have the same client id.
 */
export function sessionKeyOf(user: string | null, clientId: string): string {
  return user === null ? clientId : `${user}\0${clientId}`
}

/** The two parts of a key. Neither user names nor client ids contain a NUL. */
export function partsOfSessionKey(key: string): { readonly user: string | null; readonly clientId: string } {
  const end = key.indexOf('\0')
  return end < 0 ? { user: null, clientId: key } : { user: key.slice(0, end), clientId: key.slice(end + 1) }
}

/** How the run of a job names the client of this session. */
export function workerNameOf(key: string): string {
  return partsOfSessionKey(key).clientId.slice(0, JOB_NAME_BYTES_MAX)
}
