import type { GroupSettings } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { Group } from '../../state/groups/groups.js'
import type { SharedLosses } from '../failures/shared-losses.js'
import type { GroupMemory } from '../group-memory.js'
import type { GroupRates } from '../group-rates.js'
import type { Holders } from '../holders/holders.js'
import type { LeaseWatch } from '../holders/lease-watch.js'
import type { MemberChoice } from '../members/member-choice.js'
import type { MemberSet } from '../members/member-set.js'
import type { MemberWatch } from '../members/member-watch.js'
import type { MessageStates } from '../messages/message-states.js'
import type { Pauses } from '../tenants/pauses.js'
import type { GroupCounters } from './group-counts.js'

/** The state of a `GroupCoordinator` that the classes of this folder share. What can be replaced is a function. */
export interface GroupParts {
  readonly context: EngineContext
  readonly name: string
  readonly counts: GroupCounters
  readonly memory: GroupMemory
  readonly memberSet: MemberSet
  readonly memberChoice: MemberChoice
  readonly memberWatch: MemberWatch
  readonly leaseWatch: LeaseWatch
  readonly holders: Holders
  readonly rates: GroupRates
  readonly pauses: Pauses
  readonly sharedLosses: SharedLosses
  /** The committed state. */
  group(): Group
  settings(): GroupSettings
  /** Whether an operator has paused the group. {@link pauses} are those that handlers ask for. */
  isPaused(): boolean
  messages(): MessageStates
}
