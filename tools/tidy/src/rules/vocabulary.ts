import { isShipped } from '../layout.js'
import { lineAt } from '../source-file.js'
import type { Rule } from '../violation.js'

/** Words that a reader of the manual does not know, each with the usual ones. They match whole words of a name. */
const UNUSUAL: readonly (readonly [words: string, usual: string])[] = [
  ['handouts?|hand(s|ed)? out', 'dispatch'],
  ['rooms?', 'capacity, disk space or free slots'],
  ['(un)?begun', 'started or unstarted'],
  ['tells?|(un)?told', 'notify, log, emit or report'],
  ['(gives?|given|takes?|taken|put) back', 'release or requeue'],
  ['(gives?|given) up', 'dead-letter, abandon or abort'],
  ['questions?|inquir(e|y|ies)', 'request, confirmation or probe'],
  ['rights', 'permissions'],
  ['standings?|verdicts?', 'status, outcome or result'],
]

/** Names that users' programs have, and so stay. */
const PUBLIC = new Set(['begunAt', 'lacksRoom', 'getOwnRights', 'OwnRights'])

const PATTERNS = UNUSUAL.map(([words, usual]) => [new RegExp(`\\b(${words})\\b`), usual] as const)

/** A quick test that most names fail. */
const SUSPECT = /hand|room|begun|tell|told|back|give|question|inquir|rights|standing|verdict/i

/** The names in shipped code use the words of the manual and the field. */
export const vocabulary: Rule = (tree) =>
  [...tree.values()].filter(isShipped).flatMap(({ path, code }) =>
    [...code.matchAll(/\w+/g)].flatMap(({ 0: name, index }) => {
      if (!SUSPECT.test(name) || PUBLIC.has(name)) return []
      const words = name.replace(/(?<=[a-z])(?=[A-Z])|_/g, ' ').toLowerCase()
      const usual = PATTERNS.find(([pattern]) => pattern.test(words))?.[1]
      return usual
        ? [{ path, line: lineAt(code, index), message: `'${name}' has an unusual word; write ${usual}` }]
        : []
    }),
  )
