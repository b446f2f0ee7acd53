import { durationText, type ScheduleDetails } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { DURATION, typedOf } from '../amounts.js'
import { ask, call } from '../broker.js'
import { Change } from '../parts/change.js'
import { CheckField, ChoiceField, Field, PayloadField } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { Loaded } from '../parts/loaded.js'
import { usePolled } from '../poll.js'

const TARGETS = { queue: 'enqueues a job', topic: 'publishes a message' }

/** One schedule with its message, as a form. */
export function EditSchedule({ name, onDone }: { readonly name: string; readonly onDone: () => void }): JSX.Element {
  const found = usePolled(call('listSchedules', { name, message: true }), 0)
  return <Loaded from={found}>{({ items: [old] }) => <ScheduleForm old={old} onDone={onDone} />}</Loaded>
}

/** The form for a new schedule, or for `old`. An edit sends only what was changed; the broker keeps the rest. */
export function ScheduleForm(props: {
  readonly old?: ScheduleDetails | undefined
  readonly onDone: () => void
}): JSX.Element {
  const { old, onDone } = props
  const { message } = old ?? {}
  // `old` may be read again, and the edits must still be told from what the form began with.
  const [first] = useState({
    name: old?.name ?? '',
    isForQueue: old === undefined || old.queue !== undefined,
    target: '',
    kind: '',
    when: old === undefined ? '' : (old.cron ?? durationText(old.everyMs!)),
    zone: old?.timeZone ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
    value:
      message === undefined
        ? ''
        : message.encoding === 'json'
          ? JSON.stringify(message.value, null, 2)
          : String(message.value),
    isJson: message?.encoding === 'json',
  })
  const [form, setForm] = useState(first)
  const set = (change: Partial<typeof form>) => setForm((before) => ({ ...before, ...change }))
  const { name, target, when, zone, isForQueue } = form
  const to = isForQueue ? { queue: target, kind: form.kind || undefined } : { topic: target }
  const everyMs = typedOf(when.replace(/^every /i, ''), DURATION, 1)
  const isCron = typeof everyMs !== 'number'
  const times = isCron ? { cron: when, timeZone: zone || null } : { everyMs }
  const whenText = isCron ? `at ${when} ${zone || 'UTC'}` : `every ${durationText(everyMs)}`
  const isBytes = message?.encoding === 'base64' && !form.isJson
  const body = form.isJson ? jsonOf(form.value) : form.value
  const content = { body, ...(isBytes && { encoding: 'base64' as const }) }
  const hasNewTimes = when !== first.when || (isCron && zone !== first.zone)
  const hasNewValue = form.value !== first.value || form.isJson !== first.isJson
  const field = (
    label: string,
    key: 'name' | 'target' | 'kind' | 'when' | 'zone',
    name: string,
    placeholder: string,
  ) => (
    <Field
      {...{ label, name, placeholder }}
      required={key !== 'kind' && key !== 'zone'}
      value={form[key]}
      onText={(text) => set({ [key]: text })}
    />
  )
  // A stored zone is accepted, even if it is too ambiguous for a new schedule.
  const newZone = zone === old?.timeZone ? undefined : zone || undefined
  const check = () => isCron && hasNewTimes && ask(call('checkCron', { cron: when, timeZone: newZone }))
  const change = { label: 'Save', isSubmit: true, check, isDisabled: body === undefined, onDone }
  const done = ({ name, warning, pin }: ScheduleDetails) =>
    `${name} is saved.${pin ? ' It is pinned.' : ''}${warning ? ` Note: ${warning}.` : ''}`
  const fields = (
    <>
      {old === undefined && (
        <>
          {field('Name', 'name', 'name', 'nightly-report')}
          <ChoiceField
            label="Each run"
            choices={TARGETS}
            value={isForQueue ? 'queue' : 'topic'}
            onChange={(to) => set({ isForQueue: to === 'queue' })}
          />
          {field(isForQueue ? 'Queue' : 'Topic', 'target', isForQueue ? 'queue' : 'topic', 'reports')}
          {isForQueue && field('Kind', 'kind', 'kind', 'none')}
        </>
      )}
      {field('When', 'when', isCron ? 'cron' : 'everyMs', '0 2 * * *, or 10m')}
      {isCron && field('Time zone', 'zone', 'timeZone', 'UTC')}
      {(old === undefined || message !== undefined) && (
        <>
          <PayloadField
            label={isBytes ? 'Payload in base64' : 'Payload'}
            name="body"
            rows={4}
            value={form.value}
            error={body === undefined ? 'This is not JSON, or a long number needs quotes.' : undefined}
            onText={(value) => set({ value })}
          />
          <CheckField label="JSON" isChecked={form.isJson} onChange={(isJson) => set({ isJson })} />
        </>
      )}
      {message !== undefined && (
        <p class="dim whole">
          {Object.entries({ ...(message.key !== undefined && { key: message.key }), ...message.headers })
            .map((entry) => entry.join(': '))
            .join(', ')}
        </p>
      )}
    </>
  )
  return (
    <FormCard
      title={old === undefined ? 'New schedule' : `${old.name}, to ${old.queue ?? old.topic}`}
      fields={fields}
      onClose={onDone}
    >
      {old === undefined ? (
        <Change
          {...change}
          confirmation={`${isForQueue ? 'Enqueue a job in' : 'Publish to'} ${target} ${whenText}?`}
          operation="setSchedule"
          input={{ name, ...to, ...times, ...content, ifExists: 'refuse' }}
          done={done}
        />
      ) : (
        old.mayChange && (
          <Change
            {...change}
            isDisabled={!(hasNewTimes || hasNewValue) || body === undefined}
            confirmation={`${isForQueue ? 'Enqueue a job with' : 'Publish'} the ${hasNewValue ? 'new' : 'same'} payload ${whenText}?${hasNewValue && first.isJson ? ' Dates, bytes and long numbers in it become text.' : ''}`}
            operation="editSchedule"
            input={{ name: old.name, ...(hasNewTimes && times), ...(hasNewValue && content) }}
            done={done}
          />
        )
      )}
    </FormCard>
  )
}

/** The value of JSON text; undefined if it is invalid, or has a number that would be rounded. */
function jsonOf(text: string): unknown {
  let isExact = true
  try {
    const value: unknown = JSON.parse(text, (_key, each) => {
      if (typeof each === 'number' && Math.abs(each) > Number.MAX_SAFE_INTEGER) isExact = false
      return each
    })
    return isExact ? value : undefined
  } catch {
    return undefined
  }
}
