import type { UserInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { Change } from '../parts/change.js'
import { OpenButton, useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Moment } from '../parts/moment.js'
import { Paged } from '../parts/paged.js'
import { Table } from '../parts/table.js'
import { usePolled } from '../poll.js'
import { signedInUser } from '../session.js'
import { countText } from '../words.js'
import { AccessNote, useAccess } from './access.js'
import { FirstUserForm } from './first-user-form.js'
import { PasswordForm } from './password-form.js'
import { Permissions } from './permission-fields.js'
import { UserForm } from './user-form.js'

const LOGINS: Readonly<Record<UserInfo['login'], string>> = {
  password: 'password',
  generated: 'generated password',
  certificate: 'certificate',
  none: 'none',
  oidc: 'single sign-on',
}

/** The users and their permissions. */
export function UsersPage(): JSX.Element {
  const access = useAccess()
  const [addButton, closeAdd] = useFormButton('Add a user')
  const [passwordButton, closePassword] = useFormButton('Change your password')
  const clients = usePolled(call('listClients', { limit: 1000 }), 5000).answer
  const clientsOf = (name: string) =>
    clients &&
    `${clients.next ? 'at least ' : ''}${countText(clients.items.filter(({ user = 'anonymous' }) => user === name).length)}`
  const [edited, setEdited] = useState<UserInfo>()
  return (
    <>
      <header>
        <Heading title="Users" />
        <div class="buttons">
          {access.hasPassword && passwordButton}
          {access.mayChangeAll && addButton}
        </div>
      </header>
      {closePassword && <PasswordForm onClose={closePassword} />}
      {access.hasUsers === false ? <FirstUserForm /> : <AccessNote access={access} what="users" />}
      <Paged list="listUsers" input={{}}>
        {(users) => (
          <>
            {closeAdd && <UserForm onClose={closeAdd} />}
            {/* The draft of an older version would bring back what was taken away since. */}
            {edited && <UserForm key={JSON.stringify(edited)} old={edited} onClose={() => setEdited(undefined)} />}
            <Table
              label="Users"
              entries={users}
              keyOf={({ name }) => name}
              columns={[
                { head: 'User', cell: ({ name }) => name },
                { head: 'Login', cell: (user) => <Login user={user} /> },
                { head: 'Roles', cell: ({ roles }) => roles.join(', ') || '–' },
                { head: 'Own permissions', cell: (user) => <Permissions of={user} /> },
                {
                  head: '',
                  cell: (user) =>
                    access.mayChangeAll && (
                      <div class="buttons">
                        {/* The provider sets the roles of its users at each sign-in. */}
                        {user.login !== 'oidc' && (
                          <OpenButton label="Edit" about={user.name} onClick={() => setEdited(user)} />
                        )}
                        <RemoveButton name={user.name} clients={clientsOf(user.name)} />
                      </div>
                    ),
                },
              ]}
            />
          </>
        )}
      </Paged>
    </>
  )
}

function Login({ user: { login, isLocked, oldPasswordUntil } }: { readonly user: UserInfo }): JSX.Element {
  if (isLocked) return <>locked, because it was deleted from the users file</>
  return (
    <>
      {LOGINS[login]}
      {oldPasswordUntil !== undefined && (
        <p class="dim">
          The old one works until <Moment at={oldPasswordUntil} />.
        </p>
      )}
    </>
  )
}

function RemoveButton(props: { readonly name: string; readonly clients: string | undefined }): JSX.Element {
  const { name, clients } = props
  return (
    <Change
      label="Remove"
      about={name}
      confirmation={`Remove ${name}${name === signedInUser() ? ', your own user' : ''}? Its clients${clients ? ` (${clients} connected now)` : ''} are disconnected, and its sessions are deleted.`}
      operation="deleteUser"
      input={{ name }}
      done={() => `${name} is removed.`}
    />
  )
}
