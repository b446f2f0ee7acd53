import { type GroupInfo, PUBLISH_ENDPOINT } from '@gomq/protocol/api/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call, HEALTH } from '../broker.js'
import { clusterTroubleOf, headlineOf } from '../headline.js'
import { QueueTable } from '../jobs/queue-table.js'
import { Failure, Heading, Loaded } from '../parts.js'
import { usePolled } from '../poll.js'
import { signedInUser } from '../session.js'
import { causesOf, countText, flowText, lastsText, pageUrl, sentenceOf, troubleOf } from '../words.js'
import { ArchiveLine } from './archive-line.js'
import { GroupTable } from './group-table.js'
import { RecentLines, useRecent } from './recent-lines.js'

/** Largest number of groups that are highlighted above the table because they need attention. */
const TROUBLED_MAX = 5
/** Largest number of groups in the table, which lists the worst ones first. */
const LISTED_MAX = 10
/** A disk that lasts a shorter time is highlighted. The alert `GomqDiskLastsDays` has the same limit. */
const DISK_WARNING_SEC = 14 * 86_400
/** Where the broker stores MQTT 3.1.1 messages that are beyond its limits. */
const REFUSED_TOPIC = 'dead/mqtt/refused'

/** Shows whether programs can publish and consume now, and which groups need help. */
export function OverviewPage(): JSX.Element {
  const health = usePolled(HEALTH)
  const groups = usePolled(call('listGroups', { limit: 1000 }))
  const queues = usePolled(call('listQueues', { limit: LISTED_MAX })).answer?.items ?? []
  const cluster = usePolled(call('getCluster', {}))
  const [hasMore, setMore] = useState(false)
  const recent = useRecent('15m')
  const { publishes, reason, diskLastsSec } = health.answer ?? {}
  const troubled = worstFirst(groups.answer?.items ?? []).filter((group) => troubleOf(group, Date.now()) !== undefined)
  const clusterTrouble = cluster.answer && clusterTroubleOf(cluster.answer)
  return (
    <>
      <Heading title="Overview">{headlineOf(health, groups, cluster, Date.now())}</Heading>
      <Failure error={health.error ?? (cluster.error?.isForbidden ? undefined : cluster.error)} />
      {health.answer !== undefined && !health.isOld && publishes === undefined && (
        <p class="sub">
          {flowText(recent?.series.publishedPerSec.at(-1), recent?.series.deliveredPerSec.at(-1))}{' '}
          <a href={pageUrl('topics', '#')}>Watch or publish</a>
          {diskLastsSec !== undefined && (
            <span class={diskLastsSec < DISK_WARNING_SEC ? 'warn' : undefined}>
              {' · '}
              {lastsText(diskLastsSec)} <a href={pageUrl('disk')}>What fills it</a>
            </span>
          )}
        </p>
      )}
      <ArchiveLine />
      {publishes !== undefined ? (
        <div class="need" role="alert">
          {reason === undefined ? 'The log of the broker says why.' : sentenceOf(reason)}
        </div>
      ) : (
        clusterTrouble && (
          <div class="need" role="alert">
            <div>{clusterTrouble}</div>
            <a class="button" href={pageUrl('cluster')}>
              Look at the cluster
            </a>
          </div>
        )
      )}
      {queues.length > 0 && (
        <>
          <h2>Queues</h2>
          <QueueTable queues={queues} />
        </>
      )}
      {troubled.slice(0, TROUBLED_MAX).map((group) => (
        <TroubledGroup key={group.name} group={group} />
      ))}
      {troubled.length > TROUBLED_MAX && (
        <>
          <p class="buttons">
            <button type="button" aria-expanded={hasMore} onClick={() => setMore(!hasMore)}>
              {moreText(troubled.length - TROUBLED_MAX)}
            </button>
          </p>
          {hasMore && <GroupTable groups={troubled.slice(TROUBLED_MAX)} />}
        </>
      )}
      <RefusedMessages />
      {cluster.answer !== undefined && groups.answer?.items.length === 0 && <FirstMessage />}
      {recent !== undefined && <RecentLines recent={recent} />}
      <h2>Consumer groups</h2>
      <Loaded from={groups}>
        {({ items, next }) => (
          <>
            <GroupTable groups={worstFirst(items).slice(0, LISTED_MAX)} />
            {items.length > LISTED_MAX && (
              <p>
                <a href={pageUrl('groups')}>All groups</a>
                {next !== undefined && `. This page looks at the first ${countText(items.length)} by name.`}
              </p>
            )}
          </>
        )}
      </Loaded>
    </>
  )
}

/** `1 more group needs you`, `12 more groups need you`. */
function moreText(count: number): string {
  return `${countText(count)} more ${count === 1 ? 'group needs' : 'groups need'} you`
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

/** A group that needs an operator's attention. */
function TroubledGroup({ group }: { readonly group: GroupInfo }): JSX.Element {
  return (
    <div class="need">
      <div>
        <a href={pageUrl('groups', group.name)}>
          <strong>{group.name}</strong>
        </a>{' '}
        {troubleOf(group, Date.now())}.{group.dead > 0 && <MainCause name={group.name} />}
      </div>
      <a class="button" href={pageUrl('groups', group.name)} aria-label={`Look at it: ${group.name}`}>
        Look at it
      </a>
    </div>
  )
}

/** The most frequent error of the dead messages of a group. */
function MainCause({ name }: { readonly name: string }): JSX.Element | null {
  const dead = usePolled(call('listDeadLetters', { name, limit: 100 }), 10_000)
  const [main] = causesOf(dead.answer?.items ?? [])
  return main === undefined ? null : (
    <p class="dim">
      <q>{main.cause}</q>
    </p>
  )
}
