import { GomqError } from '../errors.js'
import { shown } from '../text/shown-value.js'
import { GROUP_SETTING_NAMES, type GroupSettings } from './group-setting-table.js'
import type { GroupSettingsPart } from './group-settings.js'

/** What a change of a queue's settings does to its pins. */
export interface PinChange {
  /** Pins the given settings: workers, and changes without `pin`, leave them alone. */
  readonly pin?: boolean | undefined
  /** Settings to unpin first. They return to what a worker last declared. */
  readonly unpin?: readonly (keyof GroupSettings)[] | undefined
}

/** No worker sets labels, and the others are the same in every queue. */
const NEVER_PINNED = ['labels', 'filters', 'priorities', 'orderBy', 'idleExpirySec', 'storeQos0']

/** The settings of a queue that can be pinned. */
export const PINNABLE_SETTINGS: readonly (keyof GroupSettings)[] = GROUP_SETTING_NAMES.filter(
  (name) => !NEVER_PINNED.includes(name),
)

/** The name of the pin that holds a setting. The two forms of the rate replace each other, so they share one. */
export function pinNameOf(setting: keyof GroupSettings): keyof GroupSettings {
  return setting === 'ratePerSec' ? 'rate' : setting
}

/** The names of the pins that would hold the settings in `part`. */
export function pinNamesIn(part: GroupSettingsPart): (keyof GroupSettings)[] {
  return [...new Set(PINNABLE_SETTINGS.filter((name) => part[name] != null).map(pinNameOf))]
}

/** Returns each name once. @throws GomqError INVALID_ARGUMENT  this is not a list of {@link PINNABLE_SETTINGS} */
export function validatePinNames(names: unknown): (keyof GroupSettings)[] {
  const wrong = Array.isArray(names) ? names.filter((name) => !PINNABLE_SETTINGS.includes(name)) : [names]
  if (wrong.length === 0) return PINNABLE_SETTINGS.filter((name) => (names as unknown[]).includes(name))
  throw new GomqError(
    'INVALID_ARGUMENT',
    `cannot unpin ${shown(wrong[0])}; give a list with some of ${PINNABLE_SETTINGS.join(', ')}`,
  )
}
