import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { Change } from '../parts/change.js'
import { CheckField, Field } from '../parts/fields.js'
import { Form } from '../parts/form.js'
import { usePolled } from '../poll.js'
import { countText } from '../words.js'
import { checkPassword, PasswordField } from './password-field.js'

const ALL = ['#']

/** Adds the first administrator, and signs in. The password is chosen, because a generated one could get lost. */
export function FirstUserForm(): JSX.Element {
  const [name, setName] = useState('')
  const [password, setPassword] = useState('')
  const [keepAnonymous, setKeepAnonymous] = useState(false)
  const clients = usePolled(call('listAnonymousClients', { limit: 1000 })).answer
  const connected = clients
    ? ` (${clients.next ? 'at least ' : ''}${countText(clients.items.length)} connected now)`
    : ''
  const consequence = keepAnonymous
    ? `Clients without a login${connected} keep working, until you remove the user anonymous.`
    : `All clients without a login${connected} are disconnected.`
  return (
    <>
      <p class="sub">
        The broker has no users, so any client that reaches it has full access. Once you add a user, every client must
        log in.
      </p>
      <h2>Add the first user</h2>
      <Form class="fields">
        <Field label="Name" name="name" required autocomplete="off" value={name} onText={setName} />
        <PasswordField value={password} onText={setPassword} />
        <CheckField label="Keep clients without a login" isChecked={keepAnonymous} onChange={setKeepAnonymous} />
        <Change
          isSubmit
          label="Add"
          check={() => checkPassword(password)}
          confirmation={`Add ${name} as an administrator? ${consequence}`}
          operation="addUser"
          input={{ name, password, publish: ALL, subscribe: ALL, administer: ALL, keepAnonymous }}
          nextLogin={{ name, password }}
          done={() => `${name} is added.`}
        />
      </Form>
    </>
  )
}
