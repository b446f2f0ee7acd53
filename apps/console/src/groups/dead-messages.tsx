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

interface DeadProps {
  readonly group: GroupInfo
  readonly onDone: () => void
}

/** The dead messages of a group, by cause. */
export function DeadMessages({ group, onDone }: DeadProps): JSX.Element {
  const { name } = group
  const dead = usePolled(call('getDeadCauses', { name }))
  const refresh = () => {
    dead.refresh()
    onDone()
  }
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
                  <Redrive input={{ name, before }} label={`Redrive all ${countText(count)}`} onDone={refresh} />
                </div>
              )}
              {causes.map((cause) => (
                <OfOneKind key={cause.kind} group={group} cause={cause} before={before} onDone={refresh} />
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
function OfOneKind(props: DeadProps & { readonly cause: DeadCause; readonly before: number }): JSX.Element {
  const { group, before, onDone } = props
  const { kind, count, lastDiedAt, topics, messages } = props.cause
  const { name, mayChange } = group
  const cause = commonCauseText(props.cause)
  const [chosen, setChosen] = useState<ReadonlySet<number>>(new Set())
  const offsets = messages.map(({ offset }) => offset).filter((offset) => chosen.has(offset))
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
      {mayChange && (
        <div class="buttons">
          <Redrive
            isMain
            label={`Redrive ${which}${countText(offsets.length || count)}`}
            input={input}
            onDone={onDone}
          />
          <Change
            label="Discard"
            about={cause}
            confirmation={{ dryRun: ({ discarded }) => `Discard ${deadLettersText(discarded)} permanently?` }}
            operation="discard"
            input={input}
            done={({ discarded }) => `${deadLettersText(discarded)} ${discarded === 1 ? 'is' : 'are'} discarded.`}
            onDone={onDone}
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
                  {mayChange && count > 1 && (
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

function Redrive(props: {
  readonly label: string
  readonly input: DeadSelection
  readonly isMain?: boolean
  readonly onDone: () => void
}): JSX.Element {
  const { label, input, isMain = false, onDone } = props
  return (
    <Change
      isMain={isMain}
      label={label}
      confirmation={{ dryRun: redriveConfirmation }}
      operation="redrive"
      input={input}
      done={redrivenText}
      onDone={onDone}
    />
  )
}
