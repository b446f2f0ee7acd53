import type { AnswerOf } from '@gomq/api'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Change } from '../parts/change.js'
import { FormCard } from '../parts/form-card.js'
import { Loaded } from '../parts/loaded.js'
import { usePolled } from '../poll.js'
import { ResetUsed } from './reset-used.js'
import type { Setting } from './setting.js'
import { readConcurrency, readRate } from './setting-table.js'
import { useSettingsForm } from './settings-form.js'

type Tenant = AnswerOf<'setTenant'>

const LIMITS: Readonly<Record<string, Setting<Tenant, unknown>>> = {
  inWorkMax: {
    title: 'Concurrency',
    hint: 'For all workers together.',
    read: (fields, { inWorkMax }) => readConcurrency(fields, 'Its concurrency', inWorkMax),
  },
  rate: {
    title: 'Rate',
    hint: 'Starts are spread evenly.',
    read: (fields, { rate }) => readRate(fields, 'Its rate', 'rate', rate),
  },
}

interface LimitsProps {
  readonly group: string
  readonly onClose: () => void
}

/** The limits of one tenant as a form. The tenant need not have any work. */
export function TenantLimits({ name, ...props }: LimitsProps & { readonly name: string }): JSX.Element {
  const found = usePolled(call('listTenants', { name: props.group, tenant: name }))
  return <Loaded from={found}>{({ items: [tenant] }) => tenant && <LimitsForm {...props} tenant={tenant} />}</Loaded>
}

function LimitsForm(props: LimitsProps & { readonly tenant: Tenant }): JSX.Element {
  const { group, tenant } = props
  const form = useSettingsForm(LIMITS, tenant)
  const target = { name: group, tenant: tenant.name }
  const change = {
    operation: 'setTenant',
    done: () => 'The limits are saved.',
    onDone: form.reset,
  } as const
  return (
    <FormCard
      title={`Limits of ${tenant.name || 'work without a tenant'}`}
      fields={<div class="whole">{form.rows}</div>}
      onClose={props.onClose}
    >
      <Change
        {...change}
        isSubmit
        label="Save limits"
        isDisabled={!form.isReady}
        confirmation={form.confirmation}
        input={{ ...target, ...form.input }}
      />
      {tenant.hasOwnLimits && (
        <Change
          {...change}
          label="Reset limits"
          confirmation="Use the same limits as for other tenants?"
          input={{ ...target, inWorkMax: null, rate: null }}
        />
      )}
      {tenant.rate && <ResetUsed group={group} tenant={tenant.name} />}
    </FormCard>
  )
}
