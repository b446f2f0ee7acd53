import type { ErasureQuery } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Change } from '../parts/change.js'
import { ChoiceField, Field } from '../parts/fields.js'
import { FormCard, useFormButton } from '../parts/form-card.js'
import { usePermissions } from '../permissions.js'
import { groupText } from '../words.js'

/** An erasure answers when the files of all brokers and the archive are clean. */
const TIMEOUT_MS = 600_000

const SUBJECTS = { key: 'the messages and jobs of a key', tenant: 'the jobs of a tenant' }

/** Erases messages or jobs with all their copies, also from the disks and the archive. */
export function EraseButton(props: {
  readonly query: ErasureQuery
  readonly isSubmit?: boolean
  readonly onDone?: () => void
}): JSX.Element {
  const { key, tenant } = props.query
  const name = key ?? tenant
  const what = name === undefined ? '' : ` the ${key === undefined ? 'tenant' : 'key'} ${JSON.stringify(name)}`
  return (
    <Change
      label="Erase"
      isSubmit={props.isSubmit ?? false}
      confirmation={{
        dryRun: ({ messages, copies }) =>
          messages + copies === 0
            ? `Nothing matches${what}. Erase all the same?`
            : `Erase${what} permanently, also from the disks and the archive?`,
      }}
      operation="eraseMessages"
      input={props.query}
      timeoutMs={TIMEOUT_MS}
      done={({ messages, copies }) => (messages + copies === 0 ? 'Nothing is erased.' : 'The erasure is done.')}
      onDone={() => props.onDone?.()}
    />
  )
}

/** What the form holds at first. */
interface Proposed {
  /** A topic filter, or the group of a queue. */
  readonly filter?: string | undefined
  readonly messageKey?: string | undefined
  readonly tenant?: string | undefined
}

/** The button that opens an {@link EraseForm}, for users who administer something. */
export function EraseOffer(props: Proposed): JSX.Element | null {
  const { mayAdminister } = usePermissions()
  const [button, close] = useFormButton('Erase by key or tenant')
  if (!mayAdminister) return null
  return (
    <>
      <div class="buttons">{button}</div>
      {close && <EraseForm {...props} onClose={close} />}
    </>
  )
}

/** Erases all that has one key, or the jobs of one tenant. */
export function EraseForm(props: Proposed & { readonly onClose: () => void }): JSX.Element {
  const { filter: given = '#', messageKey, tenant, onClose } = props
  const [place, setPlace] = useState(groupText(given))
  const [by, setBy] = useState<keyof typeof SUBJECTS>(tenant && !messageKey ? 'tenant' : 'key')
  const [names, setNames] = useState({ key: messageKey ?? '', tenant: tenant ?? '' })
  // A filter with the name of a queue would also cover the topic of that name.
  const filter = place === groupText(given) ? given : place
  const fields = (
    <>
      <Field
        label={by === 'key' ? 'The whole key' : 'The tenant'}
        name={by}
        required
        isExact
        placeholder={by === 'key' ? 'customer-7' : 'acme'}
        value={names[by]}
        onText={(name) => setNames({ ...names, [by]: name })}
      />
      <ChoiceField label="What to erase" choices={SUBJECTS} value={by} onChange={setBy} />
      <Field label="In the topics or queues" name="filter" required placeholder="#" value={place} onText={setPlace} />
    </>
  )
  return (
    <FormCard title={`Erase ${SUBJECTS[by]}`} fields={fields} onClose={onClose}>
      <EraseButton isSubmit query={{ filter, [by]: names[by] }} onDone={onClose} />
    </FormCard>
  )
}
