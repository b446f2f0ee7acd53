import type { GroupInfo, MessageInProgress, WaitingMessageInfo } from '@gomq/api'
import type { GroupSettings } from '@gomq/protocol'
import { GROUP_SETTING_NAMES, GROUP_SETTINGS, isOfQueue, queueChangeText, queueOf, workerText } from '@gomq/protocol'
import { printable, timeText } from '../../output/format.js'
import { lagCell, timeCell } from '../../output/lists.js'
import { type Cell, cellText, rowsText, yesOrNo } from '../../output/table.js'
import { roundDurationText } from '../../output/units.js'
import { queueSettingText, queueTenantsText, settingText } from './group-settings.js'

/** A group with the first of its messages, as `groups show` prints it. */
export interface ShownGroup extends GroupInfo {
  readonly inWorkList: readonly MessageInProgress[]
  readonly waitingList: readonly WaitingMessageInfo[]
}

/** Names of the settings whose row is not named like their option. */
const ROW_NAMES: { readonly [Name in keyof GroupSettings]?: string } = {
  deadLetterTopic: 'dead-letter topic',
  inWorkMax: 'in work at most',
  ratePerSec: 'a second at most',
}

/** What a terminal calls these rows. */
const WORDS: Readonly<Record<string, string>> = { 'in work': 'running', 'in work at most': 'in-work-max' }

/** The same for a queue. Null: the row is only about the group behind it. */
const QUEUE_WORDS: Readonly<Record<string, string | null>> = {
  ...WORDS,
  lag: 'queued',
  members: 'workers',
  'dead-letter topic': 'dead jobs copied to',
  position: null,
  'mqtt errors': null,
  'order by': null,
}

/** The age of the oldest message that a group has not delivered. Scripts get the number of seconds. */
export function behindCell({ lagSec }: GroupInfo, isTable: boolean): Cell {
  return isTable ? roundDurationText(1000 * lagSec) : lagSec
}

/** Formats a group, without a newline at the end: tables on a terminal, tab-separated names and values in a pipe. */
export function groupText(group: ShownGroup, isTable: boolean, hasJobIds: boolean): string {
  const rows: Cell[][] = [
    ...(isOfQueue(group.name)
      ? []
      : [
          ['topics', group.filters],
          ['priorities', group.priorities],
        ]),
    ['paused', yesOrNo(group.isPaused)],
    ...(group.pausedUntil === undefined ? [] : [['paused until', timeText(group.pausedUntil)]]),
    ['lag', lagCell(group, isTable)],
    ['behind', behindCell(group, isTable)],
    ['in work', group.inWork],
    ['waiting for a retry', group.waiting],
    ['dead', group.dead],
    ...(group.missed === undefined ? [] : [['missed', group.missed]]),
    ...(group.missedQos0 === undefined ? [] : [['missed qos0', group.missedQos0]]),
    ...(group.isAtRisk ? [['at risk', 'yes']] : []),
    ['window full', yesOrNo(group.isWindowFull)],
    ['position', group.position],
    ...settingRows(group, isTable),
    ...(isTable ? pinRows(group) : []),
    ['changed', changeCell(group, isTable)],
    ['members', group.members],
  ]
  const hasJobs = hasJobIds && [...group.inWorkList, ...group.waitingList].some(({ jobId }) => jobId !== undefined)
  const ofJobs = <T>(cell: T) => (hasJobs ? [cell] : [])
  const lists: readonly (readonly [name: string, head: string[], rows: Cell[][]])[] = [
    [
      'member',
      ['CLIENT', 'ADDRESS', 'RUNNING'],
      (group.memberList ?? []).map(({ clientId, remote, inWork, ...process }) => [
        isTable ? workerText(clientId, process) : clientId,
        remote,
        inWork,
      ]),
    ],
    [
      'in work',
      ['RUNNING', 'TOPIC', 'KEY', 'CLIENT', 'SINCE', 'ATTEMPT', ...ofJobs('JOB')],
      group.inWorkList.map((it) => [
        it.offset,
        it.topic,
        it.key,
        it.clientId,
        timeCell(it.since),
        it.attempt,
        ...ofJobs(it.jobId),
      ]),
    ],
    [
      'waiting',
      ['WAITING', 'TOPIC', 'KEY', 'UNTIL', 'ATTEMPTS', 'LAST ERROR', ...ofJobs('JOB')],
      group.waitingList.map((it) => [
        it.offset,
        it.topic,
        it.key,
        timeCell(it.dueAt),
        it.attempts,
        it.error,
        ...ofJobs(it.jobId),
      ]),
    ],
  ]
  if (!isTable) {
    const lines = [...rows, ...lists.flatMap(([name, , entries]) => entries.map((row) => [name, ...row]))]
    return lines.map((row) => row.map(cellText).join('\t')).join('\n')
  }
  const queue = queueOf(group.name)
  const words = queue === undefined ? WORDS : QUEUE_WORDS
  const facts = rows.flatMap(([name, value]) => (words[`${name}`] === null ? [] : [[words[`${name}`] ?? name, value]]))
  return [
    rowsText([queue === undefined ? 'GROUP' : 'QUEUE', printable(queue ?? group.name)], facts, true),
    ...lists
      .filter(([, , entries]) => entries.length > 0)
      .map(([, head, entries]) => (queue === undefined ? rowsText(head, entries, true) : queueTable(head, entries))),
  ].join('\n\n')
}

/** A job has its id in place of its offset and its topic. */
function queueTable(head: readonly string[], rows: readonly Cell[][]): string {
  const isShown = (_: unknown, i: number) => head[i] !== 'TOPIC' && head[i] !== 'JOB'
  return rowsText(
    head.filter(isShown).map((title) => ({ CLIENT: 'WORKER', WAITING: 'RETRYING' })[title] ?? title),
    rows.map((row) => [row[head.indexOf('JOB')] ?? row[0], ...row.slice(1)].filter(isShown)),
    true,
  )
}

function settingRows(group: GroupInfo, isTable: boolean): Cell[][] {
  return GROUP_SETTING_NAMES.flatMap((name) => {
    const setting = GROUP_SETTINGS[name]
    const value = group[name]
    if (setting.flag === null || setting.kind === 'priorities' || value === undefined) return []
    if (isTable && isOfQueue(group.name)) {
      if (name === 'deadLetterTopic' && isOfQueue(group.deadLetterTopic)) return []
      if ((name === 'ratePerSec' || setting.kind === 'duration') && value === 0) return []
      if (name === 'tenants') return [[name, queueTenantsText(group.tenants!)]]
    }
    const none = isTable ? (setting.kind === 'duration' ? 'never' : 'no limit') : ''
    return [
      [
        ROW_NAMES[name] ?? setting.flag.replaceAll('-', ' '),
        value === 0 && setting.default === 0 ? none : settingText(setting, value),
      ],
    ]
  })
}

function pinRows({ pins = [] }: GroupInfo): Cell[][] {
  return pins.map(({ setting, by, at, unpinned }) => [
    `pinned ${GROUP_SETTINGS[setting].flag}`,
    `instead of ${queueSettingText(setting, unpinned)}${by ? `, by ${by}` : ''}, ${timeText(at)}`,
  ])
}

function changeCell({ name, changedAt, changedBy, change }: GroupInfo, isTable: boolean): Cell {
  if (typeof changedAt !== 'number') return undefined
  const time = timeText(changedAt)
  return isTable
    ? `${time}: ${change && isOfQueue(name) ? queueChangeText(change) : change} (by ${changedBy})`
    : `${time} by ${changedBy}: ${change}`
}
