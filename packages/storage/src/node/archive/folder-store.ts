import { randomUUID } from 'node:crypto'
import type { Dirent } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { basename, dirname } from 'node:path'
import type { ByteRange, ListedObject, ListOptions, ObjectStore } from '../../archive/object-store.js'
import { unlessGone, withFile } from '../../file-access.js'
import { nodeFileSystem } from '../node-file-system.js'

/** A name in a key. A folder may have others, such as `lost+found`, which this process may not be able to read. */
const NAME = /^[\w-][\w.-]*$/

/**
 * An object store in a folder: each object is a file. Several processes may use the folder at once. Names that begin
 * with a dot are files that are being written, and are not listed.
 */
export class FolderStore implements ObjectStore {
  readonly address: string
  readonly #fs = nodeFileSystem()
  /** Is in the names of this store's temporary files. */
  readonly #writer = randomUUID()
  #putCount = 0

  /** @param folder  is created by the first `put` */
  constructor(folder: string) {
    this.address = folder
  }

  async put(key: string, bytes: Uint8Array): Promise<void> {
    const path = `${this.address}/${key}`
    const folder = dirname(path)
    const temporary = `${folder}/.${basename(path)}.${this.#writer}-${this.#putCount++}.tmp`
    await this.#fs.makeDirectory(folder)
    try {
      await withFile(this.#fs, temporary, 'create', async (file) => {
        await file.writev([bytes], 0)
        await file.sync()
      })
      await this.#fs.rename(temporary, path)
    } catch (error) {
      await this.#fs.remove(temporary).catch(() => undefined)
      throw error
    }
    await this.#fs.syncDirectory(folder)
  }

  get(key: string, [from, to]: ByteRange = [0, Number.POSITIVE_INFINITY]): Promise<Uint8Array | undefined> {
    return unlessGone(() =>
      withFile(this.#fs, `${this.address}/${key}`, 'read', async (file) => {
        const bytes = new Uint8Array(Math.max(0, Math.min(to, await file.sizeBytes()) - from))
        return bytes.subarray(0, await file.read(bytes, from))
      }),
    )
  }

  list(prefix: string, options: ListOptions = {}): AsyncIterable<ListedObject> {
    return this.#list(prefix.slice(0, prefix.lastIndexOf('/') + 1), prefix, options)
  }

  delete(key: string): Promise<void> {
    return this.#fs.remove(`${this.address}/${key}`)
  }

  /** An upload that another process still makes then fails. */
  async removeUnfinished(prefix: string): Promise<void> {
    const folder = `${this.address}/${prefix}`
    for (const path of (await unlessGone(() => readdir(folder, { recursive: true }))) ?? [])
      if (/^\..*\.tmp$/.test(basename(path)) && !path.includes(this.#writer)) await this.#fs.remove(`${folder}${path}`)
  }

  close(): void {}

  /** @param folder  empty, or ends with `/` */
  async *#list(folder: string, prefix: string, options: ListOptions): AsyncGenerator<ListedObject, void> {
    const { after = '', isShallow = false } = options
    const entries = (await unlessGone(() => readdir(`${this.address}/${folder}`, { withFileTypes: true }))) ?? []
    const keyOf = (entry: Dirent) => `${folder}${entry.name}${entry.isDirectory() ? '/' : ''}`
    const keys = entries.filter(({ name }) => NAME.test(name)).map(keyOf)
    for (const key of keys.filter((key) => key.startsWith(prefix)).sort()) {
      if (!key.endsWith('/')) {
        const file = key > after ? await unlessGone(() => stat(`${this.address}/${key}`)) : undefined
        if (file !== undefined) yield { key, bytes: file.size }
      } else if (isShallow) yield { key, bytes: 0 }
      else if (key > after || after.startsWith(key)) yield* this.#list(key, key, options)
    }
  }
}
