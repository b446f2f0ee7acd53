import {
  LIVE_NOTE,
  type LiveTopicInfo,
  lastValueText,
  liveFacts,
  type NearTopic,
  nearTopicText,
  publisherText,
  type TopicExplanation,
  type TopicPublisher,
  topicText,
} from '@gomq/api'
import type { JSX } from 'preact'
import { Facts } from '../messages/message-value.js'
import { Moment } from '../parts/moment.js'
import { type Column, Table } from '../parts/table.js'
import { AMOUNT_WORDS, countText, pageUrl } from '../words.js'

const LAST: Column<{ readonly lastAt: number }> = { head: 'Last message', cell: ({ lastAt }) => <Moment at={lastAt} /> }
const VALUE: Column<LiveTopicInfo> = {
  head: 'Last value',
  cell: (live) => <code class="last-value">{lastValueText(live) ?? '–'}</code>,
}

const PUBLISHER_COLUMNS: readonly Column<TopicPublisher>[] = [{ head: 'Publisher', cell: publisherLink }, LAST]

/** The columns of a list of live topics. */
export const LIVE_TOPIC_COLUMNS: readonly Column<LiveTopicInfo>[] = [
  { head: 'Topic', cell: topicLink },
  VALUE,
  { head: 'Last publisher', cell: ({ publishers }) => publisherText(publishers[0]!) },
  LAST,
  { head: 'Rate of the topic', isNumber: true, cell: ({ perMinute }) => `${countText(perMinute)}/min` },
]

const NEAR_COLUMNS: readonly Column<NearTopic>[] = [
  { head: 'Similar topic', cell: topicLink },
  { head: 'Difference', cell: (near) => <span class="warn">{nearTopicText(near)}</span> },
  { head: 'Publisher', cell: ({ publishers }) => publisherLink(publishers[0]!) },
  VALUE,
  LAST,
]

/** Who has recently published to a topic, or to one with almost its name. */
export function TopicPublishers({ explanation }: { readonly explanation: TopicExplanation }): JSX.Element {
  const { live, nearTopics = [] } = explanation
  const publishers = live?.publishers ?? []
  return (
    <div class="readers">
      <Facts facts={liveFacts(explanation, AMOUNT_WORDS)} />
      <Table
        label="Publishers"
        columns={PUBLISHER_COLUMNS}
        entries={publishers}
        keyOf={(one) => publishers.indexOf(one)}
      />
      <Table label="Similar topics" columns={NEAR_COLUMNS} entries={nearTopics} keyOf={({ topic }) => topic} />
      <p class="sub">{LIVE_NOTE}</p>
    </div>
  )
}

function topicLink({ topic }: LiveTopicInfo): JSX.Element {
  return <a href={pageUrl('topics', topic)}>{topicText(topic)}</a>
}

function publisherLink(publisher: TopicPublisher): JSX.Element {
  const text = publisherText(publisher)
  return publisher.clientId ? <a href={pageUrl('clients', publisher.clientId)}>{text}</a> : <span>{text}</span>
}
