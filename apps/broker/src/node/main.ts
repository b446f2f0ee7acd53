import { errorMessage, GomqError } from '@gomq/protocol'
import { BrokerProcess } from './broker-process.js'
import type { Configuration } from './configuration/configuration.js'
import type { LoadedConfiguration } from './configuration/load-configuration.js'
import { configureProcess } from './configuration/process-configuration.js'
import { sharedPorts } from './configuration/shared-ports.js'
import { DiagnosticOutput } from './logging/diagnostic-output.js'
import { firstScreen } from './logging/first-screen.js'
import { createStderrLogger, type StderrLogger } from './logging/logger.js'
import { ExitCode, exitCodeFor } from './status/exit-code.js'
import { ReadyFile } from './status/ready-file.js'
import { GOMQ_VERSION } from './version.js'

/**
 * A second signal ends the process at once, but only if it arrives at least this long after the first. Ctrl-C in a
 * terminal reaches both the broker and its parent process. If the parent forwards the signal, the broker gets it twice.
 */
const SECOND_SIGNAL_AFTER_MS = 500
/** Windows has no signals between processes. There SIGHUP means that the console window is being closed. */
const IS_WINDOWS = process.platform === 'win32'

// The reader of the output may go away, and the disk behind stdout may be full. The broker must survive both.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined)

const loaded = configureProcess()
if (loaded !== undefined) await run(loaded, loaded.isCheck)

async function run(
  { configuration, emptyFile, unknownVariables }: LoadedConfiguration,
  isCheck: boolean,
): Promise<void> {
  const stderr = createStderrLogger(configuration)
  const { log, output } = stderr
  exitOnBugs(stderr)
  if (emptyFile !== undefined)
    log.warn({ file: emptyFile }, 'the configuration file sets no option: the defaults apply')
  if (unknownVariables.length > 0) {
    log.warn(
      { variables: unknownVariables },
      'environment variables begin with GOMQ_ and are not options; they are ignored',
    )
  }
  for (const warning of sharedPorts(configuration)) log.warn({}, warning)
  if (isCheck) return check(configuration, stderr)
  const readyFile = new ReadyFile(configuration.readyFile, log)
  process.on('exit', () => readyFile.remove())
  const startedMs = performance.now()
  const starting = BrokerProcess.start(
    configuration,
    log,
    (error) => fail(stderr, error, 'the broker has failed and exits'),
    { droppedLogLines: () => output.droppedLines },
  ).catch((error: unknown) => {
    output.write(`gomq: ${errorMessage(error)}\n`)
    // A person has now read all there is to say, unless it is a bug with a stack.
    if (stderr.isCalm && error instanceof GomqError) log.level = 'silent'
    return fail(stderr, error, 'the broker cannot start')
  })
  // A SIGHUP that arrives during the start is handled when the start has finished. If there are no files to reload,
  // SIGHUP ends the process, as is usual when a terminal is closed.
  const hasFiles = [configuration.tlsCert, configuration.usersFile, configuration.jwtKeys].some(
    (file) => file !== undefined,
  )
  if (hasFiles && !IS_WINDOWS) process.on('SIGHUP', async () => (await starting).renew())
  const started = await starting
  stopOnSignals(started, stderr)
  log.info({ version: GOMQ_VERSION, startMs: Math.round(performance.now() - startedMs) }, 'ready')
  stderr.handleReady()
  if (stderr.isCalm) output.write(firstScreen(GOMQ_VERSION, configuration.dataDir, started))
  readyFile.write(started.readyLine)
  new DiagnosticOutput(1).write(`${started.readyLine}\n`)
}

async function check(configuration: Configuration, { log, output }: StderrLogger): Promise<void> {
  try {
    await (await import('./configuration/check-files.js')).checkFiles(configuration, log)
    process.stdout.write('gomq: the configuration is valid\n')
  } catch (error) {
    output.write(`gomq: ${errorMessage(error)}\n`)
    process.exitCode = exitCodeFor(error)
  }
  output.flushSync()
}

/** Ends the process after a bug. Its memory can no longer be trusted, but the next start reads the log on disk. */
function exitOnBugs(stderr: StderrLogger): void {
  process.on('uncaughtException', (error) => fail(stderr, error, 'a bug ends the broker; please report it'))
  process.on('unhandledRejection', (error) => fail(stderr, error, 'a bug ends the broker; please report it'))
}

function stopOnSignals(started: BrokerProcess, stderr: StderrLogger): void {
  const { log, output } = stderr
  let stoppingSinceMs: number | undefined
  const stop = (signal: NodeJS.Signals): void => {
    if (stoppingSinceMs !== undefined) {
      if (performance.now() - stoppingSinceMs < SECOND_SIGNAL_AFTER_MS) return
      log.warn({ signal }, 'a second signal: exiting at once')
      output.flushSync()
      process.exit(128 + (signal === 'SIGINT' ? 2 : 15))
    }
    stoppingSinceMs = performance.now()
    log.info({ signal }, 'stopping')
    started.stop({ drains: true }).then(
      () => {
        log.info({}, 'stopped')
        output.flushSync()
        process.exit(ExitCode.OK)
      },
      (error: unknown) => fail(stderr, error, 'stopping failed'),
    )
  }
  process.on('SIGTERM', stop)
  process.on('SIGINT', stop)
  // SIGBREAK is Ctrl-Break. SIGHUP means that the console window was closed; Windows then allows a few seconds to stop.
  if (IS_WINDOWS) for (const signal of ['SIGBREAK', 'SIGHUP'] as const) process.on(signal, stop)
}

function fail({ log, output }: StderrLogger, error: unknown, message: string): never {
  // The message of a GomqError says everything; only a bug needs a stack.
  log.fatal(error instanceof GomqError ? { code: error.code, reason: error.message } : { err: error }, message)
  output.flushSync()
  process.exit(exitCodeFor(error))
}
