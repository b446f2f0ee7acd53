import { execFile } from 'node:child_process'
import * as fs from 'node:fs'
import { promisify } from 'node:util'

/** Block size of almost every disk. A larger value may be the preferred size of a transfer. */
const BLOCK_BYTES_USUAL = 4096
/** `f_type` of FUSE file systems, such as the shared folders of container hosts (linux/magic.h). */
const FUSE = 0x65735546
const ASK_TIMEOUT_MS = 5_000

/** The values of `statfs` that are needed here. */
export interface DiskFacts {
  readonly type: number
  /** Preferred size of a transfer; on most disks also the unit of `bavail`. */
  readonly bsize: number
  /** The unit of `bavail`. Available since Node 26.1. */
  readonly frsize?: number
  /** Free blocks that unprivileged processes may use. */
  readonly bavail: number
}

/** Block sizes that the program `stat` reported, by type and transfer size of the disk. */
const asked = new Map<string, Promise<number>>()

/**
 * Bytes that may still be written to the disk of `directory`. Free blocks are counted in units of `f_frsize`, which
 * older versions of Node do not report. The shared folder of a container host may have transfers of 1 MiB and blocks of
 * 4 KiB, so for such a disk the program `stat` is called once.
 */
export async function freeBytes(directory: string): Promise<number> {
  // `bavail` does not include the blocks reserved for the superuser, because a broker does not run as the superuser.
  const facts: DiskFacts = await fs.promises.statfs(directory)
  return facts.bavail * (await blockBytes(facts, () => askStat(directory)))
}

/**
 * The unit of the free blocks.
 * @param ask  finds out `f_frsize` in another way. If that fails, a FUSE disk is assumed to have blocks of the usual
 *   size. A low estimate is safer: the broker only refuses publishes too early, and says why. With a high estimate the
 *   disk fills up
 */
export function blockBytes(facts: DiskFacts, ask: () => Promise<number>): number | Promise<number> {
  const { type, bsize, frsize } = facts
  if (frsize !== undefined && frsize > 0) return frsize
  if (bsize <= BLOCK_BYTES_USUAL && type !== FUSE) return bsize
  const key = `${type} ${bsize}`
  const known = asked.get(key) ?? ask().catch(() => (type === FUSE ? Math.min(bsize, BLOCK_BYTES_USUAL) : bsize))
  asked.set(key, known)
  return known
}

async function askStat(directory: string): Promise<number> {
  const { stdout } = await promisify(execFile)('stat', ['-f', '-c', '%S', '--', directory], { timeout: ASK_TIMEOUT_MS })
  const bytes = Number(stdout)
  if (!(bytes > 0)) throw new Error(`stat says ${JSON.stringify(stdout)}`)
  return bytes
}
