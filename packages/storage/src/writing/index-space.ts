import type { LogParts } from '../log-parts.js'
import { indexName } from '../segment/segment.js'
import { isDiskFull } from './full-disk.js'

/**
 * Makes a small write without which a full disk cannot be freed. Removes index files, newest first, until the write
 * fits. An index is rebuilt when it is needed.
 * @throws GomqError DISK_FULL  the write does not fit even without the indexes
 */
export async function withIndexSpace({ context, state }: LogParts, write: () => Promise<void>): Promise<void> {
  const { fs, folder } = context
  for (;;) {
    try {
      return await write()
    } catch (error) {
      if (!isDiskFull(error)) throw error
      const names = new Set(await fs.list(folder))
      const indexes = state.segments.map(({ baseOffset, generation }) => indexName(baseOffset, generation))
      const newest = indexes.findLast((name) => names.has(name))
      if (newest === undefined) throw error
      await fs.remove(`${folder}/${newest}`)
      // A journaling file system may reuse the blocks only when the removal is synced.
      await fs.syncDirectory(folder)
    }
  }
}
