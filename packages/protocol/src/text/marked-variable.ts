type Environment = Record<string, string | undefined>

/**
 * Finds the variable that a byte order mark hides. With `--env-file`, Node.js takes the mark for a part of the first
 * name. Some versions also put comments and empty lines before the first variable into that name.
 */
export function markedVariable(environment: Readonly<Environment>): { key: string; name: string } | undefined {
  for (const key of Object.keys(environment)) {
    const name = /^\ufeff(?:.*\n)?\s*(?:export\s+)?(\w+)\s*$/s.exec(key)?.[1]
    if (name !== undefined && environment[name] === undefined) return { key, name }
  }
  return undefined
}

/** Gives each variable that a byte order mark hides its name. As in Node.js, a variable that is set already wins. */
export function unmarkVariables(environment: Environment): void {
  for (let found = markedVariable(environment); found !== undefined; found = markedVariable(environment))
    environment[found.name] = environment[found.key] ?? ''
  // The broker removes secrets from its environment by name, and would miss a marked copy.
  for (const key of Object.keys(environment)) if (key.startsWith('\ufeff')) delete environment[key]
}
