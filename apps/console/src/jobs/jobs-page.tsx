import type { JSX } from 'preact'
import { call } from '../broker.js'
import { Heading, Loaded } from '../parts.js'
import { usePolled } from '../poll.js'
import { filterIn, listUrl } from './job-filter.js'
import { JobList } from './job-list.js'

/** The jobs of all queues that the user may see. */
export function JobsPage({ query }: { readonly query: Readonly<Record<string, string>> }): JSX.Element {
  const filter = { ...filterIn(query), queue: query['queue'] || undefined }
  const { queue, since, until } = filter
  const counts = usePolled(call('countJobs', { queue, since, until }))
  return (
    <>
      <header>
        <Heading title="Jobs" />
        {queue !== undefined && <a href={listUrl(undefined, { ...filter, queue: undefined })}>Show all queues</a>}
      </header>
      <Loaded from={counts}>
        {(answer) => <JobList group={undefined} counts={answer} filter={filter} onDone={counts.refresh} />}
      </Loaded>
    </>
  )
}
