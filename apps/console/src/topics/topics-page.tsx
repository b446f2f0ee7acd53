import type { TopicLevel, TopicNumbers } from '@gomq/api/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { Empty, Heading, Loaded } from '../parts.js'
import { usePolled } from '../poll.js'
import { useDebounced } from '../use-debounced.js'
import { bytesText, countText, cursorBefore, messagesText, namesText, pageUrl, spanText } from '../words.js'

/** Number of tree entries (topic levels) that one request gets. */
const LEVELS = 100
/**
 * If there are at most this many top levels, all of them are expanded at first. Further down, only a level without
 * siblings is expanded at first, because each expanded level costs a request that scans all topic names.
 */
const FEW_LEVELS = 8
const INTERVAL_MS = 10_000

/** The topics as a tree, which begins at the typed name. */
export function TopicsPage(): JSX.Element {
  const [typed, setTyped] = useState('')
  const from = useDebounced(typed)
  const under = from.slice(0, from.lastIndexOf('/') + 1)
  return (
    <>
      <Heading title="Topics" />
      <p class="fields">
        <label>
          Jump to a topic
          <input
            value={typed}
            placeholder="orders/"
            onInput={(event) => setTyped(event.currentTarget.value.trimStart())}
          />
        </label>
        {/* A topic with only QoS 0 messages is not in the tree. */}
        {/^[^+#]+$/.test(typed) && (
          <a class="button" href={pageUrl('topics', typed)}>
            Who gets this topic?
          </a>
        )}
      </p>
      <div class="panel topics">
        <div class="heads" aria-hidden="true">
          Topic
          <p class="numbers">
            {['Stored', 'Size', 'Rate', 'Last message', 'Policy', 'Read by'].map((head) => (
              <span key={head}>{head}</span>
            ))}
          </p>
        </div>
        <Levels
          key={from}
          under={under}
          after={cursorBefore(from.slice(under.length)) || undefined}
          openMax={FEW_LEVELS}
          empty={
            from === ''
              ? 'Nothing is stored yet. Publish with mq.publish() or gomqctl pub.'
              : 'No topic comes after this name.'
          }
        />
      </div>
    </>
  )
}

interface LevelsProps {
  /** Prefix of the names, ending with a slash; empty for the top levels. */
  readonly under: string
  readonly after?: string | undefined
  /** If there are at most this many levels, all of them are expanded at first. */
  readonly openMax: number
  readonly empty?: string
}

function Levels({ under, after, openMax, empty }: LevelsProps): JSX.Element {
  const levels = usePolled(call('listTopicLevels', { under, after, limit: LEVELS, numbers: true }), INTERVAL_MS)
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
            <Levels under={under} after={nextAfter} openMax={0} />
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
  const { name, topic, own, below } = level
  const [isOpen, setOpen] = useState(isFirstOpen)
  const shown = name === '' ? '(empty)' : name
  return (
    <li>
      {own && (
        <div>
          <a href={pageUrl('topics', topic)}>{shown}</a>
          <Numbers numbers={own} />
        </div>
      )}
      {below && (
        <div>
          <button type="button" class="twig" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
            {shown}/
          </button>
          <Numbers numbers={below} />
        </div>
      )}
      {below && isOpen && <Levels under={`${topic}/`} openMax={1} />}
    </li>
  )
}

/** The numbers of a topic or a branch. Each names its unit, because phones and screen readers get no headings. */
function Numbers({ numbers }: { readonly numbers: TopicNumbers }): JSX.Element {
  const { messages, isExact, bytes, perMinute, lastAt, policies, unlimitedTopics, consumers, groups } = numbers
  const kept = [...policies, ...(unlimitedTopics > 0 ? ['no policy'] : [])].join(', ')
  const readers =
    consumers === groups.length ? namesText(groups) : `${countText(consumers)} consumer${consumers === 1 ? '' : 's'}`
  return (
    <p class="numbers">
      <span>
        {!isExact && '≈ '}
        {messagesText(messages)}
      </span>
      <span>{bytesText(bytes)}</span>
      <span>{perMinute > 0 && `${countText(perMinute)}/min`}</span>
      <span>{lastAt !== null && `${spanText((brokerNowMs() - lastAt) / 1000)} ago`}</span>
      <span title={kept}>{policies.length > 0 ? <a href={pageUrl('policies')}>{kept}</a> : kept}</span>
      <span title={readers}>{readers || 'no consumer'}</span>
    </p>
  )
}
