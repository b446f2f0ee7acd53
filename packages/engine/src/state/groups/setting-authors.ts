import {
  differingSetting,
  GROUP_DEFAULTS,
  GROUP_SETTING_NAMES,
  type GroupSettings,
  type GroupSettingsPart,
  isMadeBySqs,
  QUEUE_KEEPS_DONE,
  TRANSACTION_BATCHES_MAX,
  toGroupFields,
  type UnappliedSettings,
  unappliedSettings,
} from '@gomq/protocol'
import { jobRulesOf } from '../jobs/job-rules.js'
import type { GroupHistory, KnownGroup, SettingAuthors, StatedName } from './group-history.js'
import { declaredSettings, isPinned } from './setting-pins.js'

/**
 * Notes who has given these settings to a queue, and the values that a worker has given. The queue is no longer
 * provisional then.
 * @param before   undefined: the queue is made
 * @param changed  the history after the change; undefined: the settings stay as they are
 * @returns the history to store; undefined: it stays as it is
 */
export function withAuthor(
  name: string,
  before: KnownGroup | undefined,
  changed: GroupHistory | undefined,
  author: keyof SettingAuthors,
  given: GroupSettingsPart,
): GroupHistory | undefined {
  const history = changed ?? before?.history
  if (history === undefined || !jobRulesOf(name).ownsMessages) return changed
  const known = authorsOf(before)
  const names = namesIn(given).filter((each) => !known[author].includes(each))
  const declared = declaredSettings(before, author === 'workers' ? given : {})
  const isDeclaredAlike =
    JSON.stringify(toGroupFields(declared)) === JSON.stringify(toGroupFields(declaredSettings(before)))
  const { isProvisional, ...lasting } = history
  if (changed === undefined && names.length === 0 && isDeclaredAlike && !isProvisional) return undefined
  const after = (who: keyof SettingAuthors) =>
    who === author ? [...known[who], ...names] : known[who].filter((each) => !names.includes(each))
  return {
    ...lasting,
    setBy: { workers: after('workers'), operators: after('operators') },
    ...(Object.keys(declared).length > 0 && { declared }),
  }
}

/** Those of a returning worker's settings that no worker or operator has given to the queue. */
export function withoutAuthor(queue: KnownGroup | undefined, own: GroupSettingsPart): GroupSettingsPart {
  const taken: readonly string[] = Object.values(authorsOf(queue)).flat()
  return Object.fromEntries(Object.entries(own).filter(([name, value]) => value != null && !taken.includes(name)))
}

/** Whether a worker or an operator has given this setting, so that no producer can change it. A pin has an author. */
export function isStated(queue: KnownGroup, name: StatedName): boolean {
  const { settings } = queue
  const forms = name === 'rate' || name === 'ratePerSec' ? (['rate', 'ratePerSec'] as const) : [name]
  if (forms.some((each) => authorOf(queue, each))) return true
  // A pin holds `keep` as a whole, and brokers before 0.14.0 noted only that it was given.
  const hasOtherMs = settings.keep?.done?.ms !== QUEUE_KEEPS_DONE.ms
  if (name === 'keep.done.ms') return isPinned(queue, 'keep') || (hasOtherMs && isStated(queue, 'keep'))
  // `CreateQueue` names no author, and gives what differs from the defaults.
  const byDefault: GroupSettingsPart = GROUP_DEFAULTS
  return (
    isMadeBySqs(settings.labels) &&
    byDefault[name] != null &&
    differingSetting(settings, { [name]: byDefault[name] }) !== undefined
  )
}

/** Those of a producer's settings that are in force neither for its queue nor for its own jobs. */
export function ignoredOf(queue: KnownGroup, given: GroupSettingsPart): (keyof GroupSettings)[] {
  const { maxAttempts, retry, maxInterruptions, keep, tenants } = given
  const { ms, ...count } = (keep || undefined)?.done ?? {}
  return unappliedSettings(queue.settings, {
    ...given,
    maxAttempts: isStated(queue, 'maxAttempts') ? maxAttempts : null,
    retry: isStated(queue, 'retry') ? retry : null,
    maxInterruptions: maxInterruptions === false || isStated(queue, 'maxInterruptions') ? maxInterruptions : null,
    keep: ms == null || isStated(queue, 'keep.done.ms') ? keep : { ...keep, done: count },
    // The queue chooses `by`, and a request over HTTP has none.
    tenants: tenants && { ...tenants, by: queue.settings.tenants?.by ?? 'key' },
  })
}

/**
 * The settings in a request that its existing queues do not have; undefined: none.
 * For `set`, these are the settings that a pin keeps out.
 */
export function unappliedIn(
  groups: { get(name: string): KnownGroup | undefined },
  named: readonly ({
    readonly group: string
    readonly action?: string
    readonly settings?: GroupSettingsPart | null | undefined
  } | null)[],
): UnappliedSettings[] | undefined {
  const byGroup = new Map<string, UnappliedSettings>()
  for (const each of named) {
    if (!each?.settings || byGroup.has(each.group) || !jobRulesOf(each.group).ownsMessages) continue
    const known = groups.get(each.group)
    if (known === undefined && each.action === 'counts' && each.settings.events)
      byGroup.set(each.group, { group: each.group, names: ['events'] })
    if (known === undefined || (known.history?.isProvisional && each.action !== 'counts')) continue
    const names =
      each.action === 'set' ? unappliedSettings(known.settings, each.settings) : ignoredOf(known, each.settings)
    const pinned = names.filter((name) => isPinned(known, name))
    byGroup.set(each.group, {
      group: each.group,
      names: each.action === 'set' ? pinned : names,
      ...(pinned.length > 0 && { pinned }),
    })
  }
  const unapplied = [...byGroup.values()].filter(({ names }) => names.length > 0)
  return unapplied.length > 0 ? unapplied.slice(0, TRANSACTION_BATCHES_MAX) : undefined
}

/** Who has given this setting last; undefined: it is a default, or a producer has given it. */
export function authorOf(queue: KnownGroup, name: StatedName): keyof SettingAuthors | undefined {
  return (['workers', 'operators'] as const).find((who) => authorsOf(queue)[who].includes(name))
}

function namesIn(given: GroupSettingsPart): StatedName[] {
  const names = GROUP_SETTING_NAMES.filter((each) => given[each] != null)
  return given.keep === false || given.keep?.done?.ms != null ? [...names, 'keep.done.ms'] : names
}

/** Where an older broker has not noted the authors, an operator may have given any setting. */
function authorsOf(queue: KnownGroup | undefined): SettingAuthors {
  return queue?.history?.setBy ?? { workers: [], operators: queue === undefined ? [] : GROUP_SETTING_NAMES }
}
