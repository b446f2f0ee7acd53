import type { Offset } from '@gomq/protocol'
import type { Clock } from './clock.js'
import type { ClusterView, Replica } from './cluster-view.js'
import type { OwnCondition } from './core/disk-condition.js'
import { includesReplica } from './core/same-replica.js'
import { FETCH_SILENCE_MS } from './limits.js'
import type { ReplicaMessage } from './messages.js'
import type { Link, Transport } from './transport.js'

type Fetch = Extract<ReplicaMessage, { kind: 'fetch' }>
type Copy = Omit<Extract<ReplicaMessage, { kind: 'fetched' }>, 'kind'>

/** Reads committed batches of one copy of the log. Never rejects; undefined if that copy cannot give them. */
type CopySource = (from: Offset, bytesMax: number) => Promise<Copy | undefined>

/** The part of a broker that knows whether its log can be written and read, and repairs it (R28). */
export interface WatchedLog {
  readonly condition: OwnCondition
  readonly readCopy: CopySource
  /** Called once, with a function that lists the brokers from which damaged batches can be copied. */
  mendFrom(sources: () => readonly CopySource[]): void
  /** Called once. While `done` is below `asked`, a save of the replica record keeps this broker out of the cluster. */
  watchSaves(progress: () => { asked: number; done: number }): void
  /** Called at each tick, with whether this disk has stayed much slower than those of a majority. */
  handleSlow?(isSlow: boolean): void
  /** Called at each tick, with the follower for whose full disk this leader must refuse publishes. */
  handleFullFollower?(id: string | undefined): void
  /** Called at each tick, with the bytes of results that fit on the followers which a commit needs. */
  handleFollowersSpace?(resultBytes: number): void
  /** Makes a small write. On a full disk, it removes index files until the write fits. */
  withIndexSpace?(write: () => Promise<void>): Promise<void>
}

/** The other running brokers that are in sync, as sources of copies. */
export function copySources(
  view: ClusterView | undefined,
  self: Replica,
  transport: Transport,
  clock: Clock,
): CopySource[] {
  if (view?.cluster === undefined) return []
  const clusterUuid = view.cluster.uuid
  return view.brokers
    .filter((broker) => broker.id !== self.id && includesReplica(view.inSync?.members ?? [], broker))
    .map(
      ({ addresses, storeId }) =>
        (from, bytesMax) =>
          fetchCopy(addresses.replication, { kind: 'fetch', clusterUuid, storeId, from, bytesMax }, transport, clock),
    )
}

/** Answers a `fetch` that is meant for this copy. Closes the link if there is no answer. */
export async function answerFetch(
  link: Link,
  fetch: Fetch,
  self: Pick<Fetch, 'clusterUuid' | 'storeId'>,
  log: WatchedLog | undefined,
): Promise<void> {
  const isMeant = fetch.clusterUuid === self.clusterUuid && fetch.storeId === self.storeId
  const copy = isMeant ? await log?.readCopy(fetch.from, fetch.bytesMax) : undefined
  if (copy === undefined) link.close()
  else link.send({ kind: 'fetched', ...copy })
}

/** Each request has a link of its own, so it works whichever broker leads, and cannot hold up replication. */
function fetchCopy(address: string, fetch: Fetch, transport: Transport, clock: Clock): Promise<Copy | undefined> {
  return new Promise((resolve) => {
    const end = (copy?: Copy) => {
      timer.cancel()
      resolve(copy)
    }
    const awaitAnswer = () =>
      clock.schedule(FETCH_SILENCE_MS, () => {
        end()
        close()
      })
    let timer = awaitAnswer()
    const close = transport.open(
      address,
      (link) => {
        link.send(fetch)
        return {
          handleMessage: (message) => {
            end(message.kind === 'fetched' ? message : undefined)
            link.close()
          },
          handleProgress: () => {
            timer.cancel()
            timer = awaitAnswer()
          },
          handleDrained: () => undefined,
          handleClosed: () => end(),
        }
      },
      () => end(),
    )
  })
}
