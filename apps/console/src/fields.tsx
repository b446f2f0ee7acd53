import type { ComponentChildren, JSX } from 'preact'
import { useId, useState } from 'preact/hooks'
import { type Typed, typedOf, type Unit } from './amounts.js'

/** A text field with its label, for an element of the class `fields`. Further properties go to the input. */
export function Field(
  props: {
    readonly label: string
    /** Shown under the field; one short line. */
    readonly error?: string | undefined
    /** Stands after the input. */
    readonly unit?: ComponentChildren
    readonly onText: (text: string) => void
  } & JSX.IntrinsicElements['input'],
): JSX.Element {
  const { label, error, unit, onText, ...input } = props
  const id = useId()
  return (
    <div class={unit ? `field amount${String(input.value).length > 7 ? ' long' : ''}` : 'field'}>
      <label>
        {label}
        <input
          {...input}
          aria-invalid={error !== undefined}
          aria-describedby={error && id}
          onInput={(event) => onText(event.currentTarget.value)}
        />
      </label>
      {unit}
      {error && <small id={id}>{error}</small>}
    </div>
  )
}

/** A field for a count, a duration or a size. A form must not be sent while one of its fields is `invalid`. */
export function AmountField(props: {
  readonly label: string
  readonly unit: Unit
  /** What the field holds at first. */
  readonly initial?: number | null | undefined
  /** The smallest valid amount; 1 by default. */
  readonly min?: number
  /** What an empty field means; `no limit` by default. */
  readonly placeholder?: string
  readonly onChange: (value: Typed) => void
}): JSX.Element {
  const { label, unit, initial, min = 1, placeholder = 'no limit', onChange } = props
  const [text, setText] = useState(initial == null ? '' : unit.textOf(initial))
  const hint = typedOf(text, unit, 0) === 'invalid' ? `Write it like ${unit.example}.` : `At least ${unit.textOf(min)}.`
  return (
    <Field
      label={label}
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
      <input type="checkbox" checked={isChecked} onChange={(event) => onChange(event.currentTarget.checked)} />
      {label}
    </label>
  )
}
