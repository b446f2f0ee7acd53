import type { DeadCause, DeadSelection, GroupInfo } from '@gomq/api'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { call } from '../broker.js'
import { brokerNowMs } from '../clock.js'
import { MessageLink } from '../messages/message-link.js'
import { Change } from '../parts/change.js'
import { Loaded } from '../parts/loaded.js'
import { Moment } from '../parts/moment.js'
import { Table } from '../parts/table.js'
import { usePolled } from '../poll.js'
import {
  causeText,
  commonCauseText,
  countText,
  deadLettersText,
  messagesText,
  momentText,
  namesText,
  redriveConfirmation,
  redrivenText,
} from '../words.js'

/** The dead messages of a group, by cause. */
export function DeadMessages({ group }: { readonly group: GroupInfo }): JSX.Element {
  const { name } = group
  const dead = usePolled(call('getDeadCauses', { name }))
  return (
    <>
      <h2>Dead letters</h2>
      <Loaded from={dead}>
        {({ count, before, causes }) => {
          const others = causes.reduce((rest, cause) => rest - cause.count, count)
          return (
            <>
              {causes.length > 1 && group.mayChange && (
                <div class="buttons">
                  <Redrive input={{ name, before }} label={`Redrive all ${countText(count)}`} />
                </div>
              )}
              {causes.map((cause) => (
                <OfOneKind key={cause.kind} group={group} cause={cause} before={before} />
              ))}
              {others > 0 && <p class="dim">And {deadLettersText(others)} with other errors.</p>}
            </>
          )
        }}
      </Loaded>
    </>
  )
}

/** Dead messages with the same cause. The buttons apply to the selected messages, or to all if none is selected. */
function OfOneKind(props: {
  readonly group: GroupInfo
  readonly cause: DeadCause
  readonly before: number
}): JSX.Element {
  const { group, before } = props
  const { kind, count, lastDiedAt, topics, messages } = props.cause
  const { name, mayChange } = group
  const cause = commonCauseText(props.cause)
  const [chosen, setChosen] = useState<ReadonlySet<number>>(new Set())
  const offsets = messages.map(({ offset }) => offset).filter((offset) => chosen.has(offset))
  const clear = () => setChosen(new Set())
  // The buttons must not turn to the messages that the user has left out.
  const isChoiceGone = chosen.size > 0 && offsets.length === 0
  const input = offsets.length > 0 ? { name, before, offsets } : { name, before, kind }
  const which = offsets.length > 0 || count === 1 ? '' : 'all '
  const toggle = (offset: number) =>
    setChosen((old) => new Set(old.has(offset) ? [...old].filter((one) => one !== offset) : [...old, offset]))
  return (
    <section class="need">
      <div>
        <strong>{messagesText(count)}</strong>: <q>{cause}</q>
        <p class="dim">
          {topics.length > 3 ? `${topics[0]}, ${topics[1]} and others` : namesText(topics)}
          {lastDiedAt !== null && `, last ${momentText(lastDiedAt, brokerNowMs())}`}
        </p>
      </div>
      {isChoiceGone && (
        <p class="buttons" role="status">
          The selected messages are no longer here.
          <button type="button" onClick={clear}>
            Clear the selection
          </button>
        </p>
      )}
      {mayChange && !isChoiceGone && (
        <div class="buttons">
          <Redrive
            isMain
            label={`Redrive ${which}${countText(offsets.length || count)}`}
            input={input}
            onDone={clear}
          />
          <Change
            label="Discard"
            about={cause}
            confirmation={{ dryRun: ({ discarded }) => `Discard ${deadLettersText(discarded)} permanently?` }}
            operation="discard"
            {...selectionOf(input)}
            done={({ discarded }) => `${deadLettersText(discarded)} ${discarded === 1 ? 'is' : 'are'} discarded.`}
            onDone={clear}
          />
        </div>
      )}
      <details open={count <= 3}>
        <summary>Messages</summary>
        <Table
          label="Messages with this error"
          entries={messages}
          keyOf={({ offset }) => offset}
          columns={[
            {
              head: 'Message',
              cell: (message) => (
                <>
                  {mayChange && (count > 1 || chosen.size > 0) && (
                    <input
                      type="checkbox"
                      aria-label={`Select message ${message.offset}`}
                      checked={chosen.has(message.offset)}
                      onChange={() => toggle(message.offset)}
                    />
                  )}{' '}
                  <MessageLink message={message} />
                </>
              ),
            },
            { head: 'Key', cell: ({ key }) => (key === null ? '–' : <code>{key}</code>) },
            ...(messages.some((message) => causeText(message) !== cause) ? [{ head: 'Error', cell: causeText }] : []),
            { head: 'Attempts', isNumber: true, cell: ({ attempts }) => attempts ?? '–' },
            { head: 'Failed at', cell: ({ diedAt }) => <Moment at={diedAt} /> },
          ]}
        />
        {count > messages.length && <p class="dim">These are the first {countText(messages.length)}.</p>}
      </details>
    </section>
  )
}

/** `before` moves with each poll, and a confirmation keeps the one that it has counted with. */
function selectionOf(input: DeadSelection) {
  return { input, subject: { ...input, before: undefined } }
}

function Redrive(props: {
  readonly label: string
  readonly input: DeadSelection
  readonly isMain?: boolean
  readonly onDone?: () => void
}): JSX.Element {
  const { input, ...others } = props
  return (
    <Change
      {...others}
      confirmation={{ dryRun: redriveConfirmation }}
      operation="redrive"
      {...selectionOf(input)}
      done={redrivenText}
    />
  )
}
