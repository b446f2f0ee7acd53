import type { EngineContext } from '../context/engine-context.js'
import { GROUP_TOPIC_AWAY_MS } from '../limits.js'
import { firstUnsettled, type Group } from '../state/groups/groups.js'
import { formerFilters } from '../state/groups/topic-periods.js'
import type { AckedCursor } from './acked-floors.js'

/**
 * The position up to which each group is done. Messages that wait for a retry or are dead are pinned, so they do not
 * hold the position back. A topic that has left the group keeps its position for a while, because it may return.
 */
export function* groupCursors(groups: Iterable<Group>, nowMs: number): Generator<AckedCursor> {
  for (const group of groups) {
    const { settings, positions, periods } = group
    const unacked = [firstUnsettled(group)]
    yield { filters: settings.filters, position: Math.min(...positions), unacked }
    for (const [filter, { span, period }] of formerFilters(periods))
      if (nowMs < period.endedAtMs + GROUP_TOPIC_AWAY_MS) yield { filters: [filter], position: span[3], unacked }
  }
}

/** What an operator is about to do to the readers of topics. */
export interface ReaderChange {
  /** The group that goes, or that {@link added} replaces. */
  readonly group?: string
  /** The sessions whose durable subscriptions go: all, or the one with the name `only`. */
  readonly sessions?: { readonly keys: ReadonlySet<string>; readonly only: string | undefined }
  readonly added?: Omit<AckedCursor, 'unacked'>
}

/** The committed positions of all durable subscriptions and groups, as a change would leave them. */
export function* readerCursors(
  { durables, groups }: EngineContext['state'],
  nowMs: number,
  { group, sessions, added }: ReaderChange = {},
): Generator<AckedCursor> {
  for (const each of durables.values())
    if (!sessions?.keys.has(each.clientId) || each.name !== (sessions.only ?? each.name)) yield each
  yield* groupCursors(
    [...groups.values()].filter(({ name }) => name !== group),
    nowMs,
  )
  if (added !== undefined) yield { ...added, unacked: [] }
}

/** The positions that subscriptions and groups may have when their pending records have committed. */
export function pendingCursors({ state, queue }: Pick<EngineContext, 'state' | 'queue'>): AckedCursor[] {
  const cursors: AckedCursor[] = []
  const comingGroups = new Map<string, readonly string[]>()
  for (const record of queue.records.ofKind('subscription', 'group', 'seekGroup', 'groupProgress')) {
    if (record.kind === 'subscription') cursors.push(record)
    if (record.kind === 'group') {
      const { filters } = record.settings
      comingGroups.set(record.name, filters)
      const known = state.groups.get(record.name)
      if (known !== undefined) cursors.push({ filters, position: Math.min(...known.positions), unacked: [] })
    }
    // Both records can move a group back: a progress record does so after a change of the topics.
    if (record.kind === 'seekGroup' || (record.kind === 'groupProgress' && comingGroups.has(record.name))) {
      const filters = comingGroups.get(record.name) ?? state.groups.get(record.name)?.settings.filters ?? []
      const position = record.kind === 'seekGroup' ? record.position : Math.min(...record.positions)
      cursors.push({ filters, position, unacked: [] })
    }
  }
  return cursors
}
