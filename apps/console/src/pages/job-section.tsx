import type { JobInfo } from '@gomq/protocol/api/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { Change, Loaded } from '../parts.js'
import { usePolled } from '../poll.js'
import { pageUrl } from '../words.js'

const ENDS: readonly string[] = ['done', 'dead', 'cancelled']

/** The job that a message is, with the jobs that it waits for. */
export function JobSection({ job, onDone }: { readonly job: JobInfo; readonly onDone: () => void }): JSX.Element {
  const { id, group, progress, result, error } = job
  return (
    <>
      <h2>Job</h2>
      <p>
        Job <code>{id}</code> of <b>{group}</b> {stateWords(job)}.
      </p>
      {progress !== null && <pre>Progress: {JSON.stringify(progress, null, 2)}</pre>}
      {result !== null && <pre>Result: {JSON.stringify(result, null, 2)}</pre>}
      {error !== null && <p class="dim">{error}</p>}
      {!ENDS.includes(job.state) && (
        <div class="buttons">
          <Change
            label="Cancel the job"
            question="Cancel it, even if it is in progress?"
            operation="cancelJob"
            input={{ id }}
            done={({ isCancelled }) => (isCancelled ? 'It is cancelled.' : 'It had ended before.')}
            onDone={onDone}
          />
        </div>
      )}
      {job.children > 0 && <Children id={id} from={0} />}
    </>
  )
}

function Children({ id, from }: { readonly id: string; readonly from: number }): JSX.Element {
  const [showsMore, setShowsMore] = useState(false)
  const page = usePolled(call('getJobChildren', { id, from }))
  return (
    <Loaded from={page}>
      {({ children, next }) => (
        <>
          {children.map((child, i) => (
            <p key={i}>
              {child === null ? (
                `Child ${from + i + 1} is no longer kept`
              ) : (
                <>
                  <a href={pageUrl('messages', child.topic, child.offset)}>Child {from + i + 1}</a> {stateWords(child)}
                </>
              )}
              .
            </p>
          ))}
          {next !== null && showsMore && <Children id={id} from={next} />}
          {next !== null && !showsMore && (
            <button type="button" onClick={() => setShowsMore(true)}>
              More children
            </button>
          )}
        </>
      )}
    </Loaded>
  )
}

function stateWords({ state }: JobInfo): string {
  return state === 'blocked' ? 'waits for other jobs' : `is ${state === 'inWork' ? 'in progress' : state}`
}
