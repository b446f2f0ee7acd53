import { readFileSync } from 'node:fs'
import { GomqError } from '@gomq/protocol'

/**
 * Descriptors for everything except connections and segments that are being read: Node.js itself, listeners, the active
 * segment, snapshots, the cleaner, etcd.
 */
const OWN = 64
/**
 * Descriptors for the links with other brokers, and for unidentified peers at the replication port. Never more than a
 * quarter of the limit.
 */
const LINKS = 96
/** Largest and smallest number of segments that are kept open for readers. */
const OPEN_SEGMENTS_MAX = 64
const OPEN_SEGMENTS_MIN = 8
/** A broker with fewer connections than this is of no use. */
const CONNECTIONS_MIN = 8

/** How the limit of open files is divided. */
export interface DescriptorBudget {
  /** Largest number of native and MQTT clients. */
  readonly connectionsMax: number
  /** Largest number of HTTP connections. */
  readonly httpConnectionsMax: number
  /** Connections to the leader that a member may open for forwarded clients, in addition to the limits above. */
  readonly linksMax: number
  /** Segment files kept open for readers. */
  readonly openSegmentsMax: number
}

/** What the broker needs descriptors for. */
export interface DescriptorDemand {
  readonly connectionsMax: number
  readonly httpConnectionsMax: number
  readonly hasHttp: boolean
  readonly isInCluster: boolean
}

/**
 * Number of connections beyond `connectionsMax` that are told why they are refused. Further ones are closed without a
 * message, so that clients that keep reconnecting cannot use up the descriptors of the log.
 */
export function refusalsMax(connectionsMax: number): number {
  return Math.max(CONNECTIONS_MIN, Math.ceil(connectionsMax / 8))
}

/**
 * Divides the limit of open files, so that connections never take the descriptors that the log needs. Files have
 * priority. Native and MQTT clients get up to four fifths of the rest, and HTTP the remainder.
 *
 * @param limit  largest number of descriptors of this process; undefined: unknown, and assumed to be sufficient
 * @throws GomqError UNAVAILABLE  the limit is too low for a broker
 */
export function shareDescriptors(limit: number | undefined, demand: DescriptorDemand): DescriptorBudget {
  const { connectionsMax, hasHttp, isInCluster } = demand
  if (limit === undefined)
    return {
      connectionsMax,
      httpConnectionsMax: demand.httpConnectionsMax,
      linksMax: connectionsMax,
      openSegmentsMax: OPEN_SEGMENTS_MAX,
    }
  const own = OWN + (isInCluster ? Math.min(LINKS, Math.floor(limit / 4)) : 0)
  const openSegmentsMax = clamp(Math.floor((limit - own) / 4), OPEN_SEGMENTS_MIN, OPEN_SEGMENTS_MAX)
  const left = limit - own - openSegmentsMax
  if (left < 3 * CONNECTIONS_MIN)
    throw new GomqError(
      'UNAVAILABLE',
      `this process may have ${limit} files and connections open, and a broker needs ${limit - left + 3 * CONNECTIONS_MIN} at least; start it with a greater limit (ulimit -n, LimitNOFILE= of systemd)`,
    )
  // A member needs a second connection for each HTTP request that it forwards.
  const perRequest = isInCluster ? 2 : 1
  const forNative = Math.min(connectionsMax + refusalsMax(connectionsMax), hasHttp ? Math.floor((left * 4) / 5) : left)
  const native = Math.min(connectionsMax, Math.max(CONNECTIONS_MIN, Math.floor((forNative * 8) / 9)))
  const httpConnectionsMax = Math.min(demand.httpConnectionsMax, Math.floor((left - forNative) / perRequest))
  return {
    connectionsMax: Math.min(native, forNative - refusalsMax(native)),
    httpConnectionsMax,
    linksMax: Math.min(connectionsMax, left - forNative - (hasHttp ? httpConnectionsMax * perRequest : 0)),
    openSegmentsMax,
  }
}

/**
 * Largest number of descriptors of this process; undefined if unknown (`/proc` exists only on Linux). Node.js has
 * already raised the limit to the hard limit.
 */
export function descriptorLimit(): number | undefined {
  try {
    return parseLimit(readFileSync('/proc/self/limits', 'utf8'))
  } catch {
    return undefined
  }
}

/** The soft limit of open files in the text of `/proc/self/limits`; undefined if there is none. */
export function parseLimit(limits: string): number | undefined {
  const match = /^Max open files\s+(\d+)\s/m.exec(limits)
  return match === null ? undefined : Number(match[1])
}

function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value))
}
