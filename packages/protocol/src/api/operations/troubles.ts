import type { Operation } from '../operation.js'
import { groupName } from '../parts/group-fields.js'
import { boolean, count, list, literal, nullable, object, string } from '../shape.js'

/** Something that needs an operator. */
export interface Trouble {
  /** The name of its rule, such as `noWorker`. Later releases may add some. */
  readonly kind: string
  /** `critical`: publishes are not stored, or messages were lost. */
  readonly severity: 'critical' | 'warning'
  /** What it is about. `missingGroup`: a name that jobs have as their group, and no group has. */
  readonly subject: 'broker' | 'cluster' | 'disk' | 'archive' | 'queue' | 'group' | 'missingGroup'
  /** The name of the group, also of a queue's; null for the other subjects. */
  readonly group: string | null
  /** A sentence for people. */
  readonly text: string
  /** The alert for the same rule. The manual says for each alert what to do. */
  readonly alert: string
}

/** What needs an operator now. */
export interface Troubles {
  /** The worst first; 1,000 at most. */
  readonly troubles: readonly Trouble[]
  /** Number of all troubles that you may see. */
  readonly count: number
  /** Whether you may see only some troubles: those of your groups, and that no publish is stored. */
  readonly isLimited: boolean
}

const TROUBLE = object<Trouble>({
  kind: string('The name of its rule, such as `noWorker`. Later releases may add some.'),
  severity: literal(['critical', 'warning'], '`critical`: publishes are not stored, or messages were lost.'),
  subject: literal(
    ['broker', 'cluster', 'disk', 'archive', 'queue', 'group', 'missingGroup'],
    'What it is about. `missingGroup`: a name that jobs have as their group, and no group has.',
  ),
  group: nullable(string("The name of the group, also of a queue's; null for the other subjects.")),
  text: string('A sentence for people.'),
  alert: string('The alert for the same rule.'),
})

export const getTroubles: Operation<{ readonly group?: string | undefined }, Troubles> = {
  method: 'GET',
  path: '/v1/troubles',
  right: 'user',
  summary:
    'What needs an operator now, by the rules of the alerts. If no broker leads, the broker that is asked answers for itself.',
  input: { group: groupName('Only the troubles of this group.') },
  answer: {
    description: 'All is well if there is no trouble and the answer is not limited.',
    shape: object<Troubles>({
      troubles: list(TROUBLE, 'The worst first; 1,000 at most.'),
      count: count('Number of all troubles that you may see.'),
      isLimited: boolean('True without the role `monitor`: you see only your groups, and that no publish is stored.'),
    }),
  },
}
