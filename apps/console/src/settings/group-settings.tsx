import type { GroupInfo, SomeGroupSettings } from '@gomq/api'
import { attemptsMaxOf, isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { ask, call } from '../broker.js'
import { Facts } from '../messages/message-value.js'
import { Change } from '../parts/change.js'
import { CheckField } from '../parts/fields.js'
import { Form } from '../parts/form.js'
import { groupText } from '../words.js'
import { ResetUsed } from './reset-used.js'
import { SettingPin } from './setting-pin.js'
import { settingsOf } from './setting-table.js'
import { useSettingsForm } from './settings-form.js'

/** The settings of a group or a queue as a form. */
export function GroupSettings(props: { readonly group: GroupInfo }): JSX.Element {
  const { group } = props
  const { name, mayChange } = group
  const form = useSettingsForm(settingsOf(group), group, !mayChange, (setting) => (
    <SettingPin {...{ group, setting }} />
  ))
  const [pin, setPin] = useState(true)
  // A pinned setting would ignore a change that neither pins nor unpins it.
  const pinning = pin ? { pin } : { unpin: Object.keys(form.input) as (keyof SomeGroupSettings)[] }
  const labels = Object.entries(group.labels ?? {})
  const attemptsMax = attemptsMaxOf(name, group)
  return (
    <Form class="panel settings">
      {form.rows}
      {labels.length > 0 && (
        <div class="setting">
          <p>
            <b>Labels</b>{' '}
            <small>
              Programs set them.
              {attemptsMax < group.maxAttempts && ` The redrive policy lowers the attempts to ${attemptsMax}.`}
            </small>
          </p>
          <Facts facts={labels} />
        </div>
      )}
      {mayChange && (
        <div class="buttons">
          <Change
            isSubmit
            label="Save settings"
            isDisabled={!form.isReady}
            confirmation={form.confirmation}
            // Also fails if the group is gone, which the change would make again.
            check={async () => form.check((await ask(call('listGroups', { name }))).items[0]!)}
            operation="setGroup"
            input={{ name, ...form.input, ...(isOfQueue(name) && pinning) }}
            done={() => `The settings of ${groupText(name)} are saved.`}
            onDone={form.reset}
          />
          {isOfQueue(name) && <CheckField label="Pin, so that no worker undoes it" isChecked={pin} onChange={setPin} />}
          {group.rate && <ResetUsed group={name} />}
        </div>
      )}
    </Form>
  )
}
