import { ENGINE } from '../layout.js'
import { lineAt, resolveImport } from '../source-file.js'
import type { Rule, Violation } from '../violation.js'

/** What jobs ask of groups, and what they answer to them. */
const PORTS = ['groups/group-port.ts', 'job-table/job-port.ts'].map((path) => ENGINE + path)

/** The writer of the record `cancelled`, and its format. */
const CANCELLING = ['groups/cancellations.ts', 'state/groups/cancelled-messages.ts'].map((path) => ENGINE + path)

/** Jobs know groups only through the ports, which pass on no other type of groups. One file writes cancellations. */
export const owners: Rule = (tree) => {
  const violations: Violation[] = []
  for (const file of tree.values()) {
    const { path, text, imports } = file
    if (!path.startsWith(ENGINE)) continue
    for (const { specifier, line } of path.startsWith(`${ENGINE}jobs/`) || PORTS.includes(path) ? imports : []) {
      const target = resolveImport(file, specifier, tree)?.path
      if (target?.startsWith(`${ENGINE}groups/`) && !PORTS.includes(target))
        violations.push({
          path,
          line,
          message: `'${specifier}' goes past the port; declare what jobs need in group-port.ts`,
        })
    }
    for (const { index } of CANCELLING.includes(path) ? [] : text.matchAll(/\bkind: 'cancelled'/g))
      violations.push({
        path,
        line: lineAt(text, index),
        message: 'only cancellations.ts writes this record; call cancel',
      })
  }
  return violations
}
