import type { ByteRange, ListedObject, ListOptions, ObjectStore } from './object-store.js'

/** An object store in memory that never fails. */
export class MemoryStore implements ObjectStore {
  readonly address: string = 'memory'
  /** The objects by key. Tests may change them. */
  readonly objects: Map<string, Uint8Array> = new Map()
  /** Number of calls so far, and the bytes that `put` and `get` moved. */
  readonly counts: Record<'put' | 'get' | 'list' | 'delete' | 'putBytes' | 'getBytes', number> = {
    put: 0,
    get: 0,
    list: 0,
    delete: 0,
    putBytes: 0,
    getBytes: 0,
  }

  async put(key: string, bytes: Uint8Array): Promise<void> {
    this.counts.put++
    this.counts.putBytes += bytes.byteLength
    this.objects.set(key, new Uint8Array(bytes))
  }

  async get(key: string, range?: ByteRange): Promise<Uint8Array | undefined> {
    const bytes = this.objects.get(key)?.slice(range?.[0], range?.[1])
    this.counts.get++
    this.counts.getBytes += bytes?.byteLength ?? 0
    return bytes
  }

  async *list(prefix: string, { after = '', isShallow = false }: ListOptions = {}): AsyncGenerator<ListedObject, void> {
    this.counts.list++
    const listed = new Map<string, number>()
    for (const [key, { byteLength }] of this.objects) {
      if (!key.startsWith(prefix) || key <= after) continue
      const slash = isShallow ? key.indexOf('/', prefix.length) : -1
      if (slash < 0) listed.set(key, byteLength)
      else listed.set(key.slice(0, slash + 1), 0)
    }
    for (const key of [...listed.keys()].sort()) yield { key, bytes: listed.get(key)! }
  }

  async delete(key: string): Promise<void> {
    this.counts.delete++
    this.objects.delete(key)
  }

  close(): void {}
}
