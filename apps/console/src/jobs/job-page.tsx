import type { JobInfo } from '@gomq/api'
import { isJobEnd } from '@gomq/protocol'
import type { ComponentChildren, JSX } from 'preact'
import { ask, call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { type Fact, Facts, headerFacts, LongValue } from '../messages/message-value.js'
import { useFormButton } from '../parts/form-card.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { usePermissions } from '../permissions.js'
import { usePolled } from '../poll.js'
import { PublishForm } from '../topics/publish-form.js'
import { type Content, groupText, groupUrl, pageUrl, SHOWN_MAX } from '../words.js'
import { JobButtons } from './job-buttons.js'
import { JobChildren } from './job-children.js'
import { filterIn } from './job-filter.js'
import { JobFlow } from './job-flow.js'
import { AgainForm, CompleteForm } from './job-forms.js'
import { JobOutput } from './job-output.js'
import { JobSteps } from './job-steps.js'
import { StateMark } from './job-table.js'
import { JobWait } from './job-waits.js'
import { millisText, timingText } from './job-words.js'
import { NamedSteps, useSteps } from './named-steps.js'

interface JobProps {
  readonly id: string
  readonly query: Readonly<Record<string, string>>
}

/** One job: its state, its attempts, its value and result, its flow and its children. */
export function JobPage({ id, query }: JobProps): JSX.Element {
  const job = usePolled(call('getJob', { id, valueLength: SHOWN_MAX }))
  const steps = useSteps(id)
  const { state, queue, topic, encoding } = job.answer ?? {}
  const { mayPublish } = usePermissions(topic)
  const [retryButton, closeRetry] = useFormButton('Edit and retry')
  const [repeatButton, closeRepeat] = useFormButton('Repeat')
  const close = closeRetry ?? closeRepeat
  const hasPayload = mayPublish && queue != null && encoding !== undefined
  const [completeButton, closeComplete] = useFormButton('Complete')
  return (
    <>
      <header>
        <Heading title={`Job ${job.answer?.name ?? id}`} />
        {job.answer?.mayChange && (
          <div class="buttons">
            {hasPayload && state === 'dead' && !closeRepeat && retryButton}
            {hasPayload && isRepeatable(job.answer) && !closeRetry && repeatButton}
            {queue != null && state !== 'inWork' && !isJobEnd(job.answer.state) && completeButton}
            {!close && !closeComplete && <JobButtons job={job.answer} hasSteps={steps.total > 0} />}
          </div>
        )}
      </header>
      {close && <AgainForm id={id} isRetry={closeRetry !== undefined} onClose={close} />}
      {closeComplete && <CompleteForm id={id} onClose={closeComplete} />}
      <Loaded from={job}>
        {(known) => (
          <>
            <Details job={known} />
            <NamedSteps job={known} page={steps} />
            {(known.children > 0 || known.parents) && <JobFlow id={id} />}
            {known.children > 0 && <JobChildren parent={known} state={filterIn(query).state} />}
          </>
        )}
      </Loaded>
    </>
  )
}

function Details({ job }: { readonly job: JobInfo }): JSX.Element {
  const { id, group, queue, topic, offset, state, encoding, result } = job
  const history = usePolled(call('getMessageHistory', { topic, offset }))
  const whole = () => ask(call('getJob', { id }))
  return (
    <>
      <p class="sub">
        <StateMark state={state} /> {timingText(job, brokerNowMs())} · <a href={groupUrl(group)}>{groupText(group)}</a>
      </p>
      <JobWait job={job} />
      <div class="cols">
        <section>
          <h2>What happened</h2>
          <JobSteps job={job} history={history.answer} />
          {queue != null && <JobOutput id={id} />}
          {job.checkpoint !== undefined && (
            <>
              <h2>Checkpoint</h2>
              <LongValue
                content={checkpointOf(job)}
                fileName={`checkpoint-${id}`}
                whole={async () => checkpointOf(job)}
              />
            </>
          )}
          {result !== null && (
            <>
              <h2>Result</h2>
              <LongValue
                content={resultOf(job)}
                fileName={`result-${id}`}
                whole={async () => resultOf(await whole())}
              />
            </>
          )}
        </section>
        <section>
          <h2>Payload</h2>
          {encoding === undefined ? (
            <p class="dim">A policy or an operator has removed it.</p>
          ) : (
            <LongValue content={contentOf(job)} fileName={`job-${id}`} whole={async () => contentOf(await whole())} />
          )}
          <Facts facts={factsOf(job)} />
          {queue == null && history.answer?.gone === null && history.answer.deliverAt === null && (
            <PublishForm topic={topic} copyOf={offset} />
          )}
        </section>
      </div>
    </>
  )
}

function contentOf({ value, encoding = 'bad', length }: JobInfo): Content {
  return { value, encoding, length }
}

function checkpointOf({ checkpoint }: JobInfo): Content {
  return { value: checkpoint, encoding: 'json' }
}

function resultOf({ result, resultLength }: JobInfo): Content {
  return { value: result, encoding: 'json', length: resultLength }
}

function factsOf(job: JobInfo): Fact[] {
  const { id, group, queue, topic, kind, tenant, name, key, priority, attempt, durationMs, code, headers = {} } = job
  const facts: [string, ComponentChildren][] = [
    ['Id', <code class="copy">{id}</code>],
    ['Unique name', name],
    ['Topic', queue == null && <a href={pageUrl('topics', topic)}>{topic}</a>],
    ['Kind', kind && <a href={groupUrl(group, { kind })}>{kind}</a>],
    ['Tenant', tenant && <a href={groupUrl(group, { tenant })}>{tenant}</a>],
    ['Key', key],
    ['Priority', priority],
    ['Attempts', attempt],
    ['Duration', durationMs != null && millisText(durationMs)],
    ['Error code', code],
  ]
  return [...facts.filter(([, value]) => value), ...headerFacts(headers)]
}

/** The retry of a dead parent may be refused for its children. */
function isRepeatable({ state, children }: JobInfo): boolean {
  return isJobEnd(state) && (state !== 'dead' || children > 0)
}
