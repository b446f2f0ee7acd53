import type { Command } from 'commander'
import {
  type ContextSettings,
  type Contexts,
  checkContextName,
  contextFile,
  readContexts,
  writeContexts,
} from '../connecting/context-file.js'
import { noContext, settingsFrom } from '../connecting/context-options.js'
import { outputOptionsOf } from '../connecting/globals.js'
import { usageError } from '../output/exit.js'
import { printable } from '../output/format.js'
import { print } from '../output/output.js'
import { Reporter } from '../output/reporter.js'
import { orDash, tableOf } from '../output/table.js'
import { addCommand } from '../program/command.js'

/** Adds `context`. A context is a named set of options. Passwords are stored, but never printed. */
export function addContext(program: Command): void {
  const context = addCommand(program, 'context', {
    description: 'store options under a name, one for each broker',
    needs: null,
    help: `
Examples:
  gomqctl context add prod -c mq.example:9000 --username bill --password-file ~/.mq
  gomqctl context use prod
  gomqctl --context test list

Contexts are in $XDG_CONFIG_HOME/gomqctl/contexts.json (default: ~/.config). Only you can read it.
An option overrides a context. The environment overrides a context too, unless you name the
context with --context. gomqctl sends the user and password of a context only to its own broker.
`,
  })
  const reporter = () => new Reporter(process.stderr, outputOptionsOf(program).quiet)
  const stored = () => readContexts(contextFile())
  const store = (contexts: Contexts, text: string) => {
    writeContexts(contextFile(), contexts)
    reporter().report(text)
  }
  addCommand(context, 'add', {
    uses: ['topic', 'qos', 'retain', 'session'],
    description: 'store the given options, including any password, in a file that only you can read',
    needs: null,
    help: `
Example:
  gomqctl context add prod -c mq.example:9000 --http mq.example:8000 --client-id me

Stores the options on the command line, not those in the environment.
`,
  })
    .argument('<name>')
    .option('--replace', 'replace a context of this name')
    .action((name: string, { replace = false }: { replace?: boolean }) =>
      store(
        withAdded(stored(), name, settingsFrom(program), replace),
        `context '${name}' is stored; use it with gomqctl context use ${name}, or --context ${name}`,
      ),
    )
  addCommand(context, 'use', {
    description: 'use a context from now on; without a name, use none',
    needs: null,
    help: `
Examples:
  gomqctl context use prod
  gomqctl context use                                     from now on no context
`,
  })
    .argument('[name]')
    .action((name?: string) =>
      store(withCurrent(stored(), name), name === undefined ? 'no context is in use' : `context '${name}' is in use`),
    )
  addCommand(context, 'list', {
    aliases: ['ls'],
    description: 'print the contexts',
    needs: null,
    help: `
Example:
  gomqctl context list --json
`,
  }).action(() => {
    const contexts = stored()
    if (contexts.byName.size === 0) reporter().hint('there are no contexts; add one with gomqctl context add')
    return print(listText(contexts, process.stdout.isTTY, outputOptionsOf(program).json))
  })
  addCommand(context, 'show', {
    description: 'print a context, without its password; without a name, the one in use',
    needs: null,
    help: `
Example:
  gomqctl context show prod
`,
  })
    .argument('[name]')
    .action((given?: string) => {
      const contexts = stored()
      const name = given ?? contexts.current
      if (name === undefined) throw usageError('no context is in use; name one, or see gomqctl context list')
      return print(showText(contexts, name, outputOptionsOf(program).json))
    })
  addCommand(context, 'remove', {
    aliases: ['rm', 'delete'],
    description: 'remove a context',
    needs: null,
    help: `
Example:
  gomqctl context remove prod
`,
  })
    .argument('<name>')
    .action((name: string) => {
      const contexts = stored()
      const text = `context '${name}' is removed${name === contexts.current ? '; no context is in use' : ''}`
      store(without(contexts, name), text)
    })
}

/** The contexts with one more. @throws GomqError INVALID_ARGUMENT */
export function withAdded(
  { current, byName }: Contexts,
  name: string,
  settings: ContextSettings,
  mayReplace: boolean,
): Contexts {
  checkContextName(name)
  if (byName.has(name) && !mayReplace) throw usageError(`there is a context '${name}' already; --replace replaces it`)
  if (Object.keys(settings).length === 0)
    throw usageError('a context stores options, but none is given; give some, such as --connect')
  if ('password' in settings && 'password-file' in settings)
    throw usageError('--password and --password-file are both given; a context stores only one of the two')
  return { current, byName: new Map(byName).set(name, settings) }
}

/** The contexts with another one in use, or none. @throws GomqError INVALID_ARGUMENT */
export function withCurrent({ byName }: Contexts, name: string | undefined): Contexts {
  if (name !== undefined && !byName.has(name)) throw noContext(name, byName.keys())
  return { current: name, byName }
}

/** The contexts without one. @throws GomqError INVALID_ARGUMENT */
export function without({ current, byName }: Contexts, name: string): Contexts {
  if (!byName.has(name)) throw noContext(name, byName.keys())
  return {
    current: current === name ? undefined : current,
    byName: new Map([...byName].filter(([each]) => each !== name)),
  }
}

/** Formats the list of contexts for output. */
export function listText({ current, byName }: Contexts, isTable: boolean, isJson: boolean): string {
  if (byName.size === 0) return ''
  const rows = [...byName].map(([name, settings]) => [
    name,
    name === current ? 'yes' : 'no',
    printable(shown(settings['connect'] ?? '')),
  ])
  if (isJson)
    return rows
      .map(([name, , connect]) => `${JSON.stringify({ name, inUse: name === current, connect: connect || null })}\n`)
      .join('')
  return isTable
    ? `${tableOf(
        ['NAME', 'IN USE', 'CONNECT'],
        rows.map((row) => row.map(orDash)),
      )}\n`
    : `${rows.map((row) => row.join('\t')).join('\n')}\n`
}

/** Formats one context for output. @throws GomqError INVALID_ARGUMENT  there is no context of that name */
export function showText({ current, byName }: Contexts, name: string, isJson: boolean): string {
  const settings = byName.get(name)
  if (settings === undefined) throw noContext(name, byName.keys())
  const { password, ...open } = settings
  if (isJson)
    return `${JSON.stringify({ name, inUse: name === current, hasPassword: password !== undefined, options: open })}\n`
  return Object.entries(settings)
    .map(
      ([option, value]) =>
        `${printable(option)}\t${option === 'password' ? '(stored, not shown)' : printable(shown(value))}\n`,
    )
    .join('')
}

function shown(value: string | readonly string[]): string {
  return typeof value === 'string' ? value.replaceAll('gomq://', '') : value.join(' ')
}
