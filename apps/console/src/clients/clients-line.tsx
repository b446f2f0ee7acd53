import type { ClientOwner, ClientSummary } from '@gomq/api/internal'
import { Fragment, type JSX } from 'preact'
import { call } from '../broker.js'
import { usePolled } from '../poll.js'
import { countText, pageUrl } from '../words.js'

/** Each answer visits all subscriptions of the broker. */
const INTERVAL_MS = 5000

/** Undefined: the broker has given no fresh answer. */
export function useClientSummary(): ClientSummary | undefined {
  const { answer, isOld } = usePolled(call('getClientSummary', {}), INTERVAL_MS)
  return isOld ? undefined : answer
}

/** How many clients are connected, and which ones keep dropping or are stuck. Nothing if the user sees none. */
export function ClientsLine({ summary }: { readonly summary: ClientSummary | undefined }): JSX.Element | null {
  if (summary === undefined || summary.connected + summary.droppingCount === 0) return null
  const { connected, dropping, droppingCount, stuck, stuckCount } = summary
  return (
    <p class="sub">
      <a href={pageUrl('clients')}>
        {connected === 1 ? '1 client is' : `${countText(connected)} clients are`} connected
      </a>
      <Named
        label={droppingCount === 1 ? 'Keeps dropping' : 'Keep dropping'}
        clients={dropping}
        count={droppingCount}
      />
      <Named label="Stuck" clients={stuck} count={stuckCount} />
    </p>
  )
}

function Named(props: {
  readonly label: string
  readonly clients: readonly ClientOwner[]
  readonly count: number
}): JSX.Element | null {
  const { label, clients, count } = props
  if (count === 0) return null
  return (
    <>
      {' · '}
      <span class="warn">{label}:</span>
      {clients.map(({ clientId, user }, at) => (
        <Fragment key={`${clientId} ${user}`}>
          {at === 0 ? ' ' : ', '}
          <a href={pageUrl('clients', clientId)}>{clientId}</a>
        </Fragment>
      ))}
      {count > clients.length && ` and ${countText(count - clients.length)} more`}
    </>
  )
}
