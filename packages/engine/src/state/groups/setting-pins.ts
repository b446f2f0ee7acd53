import {
  completeGroupSettings,
  GomqError,
  type GroupSettings,
  type GroupSettingsPart,
  isOfQueue,
  PINNABLE_SETTINGS,
  type PinChange,
  pinNameOf,
  pinNamesIn,
  queueOf,
  shown,
} from '@gomq/protocol'
import type { KnownGroup, SettingPin, StatedName } from './group-history.js'

type Names = readonly (keyof GroupSettings)[]

/** The settings in force, and the pins that hold some of them (docs/decisions/0081). */
export interface PinnedSettings {
  readonly settings: GroupSettings
  readonly pins: readonly SettingPin[]
}

/** The settings and pins that a group has now. */
export function pinnedSettingsOf({ settings, history }: KnownGroup): PinnedSettings {
  return { settings, pins: history?.pins ?? [] }
}

/** Whether a pin holds this setting. */
export function isPinned({ history }: KnownGroup, name: keyof GroupSettings): boolean {
  return history?.pins?.some(({ setting }) => setting === pinNameOf(name)) === true
}

/**
 * What the workers of a queue have given last. Brokers before 0.8.0 stored only the names of these settings.
 * @param newer  the settings of a worker that starts now
 */
export function declaredSettings(queue: KnownGroup | undefined, newer: GroupSettingsPart = {}): GroupSettingsPart {
  const known = queue?.history?.declared ?? valuesOf(queue?.settings ?? {}, queue?.history?.setBy?.workers ?? [])
  const names = pinNamesIn({ ...newer, owner: null })
  const others = pinNamesIn({ ...known, owner: null }).filter((name) => !names.includes(name))
  return { ...partOf(known, others), ...partOf(newer, names) }
}

/** The settings that a group would have if nothing had been pinned. */
export function coveredSettings(name: string, { settings, pins }: PinnedSettings): GroupSettings {
  return pins.reduce((result, { covered }) => replaced(name, result, covered), settings)
}

/** Applies a change that does not pin. For a pinned setting it changes only the value that the pin covers. */
export function changeUnderPins(
  name: string,
  before: PinnedSettings,
  change: (settings: GroupSettings) => GroupSettings,
): PinnedSettings {
  const changed = change(coveredSettings(name, before))
  return {
    settings: before.pins.reduce(
      (result, { setting }) => replaced(name, result, valuesOf(before.settings, [setting])),
      changed,
    ),
    pins: before.pins.map((pin) => ({ ...pin, covered: valuesOf(changed, [pin.setting]) })),
  }
}

/** The value that a setting gets when its pin is removed: a worker's, or else the covered one. */
export function unpinnedValue(name: string, queue: KnownGroup, { setting, covered }: SettingPin): GroupSettingsPart {
  const declared = partOf(declaredSettings(queue), [setting])
  return valuesOf(completeGroupSettings(name, declared, completeGroupSettings(name, covered)), [setting])
}

/**
 * Applies the change of an operator.
 * @param known  undefined: the group is created
 * @throws GomqError  as `completeGroupSettings`
 */
export function changeByOperator(
  name: string,
  known: KnownGroup | undefined,
  { pin, unpin, ...given }: GroupSettingsPart & PinChange,
  author: Pick<SettingPin, 'by' | 'atMs'>,
): PinnedSettings {
  if ((pin || unpin) && !isOfQueue(name))
    throw new GomqError('INVALID_ARGUMENT', 'only the settings of a queue can be pinned; leave out pin and unpin')
  if (unpin && !known)
    throw new GomqError(
      'NO_SUCH_GROUP',
      `no queue has the name ${shown(queueOf(name))}; a queue of another cluster is not known here`,
    )
  if (!pin && !known) return { settings: completeGroupSettings(name, given), pins: [] }
  const before = known ? withoutPins(name, known, unpin ?? []) : { settings: completeGroupSettings(name, {}), pins: [] }
  const rest = pin ? Object.fromEntries(Object.entries(given).filter(([each]) => !isPinnable(each))) : given
  return changeUnderPins(name, pin ? withPins(name, before, given, author) : before, (settings) =>
    completeGroupSettings(name, rest, settings),
  )
}

function withPins(
  name: string,
  before: PinnedSettings,
  given: GroupSettingsPart,
  author: Pick<SettingPin, 'by' | 'atMs'>,
): PinnedSettings {
  const names = pinNamesIn(given)
  if (names.length === 0)
    throw new GomqError('INVALID_ARGUMENT', 'there is nothing to pin; give the settings with their values')
  const covered = coveredSettings(name, before)
  return {
    settings: completeGroupSettings(name, partOf(given, names), before.settings),
    pins: [
      ...before.pins.filter(({ setting }) => !names.includes(setting)),
      ...names.map((setting) => ({ setting, ...author, covered: valuesOf(covered, [setting]) })),
    ],
  }
}

function withoutPins(name: string, queue: KnownGroup, names: Names): PinnedSettings {
  const { settings, pins } = pinnedSettingsOf(queue)
  const removed = pins.filter(({ setting }) => names.map(pinNameOf).includes(setting))
  return {
    settings: removed.reduce((result, pin) => replaced(name, result, unpinnedValue(name, queue, pin)), settings),
    pins: pins.filter((pin) => !removed.includes(pin)),
  }
}

function isPinnable(name: string): boolean {
  return PINNABLE_SETTINGS.some((each) => each === name)
}

/** Unlike in a usual change, no limit of the old `keep` stays, and no old `costPerJob`. */
function replaced(name: string, settings: GroupSettings, values: GroupSettingsPart): GroupSettings {
  const removed = { ...(values.rate && { rate: undefined }), ...(values.tenants && { tenants: undefined }) }
  return completeGroupSettings(name, values, { ...settings, ...(values.keep && { keep: {} }), ...(removed as object) })
}

/** The settings that pins of these names hold, with `false` for a missing one. */
function valuesOf(settings: GroupSettingsPart, names: readonly StatedName[]): GroupSettingsPart {
  return Object.fromEntries(heldBy(names).map((name) => [name, settings[name] ?? false]))
}

/** Like {@link valuesOf}, without the missing ones. */
function partOf(part: GroupSettingsPart, names: Names): GroupSettingsPart {
  return Object.fromEntries(heldBy(names).flatMap((name) => (part[name] == null ? [] : [[name, part[name]]])))
}

function heldBy(names: readonly StatedName[]): Names {
  return PINNABLE_SETTINGS.filter((name) => names.includes(pinNameOf(name)))
}
