import { type GroupInfo, PUBLISH_ENDPOINT } from '@gomq/api'
import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useRef, useState } from 'preact/hooks'
import { call, HEALTH } from '../broker.js'
import { OverviewCharts, useRecent } from '../charts/overview-charts.js'
import { ClientsLine, useClientSummary } from '../clients/clients-line.js'
import { brokerNowMs } from '../clock.js'
import { GroupTable } from '../groups/group-table.js'
import { missesQos0 } from '../groups/missed-qos0.js'
import { headlineOf } from '../headline.js'
import { Heading } from '../parts/heading.js'
import { Failure } from '../parts/loaded.js'
import { usePolled } from '../poll.js'
import { withHeldQueues } from '../queues/health.js'
import { useQueueRows } from '../queues/queue-rows.js'
import { QueueTable } from '../queues/queue-table.js'
import { signedInUser } from '../session.js'
import { countText, lastsText, pageUrl } from '../words.js'
import { AlertCards } from './alert-cards.js'
import { ArchiveLine } from './archive-line.js'
import { Named } from './named.js'

/** Largest number of rows in the tables of queues and of groups, which list the worst ones first. */
const LISTED_MAX = 10
/** Where the broker stores MQTT 3.1.1 messages that are beyond its limits. */
const REFUSED_TOPIC = 'dead/mqtt/refused'

/** Shows whether programs can publish and consume now, the jobs of the queues, and what needs help. */
export function OverviewPage(): JSX.Element {
  const health = usePolled(HEALTH)
  const known = usePolled(call('getTroubles', {}))
  const rows = useQueueRows(known.answer?.troubles)
  const queues = rows.answer ?? []
  const groups = usePolled(call('listGroups', { limit: 1000 }))
  const clients = useClientSummary()
  const recent = useRecent('15m')
  const { publishes, diskLastsSec } = health.answer ?? {}
  const needs = known.answer && withHeldQueues(known.answer, queues)
  const others = worstFirst(groups.answer?.items.filter(({ name }) => !isOfQueue(name)) ?? [])
  const missing = others.filter((group) => missesQos0(group, brokerNowMs()))
  // Alerts that come and go, and lines that wrap, must not move the queues while the mouse points at one.
  const cards = useRef<HTMLDivElement>(null)
  const [frozenPx, setFrozenPx] = useState<number>()
  return (
    <>
      <Heading title="Overview">
        {headlineOf(health, { ...known, answer: needs }, rows, clients, missing.length)}
      </Heading>
      <Failure error={health.error ?? known.error ?? rows.error ?? groups.error} />
      <div
        ref={cards}
        class="held"
        style={{ height: frozenPx === undefined || queues.length === 0 ? 'auto' : `${frozenPx}px` }}
      >
        <div class="glance">
          <ClientsLine summary={clients} />
          <Named
            label={`${missing.length === 1 ? 'Misses' : 'Miss'} QoS 0 messages`}
            links={missing.slice(0, LISTED_MAX).map(({ name }) => [name, pageUrl('groups', name)])}
            count={missing.length}
          />
          {!health.isOld && publishes === undefined && diskLastsSec !== undefined && (
            <p class="sub">
              <a href={pageUrl('disk')}>{lastsText(diskLastsSec)}</a>
            </p>
          )}
          <ArchiveLine />
        </div>
        <AlertCards troubles={needs?.troubles ?? []} />
      </div>
      <RefusedMessages />
      {known.answer?.isLimited === false && groups.answer?.items.length === 0 && <FirstMessage />}
      <OverviewCharts recent={recent} hasQueues={queues.length > 0}>
        {known.answer !== undefined && queues.length > 0 && (
          <>
            <div class="title">
              <h2>Queues</h2>
              {queues.length > LISTED_MAX && <a href={pageUrl('queues')}>All {countText(queues.length)} queues</a>}
            </div>
            <div
              onPointerEnter={() => setFrozenPx(cards.current?.getBoundingClientRect().height)}
              onPointerLeave={() => setFrozenPx(undefined)}
            >
              <QueueTable queues={queues} rowsMax={LISTED_MAX} />
            </div>
          </>
        )}
        {others.length > 0 && (
          <>
            <div class="title">
              <h2>Consumer groups</h2>
              {(others.length > LISTED_MAX || groups.answer?.next) && <a href={pageUrl('groups')}>All groups</a>}
            </div>
            <GroupTable groups={others.slice(0, LISTED_MAX)} />
            {groups.answer?.next && (
              <p class="dim">This table covers only the first {countText(others.length)} by name.</p>
            )}
          </>
        )}
      </OverviewCharts>
    </>
  )
}

/** Sorts groups by their number of dead messages, then by the age of their oldest waiting message. */
function worstFirst(groups: readonly GroupInfo[]): GroupInfo[] {
  return [...groups].sort((a, b) => b.dead - a.dead || b.lagSec - a.lagSec || b.waiting - a.waiting)
}

/** Leads to the first job, and shows a command that publishes a message, while the broker has none. */
function FirstMessage(): JSX.Element | null {
  const levels = usePolled(call('listTopicLevels', { limit: 1 }))
  if (levels.answer?.items.length !== 0) return null
  const user = signedInUser()
  const login = user === undefined ? '' : `-u '${user.replaceAll("'", "'\\''")}' `
  return (
    <>
      <h2>Nothing is stored yet</h2>
      <p class="sub">
        <a href={pageUrl('queues')}>Begin with a job in a queue</a>, or publish a message:
      </p>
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
