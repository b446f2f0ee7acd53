import type { ErasureQuery } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Change } from '../parts/change.js'
import { Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { messagesText } from '../words.js'

/** An erasure answers when the files of all brokers and the archive are clean. */
const TIMEOUT_MS = 600_000

/** Erases messages with all their copies, also from the disks and the archive. */
export function EraseButton(props: {
  readonly query: ErasureQuery
  readonly isSubmit?: boolean
  readonly onDone: () => void
}): JSX.Element {
  return (
    <Change
      label="Erase"
      isSubmit={props.isSubmit ?? false}
      confirmation={{
        dryRun: ({ messages }) => `Erase ${messagesText(messages)} permanently, also from the disks and the archive?`,
      }}
      operation="eraseMessages"
      input={props.query}
      timeoutMs={TIMEOUT_MS}
      done={({ messages }) => `Erased: ${messagesText(messages)}.`}
      onDone={props.onDone}
    />
  )
}

/** Erases all messages of some topics that have one key. */
export function EraseKeyForm({
  filter,
  onClose,
}: {
  readonly filter: string
  readonly onClose: () => void
}): JSX.Element {
  const [key, setKey] = useState('')
  const field = <Field label="The whole key" name="key" required placeholder="customer-7" value={key} onText={setKey} />
  return (
    <FormCard title="Erase the messages of a key" fields={field} onClose={onClose}>
      <EraseButton isSubmit query={{ filter, key }} onDone={onClose} />
    </FormCard>
  )
}
