import { queueOf } from '@gomq/protocol'
import type { JSX } from 'preact'
import { ClientPage } from './clients/client-page.js'
import { ClientsPage } from './clients/clients-page.js'
import { GroupPage } from './groups/group-page.js'
import { GroupsPage } from './groups/groups-page.js'
import { JobPage } from './jobs/job-page.js'
import { JobsPage } from './jobs/jobs-page.js'
import { MessagePage } from './messages/message-page.js'
import { MessagesPage } from './messages/messages-page.js'
import { ClusterPage } from './pages/cluster-page.js'
import { DiskPage } from './pages/disk-page.js'
import { OverviewPage } from './pages/overview-page.js'
import { QueuePage } from './queues/queue-page.js'
import { QueuesPage } from './queues/queues-page.js'
import { SchedulesPage } from './schedules/schedules-page.js'
import { PoliciesPage } from './topics/policies-page.js'
import { TopicPage } from './topics/topic-page.js'
import { TopicsPage } from './topics/topics-page.js'
import { RolesPage } from './users/roles-page.js'
import { TokensPage } from './users/tokens-page.js'
import { UsersPage } from './users/users-page.js'
import { partsOfUrl, queryOfUrl } from './words.js'

/** The page at an address. The overview does not load this module, so that the first page stays small. */
export function pageAt(hash: string): JSX.Element {
  const [page, first, second] = partsOfUrl(hash)
  const query = queryOfUrl(hash)
  const queuePage = (name: string) => <QueuePage key={name} name={name} query={query} />
  switch (page) {
    case 'queues':
      return first === undefined ? <QueuesPage /> : queuePage(first)
    case 'jobs':
      return first === undefined ? <JobsPage query={query} /> : <JobPage key={first} id={first} query={query} />
    case 'topics':
      return first === undefined ? <TopicsPage /> : <TopicPage key={first} topic={first} />
    case 'messages':
      if (first === undefined || second === undefined) return <MessagesPage key={hash} query={query} />
      return <MessagePage key={`${first} ${second}`} topic={first} offset={Number(second)} />
    case 'groups': {
      if (first === undefined) return <GroupsPage />
      const queue = queueOf(first)
      return queue === undefined ? <GroupPage key={first} name={first} query={query} /> : queuePage(queue)
    }
    case 'schedules':
      return <SchedulesPage key={hash} query={query} />
    case 'clients':
      return first === undefined ? (
        <ClientsPage key={hash} query={query} />
      ) : (
        <ClientPage key={first} clientId={first} />
      )
    case 'policies':
      return <PoliciesPage />
    case 'disk':
      return <DiskPage />
    case 'users':
      return <UsersPage />
    case 'roles':
      return <RolesPage />
    case 'tokens':
      return <TokensPage />
    case 'cluster':
      return <ClusterPage />
    default:
      return <OverviewPage />
  }
}
