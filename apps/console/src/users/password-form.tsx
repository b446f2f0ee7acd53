import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { showNotice } from '../notice.js'
import { Change } from '../parts/change.js'
import { Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { RequestError } from '../request-error.js'
import { signedInUser } from '../session.js'
import { signIn } from '../sign-in.js'

const DONE = 'Your password is changed.'

/** Changes the password of the signed-in user. That revokes the session's token, so the form signs in again. */
export function PasswordForm({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const name = signedInUser()!
  const [password, setPassword] = useState('')
  const [again, setAgain] = useState('')
  const secret = { type: 'password', required: true, autocomplete: 'new-password' } as const
  const check = () => {
    if (again !== password) throw new RequestError('The two passwords differ.', 0, 'again')
  }
  const handleDone = () => {
    onClose()
    // If this fails, the next request leads to the sign-in page.
    signIn(name, password).then(
      () => showNotice(DONE),
      () => undefined,
    )
  }
  const fields = (
    <>
      <Field
        {...secret}
        label="New password"
        name="password"
        placeholder="at least 8 characters"
        value={password}
        onText={setPassword}
      />
      <Field {...secret} label="The same again" name="again" value={again} onText={setAgain} />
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
        done={() => DONE}
        onDone={handleDone}
      />
    </FormCard>
  )
}
