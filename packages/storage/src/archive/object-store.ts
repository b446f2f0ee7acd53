/**
 * A bucket of an object store, or the part of it below a prefix, as a port. A folder, S3 and a version in memory
 * implement it, and all pass one compliance suite. A key is names joined by `/`; a name has letters, digits, `-`, `_`
 * and `.`, and does not begin with `.`. No key is the folder of another key.
 *
 * A call that fails rejects with an error whose message says what is wrong and has no secret. A failed `put` or
 * `delete` may have taken effect, or may do so later.
 */
export interface ObjectStore {
  /** The address as the user gave it, for messages. */
  readonly address: string
  /**
   * Stores an object, and replaces one with the same key. Readers see the old or the new object, never a part. Resolves
   * only after the store has confirmed that it holds exactly these bytes durably.
   */
  put(key: string, bytes: Uint8Array): Promise<void>
  /**
   * Reads an object, or a range of it. The result is shorter than the range only at the end of the object. Undefined if
   * there is no such object.
   */
  get(key: string, range?: ByteRange): Promise<Uint8Array | undefined>
  /** All objects whose key begins with `prefix`, in ascending order of their keys. Fetches pages as they are needed. */
  list(prefix: string, options?: ListOptions): AsyncIterable<ListedObject>
  /** Removes an object; does nothing if there is none. */
  delete(key: string): Promise<void>
  /** Removes what interrupted uploads of other processes have left below a folder. Only some stores keep such. */
  removeUnfinished?(prefix: string): Promise<void>
  /**
   * All versions of all objects, in a store that can keep what was replaced or removed. The caller may delete those
   * that it has got.
   * @throws GomqError NOT_AUTHORIZED  the store keeps versions, and refuses to list them
   * @throws GomqError UNSUPPORTED_FORMAT  its listing is not understood
   */
  versions?(): AsyncIterable<ObjectVersion>
  /** Removes a version for good. @returns false if a lock protects it  @throws GomqError NOT_AUTHORIZED */
  deleteVersion?(version: ObjectVersion): Promise<boolean>
  /** Closes connections, which fails the running calls. The store cannot be used afterwards. */
  close(): void
}

/** Positions in an object, half-open and not empty. */
export type ByteRange = readonly [from: number, to: number]

/** Narrows a listing. */
export interface ListOptions {
  /** Lists only keys above this one. Not together with `isShallow`. */
  readonly after?: string | undefined
  /**
   * Does not descend into folders: all keys with a `/` after the prefix are listed as one entry of 0 bytes, whose key
   * ends with that `/`. Some stores also list a folder whose last object was removed.
   */
  readonly isShallow?: boolean | undefined
}

/** An entry of a listing. */
export interface ListedObject {
  readonly key: string
  readonly bytes: number
}

/** The bytes that a key has, or once had. */
export interface ObjectVersion {
  readonly key: string
  readonly id: string
  /** Whether the object was replaced or removed since. */
  readonly isOld: boolean
}
