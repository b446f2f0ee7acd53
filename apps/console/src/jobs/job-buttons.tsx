import type { JobInfo } from '@gomq/api'
import { isJobEnd } from '@gomq/protocol'
import type { JSX } from 'preact'
import { Change } from '../parts/change.js'
import { usePermissions } from '../permissions.js'
import { EraseButton } from '../topics/erase-messages.js'
import { groupUrl } from '../words.js'
import { RUN_STATES } from './job-words.js'

/** The changes that fit the state of a job. An open job is cancelled, and one that has finished is removed. */
export function JobButtons(props: { readonly job: JobInfo; readonly hasSteps?: boolean }): JSX.Element {
  const { job, hasSteps } = props
  const { id, state, group, queue, topic, offset, children } = job
  const { mayAdminister } = usePermissions(topic)
  return (
    <>
      {state === 'dead' && (
        <Change
          isMain
          label="Retry"
          confirmation="Retry this job and reset its attempts?"
          operation="retryJob"
          input={{ id }}
          done={() => 'The job is retried.'}
        />
      )}
      {state === 'dead' && (job.checkpoint !== undefined || hasSteps) && (
        <Change
          label="Start over"
          confirmation="Clear its checkpoint and retry? Finished steps run again."
          operation="retryJob"
          input={{ id, clearCheckpoint: true }}
          done={() => 'The job is retried from the beginning.'}
        />
      )}
      {RUN_STATES.includes(state) && (
        <Change
          label="Run now"
          confirmation="Run it now?"
          operation="runJob"
          input={{ id }}
          done={() => 'The job is queued.'}
        />
      )}
      {isJobEnd(state) ? (
        <Change
          key="remove"
          label="Remove"
          confirmation="Remove it permanently, with its result?"
          operation="removeJob"
          input={{ id }}
          done={() => 'The job is removed.'}
          onDone={() => location.replace(groupUrl(group))}
        />
      ) : (
        <Change
          key="cancel"
          label="Cancel"
          confirmation={`Cancel it, even if it is running?${children > 0 ? ' Its children are not cancelled.' : ''}`}
          operation="cancelJob"
          input={{ id }}
          done={({ isCancelled }) => (isCancelled ? 'The job is cancelled.' : 'The job had already finished.')}
        />
      )}
      {children > 0 && state !== 'done' && (
        <Change
          label="Cancel flow"
          confirmation="Cancel it and its descendants, even running ones? Those that another parent needs go on."
          operation="cancelJob"
          input={{ id, children: true }}
          done={({ isCancelled }) => (isCancelled ? 'The flow is cancelled.' : 'The flow had already finished.')}
        />
      )}
      {children > 0 && isJobEnd(state) && (
        <Change
          label="Remove flow"
          confirmation="Remove it and its descendants permanently? Those that another parent needs stay."
          operation="removeJob"
          input={{ id, children: true }}
          done={() => 'The flow is removed.'}
          onDone={() => location.replace(groupUrl(group))}
        />
      )}
      {mayAdminister && (
        <EraseButton
          query={{ filter: queue == null ? topic : group, offsets: [offset] }}
          onDone={() => location.replace(groupUrl(group))}
        />
      )}
    </>
  )
}
