import { ALLOWED_IMPORTS, isEntryPoint, isShipped, mayUseNode } from '../layout.js'
import { resolveImport } from '../source-file.js'
import type { Rule, Violation } from '../violation.js'

const OURS = /^(@gomq\/[\w-]+|gomqctl)(\/.*)?$/

/** Further entry points of the package for tests: MQTT, Mosquitto, servers of S3, fake timers, garbage and seeds. */
const TEST_SUPPORT = ['mqtt', 'mosquitto', 's3', 'timers', 'garbage', 'seeds'].map(
  (name) => `@gomq/test-support/${name}`,
)

/**
 * Checks the directions of imports. Packages may import only the packages in `ALLOWED_IMPORTS`, through their entry
 * points. Within a package, Node.js code may import portable code, but not the reverse. A relative import must stay in
 * its package.
 */
export const directions: Rule = (tree) => {
  const violations: Violation[] = []
  for (const file of tree.values()) {
    const allowed = isShipped(file) ? ALLOWED_IMPORTS[file.home]! : undefined
    for (const { specifier, line } of file.imports) {
      const refuse = (message: string) => violations.push({ path: file.path, line, message })
      const [, ours, entryPoint = ''] = OURS.exec(specifier) ?? []
      if (ours !== undefined) {
        if (
          !TEST_SUPPORT.includes(specifier) &&
          ![
            '',
            '/node',
            '/admin',
            '/otel',
            '/microservices',
            '/postgres',
            '/testing',
            '/internal',
            '/archive',
          ].includes(entryPoint)
        )
          refuse(
            `'${specifier}' reaches into a package; its entry points are '.', './node', './admin', './otel', './microservices', './postgres', './testing', './internal' and './archive'`,
          )
        if (allowed !== undefined && !allowed.includes(ours))
          refuse(`'${specifier}': ${file.home} knows only ${allowed.join(', ') || 'itself'}`)
        if (allowed !== undefined && entryPoint.startsWith('/node') && !mayUseNode(file))
          refuse(`'${specifier}' outside src/node; take it as an argument`)
        if (allowed !== undefined && entryPoint.startsWith('/testing') && !isTesting(file.inner))
          refuse(`'${specifier}' in code that is shipped`)
        continue
      }
      const target = resolveImport(file, specifier, tree)
      if (target === undefined) continue
      if (target.home !== file.home && !file.path.startsWith('tools/'))
        refuse(`'${specifier}' leaves ${file.home}; import the other package by its name`)
      if (!isShipped(file)) continue
      if (!target.inner.startsWith('src/')) refuse(`'${specifier}' imports from outside src`)
      if (isEntryPoint(target))
        refuse(`'${specifier}' goes through an entry point of the own package; import the file itself`)
      if (target.inner.startsWith('src/node/') && !mayUseNode(file))
        refuse(`'${specifier}' imports Node code into what is portable`)
      if (isTesting(target.inner) && !isTesting(file.inner))
        refuse(`'${specifier}' imports test code into what is shipped`)
    }
  }
  return violations
}

/** Whether a file is published, but only for tests of other programs. */
function isTesting(inner: string): boolean {
  return /^src\/(node\/)?testing\//.test(inner)
}
