import type { JobInfo, JobListing } from '@gomq/api'
import type { ComponentChildren, JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { ask, call } from '../broker.js'
import { Failure } from '../parts/loaded.js'
import { usePlace } from '../place.js'
import { usePolled } from '../poll.js'
import type { RequestError } from '../request-error.js'
import { countText } from '../words.js'
import { totalOf } from './job-total.js'
import { jobsText, ROWS_MAX } from './job-words.js'

/** A search through at most this many jobs refreshes by itself, like other lists. */
const REFRESHED_JOBS_MAX = 5000
const REFRESH_MS = 2000

/** How far the search for one page has come. */
interface Search {
  /** Where the page begins; undefined: it is the first. */
  readonly from?: string | undefined
  readonly next?: string | undefined
  readonly jobs: readonly JobInfo[]
  readonly searched: number
  readonly stage: 'running' | 'stopped' | 'done'
  readonly error?: RequestError | undefined
}

/** One page of the jobs with an error, a key or a payload. The search goes on until the page is full, or the user stops it. */
export function JobSearch(props: {
  /** Must not change. */
  readonly input: JobListing
  readonly children: (jobs: readonly JobInfo[]) => ComponentChildren
}): JSX.Element {
  const [search, setSearch] = useSearch(props.input)
  const { from, next, jobs, searched, stage, error } = search
  const { queue, group, states, kind, tenant, since, until } = props.input
  const counts = usePolled(call('countJobs', { queue, group, states, kind, tenant, since, until }), 0).answer
  const total = counts && from === undefined && stage !== 'done' ? Math.max(searched, totalOf(counts)) : undefined
  const button = (label: string, then: Search) => (
    <button type="button" onClick={() => setSearch(then)}>
      {label}
    </button>
  )
  return (
    <>
      <p class="buttons searching">
        {stage === 'running'
          ? button('Stop', { ...search, stage: 'stopped' })
          : stage === 'stopped'
            ? button('Continue', { ...search, stage: 'running', error: undefined })
            : button('Search again', startAt(undefined))}
        {total !== undefined && <progress max={total} value={searched} aria-label="Search" />}
        <span class="dim">
          Searched {total === undefined ? jobsText(searched) : `${countText(searched)} of ${jobsText(total)}`}
          {stage === 'running' ? '…' : stage === 'stopped' || next !== undefined ? '. More may match.' : '.'}
        </span>
      </p>
      <Failure error={error} />
      {jobs.length > 0 || (stage === 'done' && from === undefined)
        ? props.children(jobs)
        : stage === 'done' && <p class="empty">No further job matches.</p>}
      <p class="buttons">
        {from !== undefined && button('First page', startAt(undefined))}
        {stage === 'done' && next !== undefined && button('Next page', startAt(next))}
      </p>
    </>
  )
}

function startAt(from: string | undefined): Search {
  return { from, next: from, jobs: [], searched: 0, stage: 'running' }
}

function useSearch(input: JobListing): [Search, (search: Search) => void] {
  const [from, setFrom] = usePlace<string | undefined>(call('listJobs', input).url, undefined)
  const [search, setSearch] = useState(startAt(from))
  useEffect(() => setFrom(search.from), [search.from])
  useEffect(() => {
    const abort = new AbortController()
    // An answer must not undo what the user has chosen meanwhile.
    const show = (found: Search) => setSearch((shown) => (shown === search ? found : shown))
    const step = async ({ from, next: after, ...before }: Search): Promise<Search> => {
      const request = call('listJobs', { ...input, after, limit: ROWS_MAX - before.jobs.length })
      const { items, next, searched = 0 } = await ask(request, { signal: abort.signal })
      const jobs = [...before.jobs, ...items]
      const stage = next === undefined || jobs.length === ROWS_MAX ? 'done' : 'running'
      return { from, next, jobs, searched: before.searched + searched, stage }
    }
    const repeat = async () => {
      let again = document.hidden ? { ...search } : startAt(search.from)
      while (again.stage === 'running' && again.searched <= REFRESHED_JOBS_MAX) again = await step(again)
      return again
    }
    let timer: ReturnType<typeof setTimeout> | undefined
    if (search.stage === 'running') step(search).then(show, (error) => show({ ...search, stage: 'stopped', error }))
    else if (search.stage === 'done' && search.searched <= REFRESHED_JOBS_MAX)
      timer = setTimeout(() => repeat().then(show, (error) => show({ ...search, error })), REFRESH_MS)
    return () => {
      abort.abort()
      clearTimeout(timer)
    }
  }, [search])
  return [search, setSearch]
}
