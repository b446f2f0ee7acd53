import type { FileSystem } from './file-system.js'

/** Files of the log and its snapshots, and temporary files left by an interrupted write. */
const OF_THE_LOG = /\.(log|index|snapshot|rejected|tmp)$/

/**
 * Permanently removes all segments and snapshots of a data directory. The caller must first write `isEmptying` to the
 * checkpoint, so that a start after a crash finishes the removal. Calling it again does nothing.
 */
export async function emptyDirectory(fs: FileSystem, directory: string): Promise<void> {
  // The new checkpoint is visible, but it may not survive a crash before its directory is synced.
  await fs.syncDirectory(directory)
  for (const folder of [`${directory}/snapshots`, `${directory}/log`]) {
    await fs.makeDirectory(folder)
    for (const name of await fs.list(folder)) if (OF_THE_LOG.test(name)) await fs.remove(`${folder}/${name}`)
    await fs.syncDirectory(folder)
  }
}
