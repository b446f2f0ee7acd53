import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  type MethodDeclaration,
  type Node,
  type PropertyDeclaration,
  SyntaxKind,
  type TypeAliasDeclaration,
} from 'typescript/unstable/ast'
import { API, type Checker, type Symbol as Declared, SymbolFlags } from 'typescript/unstable/sync'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/** One declaration as its author wrote it. An overloaded function has several. */
export interface Declaration {
  readonly name: string
  /** The doc comment without its frame of stars; empty if there is none. */
  readonly comment: string
  /** The declaration without its body; of a field only the type. Empty for a class or interface. */
  readonly code: string
  readonly isCallable: boolean
  readonly isOptional: boolean
  /** The class or interface that declares a member. */
  readonly owner: string | undefined
}

/** An export of a module. */
export interface Exported extends Declaration {
  /** The instance members of a class or interface, also inherited ones, unless a tag hides them. */
  readonly members: readonly Declaration[]
}

/** Reads the exports of source files, whose paths begin at the root of the repository. It needs no build. */
export function exportsOf(paths: readonly string[]): Exported[][] {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'gomq-exports-')))
  const config = join(directory, 'tsconfig.json')
  const files = paths.map((path) => join(root, path))
  const compilerOptions = { customConditions: ['@gomq/source'], composite: false, noEmit: true }
  writeFileSync(config, JSON.stringify({ extends: join(root, 'tsconfig.base.json'), compilerOptions, files }))
  const api = new API({ cwd: directory })
  try {
    const { program, checker } = api.updateSnapshot({ openProjects: [config] }).getProjects()[0]!
    return files.map((file) =>
      checker
        .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!)
        .map((symbol) =>
          exportedOf(symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol, checker),
        ),
    )
  } finally {
    api.close()
    rmSync(directory, { recursive: true })
  }
}

function exportedOf(symbol: Declared, checker: Checker): Exported {
  const hasMembers = symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface)
  const members = hasMembers ? checker.getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol)) : []
  return {
    ...declarationsOf(symbol)[0]!,
    members: members
      .flatMap(declarationsOf)
      .filter(({ name, comment }) => !name.startsWith('#') && !/@internal|@unstable|@ignore/.test(comment)),
  }
}

/** Leaves out what libraries declare, such as the `stack` of an error, and the implementation of overloads. */
function declarationsOf(symbol: Declared): Declaration[] {
  const nodes = symbol.declarations
    .filter(({ path }) => !/node_modules|^bundled:/.test(path))
    .map((each) => each.resolve()!)
  const overloads = nodes.filter((node) => isCallable(node) && node.body === undefined)
  return (overloads.length > 0 ? overloads : nodes.slice(0, 1)).map((node) => {
    const { name, postfixToken } = node as PropertyDeclaration
    return {
      name: name.getText(),
      comment: commentOf(node.kind === SyntaxKind.VariableDeclaration ? node.parent.parent : node),
      code: isCallable(node) ? signatureOf(node) : typeOf(node),
      isCallable: isCallable(node),
      isOptional: postfixToken?.kind === SyntaxKind.QuestionToken,
      owner: (node.parent as Partial<PropertyDeclaration>).name?.getText(),
    }
  })
}

function isCallable(node: Node): node is MethodDeclaration {
  return [SyntaxKind.FunctionDeclaration, SyntaxKind.MethodDeclaration, SyntaxKind.MethodSignature].includes(node.kind)
}

function signatureOf(method: MethodDeclaration): string {
  const { parameters, type } = method
  const head = headOf(method)
  const list = parameters.map((each) => {
    const name = `${each.dotDotDotToken ? '...' : ''}${each.name.getText()}`
    return `${name}${(each.questionToken ?? each.initializer) ? '?' : ''}: ${codeOf(each.type)}`
  })
  const line = `${head}(${list.join(', ')}): ${codeOf(type)}`
  return line.length <= 100 ? line : `${head}(\n${list.map((each) => `  ${each},\n`).join('')}): ${codeOf(type)}`
}

function typeOf(node: Node): string {
  const alias = node as TypeAliasDeclaration
  const type = codeOf(alias.type)
  if (node.kind === SyntaxKind.VariableDeclaration) return `const ${headOf(alias)}: ${type}`
  if (node.kind !== SyntaxKind.TypeAliasDeclaration) return type
  const lines = type.length > 200 ? `| ${type}`.match(/\|.{1,100}(?= \||$)/g) : null
  return `type ${headOf(alias)} =${lines?.map((line) => `\n  ${line}`).join('') ?? ` ${type}`}`
}

function headOf({ name, typeParameters }: MethodDeclaration | TypeAliasDeclaration): string {
  // What extends `never` only keeps the wrappers of released programs compiling.
  const shown = typeParameters?.map(codeOf).filter((each) => !each.includes(' extends never')) ?? []
  return name.getText() + (shown.length > 0 ? `<${shown.join(', ')}>` : '')
}

/** A type in one line, without comments, without `readonly` on fields, and without what only released programs need. */
function codeOf(node: Node | undefined): string {
  return (node?.getText() ?? '')
    .replace(/\/\*\*.*?\*\//gs, '')
    .replace(/^\((.*)\) \| None$| \| WithOwnFields<\w+>/, '$1')
    .replace(/^\((\w+)\) & /, '$1 & ')
    .replace(/ \| None$/, '')
    .replace(/^AnyKey$/, 'string | Uint8Array | null | undefined')
    .replace(/readonly (?=[\w']+\??:|\[|'~)/g, '')
    .replace(/(?<=[^{(|\s,])\n\s*(?=['\w])/g, '; ')
    .replace(/\s+/g, ' ')
    .replace(/^\| /, '')
}

function commentOf(node: Node): string {
  const before = node.getFullText().slice(0, node.getLeadingTriviaWidth())
  const [, comment = ''] = [...before.matchAll(/\/\*\*(.*?)\*\//gs)].at(-1) ?? []
  return comment.replace(/^ *\*(?: |$)/gm, '').trim()
}
