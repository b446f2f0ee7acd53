import { durationText } from '@gomq/api'
import type { RequestError } from '../request-error.js'

/** A field of a form. */
export interface FormField {
  /** As in the broker's API, such as `rate.burst`. */
  readonly name: string
  readonly label: string
}

/** An error in the words of a form. */
export interface Refusal {
  /** The name of the field at which it is shown. */
  readonly name: string
  readonly text: string
}

/** The error at the field that it names; undefined if that is none of these. */
export function refusalOf({ message, field }: RequestError, fields: readonly FormField[]): Refusal | undefined {
  const named = fields.find(({ name }) => name === field)
  if (named === undefined) return undefined
  const { name, label } = named
  const subject = new RegExp(
    `^(The (\\w+'s|field) )?${RegExp.escape(name)} (?=(is|has|must|begins|holds|cannot) )`,
    'i',
  )
  const text = inWordsOf(fields, message.replace(subject, ''))
  return { name, text: subject.test(message) ? `${label} ${withDurations(text, name)}` : text }
}

/** The broker's numbers for a duration are in the unit that its name ends with. */
function withDurations(text: string, name: string): string {
  const unitMs = /(Ms|\.ms)$/.test(name) ? 1 : /(?<!Per)Sec$/.test(name) ? 1000 : undefined
  if (unitMs === undefined) return text
  return text
    .replace(/a whole number (of \w+ )?|, which is \d+ \w+/g, '')
    .replace(/\b\d+\b(?! days)/g, (number) => (number === '0' ? number : durationText(unitMs * Number(number))))
}

/** Replaces names such as `firstMs` by their labels, and leaves out advice that is for programs and gomqctl. */
function inWordsOf(fields: readonly FormField[], text: string): string {
  const labelled = text.replace(/"(?:[^"\\]|\\.)*"|\b[a-z]+[A-Z]\w*/g, (word) => {
    const field = fields.find(({ name }) => name.split('.').at(-1) === word)
    return field === undefined ? word : `“${field.label}”`
  })
  return labelled.replace(/; [^;"]*(gomqctl|counts milliseconds|\b[a-z]+[A-Z])[^;"]*(?=[;.])/g, '')
}
