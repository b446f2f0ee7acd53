import { hideSecretArguments } from '@gomq/protocol/node'
import { ExitCode, explain } from './output/exit.js'
import { cleaned } from './output/format.js'
import { onWriteFailure, say } from './output/output.js'
import { buildProgram, parse } from './program/program.js'
import { showWindowsQuotes } from './program/windows-quotes.js'

hideSecretArguments('gomqctl', ['--password'])
process.stderr.on('error', () => {})
onWriteFailure(process.stdout, (error) => {
  say(process.stderr, `gomqctl: standard output cannot be written: ${error.message}\n`)
  process.exitCode = ExitCode.IO
})
// Node.js prints the warnings of the client itself.
process.prependListener('warning', (warning) => (warning.message = cleaned(warning.message, 'person')))
process.on('uncaughtException', (error) => process.exit(explain(error, process.stderr)))

try {
  const program = buildProgram()
  if (process.platform === 'win32') showWindowsQuotes(program)
  await parse(program, process.argv.slice(2))
} catch (error) {
  process.exitCode = explain(error, process.stderr)
}
