import type { AnswerOf } from '@gomq/api'
import type { JSX } from 'preact'
import { Change } from '../parts.js'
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
    read: (fields, { rate }) => readRate(fields, 'Its rate', rate),
  },
}

/** The limits of one tenant as a form. */
export function TenantLimits(props: {
  readonly group: string
  readonly tenant: Tenant
  readonly onDone: () => void
}): JSX.Element {
  const { group, tenant } = props
  const form = useSettingsForm(LIMITS, tenant)
  const target = { name: group, tenant: tenant.name }
  const change = {
    operation: 'setTenant',
    done: () => 'The limits are saved.',
    onDone: () => {
      form.reset()
      props.onDone()
    },
  } as const
  return (
    <form class="panel settings" onSubmit={(event) => event.preventDefault()}>
      <h2>Limits of {tenant.name || 'work without a tenant'}</h2>
      {form.rows}
      <div class="buttons">
        <Change
          key={form.question}
          {...change}
          isMain
          isSubmit
          label="Save limits"
          isDisabled={!form.isReady}
          question={form.question}
          input={{ ...target, ...form.input }}
        />
        {tenant.hasOwnLimits && (
          <Change
            {...change}
            label="Reset limits"
            question="Use the same limits as for other tenants?"
            input={{ ...target, inWorkMax: null, rate: null }}
          />
        )}
        {tenant.rate && <ResetUsed group={group} tenant={tenant.name} onDone={props.onDone} />}
      </div>
    </form>
  )
}
