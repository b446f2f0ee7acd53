import type { GroupInfo } from '@gomq/protocol/api/internal'
import { QUEUES_PREFIX } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Consumers } from '../pages/consumers.js'
import { PauseButton, RemovalButtons } from '../pages/group-buttons.js'
import { GroupHistory } from '../pages/group-history.js'
import { GroupSettings } from '../pages/group-settings.js'
import { GroupTenants } from '../pages/group-tenants.js'
import { GroupTroubles } from '../pages/group-troubles.js'
import { Heading, Loaded } from '../parts.js'
import { usePolled } from '../poll.js'
import { countText, groupUrl } from '../words.js'
import { filterIn } from './job-filter.js'
import { AddForm, useFormButton } from './job-forms.js'
import { JobList } from './job-list.js'
import { QueueWaits } from './job-waits.js'

const VIEWS = [
  [undefined, 'Jobs'],
  ['charts', 'Charts'],
  ['tenants', 'Tenants'],
  ['workers', 'Workers'],
  ['settings', 'Settings'],
] as const

/** One queue. Only the view that is open asks the broker for its data. */
export function QueuePage(props: {
  readonly name: string
  readonly query: Readonly<Record<string, string>>
}): JSX.Element {
  const { name, query } = props
  const groupName = QUEUES_PREFIX + name
  const groups = usePolled(call('listGroups', { name: groupName }))
  const filter = filterIn(query)
  const counts = usePolled(call('countJobs', { queue: name, since: filter.since, until: filter.until }))
  const [button, close] = useFormButton('Enqueue a job')
  const group = groups.answer?.items[0]
  const view = VIEWS.find(([known]) => known === query['view'])?.[0]
  return (
    <>
      <header>
        <Heading title={name} />
        {group?.mayChange && (
          <div class="buttons">
            {button}
            <PauseButton group={group} onDone={groups.refresh} />
          </div>
        )}
      </header>
      {close && <AddForm queue={name} onClose={close} />}
      <Loaded from={groups}>
        {() =>
          group !== undefined && (
            <>
              <p class="sub">{aboutText(group)}</p>
              <QueueWaits waits={group.waits} />
              <GroupTroubles group={group} />
              <div class="tabs">
                {VIEWS.filter(([one]) => one !== 'tenants' || group.tenants).map(([one, label]) => (
                  <a key={label} href={groupUrl(groupName, { view: one })} aria-current={one === view || undefined}>
                    {label}
                  </a>
                ))}
              </div>
              {view === undefined && (
                <Loaded from={counts}>
                  {(known) => <JobList group={groupName} counts={known} filter={filter} onDone={counts.refresh} />}
                </Loaded>
              )}
              {view === 'charts' && <GroupHistory name={groupName} />}
              {view === 'tenants' && <GroupTenants group={group} />}
              {view === 'workers' && <Consumers group={group} />}
              {view === 'settings' && (
                <>
                  <GroupSettings group={group} onDone={groups.refresh} />
                  {group.mayChange && (
                    <>
                      <h2>Purge or delete</h2>
                      <div class="buttons">
                        <RemovalButtons group={group} onDone={groups.refresh} />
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

function aboutText({ members, isPaused }: GroupInfo): string {
  const workers = members === 0 ? 'no worker' : members === 1 ? 'one worker' : `${countText(members)} workers`
  return `A ${isPaused ? 'paused ' : ''}queue with ${workers}.`
}
