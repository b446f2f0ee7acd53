import { type GroupInfo, rateText, tenantHoldText } from '@gomq/protocol/api/internal'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Change, Loaded, Moment, Table } from '../parts.js'
import { usePolled } from '../poll.js'
import { countText, momentText } from '../words.js'

/** The busiest tenants of a group, what each waits for, and a button to pause it. */
export function GroupTenants({ group: { name, mayChange } }: { readonly group: GroupInfo }): JSX.Element {
  const tenants = usePolled(call('listTenants', { name, limit: 20 }))
  return (
    <>
      <h2>Busiest tenants</h2>
      <Loaded from={tenants}>
        {({ items }) => (
          <Table
            label="Busiest tenants"
            entries={items}
            keyOf={(tenant) => tenant.name}
            empty="No tenant has messages."
            columns={[
              { head: 'Tenant', cell: (tenant) => tenant.name || <span class="dim">none</span> },
              {
                head: 'In progress',
                isNumber: true,
                cell: ({ inWork, inWorkMax }) =>
                  `${countText(inWork)}${inWorkMax ? ` of ${countText(inWorkMax)}` : ''}`,
              },
              { head: 'Queued', isNumber: true, cell: ({ queued }) => countText(queued) },
              { head: 'Oldest', cell: ({ oldestAt }) => oldestAt !== null && <Moment at={oldestAt} /> },
              { head: 'Rate', cell: ({ rate }) => rate && rateText(rate) },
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
                        onDone={tenants.refresh}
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
