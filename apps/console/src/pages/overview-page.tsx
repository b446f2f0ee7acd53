import { type GroupInfo, PUBLISH_ENDPOINT, type QueueInfo, type Trouble } from '@gomq/protocol/api/internal'
import { isOfQueue } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { call, HEALTH } from '../broker.js'
import { headlineOf } from '../headline.js'
import { QueueTable } from '../jobs/queue-table.js'
import { Failure, Heading, Loaded } from '../parts.js'
import { usePolled } from '../poll.js'
import { signedInUser } from '../session.js'
import { countText, flowText, lastsText, pageUrl } from '../words.js'
import { ArchiveLine } from './archive-line.js'
import { GroupTable } from './group-table.js'
import { RecentLines, useRecent } from './recent-lines.js'
import { TroubleCards } from './trouble-cards.js'

/** Largest number of rows in the tables of queues and of groups, which list the worst ones first. */
const LISTED_MAX = 10
/** Where the broker stores MQTT 3.1.1 messages that are beyond its limits. */
const REFUSED_TOPIC = 'dead/mqtt/refused'

/** Shows whether programs can publish and consume now, the jobs of the queues, and what needs help. */
export function OverviewPage(): JSX.Element {
  const health = usePolled(HEALTH)
  const known = usePolled(call('getTroubles', {}))
  const queues = usePolled(call('listQueues', {}))
  const groups = usePolled(call('listGroups', { limit: 1000 }))
  const recent = useRecent('15m')
  const { publishes, diskLastsSec } = health.answer ?? {}
  const troubles = known.answer?.troubles ?? []
  const others = worstFirst(groups.answer?.items.filter(({ name }) => !isOfQueue(name)) ?? [])
  return (
    <>
      <Heading title="Overview">{headlineOf(health, known)}</Heading>
      <Failure error={health.error ?? known.error} />
      {health.answer !== undefined && !health.isOld && publishes === undefined && (
        <p class="sub">
          {flowText(recent?.series.publishedPerSec.at(-1), recent?.series.deliveredPerSec.at(-1))}{' '}
          <a href={pageUrl('topics', '#')}>Watch or publish</a>
          {diskLastsSec !== undefined && (
            <>
              {' · '}
              {lastsText(diskLastsSec)} <a href={pageUrl('disk')}>What fills it</a>
            </>
          )}
        </p>
      )}
      <ArchiveLine />
      <TroubleCards troubles={troubles.filter(({ group }) => group === null)} />
      {queues.answer !== undefined && queues.answer.items.length > 0 && (
        <>
          <h2>Queues</h2>
          <QueueTable queues={neediestQueues(queues.answer.items, troubles)} />
          <All page="queues" count={queues.answer.items.length} next={queues.answer.next} />
        </>
      )}
      <TroubleCards troubles={troubles.filter(({ group }) => group !== null)} />
      <RefusedMessages />
      {known.answer?.isLimited === false && groups.answer?.items.length === 0 && <FirstMessage />}
      {recent !== undefined && <RecentLines recent={recent} />}
      <h2>Consumer groups</h2>
      <Loaded from={groups}>
        {({ next }) => (
          <>
            <GroupTable groups={others.slice(0, LISTED_MAX)} />
            <All page="groups" count={others.length} next={next} />
          </>
        )}
      </Loaded>
    </>
  )
}

/** Leads to the whole list, if the table lacks some of it. */
function All(props: {
  readonly page: 'queues' | 'groups'
  readonly count: number
  readonly next: string | undefined
}): JSX.Element | null {
  const { page, count, next } = props
  if (count <= LISTED_MAX && next === undefined) return null
  return (
    <p>
      <a href={pageUrl(page)}>All {page}</a>
      {next !== undefined && `. This table covers only the first ${countText(count)} by name.`}
    </p>
  )
}

/** The queues with a trouble, then those with the most queued jobs. They stay sorted by name, so that no row jumps. */
function neediestQueues(queues: readonly QueueInfo[], troubles: readonly Trouble[]): QueueInfo[] {
  const troubled = new Set(troubles.map(({ group }) => group))
  const listed = [...queues]
    .sort((a, b) => Number(troubled.has(b.group)) - Number(troubled.has(a.group)) || b.counts.queued - a.counts.queued)
    .slice(0, LISTED_MAX)
  return queues.filter((queue) => listed.includes(queue))
}

/** Sorts groups by their number of dead messages, then by the age of their oldest waiting message. */
function worstFirst(groups: readonly GroupInfo[]): GroupInfo[] {
  return [...groups].sort((a, b) => b.dead - a.dead || b.lagSec - a.lagSec || b.waiting - a.waiting)
}

/** A command that publishes a message, while the broker has none. */
function FirstMessage(): JSX.Element | null {
  const levels = usePolled(call('listTopicLevels', { limit: 1 }))
  if (levels.answer?.items.length !== 0) return null
  const user = signedInUser()
  const login = user === undefined ? '' : `-u '${user.replaceAll("'", "'\\''")}' `
  return (
    <>
      <h2>No message is stored yet. Publish the first one:</h2>
      <pre class="copy">
        {`curl ${login}${new URL(`.${PUBLISH_ENDPOINT.path}`, location.href)} -H 'content-type: application/json' -d '{"topic": "hello", "body": "world"}'`}
      </pre>
    </>
  )
}

/** Leads to the MQTT messages that were refused, if there are any and the user may read them. */
function RefusedMessages(): JSX.Element | null {
  const levels = usePolled(call('listTopicLevels', { under: 'dead/mqtt/' }), 10_000)
  if (!levels.answer?.items.some(({ topic }) => topic === REFUSED_TOPIC)) return null
  return (
    <p>
      MQTT messages that were too large or had too many topic levels are in{' '}
      <a href={pageUrl('topics', REFUSED_TOPIC)}>{REFUSED_TOPIC}</a>.
    </p>
  )
}
