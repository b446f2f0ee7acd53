import { keptText, type PolicyInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { COUNT, DURATION, SIZE, type Typed } from '../amounts.js'
import { ask, call } from '../broker.js'
import { Change } from '../parts/change.js'
import { AmountField, CheckField, Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { RequestError } from '../request-error.js'
import { AMOUNT_WORDS, cursorBefore } from '../words.js'

/** Fields of the policy form: name, label and unit. */
const LIMITS = [
  ['maxAgeMs', 'Keep for', DURATION],
  ['maxBytes', 'Keep at most', SIZE],
  ['maxCount', 'Max messages', COUNT],
  ['keepAckedMs', 'Keep acknowledged for', DURATION],
] as const

type Limits<Amount> = Readonly<Record<(typeof LIMITS)[number][0], Amount>> &
  Pick<PolicyInfo, 'isCompacted' | 'isCompactedByTopic' | 'isAckedRemoved'>

const NO_LIMITS: Limits<Typed> = {
  maxAgeMs: null,
  maxBytes: null,
  maxCount: null,
  keepAckedMs: null,
  isCompacted: false,
  isAckedRemoved: false,
}

/** The form for a new retention policy, or for `edited`. */
export function PolicyForm(props: {
  readonly edited?: PolicyInfo
  /** The stored policies. */
  readonly policies: readonly PolicyInfo[]
  readonly onClose: () => void
}): JSX.Element {
  const { edited, onClose } = props
  const [filter, setFilter] = useState(edited?.filter ?? '')
  const [limits, setLimits] = useState<Limits<Typed>>({ ...NO_LIMITS, ...edited })
  const set = (change: Partial<typeof limits>) => setLimits((before) => ({ ...before, ...change }))
  const old = props.policies.find((policy) => policy.filter === filter)
  const { isCompacted, isCompactedByTopic = false, isAckedRemoved } = limits
  const amounts = Object.fromEntries(LIMITS.map(([name]) => [name, limits[name] ?? undefined]))
  const keptBy = (policy: PolicyInfo | undefined) => policy && keptText(policy, AMOUNT_WORDS)
  const replaced =
    edited === undefined || old === undefined ? '' : ` This replaces the policy that keeps ${keptBy(old)}.`
  const kept = keptText(limits as Limits<number | null>, AMOUNT_WORDS)
  const check = async () => {
    const { items } = await ask(call('listPolicies', { after: cursorBefore(filter) || undefined, limit: 1 }))
    const now = keptBy(items.find((policy) => policy.filter === filter))
    // After a lost answer, the policy that is stored is the user's own.
    if (edited === undefined && now !== undefined && now !== kept)
      throw new RequestError('These topics have a policy already. Edit it.', 0, 'filter')
    if (now !== keptBy(old) && now !== kept)
      throw new RequestError('The policy was changed meanwhile. Preview it again.')
  }
  const fields = (
    <>
      {edited === undefined && (
        <Field label="Topics" name="filter" required placeholder="orders/#" value={filter} onText={setFilter} />
      )}
      {LIMITS.map(([name, label, unit]) => (
        <AmountField
          key={name}
          {...{ name, label, unit }}
          initial={edited?.[name]}
          onChange={(value) => set({ [name]: value })}
        />
      ))}
      <div class="whole" />
      <CheckField
        label="Only the last message of each key"
        isChecked={isCompactedByTopic || isCompacted}
        onChange={(isChecked) => set({ isCompacted: isChecked, isCompactedByTopic: false })}
      />
      <CheckField
        label="Compact by topic if a message has no key"
        isChecked={isCompactedByTopic}
        onChange={(isChecked) => set({ isCompactedByTopic: isChecked })}
      />
      <CheckField
        label="Remove messages once all readers are done"
        isChecked={isAckedRemoved}
        onChange={(isChecked) => set({ isAckedRemoved: isChecked })}
      />
    </>
  )
  return (
    <FormCard title={edited ? `Policy of ${filter}` : 'New policy'} fields={fields} onClose={onClose}>
      <Change
        isSubmit
        label="Preview"
        isDisabled={Object.values(amounts).includes('invalid')}
        check={check}
        confirmation={`${filter} will keep ${kept}.${replaced} Set the policy?`}
        operation="setPolicy"
        // The form has no field for `tombstoneMs`, so it stays as it is.
        input={{ filter, ...amounts, isCompacted, isCompactedByTopic, isAckedRemoved, tombstoneMs: old?.tombstoneMs }}
        done={() => `The policy of ${filter} is set.`}
        onDone={onClose}
      />
    </FormCard>
  )
}
