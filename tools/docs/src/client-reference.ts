import { CLIENT_PAGES, sectionsOf } from './client-sections.js'
import { type AddressOf, commentAsCell, commentAsMarkdown, linkTo } from './doc-comment.js'
import { type Declaration, type Exported, exportsOf } from './exported-declarations.js'
import { markdownTable } from './printed-block.js'
import { wordedForQueues } from './queue-wording.js'

/** A comment that only points to the same member of another class. */
const POINTER = /^See \{@link (\w+)(\.\w+)?\}\.$/

/** An export, and the file that describes it: empty for the page that is being printed. */
type Placed = Exported & { readonly file: string }

/** Every export on one of the {@link CLIENT_PAGES}, with its members and their comments. */
export function printClient(file: string): string {
  const entries = Object.entries(CLIENT_PAGES).flatMap(([page, entryPoints]) =>
    Object.entries(entryPoints).map(([path, titles]) => ({ page, path, titles })),
  )
  const modules = exportsOf(entries.map(({ path }) => path)).map((all) => all.map(wordedForQueues))
  const sections = entries.flatMap(({ page, titles }, i) => (page === file ? sectionsOf(titles, modules[i]!) : []))
  // This page's exports come last, so that they win if two pages have the same name.
  const page = new Page([
    ...entries.flatMap(({ page }, i) => modules[i]!.map((each) => ({ ...each, file: page }))),
    ...sections.flatMap(({ exports }) => exports.map((each) => ({ ...each, file: '' }))),
  ])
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

const anchorOf = (heading: string) => `#${heading.toLowerCase().replace(/\W/g, '')}`
const codeBlock = (code: string) => `\`\`\`ts\n${code}\n\`\`\``
const namesOf = (members: readonly Declaration[]) => [...new Set(members.map(({ name }) => `\`${name}\``))].join(', ')

/** Prints exports, and links them to each other. */
class Page {
  readonly #exports: ReadonlyMap<string, Placed>

  constructor(exports: readonly Placed[]) {
    this.#exports = new Map(exports.map((each) => [each.name, each]))
  }

  /** The Markdown blocks of an export; some may be empty. */
  blocksOf(exported: Exported): string[] {
    const { name, code, comment } = exported
    const addressOf: AddressOf = (link) => this.#addressOf(link, exported)
    const members = exported.members.filter((each) => each.name !== '[Symbol.asyncDispose]')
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
      return [`\`${name}\`${mark}`, linkTo(code, type && this.#placeOf(type)), commentAsCell(comment, addressOf)]
    })
    return markdownTable(['name', 'type', 'meaning'], rows)
  }

  /** Names the members that other exports describe, in a line for each of these exports. */
  #borrowed(members: readonly Declaration[], name: string): string[] {
    const others = new Set(members.map((each) => this.#describerOf(each, name)).filter((other) => other !== name))
    return [...others].map((other) => {
      const names = namesOf(members.filter((each) => this.#describerOf(each, name) === other))
      return `As in ${linkTo(other, this.#placeOf(other))}: ${names}.`
    })
  }

  /** The export under which the page describes a member of the export `name`. */
  #describerOf({ comment, owner }: Declaration, name: string): string {
    return POINTER.exec(comment)?.[1] ?? (owner !== undefined && this.#exports.has(owner) ? owner : name)
  }

  /** Links the types of a signature, because a code block can have no links. */
  #typesLine({ code }: Declaration, owner: string): string {
    const types = this.#typesIn(code).filter((type) => type !== owner)
    return types.length === 0 ? '' : `Types: ${types.map((type) => linkTo(type, this.#placeOf(type))).join(', ')}.`
  }

  #typesIn(code: string): string[] {
    return [...new Set(code.match(/\b[A-Z]\w+/g))].filter((word) => this.#exports.has(word))
  }

  /** The address of `Export`, `Export.member`, or a `member` of `context`. */
  #addressOf(link: string, context: Exported): string | undefined {
    if (this.#exports.has(link)) return this.#placeOf(link)
    const [name = '', memberName] = link.includes('.') ? link.split('.') : [context.name, link]
    const member = this.#exports.get(name)?.members.find((each) => each.name === memberName)
    if (member === undefined) return undefined
    const describer = this.#describerOf(member, name)
    return this.#placeOf(describer, member.isCallable ? member.name : '')
  }

  #placeOf(name: string, method = ''): string {
    return (this.#exports.get(name)?.file ?? '') + anchorOf(name + method)
  }
}
