import { type AddressOf, commentAsCell, commentAsMarkdown, linkTo } from './doc-comment.js'
import { type Declaration, type Exported, exportsOf } from './exported-declarations.js'
import { markdownTable } from './printed-block.js'

/**
 * The entry points of the client, each with the sections of the page. An export stands in the first section that has
 * its name or a pattern for it, in the order of that list. The last section takes all others.
 */
const ENTRY_POINTS: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  'packages/client/src/node/index.ts': {
    'The client': [
      'connect',
      'ConnectOptions',
      'TlsOptions',
      'WillOptions',
      'GomqClient',
      'ClientEvents',
      'CloseOptions',
    ],
    Publishing: [
      'PublishOptions',
      'PublishAck',
      'OutgoingMessage',
      'Publish(All.*|Source)',
      'RequestOptions',
      'Transaction.*',
    ],
    Subscribing: ['SubscribeOptions', 'SubscribeFrom', 'Subscription', 'Message', 'ReplyOptions'],
    'Workers and groups': [
      ...['WorkerOptions', 'GroupOptions', 'Worker', 'WorkerEvents', 'WorkHandler', 'HandlerFile', 'GroupMessage'],
      ...['NackOptions', 'GroupSubscription', 'Group', 'Group.*', 'MessageInWork', 'WaitingMessage'],
    ],
    'Delays and schedules': ['Delayed.*', 'ScheduleOptions', 'Schedules', 'Schedule.*'],
    'Typed topics': ['TypedTopic', 'Typed.*', 'OnInvalid', 'Invalid.*'],
    Hooks: ['ClientHook', 'PublishCall', 'PublishOutcome', 'RequestCall', 'Delivery', 'ServerAddress'],
    'Errors and other types': ['GomqError'],
  },
  'packages/client/src/node/admin/index.ts': {
    'Administration: `gomq/admin`': ['admin', 'AdminOptions', 'Admin', '.*Admin'],
    'Options and answers of `gomq/admin`': ['.*Options'],
  },
  'packages/client/src/node/otel.ts': { 'Tracing: `gomq/otel`': ['openTelemetry'] },
}

/** A comment that only points to the same member of another class. */
const POINTER = /^See \{@link (\w+)(\.\w+)?\}\.$/

/** Every export of the client, with its members and their comments. */
export function printClient(): string {
  const modules = exportsOf(Object.keys(ENTRY_POINTS))
  const sections = Object.values(ENTRY_POINTS).flatMap((titles, i) => sectionsOf(titles, modules[i]!))
  const page = new Page(modules.flat())
  const contents = sections.map(({ title, exports }) => [
    title,
    exports.map(({ name }) => linkTo(name, anchorOf(name))).join(', '),
  ])
  return [
    markdownTable(['subject', 'exports'], contents),
    ...sections.flatMap(({ title, exports }) => [`## ${title}`, ...exports.flatMap((each) => page.blocksOf(each))]),
  ]
    .filter((block) => block !== '')
    .join('\n\n')
}

function sectionsOf(titles: Readonly<Record<string, readonly string[]>>, all: readonly Exported[]) {
  const left = new Set(all.filter((each) => !isDeprecated(each)).sort((a, b) => a.name.localeCompare(b.name, 'en')))
  const take = (pattern: string) =>
    [...left].filter((each) => RegExp(`^${pattern}$`).test(each.name) && left.delete(each))
  const sections = Object.entries(titles).map(([title, patterns]) => ({ title, exports: patterns.flatMap(take) }))
  sections.at(-1)!.exports.push(...left)
  return sections
}

const isDeprecated = ({ comment }: Declaration) => comment.includes('@deprecated')
const anchorOf = (heading: string) => `#${heading.toLowerCase().replace(/\W/g, '')}`
const codeBlock = (code: string) => `\`\`\`ts\n${code}\n\`\`\``
const namesOf = (members: readonly Declaration[]) => [...new Set(members.map(({ name }) => `\`${name}\``))].join(', ')

/** Prints exports, and links them to each other. */
class Page {
  readonly #exports: ReadonlyMap<string, Exported>

  constructor(exports: readonly Exported[]) {
    this.#exports = new Map(exports.filter((each) => !isDeprecated(each)).map((each) => [each.name, each]))
  }

  /** The Markdown blocks of an export; some may be empty. */
  blocksOf(exported: Exported): string[] {
    const { name, code, comment } = exported
    const addressOf: AddressOf = (link) => this.#addressOf(link, exported)
    const members = exported.members.filter((each) => !isDeprecated(each) && each.name !== '[Symbol.asyncDispose]')
    const own = members.filter((each) => this.#describerOf(each, name) === name)
    const fields = own.filter((each) => !each.isCallable && each.code !== '')
    const methods = own.filter((each) => each.isCallable)
    const isDisposable = exported.members.some((each) => each.name === '[Symbol.asyncDispose]')
    return [
      `### ${name}`,
      code === '' ? '' : codeBlock(code),
      commentAsMarkdown(comment, addressOf),
      isDisposable ? '`await using` closes it at the end of the block.' : '',
      fields.length === 0 ? '' : this.#tableOf(name, fields, addressOf),
      ...this.#borrowed(members, name),
      ...methods.flatMap((method, i) => [
        methods[i - 1]?.name === method.name
          ? ''
          : `#### ${name}${method.name.startsWith('[') ? '' : '.'}${method.name}`,
        codeBlock(method.code),
        commentAsMarkdown(method.comment, addressOf),
        this.#typesLine(method, name),
      ]),
    ]
  }

  #tableOf(owner: string, fields: readonly Declaration[], addressOf: AddressOf): string {
    // Most fields of options are optional, and most fields of results are not. The table marks the exceptions.
    const isOptions = owner.endsWith('Options')
    const rows = fields.map(({ name, code, comment, isOptional }) => {
      const isPlain = !/=>|\{/.test(code)
      const [type] = isPlain ? this.#typesIn(code) : []
      const mark = isOptional === isOptions || code.startsWith('(') ? '' : isOptional ? ' (optional)' : ' (required)'
      return [`\`${name}\`${mark}`, linkTo(code, type && anchorOf(type)), commentAsCell(comment, addressOf)]
    })
    return markdownTable(['name', 'type', 'meaning'], rows)
  }

  /** Names the members that other exports describe, in a line for each of these exports. */
  #borrowed(members: readonly Declaration[], name: string): string[] {
    const others = new Set(members.map((each) => this.#describerOf(each, name)).filter((other) => other !== name))
    return [...others].map((other) => {
      const names = namesOf(members.filter((each) => this.#describerOf(each, name) === other))
      return `As in ${linkTo(other, anchorOf(other))}: ${names}.`
    })
  }

  /** The export under which the page describes a member of the export `name`. */
  #describerOf({ comment, owner }: Declaration, name: string): string {
    return POINTER.exec(comment)?.[1] ?? (owner !== undefined && this.#exports.has(owner) ? owner : name)
  }

  /** Links the types of a signature, because a code block can have no links. */
  #typesLine({ code }: Declaration, owner: string): string {
    const types = this.#typesIn(code).filter((type) => type !== owner)
    return types.length === 0 ? '' : `Types: ${types.map((type) => linkTo(type, anchorOf(type))).join(', ')}.`
  }

  #typesIn(code: string): string[] {
    return [...new Set(code.match(/\b[A-Z]\w+/g))].filter((word) => this.#exports.has(word))
  }

  /** The address of `Export`, `Export.member`, or a `member` of `context`. */
  #addressOf(link: string, context: Exported): string | undefined {
    if (this.#exports.has(link)) return anchorOf(link)
    const [name = '', memberName] = link.includes('.') ? link.split('.') : [context.name, link]
    const member = this.#exports.get(name)?.members.find((each) => each.name === memberName)
    if (member === undefined) return undefined
    const describer = this.#describerOf(member, name)
    return anchorOf(member.isCallable ? describer + member.name : describer)
  }
}
