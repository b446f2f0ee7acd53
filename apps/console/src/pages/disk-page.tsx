import type { DiskShare } from '@gomq/api'
import { isOfQueue, RESULTS_PREFIX } from '@gomq/protocol'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import type { JobState } from '../jobs/job-words.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { Moment } from '../parts/moment.js'
import { type Column, Table } from '../parts/table.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { EraseOffer } from '../topics/erase-messages.js'
import { bytesText, countText, groupText, groupUrl, lastsText, pageUrl } from '../words.js'
import { Erasures } from './erasures.js'

/** For each keeper: its words, which the name follows; the action that frees the space; the page of that action. */
const KEEPERS: Readonly<Record<DiskShare['keeper'], readonly [string, string, string?]>> = {
  noPolicy: ['No policy for', 'Set a policy', 'policies'],
  policy: ['The policy', 'Lower its limits', 'policies'],
  group: ['The lag of the group', 'Start consumers, or purge', 'groups'],
  subscription: ['The lag of the subscription', 'Connect its client, or delete it', 'clients'],
  retries: ['Retries of', 'Retry or purge', 'groups'],
  deadLetters: ['Dead letters of', 'Redrive or discard', 'groups'],
  delayed: ['Delayed messages', 'Deliver or cancel', 'schedules'],
  results: ['Job results and output', 'Remove jobs, or keep fewer'],
  retained: ['Retained messages', 'Delete the topic', 'topics'],
  removed: ['Removed, not cleaned yet', 'Wait for the cleaner'],
}

/** The same for the jobs of a queue, with the state of the list that has the action. */
const JOB_KEEPERS: Readonly<Partial<Record<DiskShare['keeper'], readonly [string, string, JobState?]>>> = {
  group: ['Jobs', 'Remove jobs, or keep fewer'],
  retries: ['Retrying jobs', 'Run or remove them', 'retrying'],
  deadLetters: ['Dead jobs', 'Retry or remove them', 'dead'],
  delayed: ['Delayed and blocked jobs', 'Run or remove them', 'delayed'],
  results: ['Job results and output', 'Remove jobs, or keep fewer'],
}

/** The queue or group whose jobs a topic stores; undefined: it is a topic of users. */
function ownerOf(topic: string): string | undefined {
  if (topic.startsWith(RESULTS_PREFIX)) return topic.slice(RESULTS_PREFIX.length)
  return isOfQueue(topic) ? topic : undefined
}

const SIZE: Column<DiskShare> = { head: 'Size', isNumber: true, cell: ({ bytes }) => bytesText(bytes) }
const KEEPER: Column<DiskShare> = {
  head: 'Kept by',
  cell: ({ keeper, name, clientId, topic }) =>
    (ownerOf(topic) && JOB_KEEPERS[keeper]?.[0]) ?? (
      <>
        {isOfQueue(name ?? '') ? 'The jobs of' : KEEPERS[keeper][0]}{' '}
        {name !== null ? <code>{groupText(name)}</code> : !/^(delayed|retained|removed)/.test(keeper) && '…'}
        {clientId && ` of ${clientId}`}
      </>
    ),
}
const TOPIC: Column<DiskShare> = {
  head: 'Queue or topic',
  cell: ({ topic, topics }) => (
    <>
      <a href={ownerOf(topic) ? groupUrl(ownerOf(topic)!) : pageUrl('topics', topic)}>
        {groupText(ownerOf(topic) ?? topic)}
      </a>
      {topics > 1 && <span class="dim"> and {countText(topics - 1)} more</span>}
    </>
  ),
}

/** What fills the disk: by what keeps the messages, and by topic. */
export function DiskPage(): JSX.Element {
  const usage = usePolled(call('getDiskUsage', {}), 5000)
  const { mayMonitor } = usePermissions()
  const keyOf = (share: DiskShare) => JSON.stringify([share.keeper, share.name, share.clientId, share.topic])
  return (
    <>
      <Heading title="Disk" />
      <Loaded from={usage}>
        {({ bytes, ownBytes, freeBytes, lastsSec, countedAt, isComplete, keepers, topics }) => (
          <>
            <p class="sub">
              Queues and topics take {bytesText(bytes)}
              {ownBytes !== null && `, and the broker's own records ${bytesText(ownBytes)}`}.{' '}
              {freeBytes !== null && `${bytesText(freeBytes)} are free. `}
              {lastsSec !== null && `${lastsText(lastsSec)} `}
              Counted at <Moment at={countedAt} />.{' '}
              {!isComplete && <span class="warn">Part of the log is not counted.</span>}
            </p>
            <Table
              label="What keeps messages"
              entries={keepers}
              keyOf={keyOf}
              empty="Nothing is stored."
              columns={[KEEPER, TOPIC, SIZE, { head: 'To free it', cell: remedyOf }]}
            />
            {topics.length > 0 && <h2>The largest queues and topics</h2>}
            <Table label="The largest topics" entries={topics} keyOf={keyOf} columns={[TOPIC, KEEPER, SIZE]} />
          </>
        )}
      </Loaded>
      <EraseOffer />
      {mayMonitor && <Erasures />}
    </>
  )
}

function remedyOf({ keeper, name, topic }: DiskShare): JSX.Element | string {
  const [owner, ofJobs] = [ownerOf(topic), JOB_KEEPERS[keeper]]
  if (owner && ofJobs) return <a href={groupUrl(owner, { state: ofJobs[2] })}>{ofJobs[1]}</a>
  const [, action, page] = KEEPERS[keeper]
  if (page === undefined) return action
  const part = page === 'groups' ? name : page === 'topics' ? topic : null
  return <a href={part === null ? pageUrl(page) : pageUrl(page, part)}>{action}</a>
}
