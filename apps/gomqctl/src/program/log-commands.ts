import { type Command, Option } from 'commander'
import type { DumpFlags, ExportFlags, LogOptions, LogRequest } from './log-request.js'
import { parseCount, parseOffset, parsePlace } from './options.js'
import { userPath } from './user-path.js'

/**
 * Adds the commands that work on a data directory, without a broker.
 * @param runImport  publishes exported messages to a broker
 */
export function addLogCommands(
  program: Command,
  run: (request: LogRequest, options: LogOptions) => Promise<void>,
  runImport: (file: string | undefined) => Promise<void>,
): void {
  const log = program.command('log').description('check, print, repair, back up and restore a data directory')
  const act = (request: LogRequest) => {
    const { json = false, quiet = false } = program.opts<Partial<LogOptions>>()
    return run(request, { json, quiet })
  }
  log
    .command('verify')
    .description('check every file of a data directory and print all damage')
    .argument('<directory>', '', userPath)
    .option('--live', 'check while a broker uses the directory; skips what the broker may be writing now')
    .action((directory: string, { live = false }: { live?: boolean }) => act({ action: 'verify', directory, live }))
  log
    .command('dump')
    .description('print the messages in the files of a log, or its batches or control records')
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
      act({ action: 'dump', directory, topics: program.opts<{ topic?: string[] }>().topic ?? [], ...flags }),
    )
  log
    .command('export')
    .description('print messages of a data directory or a backup, with all their fields, for import')
    .argument('<directory>', '', userPath)
    .option('-f, --from <start>', 'offset or time to start from', parsePlace)
    .option('--to <end>', 'offset or time to stop before', parsePlace)
    .option('--live', 'read while a broker uses the directory; its newest messages may be missing')
    .action((directory: string, flags: ExportFlags) =>
      act({ action: 'export', directory, topics: program.opts<{ topic?: string[] }>().topic ?? [], ...flags }),
    )
  log
    .command('import')
    .description('publish the messages that export has printed')
    .argument('[file]', 'file with the messages; standard input by default', userPath)
    .action((file: string | undefined) => runImport(file))
  log
    .command('repair')
    .description('print what a repair of a damaged data directory would do and lose; --apply repairs it')
    .argument('<directory>', '', userPath)
    .option('--apply', 'repair it; damaged files are kept in a folder of the data directory')
    .action((directory: string, { apply = false }: { apply?: boolean }) => act({ action: 'repair', directory, apply }))
  log
    .command('backup')
    .description('copy a data directory with all messages acknowledged so far; its broker may keep running')
    .argument('<directory>', '', userPath)
    .argument('<target>', 'a new directory, or an empty one; with --keep the directory of all backups', userPath)
    .option('--verify', 'read the whole backup again at the end')
    .option(
      '--keep <count>',
      'make a new folder in the target, copy only what the backup before does not have, and remove the oldest backups beyond this number',
      parseCount,
    )
    .action((directory: string, target: string, { verify = false, keep }: { verify?: boolean; keep?: number }) =>
      act({ action: 'backup', directory, target, verify, ...(keep !== undefined && { keep }) }),
    )
  log
    .command('backups')
    .description('print the backups in a directory, and what is wrong with them')
    .argument('<directory>', 'the target of log backup --keep', userPath)
    .option('--keep <count>', 'first remove the oldest backups beyond this number', parseCount)
    .action((directory: string, { keep }: { keep?: number }) =>
      act({ action: 'backups', directory, ...(keep !== undefined && { keep }) }),
    )
  log
    .command('restore')
    .description('make a data directory from a backup, under a new identity')
    .argument('<backup>', '', userPath)
    .argument('<directory>', 'a new directory, or an empty one', userPath)
    .action((backup: string, directory: string) => act({ action: 'restore', backup, directory }))
}
