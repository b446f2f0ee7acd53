import type { Operation } from '../operation.js'
import { CLIENT_OWNER, type ClientOwner } from '../parts/client-owner.js'
import { groupName } from '../parts/group-fields.js'
import { boolean, count, list, literal, nullable, object, optional, string } from '../shape.js'

/** Something that needs an operator. */
export interface Trouble {
  /** The name of its rule, such as `noWorker`. Later releases may add some. */
  readonly kind: string
  /** `critical`: publishes are not stored, or messages were lost. */
  readonly severity: 'critical' | 'warning'
  /** What it is about. `missingGroup`: jobs are waiting for a group that does not exist. */
  readonly subject: 'broker' | 'cluster' | 'disk' | 'archive' | 'queue' | 'group' | 'missingGroup'
  /** The name of the group, or of the queue's group; null for the other subjects. */
  readonly group: string | null
  /** The durable subscription that it is about, if any. Its `subject` is `broker`. */
  readonly subscription?: ClientOwner & { readonly name: string }
  /** A sentence for people. */
  readonly text: string
  /** The alert for the same rule. The manual says for each alert what to do. */
  readonly alert: string
}

/** The active alerts. */
export interface Troubles {
  /** The worst first; 1,000 at most. */
  readonly troubles: readonly Trouble[]
  /** Number of all alerts that you may see. */
  readonly count: number
  /** Whether you may see only some alerts: those of your groups and subscriptions, and that no publish is stored. */
  readonly isLimited: boolean
  /** True while alerts about etcd may be missing: just after a start, or if no member of etcd answers. */
  readonly isEtcdUnknown?: boolean
}

const TROUBLE = object<Trouble>({
  kind: string('The name of its rule, such as `noWorker`. Later releases may add some.'),
  severity: literal(['critical', 'warning'], '`critical`: publishes are not stored, or messages were lost.'),
  subject: literal(
    ['broker', 'cluster', 'disk', 'archive', 'queue', 'group', 'missingGroup'],
    'What the alert is about. `missingGroup`: jobs are waiting for a group that does not exist.',
  ),
  group: nullable(string("The name of the group, or of the queue's group; null for other subjects.")),
  subscription: optional(
    object({ ...CLIENT_OWNER, name: string() }, 'The durable subscription that the alert is about, if any.'),
  ),
  text: string('A human-readable description.'),
  alert: string('The name of the matching Prometheus alert.'),
})

export const getTroubles: Operation<{ readonly group?: string | undefined }, Troubles> = {
  method: 'GET',
  path: '/v1/troubles',
  permission: 'user',
  summary: 'The active alerts. If there is no leader, the broker reports only its own.',
  input: { group: groupName('Only the alerts of this group.') },
  answer: {
    description: 'The alerts that you may see.',
    shape: object<Troubles>({
      troubles: list(TROUBLE, 'The worst first; 1,000 at most.'),
      count: count('Number of all alerts that you may see.'),
      isLimited: boolean(
        'True without the role `monitor`: you see only write outages and the alerts of your own groups and subscriptions.',
      ),
      isEtcdUnknown: optional(
        boolean('True while alerts about etcd may be missing: just after a start, or if no member of etcd answers.'),
      ),
    }),
  },
}
