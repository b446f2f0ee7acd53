import { Fragment, type JSX } from 'preact'
import { Field } from '../parts/fields.js'
import { Heading } from '../parts/heading.js'
import { usePlace } from '../place.js'
import { useDebounced } from '../use-debounced.js'
import { ClientHistory, Connections, KeptState } from './client-lists.js'

/** All clients, connected or absent, with a filter. */
export function ClientsPage({ query }: { readonly query: Readonly<Record<string, string>> }): JSX.Element {
  const [typed, setTyped] = usePlace('filter', query['contains'] ?? '')
  const contains = useDebounced(typed.trim()) || undefined
  return (
    <>
      <Heading title="Clients" />
      <div class="fields">
        <Field label="Filter clients" value={typed} placeholder="id, user or address" onText={setTyped} />
      </div>
      <Fragment key={contains}>
        <ClientHistory contains={contains} />
        <Connections contains={contains} />
        <KeptState contains={contains} />
      </Fragment>
    </>
  )
}
