import type { Row, StateRows } from './state-rows.js'

/**
 * The body of a control record, after its type and version on disk. A checksum covers it, so its values are not
 * checked. The values have the type `never`, so that they can be assigned to any field without a cast.
 */
export type RecordBody = readonly [never, never, never, never, never, never, never, never, never]

/** The format of one kind of control record. */
export interface RecordFormat<R> {
  /**
   * Number on disk, which must never be used for another kind. A version that does not know the number stops, or skips
   * the record if the number is 128 or higher.
   */
  readonly type: number
  /** Feature level that the log needs for such a record; by default the lowest that this version writes. */
  readonly level?: number
  toBody(record: R): readonly unknown[]
  /** Must ignore additional values at the end, because later versions may add some. */
  fromBody(body: RecordBody): R
}

/** The formats of all control records of a feature, by kind. */
export type RecordFormats<R extends { readonly kind: string }> = {
  readonly [K in R['kind']]: RecordFormat<Extract<R, { readonly kind: K }>>
}

/** State entries of one kind in a snapshot. */
export interface SnapshotPart {
  /** Number on disk, which must never be used for other entries. */
  readonly kind: number
  /** Numbers under which earlier releases wrote the same rows. They are only read. */
  readonly formerKinds?: readonly number[]
  /** Number of rows in a block, if the rows are too long for the default. */
  readonly rowsPerBlock?: number
  /**
   * The part is left out of the snapshot if the log has a lower feature level, so that earlier versions can read the
   * snapshot. A follower may have a log of any level, until a leader of this version raises it.
   */
  readonly level?: number
  /**
   * Whether versions that do not know the part skip it, so that it needs no feature level of its own. The first release
   * cannot skip anything, so the part is left out while the log has the lowest level, except for that of
   * `Inheritance`.
   */
  readonly isSkippable?: boolean
  /** The rows of the committed state. Reads the state while it is iterated. */
  entries(highWatermark: number): Iterable<Row>
  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void
}

/** State entries that are stored as one array each. A {@link SnapshotPart} is read faster. */
export interface ArraysPart {
  readonly kind: number
  arrays(): Iterable<unknown[]>
  restoreArray(entry: readonly unknown[]): void
}

/**
 * A part of the committed state, with its control records and snapshot. To add one, write such a class and add it to
 * `Features`.
 */
export interface Feature {
  /** The formats of its control records; missing: none. */
  readonly records?: object
  /** The parts of its snapshot, in this order. */
  readonly snapshot: readonly (SnapshotPart | ArraysPart)[]
  /**
   * Applies the control record at `offset`. Also gets the records of other features, and must ignore them. A part of
   * the log may be applied twice, so a record that is older than the known state must change nothing.
   */
  apply?(record: object, offset: number): void
  /** Called when `Inheritance` has changed: the entries so far are inherited. */
  handleInheritance?(): void
}
