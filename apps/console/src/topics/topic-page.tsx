import { topicText } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { FoundMessages } from '../messages/found-messages.js'
import { Change } from '../parts/change.js'
import { submitted } from '../parts/form.js'
import { useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { Switch } from '../parts/switch.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { pageUrl } from '../words.js'
import { EraseForm } from './erase-messages.js'
import { LiveMessages } from './live-messages.js'
import { PublishForm } from './publish-form.js'
import { TopicPublishers } from './topic-publishers.js'
import { TopicReaders } from './topic-readers.js'

/** Each answer visits all subscriptions of the broker. */
const INTERVAL_MS = 5000

/**
 * Shows the stored messages of a topic or a topic filter, or those that arrive now. Viewing them does not affect
 * consumers.
 */
export function TopicPage({ topic }: { readonly topic: string }): JSX.Element {
  const isFilter = /[+#]/.test(topic)
  const [isLive, setLive] = useState(isFilter)
  const { mayAdminister } = usePermissions(topic)
  const [eraseButton, closeErase] = useFormButton('Erase by key')
  const [text, setText] = useState('')
  const search = (event: SubmitEvent) => {
    const typed = submitted(event)['text']!
    if (!isLive) setText(typed)
    else if (typed !== '') location.hash = pageUrl('topics', typed)
  }
  const hint = isLive ? 'Watch a filter: orders/#' : 'Only with this text'
  return (
    <>
      <Heading title={topicText(topic)} />
      {!isFilter && (
        <>
          <Explanation topic={topic} />
          <h2>Messages</h2>
        </>
      )}
      <div class="buttons">
        <Switch
          choices={[
            ['stored', 'Stored messages'],
            ['live', 'New messages as they arrive'],
          ]}
          current={isLive ? 'live' : 'stored'}
          onChange={(view) => setLive(view === 'live')}
        />
        <form key={hint} onSubmit={search}>
          <input name="text" type="search" placeholder={hint} aria-label={hint} defaultValue={isLive ? '' : text} />
        </form>
        {mayAdminister && eraseButton}
        {!isFilter && mayAdminister && (
          <Change
            label="Delete the topic"
            confirmation={`Delete all messages of ${topic} permanently? Dead letters in this topic lose their errors.`}
            operation="deleteTopic"
            input={{ topic }}
            done={() => `${topic} is deleted.`}
          />
        )}
      </div>
      {closeErase && <EraseForm filter={topic} onClose={closeErase} />}
      <PublishForm topic={isFilter ? '' : topic} />
      {isLive ? (
        <LiveMessages filter={topic} />
      ) : (
        <FoundMessages
          key={text}
          query={{ topic, text: text || undefined, limit: 50 }}
          empty={text === '' ? 'No message of this topic is stored.' : 'No message of this topic has this text.'}
          everyMs={text === '' ? 2000 : 0}
        />
      )}
    </>
  )
}

function Explanation({ topic }: { readonly topic: string }): JSX.Element {
  return (
    <Loaded from={usePolled(call('explainTopic', { topic }), INTERVAL_MS)}>
      {(explanation) => (
        <>
          <h2>Who sends to this topic?</h2>
          <TopicPublishers explanation={explanation} />
          <h2>Who gets this topic?</h2>
          <TopicReaders explanation={explanation} />
        </>
      )}
    </Loaded>
  )
}
