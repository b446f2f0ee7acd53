import { deadLetterTopicOf } from '@gomq/protocol'
import {
  durationText,
  type GroupInfo,
  keepText,
  parseKeep,
  parseRate,
  parseTenants,
  rateText,
  type SomeGroupSettings,
  tenantsText,
} from '@gomq/protocol/api/internal'
import { isOfQueue, type RemovableSetting } from '@gomq/protocol/internal'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { COUNT, DURATION, typedOf, type Unit } from '../amounts.js'
import { ask, call } from '../broker.js'
import { Field } from '../fields.js'
import { Change } from '../parts.js'
import { RequestError } from '../request-error.js'
import { groupText } from '../words.js'

type Name = Exclude<keyof SomeGroupSettings, 'labels'>

/** How a setting is shown and read. `parse` returns undefined for invalid text. The broker checks the ranges. */
interface Setting<Value> {
  readonly label: string
  readonly example: string
  textOf(value: Value): string
  parse(text: string): Value | undefined
}

function amount(label: string, unit: Unit, factor = 1): Setting<number> {
  return {
    label,
    example: unit.example,
    textOf: (value) => unit.textOf(value * factor),
    parse: (text) => {
      const typed = typedOf(text, unit, 0)
      return typeof typed === 'number' ? typed / factor : undefined
    },
  }
}

/** The amounts between the separators; undefined if one of them is invalid. */
function amountsOf(text: string, separator: RegExp, unit: Unit): number[] | undefined {
  const amounts = text.split(separator).map((part) => typedOf(part, unit, 0))
  return amounts.every((typed) => typeof typed === 'number') ? amounts : undefined
}

/** The compiler asks for a row when the protocol gets a new setting. */
const SETTINGS: {
  readonly [N in Name]: Setting<N extends RemovableSetting ? SomeGroupSettings[N] : GroupInfo[N]>
} = {
  filters: {
    label: 'Topics',
    example: 'orders/#, mail',
    // A list is ambiguous if a filter has a comma, so such a list is JSON.
    textOf: (filters) => (/,|^\[|^\s|\s$/m.test(filters.join('\n')) ? JSON.stringify(filters) : filters.join(', ')),
    parse: (text) => {
      try {
        return text.startsWith('[') ? JSON.parse(text) : text.split(/\s*,\s*/)
      } catch {
        return undefined
      }
    },
  },
  priorities: {
    label: 'Topic priorities',
    example: '9, 0',
    textOf: (priorities) => priorities.join(', '),
    parse: (text) => amountsOf(text, /[\s,]+/, COUNT),
  },
  maxAttempts: amount('Max attempts', COUNT),
  maxInterruptions: {
    label: 'Max interruptions',
    example: '3, or off',
    textOf: (count) => (typeof count === 'number' ? String(count) : 'off'),
    parse: (text) => text !== 'off' && amount('', COUNT).parse(text),
  },
  retry: {
    label: 'Retry after',
    example: '1s to 10m, or 5s, 1m, 1h',
    textOf: (retry) =>
      'delaysMs' in retry
        ? retry.delaysMs.map(durationText).join(', ')
        : `${durationText(retry.firstMs)} to ${durationText(retry.maxMs)}`,
    parse: (text) => {
      const [range, delaysMs] = [amountsOf(text, / to |\.\./, DURATION), amountsOf(text, /,/, DURATION)]
      return range?.length === 2 ? { firstMs: range[0]!, maxMs: range[1]! } : delaysMs && { delaysMs }
    },
  },
  ackTimeoutMs: amount('Ack timeout', DURATION),
  deadLetterTopic: { label: 'Dead-letter topic', example: 'dead/mail', textOf: String, parse: String },
  orderBy: {
    label: 'Order by',
    example: 'key, or none',
    textOf: String,
    parse: (text) => (text === 'key' || text === 'none' ? text : undefined),
  },
  inWorkMax: amount('Global concurrency (0: no limit)', COUNT),
  ratePerSec: amount('Max per second (0: no limit)', COUNT),
  idleExpirySec: amount('Delete when idle for (0: never)', DURATION, 1000),
  mqttErrors: {
    label: 'On MQTT consumer errors',
    example: 'discard, or retry',
    textOf: String,
    parse: (text) => (text === 'discard' || text === 'retry' ? text : undefined),
  },
  rate: { label: 'Rate limit', example: '30/1m, or none', textOf: rateText, parse: parseRate },
  tenants: {
    label: 'Tenants',
    example: 'key, topic-level=2,in-work-max=5,rate=30/1m, or none',
    textOf: tenantsText,
    parse: parseTenants,
  },
  keep: { label: 'Keep', example: 'done=1000,done=1h,dead=7d, or none', textOf: keepText, parse: parseKeep },
  owner: {
    label: 'Owner',
    example: 'a user or role, or none',
    textOf: (owner) => owner || 'none',
    parse: (text) => text !== 'none' && text,
  },
  events: {
    label: 'Events',
    example: 'on, or off',
    textOf: (isOn) => (isOn ? 'on' : 'off'),
    parse: (text) => (text === 'on' || text === 'off' ? text === 'on' : undefined),
  },
}

const { events: _, ...SETTINGS_OF_GROUP } = SETTINGS

/** The options of `mq.queue`, and the owner. */
function settingsOfQueue({ name, ratePerSec }: GroupInfo): Partial<typeof SETTINGS> {
  const { maxAttempts, maxInterruptions, retry, ackTimeoutMs, inWorkMax, rate, keep, owner, events } = SETTINGS
  const ownTopic = deadLetterTopicOf(name)
  return {
    ...{ maxAttempts, maxInterruptions, retry, ackTimeoutMs, inWorkMax, rate, keep, owner, events },
    // A limit that was set through the queue's group must stay visible.
    ...(ratePerSec > 0 && { ratePerSec: SETTINGS.ratePerSec }),
    deadLetterTopic: {
      ...SETTINGS.deadLetterTopic,
      textOf: (topic) => (topic === ownTopic ? 'none' : topic),
      parse: (text) => (text === 'none' ? ownTopic : text),
    },
    // Each job names its tenant, so the broker replaces `by`.
    tenants: {
      label: 'Tenants',
      example: 'on, in-work-max=5,rate=30/1m, or none',
      textOf: (tenants) => tenantsText(tenants).replace(/^(key|topic-level=\d+),?/, '') || 'on',
      parse: (text) => text !== 'none' && parseTenants(text === 'on' ? 'key' : `key,${text}`),
    },
  }
}

/** The settings of a group as a form. It sends only what was edited, so that it undoes no change by somebody else. */
export function GroupSettings(props: { readonly group: GroupInfo; readonly onDone: () => void }): JSX.Element {
  const { group, onDone } = props
  const [typed, setTyped] = useState<Partial<Record<Name, string>>>({})
  const all = Object.entries(isOfQueue(group.name) ? settingsOfQueue(group) : SETTINGS_OF_GROUP) as [
    Name,
    Setting<unknown>,
  ][]
  const rows = all.map(([name, setting]) => {
    const was = setting.textOf(group[name])
    const text = typed[name] ?? was
    const value = text.trim() === '' ? undefined : setting.parse(text.trim())
    return { ...setting, name, was, text, value }
  })
  const edited = rows.filter(({ text, was }) => text !== was)
  const changes = edited.map(({ label, was, text }) => `${label}: from ${was} to ${text}.`).join(' ')
  // Also fails if the group is gone, which the change would make again.
  const check = async () => {
    const [now] = (await ask(call('listGroups', { name: group.name }))).items
    for (const { name, label, was, value, textOf } of edited) {
      const text = textOf(now![name])
      if (text !== was && text !== textOf(value)) throw new RequestError(`${label} was changed to ${text} meanwhile.`)
    }
  }
  return (
    <>
      <h2>Settings</h2>
      <div class="fields">
        {rows.map(({ name, label, text, value, example }) => (
          <Field
            key={name}
            label={label}
            value={text}
            readOnly={!group.mayChange}
            error={value === undefined ? `Write it like ${example}.` : undefined}
            onText={(next) => setTyped((before) => ({ ...before, [name]: next }))}
          />
        ))}
      </div>
      {group.mayChange && (
        <Change
          key={changes}
          label="Save settings"
          isDisabled={edited.length === 0 || edited.some(({ value }) => value === undefined)}
          question={`${changes} Save?`}
          check={check}
          operation="setGroup"
          input={{ name: group.name, ...Object.fromEntries(edited.map(({ name, value }) => [name, value])) }}
          done={() => `The settings of ${groupText(group.name)} are saved.`}
          onDone={() => {
            setTyped({})
            onDone()
          }}
        />
      )}
    </>
  )
}
