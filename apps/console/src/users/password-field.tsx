import { parsePassword } from '@gomq/api'
import type { JSX } from 'preact'
import { Field } from '../parts/fields.js'
import { RequestError } from '../request-error.js'
import { sentenceOf } from '../words.js'

/** The field for a new password. */
export function PasswordField(props: {
  readonly label?: string
  readonly value: string
  readonly onText: (text: string) => void
}): JSX.Element {
  return (
    <Field
      label="Password"
      name="password"
      type="password"
      required
      autocomplete="new-password"
      placeholder="at least 8 characters"
      {...props}
    />
  )
}

/** The broker's check, for a change without a dry run. @throws RequestError */
export function checkPassword(password: string): void {
  try {
    parsePassword(password)
  } catch (error) {
    throw new RequestError(sentenceOf((error as Error).message), 0, 'password')
  }
}
