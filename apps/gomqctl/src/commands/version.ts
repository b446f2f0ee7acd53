import { GomqError } from '@gomq/client'
import type { Command } from 'commander'
import { ask } from '../connecting/admin.js'
import { withBroker } from '../connecting/connection.js'
import { withoutSession } from '../connecting/connection-options.js'
import { globalsOf } from '../connecting/globals.js'
import { print } from '../output/output.js'
import { Reporter } from '../output/reporter.js'
import { ownVersion } from '../own-version.js'
import { addCommand } from '../program/command.js'
import { type GlobalOptions, withoutScheme } from '../program/options.js'

/** Adds `version`. It is not an error if no broker answers. */
export function addVersion(program: Command): void {
  addCommand(program, 'version', {
    description: 'print the version of gomqctl, and of the broker if one answers',
    needs: 'a user account',
    uses: ['session'],
    help: `
Example:
  gomqctl version --json

Exits with 0 even if no broker answers.
`,
  }).action(async () => {
    const globals = globalsOf(program)
    const broker = await brokerVersion(globals)
    const where = globals.namedBy === 'http' ? globals.http : globals.connect.map(withoutScheme).join(', ')
    const text = globals.json
      ? JSON.stringify({ gomqctl: ownVersion(), gomq: broker ?? null })
      : `gomqctl ${ownVersion()}\ngomq ${broker ?? `(no broker at ${where})`}`
    await print(`${text}\n`)
  })
}

async function brokerVersion(options: GlobalOptions): Promise<string | undefined> {
  try {
    if (options.namedBy === 'http') return (await ask(options, 'getVersion', {})).gomq
    const reporter = new Reporter(process.stderr, options.quiet)
    return await withBroker(withoutSession(options), reporter, async (mq) => mq.broker?.version)
  } catch (error) {
    if (error instanceof GomqError && error.code === 'UNAVAILABLE') return undefined
    // The admin API tells the version also of a broker that is too old for the client.
    if (error instanceof GomqError && error.code === 'UNSUPPORTED_VERSION')
      return (await ask(options, 'getVersion', {})).gomq
    throw error
  }
}
