import { GomqError } from '@gomq/client'
import { Exit, ExitCode } from '../output/exit.js'
import { Notes } from '../output/notes.js'
import type { LogOptions, LogRequest } from '../program/log-request.js'
import { backup, restoreBackup } from './log-backup.js'
import { backups } from './log-backups.js'
import { dump } from './log-dump.js'
import { exportMessages } from './log-export.js'
import { repair } from './log-repair.js'
import { verify } from './log-verify.js'

/**
 * Runs a command on the files of a log, without a broker. Exit code 65 means damage, 74 a failure of the file system.
 */
export async function log(request: LogRequest, options: LogOptions): Promise<void> {
  const notes = new Notes(process.stderr, options.quiet)
  try {
    switch (request.action) {
      case 'verify':
        return await verify(request, options, notes)
      case 'dump':
        return await dump(request, options, notes)
      case 'export':
        return await exportMessages(request, notes)
      case 'repair':
        return await repair(request, options, notes)
      case 'backup':
        return await backup(request, options, notes)
      case 'backups':
        return await backups(request, options, notes)
      case 'restore':
        return await restoreBackup(request, options, notes)
    }
  } catch (error) {
    if (error instanceof GomqError && (error.code === 'CORRUPT_LOG' || error.code === 'CORRUPT_BATCH')) {
      notes.warn(error.message)
      throw new Exit(ExitCode.DATA)
    }
    if (error instanceof Error && 'syscall' in error) {
      notes.warn(error.message)
      throw new Exit(ExitCode.IO)
    }
    const isSeries = request.action === 'backup' || request.action === 'backups'
    throw error instanceof GomqError && error.code === 'DATA_DIR_LOCKED' && !isSeries
      ? lockedError(error, request)
      : error
  }
}

/**
 * The error for a directory that is in use. The broker's own message advises another `--data-dir`, which does not help
 * a command that must read this directory.
 */
function lockedError(error: GomqError, { action }: Pick<LogRequest, 'action'>): GomqError {
  const what = error.message.replace(/; stop it or choose another --data-dir$/, '')
  const advice =
    action === 'verify' || action === 'dump' || action === 'export'
      ? 'add --live to read beside it, or stop it'
      : 'stop it first'
  return new GomqError(error.code, `${what}; ${advice}`, { cause: error })
}
