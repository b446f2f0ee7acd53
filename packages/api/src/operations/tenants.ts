import { TENANTS_LISTED_MAX, type TenantChange, type TenantInfo } from '@gomq/protocol'
import { digits, type Field, flag, oneOf, required, text, withDefault } from '../field.js'
import type { Defaulted, Operation } from '../operation.js'
import { limitField, ONE_GROUP, RATE_FIELD } from '../parts/group-fields.js'
import { TENANT } from '../parts/tenant.js'
import { amount, count, list, object } from '../shape.js'

/** A key may be longer than the name of its tenant. */
const NAME_LENGTH_MAX = 65_535

const TENANTS_LISTED = 100

interface TenantsInput {
  readonly name: string
  readonly tenant?: string | undefined
  readonly contains?: string | undefined
  readonly paused?: boolean | undefined
  readonly limit?: number | undefined
}

interface TenantPage {
  readonly items: readonly TenantInfo[]
  /** Number of all tenants that match. */
  readonly total: number
}

export const listTenants: Operation<TenantsInput, TenantPage, Defaulted<TenantsInput, 'limit'>> = {
  method: 'GET',
  path: '/v1/groups/tenants',
  permission: 'subscribe',
  summary: 'The tenants of a group that have messages, limits of their own or a pause, and what each waits for.',
  input: {
    name: ONE_GROUP,
    tenant: text(NAME_LENGTH_MAX, 'Only this tenant, even if it has no messages.'),
    contains: text(NAME_LENGTH_MAX, 'Only tenants with this text in their name, ignoring case.'),
    paused: flag('Whether to list only tenants that an operator or a consumer has paused.'),
    limit: withDefault(digits(1, TENANTS_LISTED_MAX, 'Maximum number of tenants.'), TENANTS_LISTED),
  },
  answer: {
    description: 'Those with the most messages first.',
    shape: object<TenantPage>({
      items: list(TENANT),
      total: count('Number of matching tenants, regardless of `limit`.'),
    }),
  },
  problems: [403, 404],
}

export const setTenant: Operation<{ readonly name: string; readonly tenant: string } & TenantChange, TenantInfo> = {
  method: 'PUT',
  path: '/v1/groups/tenants',
  permission: 'manage',
  summary: "Overrides the group's limits for one tenant, or pauses the tenant. Omitted fields do not change.",
  input: {
    name: ONE_GROUP,
    tenant: required(text(NAME_LENGTH_MAX, 'Name of the tenant; empty for messages without one.')),
    isPaused: oneOf([true, false], 'Pauses or resumes the tenant. False resumes even if a consumer paused it.'),
    inWorkMax: orNull(limitField("The tenant's concurrency across all consumers.")),
    rate: orNull(RATE_FIELD),
  },
  example: '{"name": "exporter", "tenant": "acme", "inWorkMax": 20}',
  answer: { description: 'The tenant as it is now.', shape: TENANT },
  problems: [404, 507],
}

export const resetUsed: Operation<
  { readonly name: string; readonly tenant: string | null },
  { readonly cleared: number }
> = {
  method: 'PUT',
  path: '/v1/groups/reset-used',
  permission: 'manage',
  summary:
    'Forgets what a tenant or the group has used of its rate. Waiting messages start at once. Running ones count only what they charge afterwards.',
  input: {
    name: ONE_GROUP,
    tenant: required(orNull(text(NAME_LENGTH_MAX, 'Name of the tenant.'), "the group's own rate, and no tenant's")),
  },
  example: '{"name": "exporter", "tenant": "acme"}',
  answer: {
    description: 'The reset is committed.',
    shape: object<{ readonly cleared: number }>({
      cleared: amount('The cost, or the number of starts, that was used.'),
    }),
  },
  problems: [404, 507],
}

function orNull<T>(
  { schema: { description, ...schema }, parse }: Field<T>,
  meaning = "as the group's setting says",
): Field<T | null> {
  return {
    schema: { oneOf: [schema, { type: 'null' }], description: `${description} Null: ${meaning}.` },
    parse: (value, name) => (value === null ? null : parse(value, name)),
  }
}
