import type { ComponentChildren, JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import { type Typed, typedOf, type Unit } from '../amounts.js'
import { useForm } from './form.js'
import { withLineEndsOf, withLineFeeds } from './line-ends.js'

interface TextProps {
  readonly label: string
  /** The field of the broker's request that it fills, so that a refusal is shown here. By default the label. */
  readonly name?: string | undefined
  readonly value: string
  /** Shown under the field. */
  readonly error?: string | undefined
  readonly onText: (text: string) => void
}

/** The attributes that tie a field to its form and to its error, and that error. */
function useError({ label, name = label, error: own }: TextProps): [object, ComponentChildren] {
  const [id, { refusal }] = [useId(), useForm()]
  const error = own ?? (refusal?.name === name ? refusal.text : undefined)
  return [
    { name, 'data-label': label, 'aria-invalid': error !== undefined, 'aria-describedby': error && id },
    error && (
      <small id={id} role={own === undefined ? 'alert' : undefined}>
        {error}
      </small>
    ),
  ]
}

/**
 * A text field with its label, for an element of the class `fields`. Further properties go to the input. `onText` gets
 * the text without the spaces around it, unless it is a password or `isExact`.
 */
export function Field(
  props: TextProps & {
    /** Stands after the input. */ readonly unit?: ComponentChildren
    /** For a text whose trimmed form may name something else. */ readonly isExact?: boolean
  } & JSX.IntrinsicElements['input'],
): JSX.Element {
  const { label, error: _, unit, isExact = props.type === 'password', value, onText, ...input } = props
  const [attributes, error] = useError(props)
  const [typed, setTyped] = useState(value)
  const cleaned = (text: string) => (isExact ? text : text.trim())
  return (
    <div class={unit ? `field amount${value.length > 7 ? ' long' : ''}` : 'field'}>
      <label>
        {label}
        <input
          {...input}
          {...attributes}
          value={cleaned(typed) === value ? typed : value}
          onInput={({ currentTarget: { value: text } }) => {
            setTyped(text)
            onText(cleaned(text))
          }}
        />
      </label>
      {unit}
      {error}
    </div>
  )
}

/** A field for a payload, which is not trimmed and keeps its line ends. */
export function PayloadField(props: TextProps & { readonly rows: number }): JSX.Element {
  const { label, rows, value, onText } = props
  const [attributes, error] = useError(props)
  return (
    <div class="field whole">
      <label>
        {label}
        <textarea
          rows={rows}
          value={withLineFeeds(value)}
          {...attributes}
          spellcheck={false}
          onInput={(event) => onText(withLineEndsOf(value, event.currentTarget.value))}
        />
      </label>
      {error}
    </div>
  )
}

/** A choice among a few values. @param props.choices  the label of each value */
export function ChoiceField<Value extends string>(props: {
  readonly label: string
  readonly choices: Readonly<Partial<Record<Value, string>>>
  readonly value: Value
  readonly isDisabled?: boolean
  readonly onChange: (value: Value) => void
}): JSX.Element {
  const { label, choices, value, isDisabled, onChange } = props
  return (
    <label>
      {label}
      <select value={value} disabled={isDisabled} onInput={(event) => onChange(event.currentTarget.value as Value)}>
        {Object.entries(choices).map(([choice, text]) => (
          <option key={choice} value={choice}>
            {text as string}
          </option>
        ))}
      </select>
    </label>
  )
}

/** A field for a count, a duration or a size. A form must not be sent while one of its fields is `invalid`. */
export function AmountField(props: {
  readonly label: string
  readonly name: string
  readonly unit: Unit
  /** What the field holds at first. */
  readonly initial?: number | null | undefined
  /** The smallest valid amount; 1 by default. */
  readonly min?: number
  /** What an empty field means; `no limit` by default. */
  readonly placeholder?: string
  readonly onChange: (value: Typed) => void
}): JSX.Element {
  const { label, name, unit, initial, min = 1, placeholder = 'no limit', onChange } = props
  const [text, setText] = useState(initial == null ? '' : unit.textOf(initial))
  const hint = typedOf(text, unit, 0) === 'invalid' ? `Write it like ${unit.example}.` : `At least ${unit.textOf(min)}.`
  return (
    <Field
      label={label}
      name={name}
      value={text}
      placeholder={placeholder}
      error={typedOf(text, unit, min) === 'invalid' ? hint : undefined}
      onText={(next) => {
        setText(next)
        onChange(typedOf(next, unit, min))
      }}
    />
  )
}

/** A checkbox with its label. */
export function CheckField(props: {
  readonly label: string
  readonly isChecked: boolean
  readonly onChange: (isChecked: boolean) => void
}): JSX.Element {
  const { label, isChecked, onChange } = props
  return (
    <label class="check">
      <input type="checkbox" checked={isChecked} onInput={(event) => onChange(event.currentTarget.checked)} />
      {label}
    </label>
  )
}
