import type { TopicPermissions } from '@gomq/api'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Change, Heading, Loaded, Moment, Table } from '../parts.js'
import { usePolled } from '../poll.js'
import { isSingleSignOn } from '../session.js'
import { UserForm } from './user-form.js'

/** The users and their permissions. */
export function UsersPage(): JSX.Element {
  const users = usePolled(call('listUsers', { limit: 1000 }))
  const roles = usePolled(call('listRoles', { limit: 1000 }))
  const tokens = usePolled(call('listTokens', { limit: 1000 }))
  return (
    <>
      <Heading title="Users" />
      <Loaded from={users}>
        {({ items }) => (
          <>
            {items.length === 0 && (
              <p class="sub">
                The broker has no users, so any client that reaches it has full access. Once you add a user, every
                client must log in.
              </p>
            )}
            {items.length > 0 && (
              <Table
                label="Users"
                entries={items}
                keyOf={({ name }) => name}
                columns={[
                  { head: 'User', cell: ({ name }) => name },
                  { head: 'Login', cell: ({ login }) => login },
                  { head: 'Roles', cell: ({ roles: names }) => names.join(' ') || '–' },
                  { head: 'Permissions', cell: (user) => <Rights of={user} /> },
                ]}
              />
            )}
            {items.length > 0 && !items[0]!.mayChange ? (
              <p class="dim">Only an administrator sees and changes other users.</p>
            ) : isSingleSignOn() ? (
              <p class="dim">Single sign-on cannot change users. Sign in as an administrator with a password.</p>
            ) : (
              <>
                <h2>{items.length === 0 ? 'Add the first user' : 'Add or remove a user'}</h2>
                <UserForm key={items.length} isFirst={items.length === 0} onDone={users.refresh} />
              </>
            )}
          </>
        )}
      </Loaded>
      {(roles.answer?.items.length ?? 0) > 0 && (
        <>
          <h2>Roles</h2>
          <Table
            label="Roles"
            entries={roles.answer!.items}
            keyOf={({ name }) => name}
            columns={[
              { head: 'Role', cell: ({ name }) => name },
              { head: 'Permissions', cell: (role) => <Rights of={role} /> },
            ]}
          />
        </>
      )}
      {(tokens.answer?.items.length ?? 0) > 0 && (
        <>
          <h2>Tokens</h2>
          <Table
            label="Tokens"
            entries={tokens.answer!.items}
            keyOf={({ user, name }) => `${user}/${name}`}
            columns={[
              { head: 'User', cell: ({ user }) => user },
              { head: 'Token', cell: ({ name }) => name },
              {
                head: 'Expires',
                cell: ({ expiresAt }) => (expiresAt === null ? 'never' : <Moment at={expiresAt} />),
              },
              {
                head: '',
                cell: ({ user, name }) => (
                  <Change
                    label="Revoke"
                    about={name}
                    question={`Revoke the token ${name} of ${user}?`}
                    operation="revokeToken"
                    input={{ user, name }}
                    done={() => `The token ${name} is revoked.`}
                    onDone={tokens.refresh}
                  />
                ),
              },
            ]}
          />
        </>
      )}
    </>
  )
}

function Rights({ of: { publish, subscribe, administer, deny = [] } }: { readonly of: TopicPermissions }): JSX.Element {
  const lines = Object.entries({ publish, subscribe, administer, 'not use': deny }).filter(
    ([, topics]) => topics.length > 0,
  )
  if (lines.length === 0) return <span class="dim">no direct permissions</span>
  return (
    <>
      {lines.map(([verb, topics]) => (
        <p key={verb}>
          {verb} <code>{topics.join(' ')}</code>
        </p>
      ))}
    </>
  )
}
