import type { SeekResult } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { COUNT, typedOf } from '../amounts.js'
import { Change } from '../parts/change.js'
import { ChoiceField, Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { countText } from '../words.js'

const PLACES = {
  earliest: 'the oldest stored message',
  new: 'the next new message',
  time: 'a time',
  offset: 'an offset',
}

/** Moves a group to another position in the log. A dry run first shows how many messages this affects. */
export function MoveGroup(props: { readonly name: string; readonly onClose: () => void }): JSX.Element {
  const { name, onClose } = props
  const [place, setPlace] = useState<keyof typeof PLACES>('earliest')
  const [time, setTime] = useState('')
  const [text, setText] = useState('')
  const offset = place === 'offset' ? typedOf(text, COUNT, 0) : null
  const to =
    place === 'offset' ? { offset: offset as number } : place === 'time' ? { time: new Date(time).getTime() } : place
  const dryRun = ({ position }: SeekResult) =>
    `Continue at offset ${countText(position)}, even with messages that were done before?`
  const error = offset === 'invalid' ? `Write it like ${COUNT.example}.` : undefined
  const fields = (
    <>
      <ChoiceField label="Continue with" choices={PLACES} value={place} onChange={setPlace} />
      {place === 'offset' && <Field label="Offset" name="to" required value={text} error={error} onText={setText} />}
      {place === 'time' && (
        <Field label="Time" name="to" type="datetime-local" required value={time} onText={setTime} />
      )}
    </>
  )
  return (
    <FormCard title="Seek" fields={fields} onClose={onClose}>
      <Change
        isSubmit
        label="Preview"
        isDisabled={error !== undefined}
        confirmation={{ dryRun }}
        operation="seekGroup"
        input={{ name, to }}
        done={({ position }) => `${name} continues at offset ${countText(position)}.`}
        onDone={onClose}
      />
    </FormCard>
  )
}
