import { GomqError } from '@gomq/client'
import { type Command, Option } from 'commander'
import { globalsOf, outputOptionsOf } from '../../connecting/globals.js'
import { Exit, ExitCode, usageError } from '../../output/exit.js'
import { Reporter } from '../../output/reporter.js'
import { addCommand } from '../../program/command.js'
import { type LogPoint, type OutputOptions, parseCount, parseLogPoint, parseOffset } from '../../program/options.js'
import { userPath } from '../../program/user-path.js'
import {
  type ArchiveFlags,
  exportFromArchive,
  onArchiveOr,
  reportIfRestored,
  restoreFromArchive,
  verifyLogs,
} from './log-archive.js'
import { type BackupFlags, backup, restoreBackup } from './log-backup.js'
import { backups } from './log-backups.js'
import { type DumpFlags, dump } from './log-dump.js'
import { type ExportFlags, exportMessages } from './log-export.js'
import { type ImportFlags, importMessages } from './log-import.js'
import { repair } from './log-repair.js'
import { verify } from './log-verify.js'

/** Advice for a directory that a broker uses. */
const READ_BESIDE = 'add --live to read beside it, or stop it'
const STOP_FIRST = 'stop it first'
const WHICH_LOG = [
  '--log <id>',
  "which log of an archive, if it has several; 'latest' is the one written last",
] as const

/** Adds `log`. Its commands work on a data directory; only `import` needs a broker. */
export function addLog(program: Command): void {
  const log = addCommand(program, 'log', {
    description: 'check, print, repair, back up and restore a data directory',
    needs: null,
    help: `
Examples:
  gomqctl log verify gomq-data
  gomqctl log backup gomq-data /backups/monday --verify

These work on the files of a data directory and need no broker.
`,
  })
  const topics = () => program.opts<{ topic?: string[] }>().topic ?? []
  const run = (ifLocked: string | undefined, work: Work) => onFiles(work, outputOptionsOf(program), ifLocked)
  addCommand(log, 'verify', {
    description: 'check every file of a data directory or an archive and print all damage',
    needs: null,
    help: `
Examples:
  gomqctl log verify gomq-data
  gomqctl log verify gomq-data --live --json | jq 'select(.severity == "damage")'
  gomqctl log verify s3://shop-backups/gomq               fetches every object

Exits with 65 if a file is damaged. Severities:
  damage      the broker refuses to start, or to read the damaged part
  repairable  the next start writes the file again, or does not need it
  harmless    left by a crash
Fields in a pipe: severity, file, bytes, lost offsets, batches and topics if an index knows them,
description.
`,
  })
    .argument('<directory>', '', userPath)
    .option('--live', 'check while a broker uses the directory; skips what the broker may be writing now')
    .option(...WHICH_LOG)
    .action((directory: string, { live = false, ...flags }: { live?: boolean } & ArchiveFlags) =>
      run(READ_BESIDE, (options, reporter) =>
        onArchiveOr(
          directory,
          flags,
          (logs) => verifyLogs(logs, options, reporter),
          () => verify({ directory, live }, options, reporter),
        ),
      ),
    )
  addCommand(log, 'dump', {
    uses: ['topic'],
    description: 'print the messages in the files of a log, or its batches or control records',
    needs: null,
    help: `
Examples:
  gomqctl log dump gomq-data --from 1000 --to 2000
  gomqctl log dump gomq-data -t 'orders/#' --json
  gomqctl log dump gomq-data --batches --live | cut -f 1,2,11
  gomqctl log dump gomq-data --control --json

Prints all messages in the files, including undelivered ones. Fields of a message: offset,
time, topic, key, value. Fields of a batch: base and end offset, append time, epoch, records, bytes,
attributes, producer, file, position, topic.
`,
  })
    .argument('<directory>', '', userPath)
    .option('-f, --from <start>', 'first offset', parseOffset)
    .option('--to <offset>', 'offset to stop before', parseOffset)
    .option('--control', 'print control records: number of the type, version, body')
    .option('--batches', 'print batches')
    .addOption(
      new Option('--values <values>', 'how to print values').choices(['text', 'base64', 'none']).default('text'),
    )
    .option('--live', 'read while a broker uses the directory; its newest messages may be missing')
    .action((directory: string, flags: DumpFlags) =>
      run(READ_BESIDE, (options, reporter) => dump({ directory, topics: topics(), ...flags }, options, reporter)),
    )
  addCommand(log, 'export', {
    uses: ['topic'],
    description: 'print messages of a data directory, a backup or an archive, for import',
    needs: null,
    help: `
Examples:
  gomqctl log export /backups/monday -t orders/eu > orders.jsonl
  gomqctl log export gomq-data --live --from 1h           stored in the last hour
  gomqctl log export gomq-data --to 2026-01-31T12:00:00Z | gomqctl -c new:9000 log import
  gomqctl log export s3://shop-backups/gomq -t 'orders/#' --from 2025-01-01 --to 2025-02-01

Prints one JSON object for each message. Times refer to when the broker stored a message.
Messages are there until cleaning removes them, even if a policy no longer shows them.
A delayed message that still waits has its time in 'deliverAt'. Cancelled ones are left out.
An archive also has what cleaning has removed, but gives delayed messages only once they were due.
`,
  })
    .argument('<directory>', '', userPath)
    .option('-f, --from <start>', 'offset or time to start from', parseLogPoint)
    .option('--to <end>', 'offset or time to stop before', parseLogPoint)
    .option('--live', 'read while a broker uses the directory; its newest messages may be missing')
    .option(...WHICH_LOG)
    .action((directory: string, flags: ExportFlags & ArchiveFlags) =>
      run(READ_BESIDE, (_, reporter) =>
        onArchiveOr(
          directory,
          flags,
          (logs) => exportFromArchive(logs, { topics: topics(), ...flags }, reporter),
          () => exportMessages({ directory, topics: topics(), ...flags }, reporter),
        ),
      ),
    )
  addCommand(log, 'import', {
    uses: ['topic', 'session'],
    description: "publish the output of 'log export'",
    needs: 'publish to the topics',
    help: `
Examples:
  gomqctl log import orders.jsonl
  gomqctl -c new:9000 -t 'orders/#' log import all.jsonl   these topics only

Topics, keys, headers, timestamps and bytes stay the same. Offsets are new. Messages that have
expired are left out. Delayed messages wait until their time, or come at once if it has passed.
A job that has run in this broker since the export is left out, unless you give --all-jobs.
If it fails, it prints the line to continue from.
`,
  })
    .argument('[file]', 'file with the messages; standard input by default', userPath)
    .option('--all-jobs', "also add jobs that came from this broker's log, and may have run since")
    .action((file: string | undefined, flags: ImportFlags) =>
      onFiles(() => importMessages(file, flags, globalsOf(program)), globalsOf(program), undefined),
    )
  addCommand(log, 'repair', {
    description: 'print what a repair of a damaged data directory would do and lose; --apply repairs it',
    needs: null,
    help: `
Examples:
  gomqctl log repair gomq-data                            what a repair would do and lose
  gomqctl log repair gomq-data --apply

Try a backup first. Every intact batch keeps its offset; lost ones leave a gap. The repair keeps the
damaged files in repaired-<time> below the directory. If it cannot tell which data is right, it
refuses and says what to do.
`,
  })
    .argument('<directory>', '', userPath)
    .option('--apply', 'repair it; damaged files are kept in a folder of the data directory')
    .action((directory: string, { apply = false }: { apply?: boolean }) =>
      run(STOP_FIRST, (options, reporter) => repair({ directory, apply }, options, reporter)),
    )
  addCommand(log, 'backup', {
    description: 'copy a data directory with all messages acknowledged so far; its broker may keep running',
    needs: null,
    help: `
Examples:
  gomqctl log backup gomq-data /backups --keep 14         each night: only new segments are copied
  gomqctl log backup gomq-data /backups/monday --verify   the broker may keep running
  gomqctl log verify /backups/monday

The backup is a data directory with a manifest, which gomqctl writes last. If a batch is damaged,
the command exits with 65.
`,
  })
    .argument('<directory>', '', userPath)
    .argument('<target>', 'a new directory, or an empty one; with --keep the directory of all backups', userPath)
    .option('--verify', 'read the whole backup again at the end')
    .option('--keep <count>', 'add an incremental backup to the target, and keep only this many backups', parseCount)
    .action((directory: string, target: string, flags: BackupFlags) =>
      run(undefined, (options, reporter) => backup({ directory, target, ...flags }, options, reporter)),
    )
  addCommand(log, 'backups', {
    description: 'print the backups in a directory, and any problems',
    needs: null,
    help: `
Examples:
  gomqctl log backups /backups
  gomqctl log backups /backups --keep 3                   when the disk is full

It compares the sizes of all files; gomqctl log verify reads them. Exits with 65 if a backup cannot
be restored. Fields in a pipe: name, time, first offset, end, bytes, problem.
`,
  })
    .argument('<directory>', 'the target of log backup --keep', userPath)
    .option('--keep <count>', 'first remove the oldest backups beyond this number', parseCount)
    .action((directory: string, flags: { keep?: number }) =>
      run(undefined, (options, reporter) => backups({ directory, ...flags }, options, reporter)),
    )
  addCommand(log, 'restore', {
    description: 'create a data directory from a backup or an archive, under a new identity',
    needs: null,
    help: `
Examples:
  gomqctl log restore /backups/monday gomq-data
  gomqctl log restore s3://shop-backups/gomq gomq-data --to 2026-03-01T12:00:00Z

The directory must be new or empty. Then start a broker on it. The restored log has a new identity.
If a restore from an archive is interrupted, the same command continues it. If it has finished, the
same command changes nothing and exits with 0.
`,
  })
    .argument('<backup>', 'a backup, or the address of an archive', userPath)
    .argument('<directory>', 'a new directory, or an empty one', userPath)
    .option('--to <end>', 'offset or time to stop before; only for an archive', parseLogPoint)
    .option(...WHICH_LOG)
    .action((backup: string, directory: string, flags: { to?: LogPoint } & ArchiveFlags) =>
      run(STOP_FIRST, async (options, reporter) => {
        if (await reportIfRestored(backup, { directory, ...flags }, options, reporter)) return
        await onArchiveOr(
          backup,
          flags,
          (logs) => restoreFromArchive(logs, { directory, ...flags }, options, reporter),
          () => {
            if (flags.to === undefined) return restoreBackup({ backup, directory }, options, reporter)
            throw usageError(`--to needs an archive, and ${backup} is none; a backup is restored whole`)
          },
        )
      }),
    )
}

type Work = (options: OutputOptions, reporter: Reporter) => Promise<void>

/**
 * Runs a command on the files of a log. Exit code 65 means damage, 74 a failure of the file system.
 * @param ifLocked  replaces the broker's advice for a directory in use, which is another `--data-dir`
 */
async function onFiles(work: Work, options: OutputOptions, ifLocked: string | undefined): Promise<void> {
  const reporter = new Reporter(process.stderr, options.quiet)
  try {
    await work(options, reporter)
  } catch (error) {
    if (error instanceof GomqError && (error.code === 'CORRUPT_LOG' || error.code === 'CORRUPT_BATCH')) {
      reporter.warn(error.message)
      throw new Exit(ExitCode.DATA)
    }
    if (error instanceof Error && 'syscall' in error) {
      reporter.warn(error.message)
      throw new Exit(ExitCode.IO)
    }
    if (!(error instanceof GomqError) || error.code !== 'DATA_DIR_LOCKED' || ifLocked === undefined) throw error
    const what = error.message.replace(/; stop it or choose another --data-dir$/, '')
    throw new GomqError(error.code, `${what}; ${ifLocked}`, { cause: error })
  }
}
