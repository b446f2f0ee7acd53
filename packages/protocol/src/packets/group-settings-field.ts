import { fromGroupFields, type GroupSettingsPart, toGroupFields } from '../group-settings.js'
import { type Field, refuseField } from './field.js'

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
