import { execFile } from 'node:child_process'
import * as fs from 'node:fs'
import { promisify } from 'node:util'

/** Properties of the volume of a directory. */
export interface Volume {
  /** Whether only this machine can write to the volume, so that cached file data is never stale. False if unknown. */
  readonly isLocal: boolean
  /** How long this machine may still see the old times of a file that another machine has touched, in ms. */
  readonly cachedMs: number
}

const LOCAL = /^(ext[234]|xfs|btrfs|zfs|f2fs|bcachefs|jfs|nilfs2|tmpfs|ramfs|overlay|vfat|exfat|ntfs3?|apfs|hfs|msdos)$/
const ASK_TIMEOUT_MS = 5_000

/** Finds out the properties of the volume of a directory. */
export async function volumeOf(directory: string): Promise<Volume> {
  try {
    // On Windows this returns `\\server\share\...` for directories on a network share, even if a drive letter is mapped
    // to it.
    const whole = fs.realpathSync.native(directory)
    if (process.platform === 'win32') return { isLocal: !whole.startsWith('\\\\'), cachedMs: 0 }
    return volumeAmong(await mounts(), whole)
  } catch {
    return { isLocal: false, cachedMs: 0 }
  }
}

interface Mount {
  readonly where: string
  readonly type: string
  readonly options: string
}

async function mounts(): Promise<Mount[]> {
  try {
    return parseMountinfo(fs.readFileSync('/proc/self/mountinfo', 'utf8'))
  } catch {
    // macOS has no /proc.
    const { stdout } = await promisify(execFile)('mount', { timeout: ASK_TIMEOUT_MS })
    return parseMounts(stdout)
  }
}

/**
 * Parses the text of `/proc/self/mountinfo` (proc(5)).
 *
 *     36 35 0:45 / /data rw,relatime shared:1 - cifs //files/gomq rw,vers=3.1.1,actimeo=30
 *                  where                        type              options
 */
export function parseMountinfo(text: string): Mount[] {
  return text.split('\n').map((line) => {
    const [mount = '', volume = ''] = line.split(' - ')
    const where = (mount.split(' ')[4] ?? '').replace(/\\(\d{3})/g, (_, code) =>
      String.fromCharCode(Number.parseInt(code, 8)),
    )
    const [type = '', , options = ''] = volume.split(' ')
    return { where, type, options }
  })
}

/**
 * Parses the output of the program `mount`.
 *
 *     /dev/disk3s5 on /System/Volumes/Data (apfs, local, journaled)        macOS
 *     /dev/vda1 on /data type ext4 (rw,relatime)                           Linux
 */
export function parseMounts(printed: string): Mount[] {
  return printed.split('\n').map((line) => {
    const [, where = '', type, options = ''] = / on (\/.*?)(?: type (\S+))? \((.*)\)$/.exec(line) ?? []
    return { where, type: type ?? options.split(',')[0]!, options }
  })
}

/** Finds the volume of a directory. If two volumes are mounted at the same place, the later one is visible. */
export function volumeAmong(mounts: readonly Mount[], directory: string): Volume {
  let found: Mount | undefined
  for (const mount of mounts) {
    const { where } = mount
    const isAbove = where === '/' || directory === where || directory.startsWith(`${where}/`)
    if (where !== '' && isAbove && where.length >= (found?.where.length ?? 0)) found = mount
  }
  if (found === undefined) return { isLocal: false, cachedMs: 0 }
  if (LOCAL.test(found.type)) return { isLocal: true, cachedMs: 0 }
  // The times of a file that changes often are refreshed after the shortest of these intervals (nfs(5), mount.cifs(8)).
  const seconds = /\b(?:acregmin|actimeo|acregmax)=(\d+)/.exec(found.options)?.[1]
  const isNfs = found.type.startsWith('nfs')
  const usual = isNfs && !/\bnoac\b/.test(found.options) ? 3 : 1
  return { isLocal: false, cachedMs: 1000 * (seconds === undefined ? usual : Number(seconds)) }
}
