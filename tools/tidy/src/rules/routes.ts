import { lineAt } from '../source-file.js'
import type { Rule } from '../violation.js'

/** The programs that call the broker's HTTP API. */
const CALLERS = /^(apps\/(gomqctl|console)|packages\/client)\/src\//

/** A text that begins with a route. Help may name a route further on in a sentence. */
const ROUTE = /['"`]\/v1\//g

/** Callers name an operation and write no route, so that the compiler checks each request and its answer. */
export const routes: Rule = (tree) =>
  [...tree.values()]
    .filter(({ path }) => CALLERS.test(path))
    .flatMap(({ path, text }) =>
      [...text.matchAll(ROUTE)].map(({ index }) => ({
        path,
        line: lineAt(text, index),
        message: 'a route written by hand; name an operation of packages/api/src',
      })),
    )
