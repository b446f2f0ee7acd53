import { GomqError } from '@gomq/protocol'

/** The undocumented part of etcd3 that {@link replaceSignIn} changes. */
interface Internals {
  readonly pool?: { readonly authenticator?: { getCredentialsFromHost?(): Promise<string> } }
}

/**
 * Makes a client of etcd get its tokens from `signIn`. The sign-in of etcd3 ignores `grpcOptions`, so it would send the
 * password to the web proxy of the environment. It also never closes its connection.
 *
 * @throws GomqError CONFIG_INVALID  the installed etcd3 has other internals
 */
export function replaceSignIn(client: object, signIn: () => Promise<string>): void {
  const authenticator = (client as Internals).pool?.authenticator
  if (authenticator?.getCredentialsFromHost === undefined)
    throw new GomqError(
      'CONFIG_INVALID',
      '--etcd-user is not safe with this version of the package etcd3; install etcd3@1.1.2',
    )
  authenticator.getCredentialsFromHost = signIn
}
