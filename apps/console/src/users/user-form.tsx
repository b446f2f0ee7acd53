import type { UserInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { DURATION, type Typed } from '../amounts.js'
import { askAllPages, call } from '../broker.js'
import { Change } from '../parts/change.js'
import { AmountField, CheckField, ChoiceField, Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { usePolled } from '../poll.js'
import { signedInUser } from '../session.js'
import { exactSpanText, namesText } from '../words.js'
import { checkPassword, PasswordField } from './password-field.js'
import { permissionsText, usePermissionFields } from './permission-fields.js'
import { showSecret } from './secrets.js'

const LOGINS = { generated: 'a generated password', password: 'a chosen password', certificate: 'a certificate' }
type Login = keyof typeof LOGINS | 'same'

/** The role that every broker has. */
const MONITOR = 'monitor'

/** The form for a new user, or for `old`. An edit sends only what was changed; the broker keeps the rest. */
export function UserForm(props: { readonly old?: UserInfo; readonly onClose: () => void }): JSX.Element {
  const { old, onClose } = props
  const [name, setName] = useState(old?.name ?? '')
  const [login, setLogin] = useState<Login>(old ? 'same' : 'generated')
  const [password, setPassword] = useState('')
  const [keepOldFor, setKeepOldFor] = useState<Typed>(null)
  const [chosenRoles, setRoles] = useState<readonly string[]>()
  const [permissionFields, permissions] = usePermissionFields(old ?? {})
  const roles = chosenRoles ?? old?.roles ?? []
  // Users change their own password in the form that signs them in again.
  const offersLogin = old === undefined || (old.login !== 'none' && name !== signedInUser())
  const replacesPassword =
    (old?.login === 'password' || old?.login === 'generated') && (login === 'password' || login === 'generated')
  const keptMs = replacesPassword ? keepOldFor : null
  const fields = (
    <>
      {old === undefined && (
        <Field label="Name" name="name" required autocomplete="off" value={name} onText={setName} />
      )}
      {offersLogin && (
        <ChoiceField<Login>
          label="Logs in with"
          choices={{ ...(old && { same: 'the same as now' }), ...LOGINS }}
          value={login}
          onChange={setLogin}
        />
      )}
      {login === 'password' && <PasswordField value={password} onText={setPassword} />}
      {replacesPassword && (
        <AmountField
          label="Accept the old one for"
          name="keepOldFor"
          unit={DURATION}
          initial={typeof keepOldFor === 'number' ? keepOldFor : null}
          placeholder="no time"
          onChange={setKeepOldFor}
        />
      )}
      <RoleChoice roles={roles} held={old?.roles ?? []} onChange={setRoles} />
      {permissionFields}
    </>
  )
  const changes = {
    ...(login !== 'same' && { login }),
    ...(login === 'password' && { password }),
    ...(chosenRoles && { roles }),
    ...permissions,
  }
  const own = permissionsText({ ...old, ...permissions })
  const summary = [
    login !== 'same' &&
      `logs in with ${LOGINS[login]}${typeof keptMs === 'number' ? `, or with the old one for ${exactSpanText(keptMs / 1000)}` : ''}`,
    roles.length === 0 ? 'has no role' : `has the role${roles.length === 1 ? '' : 's'} ${namesText(roles)}`,
    own === '' ? 'has no permissions of its own' : `may ${own}`,
  ]
  const common = {
    isSubmit: true,
    confirmation: `${old ? 'Change' : 'Add'} ${name}? The user ${summary.filter(Boolean).join(', and ')}.`,
    onDone: (user: UserInfo) => {
      if (user.password !== undefined) showSecret(`The password of ${user.name}`, user.password)
      onClose()
    },
  }
  return (
    <FormCard title={old ? `User ${name}` : 'New user'} fields={fields} onClose={onClose}>
      {old === undefined ? (
        <Change
          {...common}
          label="Add"
          check={() => login === 'password' && checkPassword(password)}
          operation="addUser"
          input={{ name, ...changes }}
          done={() => `${name} is added.`}
        />
      ) : (
        <Change
          {...common}
          label="Save"
          isDisabled={Object.keys(changes).length === 0 || keptMs === 'invalid'}
          operation="changeUser"
          input={{ name, ...changes, ifUnchanged: old, ...(typeof keptMs === 'number' && { keepOldFor: keptMs }) }}
          done={() => `${name} is changed.`}
        />
      )}
    </FormCard>
  )
}

/** A checkbox for each role. @param props.held  the user's stored roles, of which some may be removed by now */
function RoleChoice(props: {
  readonly roles: readonly string[]
  readonly held: readonly string[]
  readonly onChange: (roles: readonly string[]) => void
}): JSX.Element {
  const { roles, held, onChange } = props
  const known = usePolled(call('listRoles', { limit: 1000 }), 0, askAllPages).answer?.items ?? []
  return (
    <fieldset class="whole">
      <legend>Roles</legend>
      {[...new Set([MONITOR, ...known.map(({ name }) => name), ...held])].map((role) => (
        <CheckField
          key={role}
          label={role}
          isChecked={roles.includes(role)}
          onChange={(isChecked) => onChange(isChecked ? [...roles, role] : roles.filter((other) => other !== role))}
        />
      ))}
    </fieldset>
  )
}
