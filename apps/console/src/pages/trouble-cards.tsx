import type { Trouble } from '@gomq/protocol/api/internal'
import { isOfQueue } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { bySubject } from '../headline.js'
import type { JobState } from '../jobs/job-words.js'
import { usePolled } from '../poll.js'
import { causesOf, countText, groupText, groupUrl, pageUrl } from '../words.js'

/** Number of cards that are shown at first, and with their most frequent error. */
const CARDS_MAX = 5

/** The list of a queue that shows the cause of a trouble. */
const STATES: Readonly<Record<Trouble['kind'], JobState>> = {
  dead: 'dead',
  failing: 'retrying',
  longRun: 'inWork',
  behind: 'queued',
  noWorker: 'queued',
  unhandled: 'queued',
  paused: 'queued',
}

/** A card for each queue, group or part of the broker that needs an operator. */
export function TroubleCards({ troubles }: { readonly troubles: readonly Trouble[] }): JSX.Element {
  const [showsAll, setShowsAll] = useState(false)
  const subjects = bySubject(troubles)
  const more = subjects.length - CARDS_MAX
  return (
    <>
      {subjects.slice(0, showsAll ? undefined : CARDS_MAX).map((ofOne, at) => (
        <Card key={`${ofOne[0]!.subject} ${ofOne[0]!.group}`} troubles={ofOne} showsCause={at < CARDS_MAX} />
      ))}
      {more > 0 && (
        <p class="buttons">
          <button type="button" aria-expanded={showsAll} onClick={() => setShowsAll(!showsAll)}>
            {countText(more)} more {more === 1 ? 'needs' : 'need'} attention
          </button>
        </p>
      )}
    </>
  )
}

function Card(props: { readonly troubles: readonly Trouble[]; readonly showsCause: boolean }): JSX.Element {
  const { troubles, showsCause } = props
  const { subject, group, kind } = troubles[0]!
  const ofBroker = subject === 'cluster' || subject === 'disk' ? pageUrl(subject) : undefined
  const url = group === null ? ofBroker : groupUrl(group, { state: isOfQueue(group) ? STATES[kind] : undefined })
  return (
    <div class="need" role={group === null ? 'alert' : undefined}>
      <div>
        {troubles.map((trouble) => (
          <Sentence key={trouble.text} trouble={trouble} />
        ))}
        {showsCause && troubles.some((one) => one.kind === 'dead') && <MainCause name={group!} />}
      </div>
      {url !== undefined && (
        <a class="button" href={url} aria-label={`View: ${group === null ? subject : groupText(group)}`}>
          View
        </a>
      )}
    </div>
  )
}

/** The text of a trouble, in which the name of its queue or group stands out. */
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

/** The most frequent error of the dead messages of a group. */
function MainCause({ name }: { readonly name: string }): JSX.Element | null {
  const dead = usePolled(call('listDeadLetters', { name, limit: 100 }), 10_000)
  const [main] = causesOf(dead.answer?.items ?? [])
  return main === undefined ? null : (
    <p class="dim">
      <q>{main.cause}</q>
    </p>
  )
}
