import type { MessageHistory } from '@gomq/api'
import type { JSX } from 'preact'
import { GroupStep } from './group-step.js'
import { seriousFirst } from './message-history.js'

/** What each group and each durable subscription did with a message, as items of a list. */
export function ReaderSteps(props: { readonly history: MessageHistory }): JSX.Element {
  const { offset, gone, groups, subscriptions, hasMoreSubscriptions } = props.history
  return (
    <>
      {seriousFirst(groups).map((group) => (
        <GroupStep key={group.group} group={group} offset={offset} isGone={gone !== null} />
      ))}
      {subscriptions.map(({ clientId, name, state, attached }) => (
        <li key={`${clientId} ${name}`} class={state === 'done' ? undefined : 'w'}>
          Subscription <b>{name}</b> of {clientId}:{' '}
          {state === 'ahead' && gone !== null ? 'will no longer get it' : subscriptionWords(state)}
          {!attached && ', and the client is not connected'}.
        </li>
      ))}
      {hasMoreSubscriptions && <li class="w">There are more subscriptions.</li>}
    </>
  )
}

function subscriptionWords(state: string): string {
  if (state === 'inWork') return 'delivered, and not acknowledged'
  return state === 'ahead' ? 'not delivered yet' : 'done, or stored before the subscription began'
}
