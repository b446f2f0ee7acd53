import {
  type ContextSettings,
  type Contexts,
  checkContextName,
  contextFile,
  readContexts,
  writeContexts,
} from '../connecting/context-file.js'
import { noContext } from '../connecting/context-options.js'
import { usageError } from '../output/exit.js'
import { printable } from '../output/format.js'
import { Notes } from '../output/notes.js'
import { print } from '../output/output.js'
import { tableOf } from '../output/table.js'

/** A request to change or show contexts. A context is a named set of stored options, such as a broker's address. */
export type ContextRequest =
  | {
      readonly action: 'add'
      readonly name: string
      readonly settings: ContextSettings
      /** Whether an existing context of this name may be replaced. */
      readonly replace: boolean
    }
  | { readonly action: 'use' | 'show'; readonly name: string | undefined }
  | { readonly action: 'list' }
  | { readonly action: 'remove'; readonly name: string }

/** How results are printed. */
export interface ContextOptions {
  readonly json: boolean
  readonly quiet: boolean
}

/** Adds, selects, shows or removes contexts. Passwords are stored, but never printed. */
export async function context(request: ContextRequest, options: ContextOptions): Promise<void> {
  const notes = new Notes(process.stderr, options.quiet)
  const file = contextFile()
  const contexts = readContexts(file)
  if (request.action === 'list') {
    if (contexts.byName.size === 0) notes.hint('there are no contexts; add one with gomqctl context add')
    return print(listText(contexts, process.stdout.isTTY, options.json))
  }
  if (request.action === 'show') {
    const name = request.name ?? contexts.current
    if (name === undefined) throw usageError('no context is in use; name one, or see gomqctl context list')
    return print(showText(contexts, name, options.json))
  }
  writeContexts(file, changed(contexts, request))
  notes.report(doneText(contexts, request))
}

/** The contexts after a request that changes them. @throws GomqError INVALID_ARGUMENT */
export function changed(
  { current, byName }: Contexts,
  request: Exclude<ContextRequest, { readonly action: 'list' | 'show' }>,
): Contexts {
  const { action, name } = request
  if (action === 'add') {
    checkContextName(name)
    if (byName.has(name) && !request.replace)
      throw usageError(`there is a context '${name}' already; --replace replaces it`)
    if (Object.keys(request.settings).length === 0)
      throw usageError('a context stores options, but none is given; give some, such as --connect')
    if ('password' in request.settings && 'password-file' in request.settings)
      throw usageError('--password and --password-file are both given; a context stores only one of the two')
    return { current, byName: new Map(byName).set(name, request.settings) }
  }
  if (name !== undefined && !byName.has(name)) throw noContext(name, byName.keys())
  if (action === 'use') return { current: name, byName }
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
    ? `${tableOf(['NAME', 'IN USE', 'CONNECT'], rows)}\n`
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

function doneText(
  { current }: Contexts,
  { action, name }: Pick<ContextRequest, 'action'> & { name?: string | undefined },
): string {
  if (action === 'add')
    return `context '${name}' is stored; use it with gomqctl context use ${name}, or --context ${name}`
  if (action === 'use') return name === undefined ? 'no context is in use' : `context '${name}' is in use`
  return `context '${name}' is removed${name === current ? '; no context is in use' : ''}`
}
