import type { JSX } from 'preact'
import { call } from '../broker.js'
import { usePolled } from '../poll.js'
import { causeText, groupUrl } from '../words.js'
import type { JobFilter } from './job-filter.js'
import { jobsText } from './job-words.js'

/** Number of errors that are shown. */
const CAUSES_MAX = 5

/** The most frequent errors of a queue's dead jobs. Each leads to the list of its jobs. */
export function JobErrors({
  group,
  filter,
}: {
  readonly group: string
  readonly filter: JobFilter
}): JSX.Element | null {
  const { answer } = usePolled(call('getDeadCauses', { name: group }), 5000)
  if (!answer?.causes.length) return null
  const causes = answer.causes.slice(0, CAUSES_MAX)
  const others = causes.reduce((rest, { count }) => rest - count, answer.count)
  return (
    <section class="need errors" aria-label="Errors">
      {causes.map(({ kind, count, messages }) => (
        <a
          key={kind}
          // An address cannot name the empty kind, and would lead to all dead jobs.
          {...(kind === '' ? {} : { href: groupUrl(group, { state: 'dead', errorKind: kind }) })}
          aria-current={kind === filter.errorKind ? 'true' : undefined}
        >
          <strong>{jobsText(count)}</strong> <q class="short">{causeText(messages[0]!)}</q>
        </a>
      ))}
      {others > 0 && <p class="dim">And {jobsText(others)} with other errors.</p>}
    </section>
  )
}
