import {
  activityOf,
  LIVE_NOTE,
  lastValueText,
  type TopicActivity,
  type TopicLevel,
  type TopicNumbers,
  valueStartText,
} from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Field } from '../parts/fields.js'
import { Heading } from '../parts/heading.js'
import { Loaded } from '../parts/loaded.js'
import { Empty } from '../parts/table.js'
import { usePlace } from '../place.js'
import { usePolled } from '../poll.js'
import { useDebounced } from '../use-debounced.js'
import { bytesText, countText, messagesText, namesText, pageUrl, spanText } from '../words.js'
import { PublishForm } from './publish-form.js'

/** Number of tree entries (topic levels) that one request gets. */
const LEVELS = 100
/**
 * If there are at most this many top levels, all of them are expanded at first. Further down, only a level without
 * siblings is expanded at first, because each expanded level costs a request that scans all topic names.
 */
const FEW_LEVELS = 8
/** A branch with more topics is never expanded at first. */
const FEW_TOPICS = 30
const INTERVAL_MS = 10_000

/** The topics as a tree, limited to those that begin with the typed text. */
export function TopicsPage(): JSX.Element {
  const [typed, setTyped] = usePlace('filter', '')
  const from = useDebounced(typed.replace(/[+#].*/, ''))
  const under = from.slice(0, from.lastIndexOf('/') + 1)
  const [published, setPublished] = useState(0)
  const open = (event: SubmitEvent) => {
    event.preventDefault()
    if (typed !== '') location.hash = pageUrl('topics', typed)
  }
  return (
    <>
      <Heading title="Topics" />
      <form class="fields" onSubmit={open}>
        <Field label="Jump to a topic" value={typed} placeholder="orders/eu or orders/#" onText={setTyped} />
        {typed !== '' && (
          <a class="button" href={pageUrl('topics', typed)}>
            {/[+#]/.test(typed) ? 'Watch this filter' : 'Who gets this topic?'}
          </a>
        )}
      </form>
      <PublishForm topic="" onDone={() => setPublished((before) => before + 1)} />
      <div class="panel topics">
        <div class="heads" aria-hidden="true">
          Topic and last value
          <p class="numbers">
            {['Stored', 'Size', 'Rate', 'Last message', 'Policy', 'Read by'].map((head) => (
              <span key={head}>{head}</span>
            ))}
          </p>
        </div>
        <Levels
          key={`${published} ${from}`}
          under={under}
          prefix={from.slice(under.length) || undefined}
          openMax={FEW_LEVELS}
          empty={
            from === ''
              ? 'There is no topic yet. A topic is created by its first message.'
              : 'No topic begins with this text.'
          }
        />
      </div>
      <p class="sub">{LIVE_NOTE} Readers that you may not see are not counted.</p>
    </>
  )
}

interface LevelsProps {
  /** Prefix of the names, ending with a slash; empty for the top levels. */
  readonly under: string
  /** Beginning of the names of the levels. */
  readonly prefix?: string | undefined
  readonly after?: string | undefined
  /** If there are at most this many levels, all of them are expanded at first. */
  readonly openMax: number
  readonly empty?: string
}

function Levels({ under, prefix, after, openMax, empty }: LevelsProps): JSX.Element {
  const levels = usePolled(
    call('listTopicLevels', { under, prefix, after, limit: LEVELS, numbers: true, live: true }),
    INTERVAL_MS,
  )
  const [nextAfter, setNextAfter] = useState<string>()
  return (
    <Loaded from={levels}>
      {({ items, next }) => (
        <>
          {items.length === 0 && <Empty>{empty}</Empty>}
          <ul class="tree">
            {items.map((level) => (
              <Branch key={level.name} level={level} isFirstOpen={next === undefined && items.length <= openMax} />
            ))}
          </ul>
          {nextAfter !== undefined ? (
            <Levels under={under} prefix={prefix} after={nextAfter} openMax={0} />
          ) : (
            next !== undefined && (
              <p>
                <button type="button" onClick={() => setNextAfter(next)}>
                  Show more
                </button>
              </p>
            )
          )}
        </>
      )}
    </Loaded>
  )
}

/** One level, with its sublevels if it is open. */
function Branch({ level, isFirstOpen }: { readonly level: TopicLevel; readonly isFirstOpen: boolean }): JSX.Element {
  const { name, topic, own, below, live, liveBelow } = level
  const [isOpen, setOpen] = useState(isFirstOpen && Math.max(below?.topics ?? 0, liveBelow?.topics ?? 0) <= FEW_TOPICS)
  const shown = name === '' ? '(empty)' : name
  return (
    <li>
      {own && (
        <div>
          <a href={pageUrl('topics', topic)}>{shown}</a>
          <Values level={level} />
          <Numbers numbers={own} live={live} />
        </div>
      )}
      {below && (
        <div>
          <button type="button" class="twig" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {shown}/
          </button>
          <Numbers numbers={below} live={liveBelow} />
        </div>
      )}
      {below && isOpen && <Levels under={`${topic}/`} openMax={1} />}
    </li>
  )
}

/** The last value of a topic, and its retained one. A value that is both is shown once. */
function Values({ level: { live, retained } }: { readonly level: TopicLevel }): JSX.Element {
  const last = live && lastValueText(live)
  const kept = retained?.value && valueStartText(retained.value)
  return (
    <span class="values">
      {last && last !== kept && <code title={last}>{last}</code>}
      {retained && <span class="pill">retained</span>}
      {kept && <code title={kept}>{kept}</code>}
    </span>
  )
}

/** The numbers of a topic or a branch. Each names its unit, because phones and screen readers get no headings. */
function Numbers({
  numbers,
  live,
}: {
  readonly numbers: TopicNumbers
  readonly live: TopicActivity | undefined
}): JSX.Element {
  const { messages, isExact, bytes, policies, unlimitedTopics, readers = 0, groups } = numbers
  const { perMinute, lastAt } = activityOf(numbers, live)
  const isUnstored = live !== undefined && isExact && bytes === 0
  const kept = [...policies, ...(unlimitedTopics > 0 ? ['no policy'] : [])].join(', ')
  const readBy =
    readers === groups.length ? namesText(groups) : `${countText(readers)} reader${readers === 1 ? '' : 's'}`
  return (
    <p class="numbers">
      <span>
        {!isExact && '≈ '}
        {isUnstored ? 'not stored' : messagesText(messages)}
      </span>
      <span>{!isUnstored && bytesText(bytes)}</span>
      <span>{perMinute > 0 && `${countText(perMinute)}/min`}</span>
      <span>{lastAt !== null && `${spanText(Math.max(0, brokerNowMs() - lastAt) / 1000)} ago`}</span>
      <span>
        {policies.length > 0 && (
          <a class="policy" href={pageUrl('policies')} title={kept}>
            {kept}
          </a>
        )}
      </span>
      <span title={readBy}>{readBy || 'no reader'}</span>
    </p>
  )
}
