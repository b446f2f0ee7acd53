import type { ClientSummary, TroubledClient } from '@gomq/api'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { type Link, Named } from '../pages/named.js'
import { usePolled } from '../poll.js'
import { countText, pageUrl, withQuery } from '../words.js'

/** Each answer visits all subscriptions of the broker. */
const INTERVAL_MS = 5000

/** Undefined: the broker has given no fresh answer. */
export function useClientSummary(): ClientSummary | undefined {
  const { answer, isOld } = usePolled(call('getClientSummary', {}), INTERVAL_MS)
  return isOld ? undefined : answer
}

/** How many clients are connected, and which ones need help. Nothing if the user sees none. */
export function ClientsLine({ summary }: { readonly summary: ClientSummary | undefined }): JSX.Element | null {
  if (summary === undefined || summary.connected + summary.droppingCount + summary.refusedCount === 0) return null
  const { connected, dropping, droppingCount, refused, refusedCount, stuck, stuckCount } = summary
  return (
    <>
      <p class="sub">
        <a href={pageUrl('clients')}>
          {connected === 1 ? '1 client is' : `${countText(connected)} clients are`} connected
        </a>
      </p>
      <Named
        label={droppingCount === 1 ? 'Keeps dropping' : 'Keep dropping'}
        links={dropping.map(linkOf)}
        count={droppingCount}
      />
      <Named label="Publish or subscribe refused" links={refused.map(linkOf)} count={refusedCount} />
      <Named label="Stuck" links={stuck.map(linkOf)} count={stuckCount} />
    </>
  )
}

function linkOf({ clientId, user, host }: TroubledClient): Link {
  if (host === undefined) return [clientId, pageUrl('clients', clientId)]
  const text = `${user ?? 'a client'} at ${host} (${clientId === '' ? 'no id' : 'changing ids'})`
  return [text, withQuery(pageUrl('clients'), { contains: `${host}:` })]
}
