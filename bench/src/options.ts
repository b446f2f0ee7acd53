import { parseArgs } from 'node:util'
import { REPORTED_WORKLOADS } from './report/cases.js'
import { AGAINST_RUNS_MIN } from './report/change-table.js'
import { REPORTED_RUNS_MIN } from './report/stored.js'
import { VALUE_BYTES_MIN } from './workers/values.js'

/** Options of a run. */
export interface Options {
  readonly help: boolean
  /** Names of workloads; undefined: all that compare systems. */
  readonly workloads: readonly string[] | undefined
  /** Names or name prefixes of peers; undefined means all. */
  readonly peers: readonly string[] | undefined
  readonly runs: number
  /** The commit to compare this checkout with; undefined: other systems are compared. */
  readonly against: string | undefined
  readonly messages: number
  readonly messageBytes: readonly number[]
  /** Duration of fixed-rate measurements, and the approximate time limit of the others. */
  readonly seconds: number
  readonly compression: 'none' | 'deflate' | undefined
  readonly timeLimitSec: number
  readonly json: string | undefined
  readonly report: boolean
  readonly reprint: boolean
  readonly profile: boolean
  /** Whether missing programs of peers may be installed. */
  readonly mayInstall: boolean
  readonly logBytes: number
  readonly entries: number
  /** Texts that select rows of `features`; undefined means all. */
  readonly rows: readonly string[] | undefined
  readonly roundTripMs: number
  readonly syncMs: number
  readonly readMs: number
  readonly minutes: number
  readonly dataDirectory: string | undefined
  readonly made: boolean
}

/** @throws Error  if an option is unknown or has an invalid value; the message says which values are valid */
export function parseOptions(args: readonly string[]): Options {
  const { values } = parseArgs({
    args: [...args],
    options: {
      help: { type: 'boolean', default: false },
      workloads: { type: 'string' },
      peers: { type: 'string' },
      runs: { type: 'string' },
      against: { type: 'string' },
      messages: { type: 'string', default: '2000000' },
      'message-bytes': { type: 'string', default: '100,1024' },
      seconds: { type: 'string', default: '3' },
      compression: { type: 'string' },
      'time-limit': { type: 'string', default: '60' },
      json: { type: 'string' },
      report: { type: 'boolean', default: false },
      reprint: { type: 'boolean', default: false },
      profile: { type: 'boolean', default: false },
      'no-install': { type: 'boolean', default: false },
      'log-bytes': { type: 'string', default: `${10 * 2 ** 30}` },
      entries: { type: 'string', default: '100000' },
      rows: { type: 'string' },
      'round-trip-ms': { type: 'string', default: '2' },
      'sync-ms': { type: 'string', default: '2' },
      'read-ms': { type: 'string', default: '0' },
      minutes: { type: 'string', default: '120' },
      'data-dir': { type: 'string' },
      made: { type: 'boolean', default: false },
    },
  })
  const { compression } = values
  if (compression !== undefined && compression !== 'none' && compression !== 'deflate')
    throw new Error(`there is no compression '${compression}'; none or deflate`)
  const workloads = values.workloads?.split(',')
  const unreported = workloads?.find((name) => !REPORTED_WORKLOADS.includes(name))
  if (values.report && unreported !== undefined)
    throw new Error(`the report has no workload '${unreported}'; one of: ${REPORTED_WORKLOADS.join(', ')}`)
  if (values.report && values.rows !== undefined) throw new Error('a --report has all rows; leave out --rows')
  return {
    help: values.help,
    workloads,
    peers: values.peers === 'none' ? [] : values.peers?.split(','),
    runs: runsOf(values),
    against: values.against,
    messages: numberOf('--messages', values.messages, 10),
    messageBytes: values['message-bytes'].split(',').map((each) => numberOf('--message-bytes', each, VALUE_BYTES_MIN)),
    seconds: numberOf('--seconds', values.seconds, 0.1, false),
    compression,
    timeLimitSec: numberOf('--time-limit', values['time-limit'], 1),
    json: values.json,
    report: values.report,
    reprint: values.reprint,
    profile: values.profile,
    mayInstall: !values['no-install'],
    logBytes: numberOf('--log-bytes', values['log-bytes'], 0),
    entries: numberOf('--entries', values.entries, 1),
    rows: values.rows?.split(','),
    roundTripMs: numberOf('--round-trip-ms', values['round-trip-ms'], 0),
    syncMs: numberOf('--sync-ms', values['sync-ms'], 0, false),
    readMs: numberOf('--read-ms', values['read-ms'], 0, false),
    minutes: numberOf('--minutes', values.minutes, 1),
    dataDirectory: values['data-dir'],
    made: values.made,
  }
}

/** The arguments without local file paths, so that others can repeat the run. */
export function repeatable(args: readonly string[]): string[] {
  const isFile = (arg: string) => arg === '--json' || arg === '--data-dir'
  return args.filter((arg, i) => !isFile(arg) && !isFile(args[i - 1] ?? '') && !/^--(json|data-dir)=/.test(arg))
}

function runsOf({ runs, report, against }: { runs?: string; report: boolean; against?: string }): number {
  if (against !== undefined) return numberOf('--runs with --against', runs ?? `${AGAINST_RUNS_MIN}`, AGAINST_RUNS_MIN)
  return report ? numberOf('--runs of a --report', runs ?? '3', REPORTED_RUNS_MIN) : numberOf('--runs', runs ?? '3', 1)
}

function numberOf(option: string, text: string, min: number, isWhole = true): number {
  const value = Number(text)
  if (!(value >= min) || (isWhole && !Number.isSafeInteger(value)))
    throw new Error(`${option} is ${isWhole ? 'a whole number' : 'a number'} from ${min} on, not '${text}'`)
  return value
}
