import { type ConnackPacket, GomqError, type LogRun, shown } from '@gomq/protocol'
import type { BrokerAccess } from '../connecting/address.js'
import * as internal from '../member-keys.js'

/** What a client knows about the log that it uses. */
export interface LogView {
  /** From its newest connection. Empty if it has never connected. */
  readonly runs: readonly LogRun[]
  /** Its brokers, as `host:port`. */
  readonly addresses: readonly string[]
  /** Without a connection, the log may have been restored since. */
  readonly isConnected: boolean
}

/** Gives the present view of one client. */
export type LogViewer = () => LogView

/** The view of a `GomqClient`, which may be from another copy of this package. It opens no connection. */
export function logViewOf(client: { readonly isConnected: boolean }): LogView {
  const port: { connack(): ConnackPacket | undefined } | undefined = Object(client)[internal.fencePort]
  const access: BrokerAccess | undefined = Object(client)[internal.access]
  const runs = port?.connack()?.logRuns ?? []
  const addresses = access?.addresses() ?? []
  return {
    runs,
    addresses: addresses.map(({ host, port }) => `${host}:${port}`),
    isConnected: runs.length > 0 && client.isConnected,
  }
}

/** For the runs of a connection: the runs that were seen at other logs while it was open. */
const foreignRuns = new WeakMap<readonly LogRun[], Set<string>>()

/** Whether two clients are known to use one log. Whatever is at a shared address now, both will reach it. */
function isSameLog(a: LogView, b: LogView): boolean {
  return (
    a.runs.some(({ id }) => b.runs.some((run) => run.id === id)) ||
    a.addresses.some((address) => b.addresses.includes(address))
  )
}

/** Whether two clients are known to use different logs (docs/decisions/0112). */
export function areOtherLogs(a: LogView, b: LogView): boolean {
  if (a.runs.length === 0 || b.runs.length === 0 || isSameLog(a, b)) return false
  // A list that begins later may continue the other one, as after a restore.
  if (a.runs[0]!.startOffset === 0 && b.runs[0]!.startOffset === 0) return true
  return isSeenForeign(a, b) || isSeenForeign(b, a)
}

/** Whether the log of `b` was seen beside the newest connection of `a`, now or earlier. */
function isSeenForeign(a: LogView, b: LogView): boolean {
  if (a.isConnected && b.isConnected)
    for (const [own, other] of [
      [a, b],
      [b, a],
    ] as const)
      foreignRuns.set(own.runs, (foreignRuns.get(own.runs) ?? new Set<string>()).add(other.runs.at(-1)!.id))
  return b.runs.some(({ id }) => foreignRuns.get(a.runs)?.has(id))
}

/** Notes on a queue, group or typed topic which client has made it. */
export function withViewer<T extends object>(made: T, viewer: LogViewer | undefined): T {
  return Object.defineProperty(made, internal.logViewer, { value: viewer, configurable: true })
}

/** What {@link withViewer} has noted; undefined for a name. */
export function viewerOf(made: unknown): LogViewer | undefined {
  return (made as { [internal.logViewer]?: LogViewer } | undefined)?.[internal.logViewer]
}

/** Says that `made` belongs to another log than `own`; undefined if that is not known. */
export function otherLogText(made: unknown, own: LogViewer): string | undefined {
  const viewer = viewerOf(made)
  if (viewer === undefined || viewer === own) return undefined
  const [here, there] = [own(), viewer()]
  if (!areOtherLogs(here, there)) return undefined
  return `${shown(Object(made).name)} belongs to a client of another cluster (${there.addresses[0]}, not ${here.addresses[0]})`
}

/** The refusal of a transaction that names these queues, groups and typed topics; undefined if it may be sent. */
export function refusalOfOtherLog(named: Iterable<unknown>, own: LogViewer): GomqError | undefined {
  for (const made of named) {
    const text = otherLogText(made, own)
    if (text !== undefined)
      return new GomqError(
        'INVALID_ARGUMENT',
        `${text}, and a transaction cannot span clusters; nothing is stored; send to it with its own client and a dedupeId, for example from a handler`,
      )
  }
  return undefined
}
