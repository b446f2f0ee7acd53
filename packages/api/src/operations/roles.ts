import { oneOf } from '../field.js'
import { type Listing, PAGE_BY_NAME, page } from '../listing.js'
import type { NoInput } from '../operation.js'
import { type Access, readAccess } from '../parts/access-version.js'
import {
  accountName,
  PERMISSION_FIELDS,
  PERMISSIONS,
  type SomePermissions,
  type TopicPermissions,
} from '../parts/permissions.js'
import { type Planned, planned } from '../parts/planned.js'
import { object, string } from '../shape.js'

/** Permissions under a name, which users can have. */
export interface RoleInfo extends TopicPermissions {
  readonly name: string
}

const ROLE = object<RoleInfo>({ name: string(), ...PERMISSIONS })

export const listRoles: Listing<NoInput, RoleInfo> = {
  method: 'GET',
  path: '/v1/roles',
  permission: 'user',
  summary: 'Roles by name; users who are not administrators see only their own.',
  input: PAGE_BY_NAME,
  answer: { description: 'A page of them.', shape: page(ROLE) },
}

type RoleInput = {
  readonly name: string
  readonly ifExists?: 'replace' | 'merge' | undefined
  readonly ifUnchanged?: Access | null | undefined
} & SomePermissions

export const setRole: Planned<RoleInput, RoleInfo> = planned<RoleInput, RoleInfo>({
  method: 'PUT',
  path: '/v1/roles',
  permission: 'users',
  summary: 'Stores a role. By default it replaces one with the same name, but keeps its `deny` unless that is given.',
  input: {
    name: accountName('Name of the role.'),
    ...PERMISSION_FIELDS,
    ifExists: oneOf(
      ['replace', 'merge'],
      'What happens to a role of this name. `merge` keeps the lists that the request leaves out.',
      'replace',
    ),
    ifUnchanged: readAccess(
      'The role as you have read it, or `null` if there was none. The change is refused if the role has been added, changed or removed since.',
    ),
  },
  example: '{"name": ...}',
  answer: { description: 'The role.', shape: ROLE },
  problems: [404, 409, 507],
})

export const deleteRole: Planned<{ readonly name: string }, RoleInfo> = planned<{ readonly name: string }, RoleInfo>({
  method: 'DELETE',
  path: '/v1/roles',
  permission: 'users',
  summary: 'Removes a role. Its users lose its permissions, and also its deny rules.',
  input: { name: accountName('The name.') },
  answer: { description: 'The role as it was.', shape: ROLE },
  problems: [404, 507],
})
