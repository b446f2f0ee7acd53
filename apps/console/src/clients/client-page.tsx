import type { ClientInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { Facts } from '../messages/message-value.js'
import { Change } from '../parts/change.js'
import { Heading } from '../parts/heading.js'
import { Moment } from '../parts/moment.js'
import { Paged } from '../parts/paged.js'
import { usePermissions } from '../permissions.js'
import { signedInUser } from '../session.js'
import { exactSpanText, messagesText, pageUrl, valueText } from '../words.js'
import { ClientHistory, KeptState, OpenSubscriptions, PublishedTopics, protocolText } from './client-lists.js'

/** The connection, subscriptions, topics, history and session of one client id. Several users may have the id. */
export function ClientPage({ clientId }: { readonly clientId: string }): JSX.Element {
  return (
    <>
      <Heading title={`Client ${clientId}`} />
      <Paged list="listClients" input={{ clientId }}>
        {(clients) =>
          clients.length === 0 ? (
            <p class="sub">Not connected{signedInUser() !== undefined && ', or you have no permission to see it'}.</p>
          ) : (
            clients.map((client) => <Connection key={client.user ?? ''} client={client} />)
          )
        }
      </Paged>
      <OpenSubscriptions clientId={clientId} />
      <PublishedTopics clientId={clientId} />
      <ClientHistory clientId={clientId} />
      <KeptState clientId={clientId} />
    </>
  )
}

function Connection({ client }: { readonly client: ClientInfo }): JSX.Element {
  const {
    clientId,
    user,
    remote,
    connectedAt,
    will,
    keepAliveSec = 0,
    publishedMessages = 0,
    deliveredMessages = 0,
  } = client
  const { mayAdminister } = usePermissions('#')
  return (
    <>
      <Facts
        facts={[
          ['Connected at', <Moment key="since" at={connectedAt} />],
          ...(user === undefined ? [] : [['User', user] as const]),
          ['Protocol', protocolText(client)],
          ['Address', remote],
          ['Keep-alive', exactSpanText(keepAliveSec)],
          ['Will', willOf(client)],
          ['Published', messagesText(publishedMessages)],
          ['Delivered to it', messagesText(deliveredMessages)],
        ]}
      />
      {(mayAdminister || (user !== undefined && user === signedInUser())) && (
        <div class="buttons">
          <Change
            label="Disconnect"
            operation="disconnectClient"
            input={{ clientId, user }}
            confirmation={`Disconnect ${clientId}? ${will === null ? '' : 'This triggers its will. '}It may connect again.`}
            done={() => `${clientId} was disconnected.`}
          />
        </div>
      )}
    </>
  )
}

function willOf({ will }: ClientInfo): JSX.Element | string {
  if (will === undefined) return 'you have no permission to see it'
  if (will === null) return 'none'
  const { topic, qos, retain, delaySec, encoding, length } = will
  return (
    <>
      <code>{`${valueText(will)}${length === undefined ? '' : '…'}`}</code>
      {encoding === 'base64' && ' (base64)'} to <a href={pageUrl('topics', topic)}>{topic}</a>, QoS {qos}
      {retain && ', retained'}
      {delaySec > 0 && `, after ${exactSpanText(delaySec)}`}
    </>
  )
}
