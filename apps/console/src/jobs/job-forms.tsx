import type { JobInfo } from '@gomq/api'
import { CONTENT_TYPE_HEADER, jobTraitsOf, MSGPACK_CONTENT_TYPE } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { DURATION, type Typed } from '../amounts.js'
import { call } from '../broker.js'
import { Change } from '../parts/change.js'
import { AmountField, Field } from '../parts/fields.js'
import { FormCard } from '../parts/form-card.js'
import { Loaded } from '../parts/loaded.js'
import { usePolled } from '../poll.js'
import { exactSpanText, pageUrl, withQuery } from '../words.js'
import { resultIn, storedBodyOf } from './value-draft.js'
import { useValueField } from './value-field.js'

interface FormProps {
  readonly onClose: () => void
}

/** Edits and retries a dead job of a queue, or repeats one that has finished. */
export function AgainForm(props: FormProps & { readonly id: string; readonly isRetry: boolean }): JSX.Element {
  const { id, isRetry, onClose } = props
  return (
    <Loaded from={usePolled(call('getJob', { id, raw: true }), 0)}>
      {(job) =>
        job.value == null ? (
          <p role="alert">Its payload is no longer stored.</p>
        ) : isRetry ? (
          <RetryForm job={job} onClose={onClose} />
        ) : (
          <AddForm queue={job.queue!} like={job} onClose={onClose} />
        )
      }
    </Loaded>
  )
}

function RetryForm({ job, onClose }: FormProps & { readonly job: JobInfo }): JSX.Element {
  const [field, body] = useValueField(storedBodyOf(job))
  return (
    <FormCard title="Edit and retry" fields={field} onClose={onClose}>
      <Change
        isSubmit
        label="Save and retry"
        isDisabled={body === undefined}
        confirmation="Replace the payload, reset the attempts and retry?"
        operation="updateJob"
        // With a time, the update also opens the job again.
        input={{ id: job.id, ...body, delayMs: 0 }}
        done={() => 'The job is retried with its new payload.'}
        onDone={onClose}
      />
    </FormCard>
  )
}

/** Makes a waiting job of a queue done, with a result. */
export function CompleteForm({ id, onClose }: FormProps & { readonly id: string }): JSX.Element {
  const [text, setText] = useState('')
  const given = resultIn(text)
  const error = given instanceof Error ? given.message : undefined
  const result = given instanceof Error ? undefined : given.result
  const shown = typeof result === 'string' ? `the text “${result}”` : `the JSON value ${text}`
  const field = (
    <Field label="Result" name="result" placeholder="text or JSON" value={text} error={error} onText={setText} />
  )
  return (
    <FormCard title="Complete the job" fields={field} onClose={onClose}>
      <Change
        isSubmit
        label="Mark as done"
        isDisabled={error !== undefined}
        confirmation={`Complete it ${text === '' ? 'without a result' : `with ${shown} as its result`}? Its handler will not run.`}
        operation="completeJob"
        input={{ id, result }}
        done={() => 'The job is done.'}
        onDone={onClose}
      />
    </FormCard>
  )
}

const NAMES = [
  ['kind', 'Kind'],
  ['tenant', 'Tenant'],
  ['key', 'Key'],
  ['unique', 'Unique name'],
] as const

/**
 * Adds a job to a queue, and opens its page.
 * @param props.queue  undefined: the user names a new queue, whose page then shows how to start a worker
 * @param props.like   a job to repeat, read with `raw`
 */
export function AddForm(props: FormProps & { readonly queue?: string; readonly like?: JobInfo }): JSX.Element {
  const { like, onClose } = props
  const [queue, setQueue] = useState(props.queue ?? '')
  const isNewQueue = props.queue === undefined
  const [field, body] = useValueField(like && storedBodyOf(like))
  const traits = jobTraitsOf(like?.topic ?? '')
  const [options, setOptions] = useState({ ...traits, key: like?.key, unique: like?.name ?? undefined })
  const [delay, setDelay] = useState<Typed>()
  const delayMs = typeof delay === 'number' ? delay : undefined
  const input = { queue, ...options, delayMs, ...body!, headers: { ...copiedHeaders(like), ...body?.headers } }
  const fields = (
    <>
      {isNewQueue && <Field label="Queue" name="queue" required placeholder="emails" value={queue} onText={setQueue} />}
      {field}
      {NAMES.map(([name, label]) => (
        <Field
          key={name}
          name={name}
          label={label}
          placeholder="none"
          value={options[name] ?? ''}
          onText={(text) => setOptions((before) => ({ ...before, [name]: text || undefined }))}
        />
      ))}
      <AmountField label="Delay" name="delayMs" unit={DURATION} placeholder="none" onChange={setDelay} />
    </>
  )
  const due = delayMs === undefined ? '' : `, due in ${exactSpanText(delayMs / 1000)}`
  return (
    <FormCard title={like ? 'Repeat as a new job' : 'New job'} fields={fields} onClose={onClose}>
      <Change
        isSubmit
        label="Enqueue"
        isDisabled={body === undefined || delay === 'invalid'}
        confirmation={`Enqueue this job in ${queue}${due}?${like?.children ? ' The new job has no children.' : ''}`}
        operation="addJob"
        input={input}
        done={({ isDuplicate }) =>
          isDuplicate ? 'Not enqueued: this job already has that unique name.' : 'The job is enqueued.'
        }
        onDone={({ id }) =>
          location.assign(isNewQueue ? withQuery(pageUrl('queues', queue), { view: 'workers' }) : pageUrl('jobs', id))
        }
      />
    </FormCard>
  )
}

/** The new job has a trace of its own, and its value may have another type. */
function copiedHeaders(job: JobInfo | undefined): Record<string, string> {
  const { traceparent: _, tracestate: __, ...headers }: Record<string, string> = job?.headers ?? {}
  if (headers[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE) delete headers[CONTENT_TYPE_HEADER]
  return headers
}
