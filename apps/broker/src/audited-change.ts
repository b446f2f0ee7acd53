import type { RequiredPermission } from '@gomq/api'
import { queueOf } from '@gomq/protocol'
import type { BrokerLog } from './broker-log.js'
import { printable } from './printable.js'

/** Whether a request that has succeeded is logged as a change. Publishing, consuming and signing in are not. */
export function isAudited({
  method,
  permission,
}: {
  readonly method: string
  readonly permission: RequiredPermission
}): boolean {
  return method !== 'GET' && permission !== 'publish' && permission !== 'subscribe' && permission !== 'open'
}

/** The fields of a request that choose jobs or messages. Others are not logged, because they may be secret. */
const FILTER_FIELDS = ['id', 'ids', 'states', 'kind', 'tenant', 'since', 'until', 'error', 'errorKind', 'offsets']

/** The fields in which answers count what was changed. */
const COUNT_FIELDS = [
  'count',
  'retried',
  'hurried',
  'removed',
  'redriven',
  'discarded',
  'cancelled',
  'purged',
  'cleared',
]

type Fields = Readonly<Record<string, unknown>>

/**
 * Writes the audit line of a change, for HTTP and for the native protocol.
 * @param who     the user, the address and the request
 * @param input   the fields of the request
 * @param answer  the fields of its answer
 */
export function logChange(log: BrokerLog, who: object, input: Fields, answer: Fields): void {
  const [name, group] = [textOf(input['name'] ?? input['filter']), textOf(input['group']) || undefined]
  const queue = textOf(input['queue']) ?? queueOf(group ?? name ?? '')
  const conditions = FILTER_FIELDS.flatMap((field) => {
    const value = String(input[field] ?? '')
    return value === '' ? [] : [[field, printable(value)]]
  })
  const isOne = answer['isChanged'] ?? answer['isCancelled']
  const count = COUNT_FIELDS.map((field) => answer[field]).find((each) => typeof each === 'number')
  log.info(
    {
      audit: 'changed',
      ...who,
      name,
      ...(queue === undefined ? { group } : { queue }),
      filter: conditions.length > 0 ? Object.fromEntries(conditions) : undefined,
      count: isOne === undefined ? count : Number(isOne),
    },
    'an operator changed something',
  )
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' ? printable(value) : undefined
}
