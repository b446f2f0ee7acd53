import { queueBehind, queueChangeText } from '@gomq/protocol'
import { QUEUE_LINES } from '../../group-lines.js'
import { withoutControls } from '../../printable.js'

type Entry = Readonly<Record<string, unknown>>

const LEVELS: Readonly<Record<number, string>> = {
  10: 'trace',
  20: 'debug',
  30: 'info',
  40: 'WARN',
  50: 'ERROR',
  60: 'FATAL',
}

/**
 * A line of the log for people:
 *
 *     07:42:45 WARN  the disk is nearly full: publishes are refused until there is room  freeBytes=1048576
 *
 * @param json  a line as pino writes it
 * @param isTerminal  whether a line about a queue gets the words of queues; programs that read a pipe know the others
 */
export function readableLine(json: string, isTerminal = false): string {
  const entry = JSON.parse(json) as Entry
  const { level, time, pid: _, node: __, msg, err, ...fields } = isTerminal ? terminalEntry(entry) : entry
  const shown = Object.entries(fields).map(([name, value]) => ` ${name}=${valueText(value)}`)
  const { stack } = (err ?? {}) as { readonly stack?: string }
  const trace = stack === undefined ? [] : stack.split('\n').map((line) => `\n  ${withoutControls(line)}`)
  const head = `${localTime(String(time))} ${(LEVELS[Number(level)] ?? String(level)).padEnd(5)}`
  return `${head} ${withoutControls(String(msg))}${shown.length > 0 ? ' ' : ''}${shown.join('')}${trace.join('')}\n`
}

/** Names the queue once, in place of its group and its topics. */
function terminalEntry(entry: Entry): Entry {
  const places = ['group', 'name', 'topic', 'filter'].filter((name) => queueBehind(String(entry[name])) !== undefined)
  if (places.length === 0) return entry
  const { msg, change, jobError } = entry
  const others = Object.entries(entry).filter(([name]) => ![...places, 'offset', 'jobError'].includes(name))
  return {
    queue: queueBehind(String(entry[places[0]!])),
    ...Object.fromEntries(others.map(([name, value]) => [name === 'messages' ? 'jobs' : name, value])),
    msg: QUEUE_LINES.get(String(msg)) ?? msg,
    ...(typeof change === 'string' && { change: queueChangeText(change) }),
    ...(jobError !== undefined && { reason: jobError }),
  }
}

function localTime(time: string): string {
  const date = new Date(time)
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => String(part).padStart(2, '0')).join(':')
}

/** Text is quoted if it has spaces, and numbers are rounded to tenths. Everything else is shown as JSON. */
function valueText(value: unknown): string {
  if (typeof value === 'number') return String(Math.round(10 * value) / 10)
  if (typeof value !== 'string') return withoutControls(JSON.stringify(value))
  return withoutControls(/^[^\s"=]+$/.test(value) ? value : `"${value.replaceAll('"', '\\"')}"`)
}
