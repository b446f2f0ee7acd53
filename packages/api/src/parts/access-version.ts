import { type Field, refuse } from '../field.js'
import type { SomePermissions } from './permissions.js'

/** What a role or a user allows. */
export type Access = SomePermissions & { readonly roles?: readonly string[] | undefined }

const LISTS = ['publish', 'subscribe', 'administer', 'deny', 'roles'] as const

/** The version of a role or a user, for `ifUnchanged`: its lists that are not empty, always in the same order. */
export function accessOf(holder: Access): Access {
  return Object.fromEntries(LISTS.filter((name) => holder[name]?.length).map((name) => [name, holder[name]]))
}

/** The role or user that a change is based on. It is only compared, so its rules are not checked. */
export function readAccess(description: string): Field<Access | null> {
  return {
    schema: { type: ['object', 'null'], description },
    parse: (value, name) =>
      typeof value === 'object' && !Array.isArray(value)
        ? value
        : refuse(`${name} is not a JSON object; send the role or user as its list shows it`),
  }
}
