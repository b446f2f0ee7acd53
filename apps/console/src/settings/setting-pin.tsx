import type { GroupInfo, SomeGroupSettings } from '@gomq/api'
import { isOfQueue, pinNamesIn } from '@gomq/protocol'
import type { JSX } from 'preact'
import { Change } from '../parts/change.js'
import { Moment } from '../parts/moment.js'
import { Fields } from './setting.js'
import { settingsOf } from './setting-table.js'

interface PinProps {
  readonly group: GroupInfo
  readonly setting: string
}

/** Who has pinned a setting of a queue, and its value without the pin. Or else a button that pins it. */
export function SettingPin({ group, setting }: PinProps): JSX.Element {
  const pin = group.pins?.find((each) => each.setting === setting)
  if (pin === undefined) return <PinButton {...{ group, setting }} />
  const { title } = settingsOf(group)[setting]!
  const value = valueText(group, setting, pin.unpinned)
  return (
    <div class="pin">
      <p>
        <b>Pinned</b>
        {pin.by && ` by ${pin.by}`}, <Moment at={pin.at} />.{' '}
        {group.declared?.[pin.setting] === undefined ? 'Without the pin' : 'In the code'}: <b>{value}</b>
      </p>
      {group.mayChange && (
        <Change
          label="Unpin"
          about={title}
          confirmation={`Return to ${value}?`}
          operation="setGroup"
          input={{ name: group.name, unpin: [pin.setting] }}
          done={() => `The setting ${title} is unpinned.`}
        />
      )}
    </div>
  )
}

function PinButton({ group, setting }: PinProps): JSX.Element | null {
  const { name, mayChange, ratePerSec } = group
  const { title, read } = settingsOf(group)[setting]!
  const present = { [setting]: read(new Fields({}), group) }
  // The two forms of the rate replace each other.
  const isReplaced = setting === 'rate' && ratePerSec > 0
  if (!mayChange || !isOfQueue(name) || isReplaced || pinNamesIn(present)[0] !== setting) return null
  return (
    <div>
      <Change
        label="Pin"
        about={title}
        confirmation={`Pin it at ${valueText(group, setting, {})}, so that no worker changes it?`}
        operation="setGroup"
        input={{ name, ...present, pin: true }}
        done={() => `The setting ${title} is pinned.`}
      />
    </div>
  )
}

/** What the fields of a setting would show for these values. */
function valueText(group: GroupInfo, setting: string, values: SomeGroupSettings): string {
  const stored = Object.entries(values).map(([name, value]) => [name, value === false ? undefined : value])
  const fields = new Fields({})
  settingsOf(group)[setting]!.read(fields, { ...group, ...Object.fromEntries(stored) })
  const { parts } = fields
  if (parts.length === 1) return parts[0]!.was || parts[0]!.empty!
  return parts.flatMap(({ label, was }) => (was ? `${label.toLowerCase()} ${was}` : [])).join(', ')
}
