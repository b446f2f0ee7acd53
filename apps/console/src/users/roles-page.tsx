import type { RoleInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Change } from '../parts/change.js'
import { Field } from '../parts/fields.js'
import { FormCard, OpenButton, useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Paged } from '../parts/paged.js'
import { Table } from '../parts/table.js'
import { AccessNote, useAccess } from './access.js'
import { Permissions, permissionsText, usePermissionFields } from './permission-fields.js'

/** The roles and their permissions. */
export function RolesPage(): JSX.Element {
  const access = useAccess()
  const [addButton, closeAdd] = useFormButton('Add a role')
  const [edited, setEdited] = useState<RoleInfo>()
  return (
    <>
      <header>
        <Heading title="Roles" />
        {access.mayChangeAll && <div class="buttons">{addButton}</div>}
      </header>
      <AccessNote access={access} what="roles" />
      <Paged list="listRoles" input={{}}>
        {(roles) => (
          <>
            {closeAdd && <RoleForm onClose={closeAdd} />}
            {/* The draft of an older version would bring back what was taken away since. */}
            {edited && <RoleForm key={JSON.stringify(edited)} old={edited} onClose={() => setEdited(undefined)} />}
            <Table
              label="Roles"
              entries={roles}
              keyOf={({ name }) => name}
              empty="There are no roles, besides the built-in role monitor. A role gives several users the same permissions."
              columns={[
                { head: 'Role', cell: ({ name }) => name },
                { head: 'Permissions', cell: (role) => <Permissions of={role} /> },
                {
                  head: '',
                  cell: (role) =>
                    access.mayChangeAll && (
                      <div class="buttons">
                        <OpenButton label="Edit" about={role.name} onClick={() => setEdited(role)} />
                        <Change
                          label="Remove"
                          about={role.name}
                          confirmation={`Remove the role ${role.name}?`}
                          operation="deleteRole"
                          input={{ name: role.name }}
                          done={() => `The role ${role.name} is removed.`}
                        />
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

function RoleForm(props: { readonly old?: RoleInfo; readonly onClose: () => void }): JSX.Element {
  const { old, onClose } = props
  const [name, setName] = useState(old?.name ?? '')
  const [permissionFields, edits] = usePermissionFields(old ?? {})
  const role = { ...old, ...edits, name }
  const fields = (
    <>
      {old === undefined && (
        <Field label="Name" name="name" required autocomplete="off" value={name} onText={setName} />
      )}
      {permissionFields}
    </>
  )
  return (
    <FormCard title={old ? `Role ${name}` : 'New role'} fields={fields} onClose={onClose}>
      <Change
        isSubmit
        label={old ? 'Save' : 'Add'}
        isDisabled={old !== undefined && Object.keys(edits).length === 0}
        confirmation={`${old ? 'Change' : 'Add'} the role ${name}? Its users may ${permissionsText(role) || 'do nothing by it'}.`}
        operation="setRole"
        input={{ ...role, ifUnchanged: old ?? null }}
        done={() => `The role ${name} is saved.`}
        onDone={onClose}
      />
    </FormCard>
  )
}
