import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { showNotice } from '../notice.js'
import { Change } from '../parts/change.js'
import { CheckField, Field } from '../parts/fields.js'
import { Form } from '../parts/form.js'
import { usePolled } from '../poll.js'
import { signIn } from '../sign-in.js'
import { countText } from '../words.js'

const ALL = ['#']

/** Adds the first administrator, and signs in. The password is chosen, because a generated one could get lost. */
export function FirstUserForm(): JSX.Element | null {
  const [isAdded, setAdded] = useState(false)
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
  const done = () => `${name} is added.`
  const handleDone = () => {
    setAdded(true)
    // If this fails, the next request leads to the sign-in page.
    signIn(name, password).then(
      () => showNotice(done()),
      () => undefined,
    )
  }
  if (isAdded) return null
  return (
    <>
      <p class="sub">
        The broker has no users, so any client that reaches it has full access. Once you add a user, every client must
        log in.
      </p>
      <h2>Add the first user</h2>
      <Form class="fields">
        <Field label="Name" name="name" required autocomplete="off" value={name} onText={setName} />
        <Field
          label="Password"
          name="password"
          type="password"
          required
          autocomplete="new-password"
          placeholder="at least 8 characters"
          value={password}
          onText={setPassword}
        />
        <CheckField label="Keep clients without a login" isChecked={keepAnonymous} onChange={setKeepAnonymous} />
        <Change
          isSubmit
          label="Add"
          confirmation={`Add ${name} as an administrator? ${consequence}`}
          operation="addUser"
          input={{ name, password, publish: ALL, subscribe: ALL, administer: ALL, keepAnonymous }}
          done={done}
          onDone={handleDone}
        />
      </Form>
    </>
  )
}
