import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Change } from '../parts/change.js'
import { Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { RequestError } from '../request-error.js'
import { signedInUser } from '../session.js'
import { PasswordField } from './password-field.js'

/** Changes the password of the signed-in user. That revokes the session's token, so the form signs in again. */
export function PasswordForm({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const name = signedInUser()!
  const [password, setPassword] = useState('')
  const [again, setAgain] = useState('')
  const check = () => {
    if (again !== password) throw new RequestError('The two passwords differ.', 0, 'again')
  }
  const fields = (
    <>
      <PasswordField label="New password" value={password} onText={setPassword} />
      <Field
        type="password"
        required
        autocomplete="new-password"
        label="The same again"
        name="again"
        value={again}
        onText={setAgain}
      />
    </>
  )
  return (
    <FormCard title="Change your password" fields={fields} onClose={onClose}>
      <Change
        isSubmit
        label="Change"
        check={check}
        confirmation="Change your password? The old one and your tokens stop working."
        operation="changeUser"
        input={{ name, password }}
        nextLogin={{ name, password }}
        done={() => 'Your password is changed.'}
        onDone={onClose}
      />
    </FormCard>
  )
}
