import { errorKindOf, type Trouble } from '@gomq/api'
import { isOfQueue } from '@gomq/protocol'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { bySubject, subjectKeyOf } from '../headline.js'
import type { JobState } from '../jobs/job-words.js'
import { Mark } from '../mark.js'
import { usePolled } from '../poll.js'
import { commonCauseText, countText, groupText, groupUrl, pageUrl } from '../words.js'

/** Number of cards that are shown at first, and with their most frequent error. */
const CARDS_MAX = 5

/** The list of a queue that shows the cause of an alert. */
const STATES: Readonly<Record<Trouble['kind'], JobState>> = {
  dead: 'dead',
  failing: 'retrying',
  longRun: 'inWork',
  behind: 'queued',
  noWorker: 'queued',
  unhandled: 'queued',
  paused: 'queued',
}

/** A card for each queue, group, subscription or part of the broker that needs an operator. */
export function AlertCards({ troubles }: { readonly troubles: readonly Trouble[] }): JSX.Element {
  const [showsAll, setShowsAll] = useState(false)
  const subjects = bySubject(troubles).sort((a, b) => Number(isMild(a)) - Number(isMild(b)))
  const more = subjects.length - CARDS_MAX
  return (
    <div class="alerts">
      {subjects.slice(0, showsAll ? undefined : CARDS_MAX).map((ofOne, at) => (
        <Card key={subjectKeyOf(ofOne[0]!)} troubles={ofOne} showsCause={at < CARDS_MAX} />
      ))}
      {more > 0 && (
        <p class="buttons">
          <button type="button" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            {countText(more)} more {more === 1 ? 'needs' : 'need'} attention
          </button>
        </p>
      )}
    </div>
  )
}

/** Dead jobs stop no other job, a pause is somebody's choice, and a wait may end by itself. */
function isMild(troubles: readonly Trouble[]): boolean {
  return troubles.every(({ kind }) => ['dead', 'paused', 'waiting'].includes(kind))
}

function Card(props: { readonly troubles: readonly Trouble[]; readonly showsCause: boolean }): JSX.Element {
  const { troubles, showsCause } = props
  const { subject, group, kind, subscription } = troubles[0]!
  const ofBroker =
    subject === 'cluster' || subject === 'disk'
      ? pageUrl(subject)
      : subscription && pageUrl('clients', subscription.clientId)
  const url = group === null ? ofBroker : groupUrl(group, { state: isOfQueue(group) ? STATES[kind] : undefined })
  // Then it goes without saying that the work is behind.
  const lacksWorker = troubles.some((one) => one.kind === 'noWorker' || one.kind === 'unhandled')
  const level = isMild(troubles) ? 'warn' : 'bad'
  return (
    <div class={`line is-${level}`} role={group === null && !subscription ? 'alert' : undefined}>
      <Mark level={level} />
      <div>
        {troubles
          .filter((one) => one.kind !== 'behind' || !lacksWorker)
          .map((trouble) => (
            <Sentence key={trouble.text} trouble={trouble} />
          ))}
        {showsCause && troubles.some((one) => one.kind === 'dead') && <MainCause name={group!} />}
      </div>
      {url !== undefined && (
        <a
          class="button"
          href={url}
          aria-label={`View: ${group === null ? (subscription?.clientId ?? subject) : groupText(group)}`}
        >
          View
        </a>
      )}
    </div>
  )
}

/** The text of an alert, in which the name of its queue or group stands out. */
function Sentence({ trouble: { text, group } }: { readonly trouble: Trouble }): JSX.Element {
  const name = group === null ? '' : groupText(group)
  const at = group === null ? 0 : text.indexOf(` ${name} `) + 1
  if (at === 0) return <p>{text}</p>
  return (
    <p>
      {text.slice(0, at)}
      <strong>{name}</strong>
      {text.slice(at + name.length)}
    </p>
  )
}

/** The most frequent error among 100 dead messages of a group. Counting them all would cost too much here. */
function MainCause({ name }: { readonly name: string }): JSX.Element | null {
  const dead = usePolled(call('listDeadLetters', { name, limit: 100 }), 10_000).answer?.items ?? []
  const kinds = dead.map(({ cause, details }) => errorKindOf(cause, details?.causes))
  const [main] = [...new Set(kinds)]
    .map((kind) => ({ kind, messages: dead.filter((_, at) => kinds[at] === kind) }))
    .sort((a, b) => b.messages.length - a.messages.length)
  return main === undefined ? null : (
    <p class="dim">
      <q>{commonCauseText({ ...main, count: main.messages.length })}</q>
    </p>
  )
}
