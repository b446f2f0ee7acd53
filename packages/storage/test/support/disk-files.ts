import { offset } from '@gomq/protocol'
import { writeSnapshot } from '../../src/snapshot.js'
import type { SimDisk } from '../../src/testing/sim-disk.js'
import { locationOf, simDisk } from './open-sim-log.js'

/** All files of a simulated disk, without the staging directories. */
export async function filesOf(disk: SimDisk): Promise<Map<string, Uint8Array>> {
  const files = new Map<string, Uint8Array>()
  for (const folder of ['data', 'data/log', 'data/snapshots'])
    for (const name of await disk.mount().list(folder))
      if (!name.startsWith('staging.')) files.set(`${folder}/${name}`, disk.bytesOf(`${folder}/${name}`))
  return files
}

/** A simulated disk with exactly these files. */
export function diskOf(files: Map<string, Uint8Array>): SimDisk {
  const disk = simDisk()
  for (const [path, bytes] of files) disk.put(path, bytes)
  return disk
}

/** The sorted names of the files in the folder of the log: all, or those with this ending. */
export async function logFiles(disk: SimDisk, ending = ''): Promise<string[]> {
  return (await disk.mount().list('data/log')).filter((name) => name.endsWith(ending)).sort()
}

/** The size of all segments together. */
export async function logBytes(disk: SimDisk): Promise<number> {
  return (await logFiles(disk, '.log')).reduce((sum, name) => sum + disk.bytesOf(`data/log/${name}`).byteLength, 0)
}

export function emptySnapshotAt(disk: SimDisk, begin: number): Promise<void> {
  return writeSnapshot({ ...locationOf(disk), beginOffset: offset(begin), endOffset: () => offset(begin), entries: [] })
}
