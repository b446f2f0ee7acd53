import type { JSX } from 'preact'
import { Change } from '../parts/change.js'
import { countText, groupText } from '../words.js'

/** The button that forgets what a tenant, or without one the group, has used of its rate. */
export function ResetUsed(props: { readonly group: string; readonly tenant?: string }): JSX.Element {
  const { group, tenant } = props
  const owner = tenant === undefined ? groupText(group) : 'this tenant'
  return (
    <Change
      label="Reset usage"
      confirmation={`Discard what ${owner} has used of its rate? Waiting work starts at once.`}
      operation="resetUsed"
      input={{ name: group, tenant: tenant ?? null }}
      done={({ cleared }) => `The usage is reset from ${countText(Math.round(cleared))} to 0.`}
    />
  )
}
