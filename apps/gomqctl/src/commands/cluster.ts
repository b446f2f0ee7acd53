import { askBroker, noBroker } from '../connecting/broker-http.js'
import type { ListEntry } from '../connecting/broker-lists.js'
import { Exit, ExitCode } from '../output/exit.js'
import { printable } from '../output/format.js'
import { Notes } from '../output/notes.js'
import { print } from '../output/output.js'
import { rowsText, yesOrNo } from '../output/table.js'
import { roundDurationText } from '../output/units.js'
import type { GlobalOptions } from '../program/options.js'

/** The fields of the HTTP answer that this command uses. */
export interface ClusterAnswer {
  readonly epoch: unknown
  readonly highWatermark: unknown
  /** Missing in the answers of brokers of the first release. */
  readonly featureLevel?: unknown
  readonly leaderId: string | null
  /** `taken`, `refused` or `waiting`; missing in the answers of brokers of the first release. */
  readonly publishes?: unknown
  readonly trouble: string | null
  readonly brokers: readonly ListEntry[]
}

/** One column: its title, and a function that returns the cell for a broker. */
type Column = readonly [head: string, cellOf: (broker: ListEntry, cluster: ClusterAnswer, nowMs: number) => unknown]

const COLUMNS: readonly Column[] = [
  ['ID', ({ id }) => id],
  ['ROLE', ({ role }) => role],
  ['EPOCH', (_, { epoch }) => epoch],
  ['LOG END', ({ logEndOffset }) => logEndOffset],
  ['HIGH WATERMARK', (_, { highWatermark }) => highWatermark],
  ['LAG', ({ lag }) => lag],
  ['IN SYNC', ({ isInSync }) => yesOrNo(isInSync)],
  ['TCP', (broker) => addressOf(broker, 'tcp')],
  ['HTTP', (broker) => addressOf(broker, 'http')],
  ['REPLICATION', (broker) => addressOf(broker, 'replication')],
  ['UPTIME', ({ startedAtMs }, _, nowMs) => (typeof startedAtMs === 'number' ? uptime(nowMs - startedAtMs) : '')],
  // New columns must be added at the end, because scripts count the columns of piped output.
  ['VERSION', ({ version }) => version],
  ['FEATURE LEVEL', ({ featureLevelMax }, { featureLevel }) => levels(featureLevel, featureLevelMax)],
]

/** A change of the cluster. */
export interface ClusterChange {
  readonly replicas: number
}

/**
 * Prints the cluster as the leader sees it: a table on a terminal, tab-separated fields in a pipe, or the broker's
 * JSON. Applies `change` first, if given.
 *
 * @throws Exit  75: the cluster stores no publishes now, for example because it has no leader
 */
export async function cluster(globals: GlobalOptions, change?: ClusterChange): Promise<void> {
  const answer = await askBroker(globals, '/v1/cluster', change && { method: 'PUT', body: change })
  if (!isCluster(answer)) throw noBroker(globals.http, 'it shows no cluster')
  const isTable = process.stdout.isTTY && !globals.json
  await print(`${clusterText(answer, isTable, globals.json, Date.now())}\n`)
  const notes = new Notes(process.stderr, globals.quiet)
  if (change !== undefined) notes.report(`replicas: ${change.replicas}`)
  const { trouble, leaderId, publishes = 'taken' } = answer
  if (trouble !== null) notes.warn(printable(trouble))
  if (leaderId !== null && publishes === 'taken') return
  if (trouble === null) notes.warn('nobody leads')
  throw new Exit(ExitCode.TEMPORARY)
}

/** Formats the cluster for output, without a newline at the end. */
export function clusterText(answer: ClusterAnswer, isTable: boolean, isJson: boolean, nowMs: number): string {
  if (isJson) return JSON.stringify(answer)
  const head = COLUMNS.map(([title]) => title)
  const rows = answer.brokers.map((broker) => COLUMNS.map(([, cellOf]) => cellOf(broker, answer, nowMs)))
  return rowsText(head, rows, isTable)
}

function addressOf({ addresses }: ListEntry, name: 'tcp' | 'http' | 'replication'): unknown {
  return (addresses as { readonly [name: string]: unknown } | null | undefined)?.[name]
}

/** The feature level of the log, and the highest level that the broker can read. */
function levels(ofLog: unknown, max: unknown): string {
  return typeof ofLog === 'number' && typeof max === 'number' ? `${ofLog} of ${max}` : ''
}

/** Never negative, although the clocks of two machines may differ. */
function uptime(ms: number): string {
  return roundDurationText(Math.max(0, ms))
}

/** Whether the value has the form of an answer from `/v1/cluster`. */
export function isCluster(body: unknown): body is ClusterAnswer {
  if (typeof body !== 'object' || body === null) return false
  const { brokers, leaderId, trouble } = body as Partial<ClusterAnswer>
  const isText = (value: unknown) => value === null || typeof value === 'string'
  return (
    Array.isArray(brokers) &&
    brokers.every((it) => typeof it === 'object' && it !== null) &&
    isText(leaderId) &&
    isText(trouble)
  )
}
