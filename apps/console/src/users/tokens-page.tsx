import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { DURATION, type Typed } from '../amounts.js'
import { Change } from '../parts/change.js'
import { AmountField, CheckField, Field } from '../parts/fields.js'
import { FormCard, useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Moment } from '../parts/moment.js'
import { Paged } from '../parts/paged.js'
import { Table } from '../parts/table.js'
import { signedInUser, tokenName } from '../session.js'
import { exactSpanText } from '../words.js'
import { AccessNote, useAccess } from './access.js'
import { showSecret } from './secrets.js'

/** The tokens that the user may see and revoke, including those of the console's sessions. */
export function TokensPage(): JSX.Element {
  const access = useAccess()
  const [addButton, closeAdd] = useFormButton('Make a token')
  return (
    <>
      <header>
        <Heading title="Tokens" />
        {access.hasPassword && <div class="buttons">{addButton}</div>}
      </header>
      <AccessNote access={access} what="tokens" />
      <Paged list="listTokens" input={{}}>
        {(tokens) => (
          <>
            {closeAdd && <TokenForm isForAnyUser={access.mayChangeAll} onClose={closeAdd} />}
            <Table
              label="Tokens"
              entries={tokens}
              keyOf={({ user, name }) => `${user}/${name}`}
              empty="There are no tokens. A token gives HTTP requests the permissions of its user."
              columns={[
                { head: 'User', cell: ({ user }) => user },
                {
                  head: 'Token',
                  cell: (token) => (
                    <>
                      {token.name} {isOfSession(token) && <span class="dim">this session</span>}
                    </>
                  ),
                },
                {
                  head: 'Expires',
                  cell: ({ expiresAt }) => (expiresAt === null ? 'never' : <Moment at={expiresAt} />),
                },
                {
                  head: '',
                  cell: ({ user, name }) =>
                    signedInUser() !== undefined && (
                      <Change
                        label="Revoke"
                        about={`${name} of ${user}`}
                        confirmation={`Revoke the token ${name} of ${user}?${isOfSession({ user, name }) ? ' This signs you out.' : ''}`}
                        operation="revokeToken"
                        input={{ user, name }}
                        done={() => `The token ${name} is revoked.`}
                      />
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

function isOfSession({ user, name }: { readonly user: string; readonly name: string }): boolean {
  return user === signedInUser() && name === tokenName()
}

function TokenForm(props: { readonly isForAnyUser: boolean; readonly onClose: () => void }): JSX.Element {
  const { isForAnyUser, onClose } = props
  const [name, setName] = useState('')
  const [user, setUser] = useState(signedInUser()!)
  const [lifetime, setLifetime] = useState<Typed>(null)
  const [sqs, setSqs] = useState(false)
  const lifetimeMs = typeof lifetime === 'number' ? lifetime : undefined
  const fields = (
    <>
      <Field
        label="Name"
        name="name"
        required
        autocomplete="off"
        placeholder="deployments"
        value={name}
        onText={setName}
      />
      {isForAnyUser && (
        <Field label="For the user" name="user" required autocomplete="off" value={user} onText={setUser} />
      )}
      <AmountField label="Expires in" name="lifetimeMs" unit={DURATION} placeholder="never" onChange={setLifetime} />
      <CheckField label="With an access key for SQS" isChecked={sqs} onChange={setSqs} />
    </>
  )
  return (
    <FormCard title="New token" fields={fields} onClose={onClose}>
      <Change
        isSubmit
        label="Make"
        isDisabled={lifetime === 'invalid'}
        confirmation={`Make a token with the permissions of ${user}? It ${lifetimeMs ? `expires in ${exactSpanText(lifetimeMs / 1000)}` : 'never expires'}.`}
        operation="addToken"
        input={{ name, user, lifetimeMs, sqs }}
        done={() => `The token ${name} is made.`}
        onDone={({ token, accessKeyId }) => {
          if (accessKeyId !== undefined) showSecret(`The access key id of ${name}`, accessKeyId)
          showSecret(`The token ${name} of ${user}${sqs ? ', which is also the secret access key,' : ''}`, token!)
          onClose()
        }}
      />
    </FormCard>
  )
}
