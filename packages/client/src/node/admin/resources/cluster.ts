import type { ArchiveStatus, ClusterInfo, ScrubStatus, Troubles } from '@gomq/api'
import type { AdminCalls } from '../admin-calls.js'
import type { CallOptions } from '../admin-transport.js'

/** The cluster. A single broker describes itself. */
export class ClusterAdmin {
  readonly #calls: AdminCalls

  /** @ignore */
  constructor(calls: AdminCalls) {
    this.#calls = calls
  }

  /** The leader, the brokers in sync, and whether publishes are stored. Needs the role `monitor`. */
  get(options?: CallOptions): Promise<ClusterInfo> {
    return this.#calls.call('getCluster', {}, options)
  }

  /** The active alerts, the worst first. Without the role `monitor` only for the groups that you may see. */
  troubles(options?: CallOptions): Promise<Troubles> {
    return this.#calls.call('getTroubles', {}, options)
  }

  /** Changes how many brokers keep the log. */
  resize(replicas: number, options?: CallOptions): Promise<ClusterInfo> {
    return this.#calls.call('resizeCluster', { replicas }, options)
  }

  /** The status of the archive, and why it is behind. Needs the role `monitor`. */
  archive(options?: CallOptions): Promise<ArchiveStatus> {
    return this.#calls.call('getArchive', {}, options)
  }

  /** Asks all brokers to get removed and erased messages out of their files now. Resolves before they are done. */
  scrub(options?: CallOptions): Promise<ScrubStatus> {
    return this.#calls.call('startScrub', {}, options)
  }

  /** Which brokers have carried out the last {@link scrub}. */
  scrubStatus(options?: CallOptions): Promise<ScrubStatus> {
    return this.#calls.call('getScrub', {}, options)
  }
}
