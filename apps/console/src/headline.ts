import type { ClientSummary, Health, Trouble, Troubles } from '@gomq/api'
import { countText, namesText, sentenceOf } from './words.js'

/** What the overview knows from one request. */
export interface Evidence<Answer> {
  readonly answer?: Answer | undefined
  readonly error?: unknown
  readonly isOld?: boolean
}

/** The first sentence of the overview. It says that all is well only if fresh answers of the broker say so. */
export function headlineOf(
  health: Evidence<Health>,
  known: Evidence<Troubles>,
  queues: Evidence<unknown>,
  clients?: Pick<ClientSummary, 'stuckCount' | 'droppingCount' | 'refusedCount'>,
  groupsMissingQos0 = 0,
): string {
  if (health.error !== undefined) return 'The broker does not answer.'
  if (health.answer === undefined || health.isOld) return 'Overview'
  if (health.answer.publishes === 'refused') return 'Publishes are refused.'
  if (health.answer.publishes === 'waiting') return 'Publishes are waiting to be stored.'
  if (known.error !== undefined) return 'The state of the broker is not known.'
  if (known.answer === undefined || known.isOld) return 'Overview'
  const { troubles, count, isLimited } = known.answer
  if (count === 0) {
    // A queue is stuck for a while before it has an alert.
    if (queues.error !== undefined) return 'The state of the queues is not known.'
    if (queues.answer === undefined || queues.isOld) return 'Overview'
    const needy = [
      ...(clients?.stuckCount || clients?.droppingCount || clients?.refusedCount ? ['clients'] : []),
      ...(groupsMissingQos0 > 0 ? ['groups'] : []),
    ]
    if (needy.length > 0) return `No alerts, but some ${namesText(needy)} need attention.`
    return isLimited ? 'No alerts for what you have access to.' : 'All is well.'
  }
  const needy = bySubject(troubles).map(([first]) => first!)
  const counted = (noun: string, subjects: readonly string[]) => {
    const { length } = needy.filter(({ subject, subscription }) =>
      subjects.includes(subscription ? 'subscription' : subject),
    )
    return length === 0 ? [] : length === 1 ? [`one ${noun}`] : [`${countText(length)} ${noun}s`]
  }
  const ofBroker = needy
    .filter(({ group, subscription }) => group === null && !subscription)
    .map(({ subject }) => `the ${subject}`)
  const names = [
    ...ofBroker,
    ...counted('queue', ['queue']),
    ...counted('group', ['group', 'missingGroup']),
    ...counted('subscription', ['subscription']),
  ]
  const atLeast = count > troubles.length ? 'at least ' : ''
  return sentenceOf(`${atLeast}${namesText(names)} ${needy.length === 1 ? 'needs' : 'need'} attention`)
}

/** The alerts of each queue, group, subscription and part of the broker together, in the order of their first ones. */
export function bySubject(troubles: readonly Trouble[]): Trouble[][] {
  const subjects = new Map<string, Trouble[]>()
  for (const trouble of troubles) {
    const key = subjectKeyOf(trouble)
    subjects.set(key, [...(subjects.get(key) ?? []), trouble])
  }
  return [...subjects.values()]
}

/** Equal for alerts that are about the same thing. */
export function subjectKeyOf({ subject, group, subscription }: Trouble): string {
  return JSON.stringify([subject, group, subscription])
}
