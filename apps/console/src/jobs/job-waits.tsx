import type { JobInfo, JobWaitInfo, QueueWaitInfo } from '@gomq/api'
import { isDueWait } from '@gomq/protocol'
import type { JSX } from 'preact'
import { brokerNowMs } from '../clock.js'
import { Mark } from '../mark.js'
import { Change } from '../parts/change.js'
import { levelOf } from '../queues/health.js'
import { groupText, groupUrl, momentText, pageUrl, spanText } from '../words.js'
import { jobsText } from './job-words.js'

/** Why one job waits. A running job waits for nothing. */
export function JobWait({ job }: { readonly job: JobInfo }): JSX.Element | null {
  const { wait, group, mayChange = false } = job
  if (wait === undefined || wait.reason === 'running') return null
  return (
    <section class="card line" aria-label="Why it waits">
      <Mark level={levelOf(wait, brokerNowMs())} />
      <p>
        <strong>It waits for {wait.text}.</strong> It {ageText(wait)}
      </p>
      {/* The job's own buttons end the other waits. */}
      {(isDueWait(wait) || wait.heldBy) && <WaitRemedy {...{ group, wait, mayChange }} />}
    </section>
  )
}

/** `has waited for 5m.` */
export function ageText({ reason, since, until }: JobWaitInfo): string {
  const nowMs = brokerNowMs()
  const end = until === undefined ? '' : `, and waits until ${momentText(until, nowMs)}`
  return `has ${reason === 'running' ? 'run' : 'waited'} for ${spanText((nowMs - since) / 1000)}${end}.`
}

/** The button that ends a wait or leads to its cause. Where the console can do nothing, the advice of the broker. */
export function WaitRemedy(props: {
  readonly group: string
  readonly wait: JobWaitInfo & Pick<QueueWaitInfo, 'others'>
  readonly mayChange: boolean
}): JSX.Element | null {
  const { group, wait, mayChange } = props
  const { reason, tenant, kind, others, heldBy } = wait
  const link = (label: string, to: string | Record<string, string | undefined>) => (
    <a class="button" href={typeof to === 'string' ? to : groupUrl(group, to)}>
      {label}
    </a>
  )
  if (heldBy !== undefined) return link('Open the blocking job', pageUrl('jobs', heldBy))
  if (others === 'tenants') return link('See the tenants', { view: 'tenants' })
  if (kind !== undefined || others === 'kinds') return link('See these jobs', { state: 'queued', kind })
  switch (reason) {
    case 'disk':
      return link('See what fills it', pageUrl('disk'))
    case 'pause':
      return mayChange ? (
        <Change
          label={tenant === undefined ? 'Resume the queue' : 'Resume the tenant'}
          confirmation="Let the workers take these jobs again?"
          operation={tenant === undefined ? 'setGroup' : 'setTenant'}
          input={{ name: group, isPaused: false, ...(tenant !== undefined && { tenant }) }}
          done={() => `${tenant ?? groupText(group)} is resumed.`}
        />
      ) : null
    case 'limit':
    case 'rate':
      return link(mayChange ? 'Change the limit' : 'See the limit', {
        view: tenant === undefined ? 'settings' : 'tenants',
        tenant,
      })
    case 'busy':
    case 'key':
    case 'name':
      return link('See running jobs', { state: 'inWork' })
    case 'window':
    case 'retry':
      return mayChange ? (
        <Change
          label="Retry now"
          confirmation={{
            dryRun: ({ hurried }) => `Run ${jobsText(hurried, 'retrying')} now?`,
            fixed: ({ before }) => ({ before }),
          }}
          operation="runJobs"
          input={{ queue: groupText(group), states: ['retrying'] }}
          done={({ hurried }) => `Queued: ${jobsText(hurried)}.`}
        />
      ) : null
    case 'memory':
    case 'noWorker':
    case 'lostWorker':
      return <small class="advice">{wait.advice}</small>
    case 'running':
    case 'children':
    case 'delay':
      return null
  }
}
