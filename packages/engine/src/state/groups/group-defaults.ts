import { type GroupSettingsPart, isOfQueue } from '@gomq/protocol'
import type { GroupDefault, GroupHistory, KnownGroup } from './group-history.js'

/** Whether the default holds for the group. */
export function hasDefault(group: Pick<KnownGroup, 'history'> | undefined, name: GroupDefault): boolean {
  return group?.history?.defaults?.includes(name) ?? false
}

/** The history of a new group, with the defaults that `given` leaves in force. */
export function withDefaults(
  name: string,
  history: GroupHistory | undefined,
  given: GroupSettingsPart,
): GroupHistory | undefined {
  if (history === undefined || isOfQueue(name)) return history
  return { ...history, defaults: unstated(['owner', 'storeQos0', 'refusalsDie'], given) }
}

/**
 * Ends the defaults of the settings that are given.
 * @param changed  the history after the change; undefined: the settings stay as they are
 * @returns the history to store; undefined: it stays as it is
 */
export function withoutStatedDefaults(
  before: KnownGroup | undefined,
  changed: GroupHistory | undefined,
  given: GroupSettingsPart,
): GroupHistory | undefined {
  const history = changed ?? before?.history
  if (history?.defaults === undefined) return changed
  const defaults = unstated(history.defaults, given)
  return defaults.length === history.defaults.length ? changed : { ...history, defaults }
}

function unstated(defaults: readonly GroupDefault[], given: GroupSettingsPart): GroupDefault[] {
  return defaults.filter((name) => name === 'refusalsDie' || given[name] == null)
}
