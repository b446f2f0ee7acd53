import { errorMessage } from '@gomq/protocol'

/** Parts of etcd's error messages, with advice for each. */
const ADVICE: readonly (readonly [said: RegExp, advice: (prefix: string) => string])[] = [
  [
    /database space exceeded/,
    () =>
      'its database is full: compact and defragment it, or raise its --quota-backend-bytes, then clear the alarm with "etcdctl alarm disarm"',
  ],
  [
    /user name is empty|invalid auth token/,
    () => 'its authentication is on: name a user of etcd with --etcd-user and --etcd-password',
  ],
  [/invalid user ID or password/, () => 'it does not know the user, or the password: see --etcd-user, --etcd-password'],
  [/certificate required|bad certificate/, () => 'it asks for a certificate: see --etcd-cert and --etcd-key'],
  [/self.signed certificate|unable to (get|verify)/, () => 'name the authority of its certificate with --etcd-ca'],
  [/permission denied/, (prefix) => `the broker's user must read and write all keys that begin with ${prefix}`],
  [/no leader|leader changed/, () => 'more than half of its members must run and reach each other'],
  [/corrupt/, () => 'a member of etcd has damaged data: see "etcdctl alarm list"'],
  [/too many requests/, () => 'it is overloaded: give it a disk of its own'],
]

/**
 * Describes for the operator why a call to etcd has failed: etcd's message with advice, or the reason why there was no
 * answer.
 * @param prefix  common prefix of the cluster's keys
 */
export function describeEtcdError(error: unknown, endpoints: readonly string[], prefix: string): string {
  const said = errorMessage(error).replace(/^\d+ [A-Z_]+: /, '')
  const where = `etcd at ${endpoints.join(', ')}`
  const advice = ADVICE.find(([pattern]) => pattern.test(said))?.[1](prefix)
  if (advice !== undefined) return `${where} refuses: ${said}; ${advice}`
  return said.startsWith('etcdserver:') ? `${where} refuses: ${said}` : `${where} does not answer: ${said}`
}
