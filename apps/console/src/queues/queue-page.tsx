import type { GroupInfo, GroupStats } from '@gomq/api'
import { QUEUES_PREFIX } from '@gomq/protocol'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Throughput } from '../charts/chart.js'
import { GroupHistory } from '../charts/group-history.js'
import { brokerNowMs } from '../clock.js'
import { Consumers } from '../groups/consumers.js'
import { PauseButton, RemovalButtons } from '../groups/group-buttons.js'
import { GroupTenants } from '../groups/group-tenants.js'
import { filterIn } from '../jobs/job-filter.js'
import { AddForm } from '../jobs/job-forms.js'
import { JobList } from '../jobs/job-list.js'
import { Mark } from '../mark.js'
import { useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { GroupSettings } from '../settings/group-settings.js'
import { countText, groupUrl, momentText } from '../words.js'
import { healthOf, type QueueFacts } from './health.js'
import { JobErrors } from './job-errors.js'
import { QueueStatus } from './queue-status.js'
import { WorkerExample } from './worker-example.js'

/** A queue that has finished no job for this long is idle, as in the list of queues. */
const RECENT_MS = 300_000

const VIEWS = [
  [undefined, 'Jobs'],
  ['charts', 'Charts'],
  ['tenants', 'Tenants'],
  ['workers', 'Workers'],
  ['settings', 'Settings'],
] as const

/** One queue. All that is above its jobs has a fixed height, so that new data moves no row. */
export function QueuePage(props: {
  readonly name: string
  readonly query: Readonly<Record<string, string>>
}): JSX.Element {
  const { name, query } = props
  const groupName = QUEUES_PREFIX + name
  const groups = usePolled(call('listGroups', { name: groupName }))
  const filter = filterIn(query)
  const [button, close] = useFormButton('Enqueue a job')
  const { mayPublish, mayAdminister } = usePermissions(groupName)
  const group = groups.answer?.items[0]
  // The broker does not tell a mere producer whether the queue exists.
  const isProducer = groups.error?.status === 404 && mayPublish && !mayAdminister
  const view = VIEWS.find(([known]) => known === query['view'])?.[0]
  const troubles = usePolled(call('getTroubles', { group: groupName })).answer?.troubles
  const stats = usePolled(call('getGroupStats', { name: groupName }), 5000).answer
  // The errors are those of all dead jobs, so their numbers would not fit a filtered list.
  const showsErrors =
    filter.state === 'dead' &&
    !(filter.since || filter.until || filter.text || filter.kind || filter.tenant || filter.key || filter.id)
  return (
    <>
      <header>
        <Heading title={name} />
        <p class="about">
          {group && troubles && (
            <>
              <Mark {...healthOf(factsOf(group, stats), troubles, brokerNowMs())} /> {aboutText(group)}
            </>
          )}
        </p>
        {(group || isProducer) && (
          <div class="buttons">
            {mayPublish && button}
            {group?.mayChange && <PauseButton group={group} />}
          </div>
        )}
      </header>
      {close && <AddForm queue={name} onClose={close} />}
      {isProducer && (
        <>
          <p class="sub">
            You may enqueue jobs here, and see your own. The queue does not exist yet, or you may not read it.
          </p>
          <JobList group={groupName} filter={filter} />
        </>
      )}
      <Loaded from={isProducer ? { ...groups, answer: { items: [] }, error: undefined } : groups}>
        {() =>
          group !== undefined && (
            <>
              <div class="tabs">
                {VIEWS.filter(([one]) => one !== 'tenants' || group.tenants).map(([one, label]) => (
                  <a key={label} href={groupUrl(groupName, { view: one })} aria-current={one === view || undefined}>
                    {label}
                  </a>
                ))}
              </div>
              {view === undefined && (
                <>
                  <div class="summary">
                    {showsErrors && group.dead > 0 ? (
                      <JobErrors group={groupName} filter={filter} />
                    ) : (
                      <QueueStatus queue={group} troubles={troubles ?? []} />
                    )}
                    <Throughput stats={stats} />
                  </div>
                  <JobList group={groupName} filter={filter} />
                </>
              )}
              {view === 'charts' && <GroupHistory name={groupName} />}
              {view === 'tenants' && <GroupTenants group={group} tenant={filter.tenant} />}
              {view === 'workers' && <Consumers group={group} />}
              {view === 'workers' && group.members === 0 && <WorkerExample queue={name} />}
              {view === 'settings' && (
                <>
                  <GroupSettings group={group} />
                  {group.mayChange && (
                    <>
                      <h2>Purge or delete</h2>
                      <div class="buttons">
                        <RemovalButtons group={group} />
                      </div>
                    </>
                  )}
                </>
              )}
            </>
          )
        }
      </Loaded>
    </>
  )
}

function factsOf({ isPaused, pausedUntil, waits = [], dead }: GroupInfo, stats: GroupStats | undefined): QueueFacts {
  const donePerSec = stats?.series.donePerSec.filter((_, at) => stats.times[at]! > brokerNowMs() - RECENT_MS) ?? []
  return { isPaused: isPaused || pausedUntil !== undefined, waits, counts: { dead }, recent: { donePerSec } }
}

function aboutText({ members, pausedUntil }: GroupInfo): string {
  if (pausedUntil !== undefined) return `A worker has paused it until ${momentText(pausedUntil, brokerNowMs())}`
  return members === 0 ? 'No worker' : members === 1 ? 'One worker' : `${countText(members)} workers`
}
