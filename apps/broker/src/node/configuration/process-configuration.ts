import { readFileSync } from 'node:fs'
import { isatty } from 'node:tty'
import { decodeFileText, GomqError, unmarkVariables } from '@gomq/protocol'
import { hideSecretArguments } from '@gomq/protocol/node'
import { DiagnosticOutput } from '../logging/diagnostic-output.js'
import { memoryLimit } from '../memory-limit.js'
import { ExitCode } from '../status/exit-code.js'
import { GOMQ_VERSION } from '../version.js'
import { parseCommandLine } from './command-line.js'
import { type LoadedConfiguration, loadConfiguration } from './load-configuration.js'
import { environmentName, flagOf, SECRETS } from './option-table.js'

/** Loads this process's options. Returns undefined after printing help, the version or a configuration error. */
export function configureProcess(): (LoadedConfiguration & { readonly isCheck: boolean }) | undefined {
  try {
    const commandLine = parseCommandLine(process.argv.slice(2), GOMQ_VERSION, isatty(1))
    if (commandLine.kind === 'run') {
      unmarkVariables(process.env)
      const environment = { ...process.env }
      hideSecrets()
      const loaded = loadConfiguration(commandLine, {
        memoryBytes: memoryLimit(),
        environment,
        readFile: (path) => decodeFileText(readFileSync(path)),
      })
      return { ...loaded, isCheck: commandLine.isCheck === true }
    }
    process.stdout.write(commandLine.text)
    return undefined
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    const stderr = new DiagnosticOutput(2)
    stderr.write(`gomq: ${error.message}\n`)
    stderr.flushSync()
    process.exitCode = ExitCode.CONFIGURATION
    return undefined
  }
}

/** Removes secrets from the process list, and from the diagnostic reports of Node.js. */
function hideSecrets(): void {
  hideSecretArguments(
    'gomq',
    SECRETS.map((key) => `--${flagOf(key)}`),
  )
  // GOMQ_PASSWORD is an option of gomqctl, but may be in the same environment.
  for (const name of [...SECRETS.map(environmentName), 'GOMQ_PASSWORD']) delete process.env[name]
}
