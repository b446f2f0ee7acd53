/** Quotes a text for a shell if necessary. Clients choose names, and operators paste the advice that has them. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`
}

/** An option with its value, which may itself look like an option. */
export function shellOption(flag: string, value: string): string {
  return `${flag}${value.startsWith('-') ? '=' : ' '}${shellWord(value)}`
}
