import { type GroupInfo, rateWords, tenantHoldText } from '@gomq/api'
import type { TenantInfo } from '@gomq/protocol'
import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Change } from '../parts/change.js'
import { OpenButton } from '../parts/form-card.js'
import { Loaded } from '../parts/loaded.js'
import { Table } from '../parts/table.js'
import { usePolled } from '../poll.js'
import { TenantLimits } from '../settings/tenant-limits.js'
import { countText, groupUrl, momentText, spanText } from '../words.js'
import { pauseChoices } from './pause-choices.js'

/** Number of paused tenants, and of the busiest ones, that are listed. */
const LISTED_MAX = 20

const USED = {
  head: 'Used',
  isNumber: true,
  cell: ({ rate, used }: TenantInfo) =>
    used === undefined ? '–' : `${countText(Math.round(used))} of ${countText(rate!.count)}`,
} as const

/** The paused and the busiest tenants of a group, what each waits for, and a field that finds any other. */
export function GroupTenants(props: {
  readonly group: GroupInfo
  /** The tenant whose limits are open at first. */
  readonly tenant?: string | undefined
}): JSX.Element {
  const { name, mayChange } = props.group
  const [worker, job, jobs] = isOfQueue(name) ? ['worker', 'job', 'jobs'] : ['consumer', 'message', 'messages']
  const [text, setText] = useState(props.tenant ?? '')
  const [opened, setOpened] = useState(props.tenant)
  const input = { name, contains: text || undefined, limit: LISTED_MAX }
  const busiest = usePolled(call('listTenants', input))
  const paused = usePolled(call('listTenants', { ...input, paused: true }))
  const both = [paused, busiest].flatMap(({ answer }) => answer?.items ?? [])
  const tenants = [...new Map(both.map((tenant) => [tenant.name, tenant])).values()]
  const total = busiest.answer?.total ?? 0
  const offersTyped = mayChange && text !== '' && !tenants.some((tenant) => tenant.name === text)
  const openTyped = (event: SubmitEvent) => {
    event.preventDefault()
    if (mayChange && text !== '') setOpened(text)
  }
  return (
    <>
      {opened !== undefined && mayChange && (
        <TenantLimits key={opened} group={name} name={opened} onClose={() => setOpened(undefined)} />
      )}
      <form class="buttons" onSubmit={openTyped}>
        <input
          type="search"
          defaultValue={props.tenant ?? ''}
          aria-label="Find a tenant"
          placeholder="Find or name a tenant"
          onInput={(event) => setText(event.currentTarget.value.trim())}
        />
        {offersTyped && <button type="submit">Set limits for {text}</button>}
        {total > tenants.length && (
          <span class="dim">
            {countText(tenants.length)} of {countText(total)}: the paused ones first, then the busiest.
          </span>
        )}
      </form>
      <Loaded from={busiest}>
        {() => (
          <Table
            label="Tenants"
            entries={tenants}
            keyOf={(tenant) => tenant.name}
            empty={
              text === ''
                ? 'No tenant has unfinished work.'
                : 'No such tenant has unfinished work, a pause or limits of its own.'
            }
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
                cell: ({ oldestAt }) => (oldestAt === null ? '–' : spanText((brokerNowMs() - oldestAt) / 1000)),
              },
              { head: 'Rate limit', cell: ({ rate }) => (rate ? rateWords(rate) : '–') },
              ...(tenants.some(({ used }) => used !== undefined) ? [USED] : []),
              {
                head: 'State',
                cell: (tenant) =>
                  tenantHoldText(tenant, (at) => momentText(at, brokerNowMs()), false, job) ??
                  (tenant.queued > 0 && `waits for a ${worker}`),
              },
              {
                head: '',
                cell: ({ name: tenant, isPaused, pausedUntil }) => {
                  const choices = pauseChoices(isPaused, pausedUntil !== null)
                  return (
                    mayChange && (
                      <div class="buttons">
                        <OpenButton label="Limits" about={tenant} onClick={() => setOpened(tenant)} />
                        {choices.map((label, place) => (
                          <Change
                            key={place}
                            label={label}
                            about={tenant}
                            confirmation={`${label === 'Pause' ? 'Stop' : 'Continue'} delivering the ${jobs} of this tenant?`}
                            operation="setTenant"
                            input={{ name, tenant, isPaused: label === 'Pause' }}
                            done={() => `The tenant is ${label === 'Pause' ? 'paused' : 'resumed'}.`}
                          />
                        ))}
                      </div>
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
