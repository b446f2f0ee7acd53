import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import { ChoiceField, Field } from '../parts/fields.js'
import { RequestError } from '../request-error.js'
import { Fields, type Part, type Setting } from './setting.js'

/** The state of a form of settings. */
export interface SettingsForm<Stored> {
  readonly rows: JSX.Element[]
  /** Only the edited settings, so that saving undoes no change by somebody else. */
  readonly input: object
  readonly confirmation: string
  readonly isReady: boolean
  /** @throws RequestError  somebody else has changed one of the edited settings */
  check(now: Stored): void
  reset(): void
}

/** A row of fields for each setting. @param noteOf  what stands below the fields of a setting */
export function useSettingsForm<Stored>(
  settings: Readonly<Record<string, Setting<Stored, unknown>>>,
  stored: Stored,
  isReadOnly = false,
  noteOf?: (name: string) => ComponentChildren,
): SettingsForm<Stored> {
  const [typed, setTyped] = useState<Record<string, string>>({})
  const read = (name: string, from: Stored) => {
    const fields = new Fields(typed)
    return { name, value: settings[name]!.read(fields, from), parts: fields.parts }
  }
  const all = Object.keys(settings).map((name) => read(name, stored))
  const isEdited = ({ text, was }: Part) => text !== was
  const edited = all.filter(({ parts }) => parts.some(isEdited))
  const sent = edited.flatMap(({ parts }) => parts)
  const changes = sent
    .filter(isEdited)
    .map(({ label, was, text, empty = 'none' }) => `${label}: from ${was || empty} to ${text || empty}.`)
  return {
    rows: all.map(({ name, parts }) => (
      <div key={name} class="setting">
        <p>
          <b>{settings[name]!.title}</b> <small>{settings[name]!.hint}</small>
        </p>
        <div class="fields">
          {parts.map((part) => (
            <PartField
              key={part.label}
              part={{ ...part, name: part.name ?? name }}
              isReadOnly={isReadOnly}
              onText={(text) => setTyped((before) => ({ ...before, [part.label]: text }))}
            />
          ))}
        </div>
        {noteOf?.(name)}
      </div>
    )),
    input: Object.fromEntries(edited.map(({ name, value }) => [name, value])),
    confirmation: `${changes.join(' ')} Save?`,
    isReady: sent.length > 0 && sent.every(({ error }) => error === undefined),
    check: (now) => {
      for (const { name, value, parts } of edited) {
        // After a lost answer, the change that is stored is the user's own.
        if (JSON.stringify(settings[name]!.read(new Fields({}), now)) === JSON.stringify(value)) continue
        const other = read(name, now).parts.find(({ was }, at) => was !== parts[at]?.was)
        if (other) throw new RequestError(`${other.label} was changed to ${other.was || 'none'} meanwhile.`)
      }
    },
    reset: () => setTyped({}),
  }
}

interface PartProps {
  readonly part: Part
  readonly isReadOnly: boolean
  readonly onText: (text: string) => void
}

function PartField(props: PartProps): JSX.Element {
  const { part, isReadOnly, onText } = props
  const { label, name, text, error, empty, unit, choices } = part
  if (part.isDuration) return <DurationField {...props} />
  if (choices === undefined)
    return (
      <Field
        {...{ label, name, error, onText }}
        value={text}
        placeholder={empty}
        readOnly={isReadOnly}
        unit={unit && <span>{unit}</span>}
      />
    )
  const labels = Object.fromEntries(choices.map((choice) => [choice, choice]))
  return <ChoiceField label={label} choices={labels} value={text} isDisabled={isReadOnly} onChange={onText} />
}

const TIME_UNITS = { ms: 'ms', s: 'seconds', m: 'minutes', h: 'hours', d: 'days' }

function DurationField({ part: { label, name, text, error, empty }, isReadOnly, onText }: PartProps): JSX.Element {
  // An empty text has no unit.
  const [chosen, setChosen] = useState('m')
  const [, number = '', unit = chosen] = /^(.*?) ?(ms|[smhd])$/.exec(text) ?? []
  const change = (nextNumber: string, nextUnit: string) => {
    setChosen(nextUnit)
    // The space keeps a typed `5m` in seconds from becoming `5ms`.
    onText(nextNumber && `${nextNumber}${/\d$/.test(nextNumber) ? '' : ' '}${nextUnit}`)
  }
  return (
    <Field
      {...{ label, name, error }}
      value={number}
      placeholder={empty}
      readOnly={isReadOnly}
      onText={(next) => change(next, unit)}
      unit={
        <select
          aria-label={`${label}: unit`}
          value={unit}
          disabled={isReadOnly}
          onInput={(event) => change(number, event.currentTarget.value)}
        >
          {Object.entries(TIME_UNITS).map(([short, name]) => (
            <option key={short} value={short}>
              {name}
            </option>
          ))}
        </select>
      }
    />
  )
}
