import { type GroupInfo, rateText, tenantHoldText } from '@gomq/protocol/api/internal'
import { isOfQueue } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { Change, Loaded, Table } from '../parts.js'
import { usePolled } from '../poll.js'
import { countText, groupUrl, momentText, spanText } from '../words.js'

/** Number of paused tenants, and of the busiest ones, that are listed. */
const LISTED_MAX = 20

/** The paused and the busiest tenants of a group, what each waits for, and a field that finds any other. */
export function GroupTenants({ group: { name, mayChange } }: { readonly group: GroupInfo }): JSX.Element {
  const [text, setText] = useState('')
  const input = { name, contains: text || undefined, limit: LISTED_MAX }
  const busiest = usePolled(call('listTenants', input))
  const paused = usePolled(call('listTenants', { ...input, paused: true }))
  const both = [paused, busiest].flatMap(({ answer }) => answer?.items ?? [])
  const tenants = [...new Map(both.map((tenant) => [tenant.name, tenant])).values()]
  const total = busiest.answer?.total ?? 0
  return (
    <>
      <h2>Tenants</h2>
      <p class="buttons">
        <input
          type="search"
          aria-label="Find a tenant"
          placeholder="Find a tenant"
          onInput={(event) => setText(event.currentTarget.value.trim())}
        />
        {total > tenants.length && (
          <span class="dim">
            {countText(tenants.length)} of {countText(total)}: the paused ones first, then the busiest.
          </span>
        )}
      </p>
      <Loaded from={busiest}>
        {() => (
          <Table
            label="Tenants"
            entries={tenants}
            keyOf={(tenant) => tenant.name}
            empty={text === '' ? 'No tenant has unfinished work.' : 'No such tenant has unfinished work or a pause.'}
            columns={[
              {
                head: 'Tenant',
                cell: ({ name: tenant }) =>
                  tenant === '' ? (
                    <span class="dim">none</span>
                  ) : isOfQueue(name) ? (
                    <a href={groupUrl(name, { tenant })}>{tenant}</a>
                  ) : (
                    tenant
                  ),
              },
              {
                head: 'Running',
                isNumber: true,
                cell: ({ inWork, inWorkMax }) =>
                  `${countText(inWork)}${inWorkMax ? ` of ${countText(inWorkMax)}` : ''}`,
              },
              { head: 'Queued', isNumber: true, cell: ({ queued }) => countText(queued) },
              {
                head: 'Oldest',
                isNumber: true,
                cell: ({ oldestAt }) => (oldestAt === null ? '–' : spanText((Date.now() - oldestAt) / 1000)),
              },
              { head: 'Rate limit', cell: ({ rate }) => (rate ? rateText(rate) : '–') },
              {
                head: 'State',
                cell: (tenant) =>
                  tenantHoldText(tenant, (at) => momentText(at, Date.now())) ??
                  (tenant.queued > 0 && 'waits for a consumer'),
              },
              {
                head: '',
                cell: ({ name: tenant, isPaused, pausedUntil }) => {
                  const pauses = !isPaused && pausedUntil === null
                  return (
                    mayChange && (
                      <Change
                        label={pauses ? 'Pause' : 'Resume'}
                        about={tenant}
                        question={`${pauses ? 'Stop' : 'Continue'} delivering the messages of this tenant?`}
                        operation="setTenant"
                        input={{ name, tenant, isPaused: pauses }}
                        done={() => `The tenant is ${pauses ? 'paused' : 'resumed'}.`}
                        onDone={() => {
                          busiest.refresh()
                          paused.refresh()
                        }}
                      />
                    )
                  )
                },
              },
            ]}
          />
        )}
      </Loaded>
    </>
  )
}
