import type { JSX } from 'preact'
import { call } from '../broker.js'
import type { JobFilter } from '../jobs/job-filter.js'
import { jobsText } from '../jobs/job-words.js'
import { usePolled } from '../poll.js'
import { inPlace, useFrozen } from '../steady.js'
import { commonCauseText, groupUrl } from '../words.js'

/** Number of errors that are shown. */
const CAUSES_MAX = 5

/** The most frequent errors of a queue's dead jobs. Each leads to the list of its jobs. */
export function JobErrors({ group, filter }: { readonly group: string; readonly filter: JobFilter }): JSX.Element {
  const { answer } = usePolled(call('getDeadCauses', { name: group }), 5000)
  const causes = answer?.causes.slice(0, CAUSES_MAX) ?? []
  const others = causes.reduce((rest, { count }) => rest - count, answer?.count ?? 0)
  const [held, area] = useFrozen(causes)
  return (
    <section class="panel status errors" aria-label="Errors" {...area}>
      <h2>Why jobs died</h2>
      {inPlace(held, causes, ({ kind }) => kind).map((cause) => (
        <a
          key={cause.kind}
          class={causes.includes(cause) ? undefined : 'gone'}
          // An address cannot name the empty kind, and would lead to all dead jobs.
          {...(cause.kind === '' ? {} : { href: groupUrl(group, { state: 'dead', errorKind: cause.kind }) })}
          aria-current={cause.kind === filter.errorKind ? 'true' : undefined}
        >
          <strong>{jobsText(cause.count)}</strong> <q>{commonCauseText(cause)}</q>
        </a>
      ))}
      {others > 0 && <p class="dim">And {jobsText(others)} with other errors.</p>}
    </section>
  )
}
