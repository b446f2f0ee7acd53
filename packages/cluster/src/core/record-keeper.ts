import type { Epoch } from '@gomq/protocol'
import type { ClusterView } from '../cluster-view.js'
import type { ReplicaRecord } from '../replica-log.js'
import type { Emit } from './ready.js'

const NEW_RECORD: ReplicaRecord = {
  clusterUuid: '',
  epoch: 0 as Epoch,
  coordinatorId: '',
  coordinatorRevision: 0,
  isFilling: false,
}

/**
 * Keeps the {@link ReplicaRecord} and tracks whether it is saved on disk. Only one save runs at a time; changes during
 * a save are saved by the next one.
 */
export class RecordKeeper {
  readonly #emit: Emit
  #wanted: ReplicaRecord
  #saved: ReplicaRecord
  #saving: ReplicaRecord | undefined
  /** Number of saves that have ended. */
  saves = 0

  constructor(loaded: ReplicaRecord | undefined, emit: Emit) {
    this.#emit = emit
    this.#wanted = this.#saved = loaded ?? NEW_RECORD
  }

  /**
   * The record with all changes. Decisions may use it, but nothing that depends on a change may be sent before the
   * change is on disk; see {@link isSettled}.
   */
  get current(): ReplicaRecord {
    return this.#wanted
  }

  /** Whether all changes are on disk. */
  get isSettled(): boolean {
    return this.#saved === this.#wanted
  }

  /** Changes the record and saves it. Does nothing if no value changes. */
  update(change: Partial<ReplicaRecord>): void {
    const fields = Object.keys(change) as (keyof ReplicaRecord)[]
    if (fields.every((field) => change[field] === this.#wanted[field])) return
    this.#wanted = { ...this.#wanted, ...change }
    this.#saveNext()
  }

  /**
   * Remembers the coordinator's latest known revision (R2). Only revisions of this cluster's keys count, so that
   * changes of other clusters in the same etcd cause no writes.
   */
  handleView(view: ClusterView): void {
    const revision = Math.max(view.inSync?.modRevision ?? 0, view.leader?.createRevision ?? 0)
    if (revision > this.#wanted.coordinatorRevision) this.update({ coordinatorRevision: revision })
  }

  /** Called when the running save has ended. */
  handlePersisted(): void {
    if (this.#saving !== undefined) this.#saved = this.#saving
    this.#saving = undefined
    this.saves++
    this.#saveNext()
  }

  #saveNext(): void {
    if (this.#saving !== undefined || this.isSettled) return
    this.#saving = this.#wanted
    this.#emit({ kind: 'persist', record: this.#wanted })
  }
}
