import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Logger, pino } from 'pino'
import { onTestFinished } from 'vitest'
import { type BrokerParts, BrokerProcess } from '../../src/node/broker-process.js'
import { parseCommandLine } from '../../src/node/configuration/command-line.js'
import type { Configuration } from '../../src/node/configuration/configuration.js'
import { loadConfiguration } from '../../src/node/configuration/load-configuration.js'

const LOOPBACK = ['--tcp', '127.0.0.1:0', '--http', '127.0.0.1:0', '--mqtt', 'off']

/** A configuration as the command line would give it, on free ports of loopback. */
export function configurationOf(dataDir: string, args: string[] = []): Configuration {
  const commandLine = parseCommandLine(['--data-dir', dataDir, ...LOOPBACK, '--log-level', 'silent', ...args], '0.0.0')
  if (commandLine.kind !== 'run') throw new Error('the arguments ask for a text')
  return loadConfiguration(commandLine, { environment: {}, readFile: () => '' }).configuration
}

/** Creates a directory that is removed when the test ends. */
export async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'gomq-'))
  onTestFinished(() => rm(directory, { recursive: true, force: true }))
  return directory
}

/** Starts a broker with real sockets and files in the test's process. It stops when the test ends. */
export async function startBroker(
  args: string[] = [],
  dataDir?: string,
  log: Logger = pino({ level: 'silent' }),
  parts: BrokerParts = {},
): Promise<BrokerProcess> {
  const directory = dataDir ?? (await temporaryDirectory())
  const failures: Error[] = []
  const started = await BrokerProcess.start(
    configurationOf(directory, args),
    log,
    (error) => failures.push(error),
    parts,
  )
  onTestFinished(async () => {
    await started.stop()
    if (failures.length > 0) throw failures[0]
  })
  return started
}
