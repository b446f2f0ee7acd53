import { completeGroupSettings, type GroupSettings, type GroupSettingsPart } from '@gomq/protocol'
import type { Member } from './member.js'

/**
 * The settings of a group after a new program (a client that was not a member before) has joined it. Settings that the
 * program specifies replace the old ones, and the others stay. Two versions of a service may specify different topics.
 * Topics that only the other version specifies stay as long as that version has members.
 *
 * @param said    the settings that the program specifies
 * @param others  the current members of the group
 * @throws GomqError INVALID_ARGUMENT, INVALID_FILTER, INVALID_TOPIC
 */
export function joinedSettings(
  name: string,
  known: GroupSettings,
  said: GroupSettingsPart,
  others: readonly Pick<Member, 'filters'>[],
): GroupSettings {
  // `completeGroupSettings` refuses filters that are not a list.
  if (!Array.isArray(said.filters)) return completeGroupSettings(name, said, known)
  const { filters, priorities } = said as { filters: readonly string[]; priorities?: readonly number[] | null }
  const priorityOf = (filter: string) => known.priorities[known.filters.indexOf(filter)] ?? 0
  const isNeeded = (filter: string) =>
    others.some(({ filters: named }) => named === undefined || named.includes(filter))
  const kept = known.filters.filter((filter) => !filters.includes(filter) && isNeeded(filter))
  return completeGroupSettings(
    name,
    {
      ...said,
      filters: [...filters, ...kept],
      priorities: [...(priorities?.length ? priorities : filters.map(priorityOf)), ...kept.map(priorityOf)],
    },
    known,
  )
}
