import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'
import { call } from '../broker.js'
import { submitted } from '../parts/form.js'
import { Heading } from '../parts/heading.js'
import { usePolled } from '../poll.js'
import { EraseOffer } from '../topics/erase-messages.js'
import { countText, cursorBefore, groupText, groupUrl, messageIn, pageUrl, withQuery } from '../words.js'
import { FoundMessages } from './found-messages.js'

/** Fields of the search: name, label, and an example. */
const FIELDS = [
  ['text', 'Text', 'order-7'],
  ['topic', 'Topics', 'orders/#'],
  ['key', 'Key', 'c42'],
  ['header', 'Header', 'name=value'],
] as const

/** Number of links of each sort. */
const LINKS_MAX = 8

/** Searches messages. With empty fields it shows the newest messages. */
export function MessagesPage({ query }: { readonly query: Readonly<Record<string, string>> }): JSX.Element {
  const text = query['text']
  const submit = (event: SubmitEvent) => {
    location.hash = withQuery(pageUrl('messages'), submitted(event))
  }
  const isNewest = Object.keys(query).every((name) => name === 'topic')
  return (
    <>
      <Heading title="Messages" />
      <form class="fields" onSubmit={submit}>
        {FIELDS.map(([name, label, example]) => (
          <label key={name}>
            {label}
            <input name={name} defaultValue={query[name] ?? ''} placeholder={example} />
          </label>
        ))}
        <button type="submit">Search</button>
      </form>
      {!isNewest && <EraseOffer key={JSON.stringify(query)} filter={query['topic']} messageKey={query['key']} />}
      {text === undefined ? (
        <FoundMessages
          query={query}
          empty={isNewest ? 'No message is stored.' : 'No stored message matches.'}
          hasTopics
          everyMs={isNewest ? 5000 : 0}
        />
      ) : (
        <>
          <Places text={text} />
          <FoundMessages query={{ ...query, match: 'whole' }} empty="No stored message matches exactly." hasTopics />
          <FoundMessages query={{ ...query, match: 'part' }} title="As part of a longer word" hasTopics />
        </>
      )}
    </>
  )
}

/** Links to the queues, topics, groups, schedules and clients that contain the text, and to the message it names. */
function Places({ text }: { readonly text: string }): JSX.Element {
  // The first list has the topic of exactly this name, however many others contain the text.
  const first = usePolled(call('listTopics', { after: cursorBefore(text) || undefined, limit: 1 }), 0)
  const topics = usePolled(call('listTopics', { contains: text, limit: LINKS_MAX }), 0)
  const groups = usePolled(call('listGroups', { limit: 1000 }), 0)
  const schedules = usePolled(call('listSchedules', { contains: text, limit: LINKS_MAX }), 0)
  const ofClients = { contains: text, limit: 1000 }
  const clientIds = [
    usePolled(call('listClients', ofClients), 0),
    usePolled(call('listClientHistory', ofClients), 0),
    usePolled(call('listSessions', ofClients), 0),
  ].flatMap(({ answer }) => answer?.items.map(({ clientId }) => clientId) ?? [])
  const links = (kind: string, names: readonly string[] = [], urlOf: (name: string) => string) =>
    [...new Set(names)]
      .filter((name) => name.toLowerCase().includes(text.toLowerCase()))
      .sort((a, b) => a.length - b.length)
      .slice(0, LINKS_MAX)
      .map((name) => (
        <a key={name} class="button" href={urlOf(name)}>
          {kind} {name}
        </a>
      ))
  const topicNames = [first, topics].flatMap(({ answer }) => answer?.items.map(({ topic }) => topic) ?? [])
  const groupNames = groups.answer?.items.map(nameOf) ?? []
  const message = messageIn(text)
  return (
    <p class="buttons">
      {message !== undefined && <MessageAt {...message} />}
      {links('Queue', groupNames.filter(isOfQueue).map(groupText), (name) => pageUrl('queues', name))}
      {links('Topic', topicNames, (name) => pageUrl('topics', name))}
      {links(
        'Group',
        groupNames.filter((name) => !isOfQueue(name)),
        groupUrl,
      )}
      {links('Schedule', schedules.answer?.items.map(nameOf), (contains) =>
        withQuery(pageUrl('schedules'), { contains }),
      )}
      {links('Client', clientIds, (id) => pageUrl('clients', id))}
    </p>
  )
}

function nameOf({ name }: { readonly name: string }): string {
  return name
}

/** A link to the message at an offset. If `topic` is that of the message, its page opens at once. */
function MessageAt({ topic, offset }: NonNullable<ReturnType<typeof messageIn>>): JSX.Element | null {
  const message = usePolled(call('searchMessages', { offset }), 0).answer?.items[0]
  const url = message && pageUrl('messages', message.topic, offset)
  const isNamed = message !== undefined && message.topic === topic
  useEffect(() => {
    if (isNamed) location.replace(url!)
  }, [isNamed, url])
  if (message === undefined || topic !== undefined) return null
  return (
    <a class="button" href={url!}>
      Message {countText(offset)} of {message.topic}
    </a>
  )
}
