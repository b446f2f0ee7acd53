import { offsetsOf } from '../collections/flat-ranges.js'
import type { CommittedState } from '../state/committed-state.js'
import type { Group } from '../state/groups/groups.js'
import type { ConsumerGroups } from './consumer-groups.js'
import type { GroupCoordinator } from './group-coordinator.js'

/**
 * Describes where the tables, counts and pins of the groups contradict each other. The engine must be at rest.
 * @param pinned  the offsets that the cleaner leaves alone
 */
export function* verifyGroups(
  state: CommittedState,
  groups: ConsumerGroups,
  pinned: ReadonlySet<number>,
): Generator<string> {
  const all = [...state.groups.values()]
  for (const group of all) {
    const coordinator = groups.coordinatorOf(group.name)
    for (const text of [...verifyStored(group, pinned), ...(coordinator ? verifyCoordinator(coordinator) : [])])
      yield `group ${group.name}: ${text}`
  }
  if (state.pins.isReleasing) return
  for (const offset of state.pins.offsets())
    if (!all.some(({ waiting, dead }) => waiting.has(offset) || dead.has(offset)))
      yield `offset ${offset} is pinned, and no group needs it`
}

function* verifyStored({ open, waiting, dead, reasons }: Group, pinned: ReadonlySet<number>): Generator<string> {
  const listed = [...offsetsOf(open.toArray()), ...waiting.keys(), ...dead.keys()]
  for (const offset of repeatedIn(listed)) yield `message ${offset} is more than one of open, waiting and dead`
  for (const offset of [...listed, ...dead.values()]) if (!pinned.has(offset)) yield `message ${offset} is not pinned`
  for (const [offset] of reasons) if (!waiting.has(offset)) yield `message ${offset} has a reason, and does not wait`
}

function* verifyCoordinator({ holders, messages }: GroupCoordinator): Generator<string> {
  const { all, inWork } = holders
  const held = [
    ...offsetsOf([
      ...all.flatMap((member) => member.held),
      ...messages.inherited.leased.within(0),
      ...messages.inherited.heldBack.within(0),
    ]),
  ]
  for (const offset of repeatedIn(held)) yield `message ${offset} has two holders`
  for (const offset of held) {
    const { isInWork, member } = holders.of(offset)
    if (!isInWork || member !== all.find((each) => each.has(offset)))
      yield `the holder of message ${offset} is not found`
  }
  if (held.length !== inWork + messages.inherited.heldBack.count)
    yield `it counts ${inWork} messages in work, and ${held.length} are held`
  for (const member of all)
    for (const offset of offsetsOf(member.heldByStart.started))
      if (!member.has(offset)) yield `message ${offset} is started by a member that does not hold it`
  const { tenantQueues } = messages.ready
  if (tenantQueues === undefined) return
  const placed = new Set(offsetsOf(tenantQueues.inWork.ranges))
  for (const offset of held) if (!placed.delete(offset)) yield `message ${offset} is held, and counts for no tenant`
  for (const offset of placed) yield `message ${offset} counts for its tenant, and is not held`
}

function repeatedIn(offsets: readonly number[]): number[] {
  const unseen = new Set(offsets)
  return offsets.filter((offset) => !unseen.delete(offset))
}
