import { GROUP_NAME_BYTES_MAX, TRANSACTION_BATCHES_MAX } from '../limits.js'
import { fromGroupFields, type GroupSettingsPart, toGroupFields } from '../settings/group-settings.js'
import { addedLater, type Field, list, refuseField, text } from './field.js'
import { tuple } from './tuple.js'

/** Some settings of a group, in a packet. */
export const groupSettingsField: Field<GroupSettingsPart> = {
  description: 'array of settings, nil for those that are not given',
  encode: toGroupFields,
  decode: (values, where) => {
    const part = Array.isArray(values)
      ? fromGroupFields(values)
      : refuseField(where, groupSettingsField.description, values)
    const retry = Object(part.retry)
    if (part.retry !== null && !('delaysMs' in retry || 'firstMs' in retry))
      refuseField(`${where}.retry`, 'array of delays', part.retry)
    return part
  },
}

/** Names of settings. Those of a later version may be among them. */
export const settingNamesField: Field<string[]> = list(text(64), 64)

/** The settings that a request names for a queue, and that are not in force there. */
export interface UnappliedSettings {
  readonly group: string
  readonly names: string[]
  /** Those of the `names` that are pinned; nil: none. */
  readonly pinned?: string[] | null | undefined
}

/** A list of {@link UnappliedSettings}. */
export const unappliedField: Field<UnappliedSettings[]> = list(
  tuple<UnappliedSettings>({
    group: text(GROUP_NAME_BYTES_MAX),
    names: settingNamesField,
    pinned: addedLater(settingNamesField),
  }),
  TRANSACTION_BATCHES_MAX,
)
