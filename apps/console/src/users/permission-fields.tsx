import type { TopicPermissions } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Field } from '../parts/fields.js'
import { hasOpenQuote, rulesText, typedRules } from './typed-rules.js'

/** Each permission with its verb. */
const VERBS = { publish: 'publish', subscribe: 'subscribe', administer: 'administer', deny: 'not use' } as const
const NAMES = Object.keys(VERBS) as (keyof typeof VERBS)[]

/** The fields for the permissions of a user or a role, and the permissions that were edited. */
export function usePermissionFields(stored: Partial<TopicPermissions>): [JSX.Element, Partial<TopicPermissions>] {
  const [typed, setTyped] = useState<Partial<Record<keyof TopicPermissions, string>>>({})
  const was = (name: keyof TopicPermissions) => rulesText(stored[name] ?? [])
  const fields = (
    <>
      <small class="whole">
        Topic filters or names of queues, with commas between them: <code>orders/#, emails</code>. Put one with a space
        in quotes. <code>%u</code> stands for the user's name. A worker must publish and subscribe. To administer{' '}
        <code>#</code> makes an administrator.
      </small>
      {NAMES.map((name) => (
        <Field
          key={name}
          name={name}
          label={`May ${VERBS[name]}`}
          placeholder="none"
          value={typed[name] ?? was(name)}
          error={hasOpenQuote(typed[name] ?? '') ? 'A closing quote is missing.' : undefined}
          onText={(text) => setTyped((before) => ({ ...before, [name]: text }))}
        />
      ))}
    </>
  )
  const edited = NAMES.filter((name) => (typed[name] ?? was(name)) !== was(name))
  return [fields, Object.fromEntries(edited.map((name) => [name, typedRules(typed[name]!)]))]
}

/** The permissions of a user or a role, one in each line. */
export function Permissions({ of }: { readonly of: TopicPermissions }): JSX.Element {
  const given = NAMES.filter((name) => of[name]?.length)
  if (given.length === 0) return <span class="dim">none</span>
  return (
    <div>
      {given.map((name) => (
        <p key={name}>
          {VERBS[name]} <code>{rulesText(of[name]!)}</code>
        </p>
      ))}
    </div>
  )
}

/** For a confirmation: `publish orders/#; not use orders/secret`. Empty if there are none. */
export function permissionsText(permissions: Partial<TopicPermissions>): string {
  return NAMES.flatMap((name) =>
    permissions[name]?.length ? `${VERBS[name]} ${rulesText(permissions[name])}` : [],
  ).join('; ')
}
