import { type ComponentChildren, createContext, type JSX } from 'preact'
import { useContext, useRef, useState } from 'preact/hooks'
import type { RequestError } from '../request-error.js'
import { type Refusal, refusalOf } from './refusal.js'

/** What the fields and buttons of a form know of it. */
interface FormState {
  /** Grows with each edit. */
  readonly edits: number
  readonly refusal?: Refusal | undefined
  /** Points to the first field that must be filled in or mended, if there is one. */
  isComplete(): boolean
  /** Shows an error at its field. @returns false if it concerns none */
  refuse(error: RequestError): boolean
}

const FormContext = createContext<FormState>({ edits: 0, isComplete: () => true, refuse: () => false })

/** The surrounding form. Outside one it has no edits and no fields. */
export function useForm(): FormState {
  return useContext(FormContext)
}

/**
 * A form that changes something. Enter presses its submit button, and so does Ctrl+Enter in a text of many lines. An
 * edit takes back an open confirmation and the error of a field.
 */
export function Form(props: { readonly class?: string; readonly children: ComponentChildren }): JSX.Element {
  const form = useRef<HTMLFormElement>(null)
  const [edits, setEdits] = useState(0)
  const [refusal, setRefusal] = useState<Refusal>()
  const inputs = () => [...form.current!.querySelectorAll<HTMLInputElement>('[data-label]')]
  const show = (next: Refusal | undefined) => {
    setRefusal(next)
    inputs()
      .find(({ name }) => name === next?.name)
      ?.focus()
    return next !== undefined
  }
  const isComplete = () => {
    const empty = inputs().find(({ required, value }) => required && value.trim() === '')
    if (empty !== undefined) return !show({ name: empty.name, text: 'Fill in this field.' })
    // The error of a field that has found a fault itself is shown already.
    const invalid = inputs().find(({ name, ariaInvalid }) => ariaInvalid === 'true' && name !== refusal?.name)
    invalid?.focus()
    setRefusal(undefined)
    return invalid === undefined
  }
  const refuse = (error: RequestError) =>
    form.current !== null &&
    show(
      refusalOf(
        error,
        inputs().map(({ name, dataset }) => ({ name, label: dataset['label']! })),
      ),
    )
  const handleInput = () => {
    setEdits((before) => before + 1)
    setRefusal(undefined)
  }
  const handleKey = ({ key, ctrlKey, metaKey, target }: KeyboardEvent) => {
    if (key === 'Enter' && (ctrlKey || metaKey) && target instanceof HTMLTextAreaElement)
      form.current!.querySelector<HTMLElement>('[type=submit]')?.click()
  }
  return (
    <form
      ref={form}
      class={props.class}
      noValidate
      onSubmit={(event) => event.preventDefault()}
      onInput={handleInput}
      onKeyDown={handleKey}
    >
      <FormContext.Provider value={{ edits, refusal, isComplete, refuse }}>{props.children}</FormContext.Provider>
    </form>
  )
}

/** The trimmed texts of a form that only searches, by the names of its fields. The browser does not send the form. */
export function submitted(event: SubmitEvent): Record<string, string> {
  event.preventDefault()
  const entries = [...new FormData(event.currentTarget as HTMLFormElement)]
  return Object.fromEntries(entries.map(([name, text]) => [name, String(text).trim()]))
}
